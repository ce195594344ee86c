// Package fact declares the facts of a wedding. Each is one entry in facts.yaml, from which events, merging, the API,
// imports, messages and pages take what they need. The package starts no goroutines, and its declarations are read-only.
//
// The status of a wedding and of a booking is implied by an event's type, so it is not declared here.
package fact

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Declaration describes a fact.
type Declaration struct {
	Name  string // as in the API
	Field string // the payload field that states it; the default is Name
	Type  Type
	Help  string // for the API; a fact without help cannot be set by a PATCH
	Event string // the type of the event that announces a change; "" if it is part of the timeline

	// The newest statement of a fact wins, with these additions.
	Decisive bool   // it says when the wedding takes place, so the planner is alerted if a supplier changes it
	Within   string // another fact, whose change drops this one's value
	Venue    bool   // the wedding's venue may set it

	// Mistaken has other names that senders give its field, in lower case. An update with one of them is refused.
	Mistaken []string

	Confirm Confirm
	Columns string // the titles of its column in a spreadsheet, in lower case without spaces or accents; for text and counts

	// People are told about the changes of a fact that has a label.
	Label   map[string]string // by language
	Details bool              // suppliers' pages list it among the wedding's details
}

// Confirm says when people must confirm a fact. The zero value means never.
type Confirm string

// The values of Confirm.
const (
	Always Confirm = "always"
	IfTold Confirm = "ifTold" // by the people to whom the mappings let it through
)

//go:embed facts.yaml
var file []byte

var all = load()

func load() (all []*Declaration) {
	decoder := yaml.NewDecoder(bytes.NewReader(file))
	decoder.KnownFields(true)
	if err := decoder.Decode(&all); err != nil {
		panic(fmt.Sprintf("fact: facts.yaml: %v", err)) // any test would find this
	}
	for _, d := range all {
		d.Field = cmp.Or(d.Field, d.Name)
	}
	return all
}

// All returns the declarations, in the order in which messages mention the facts.
func All() []*Declaration { return all }

// Named returns the declaration of a fact. If there is none, it returns the zero Declaration and false.
func Named(name string) (*Declaration, bool) {
	if at := slices.IndexFunc(all, func(d *Declaration) bool { return d.Name == name }); at >= 0 {
		return all[at], true
	}
	return &undeclared, false
}

var undeclared Declaration

// PreviousField returns the payload field that has the fact's previous value.
func (d *Declaration) PreviousField() string {
	return "previous" + strings.ToUpper(d.Field[:1]) + d.Field[1:]
}

// Words returns the fact's name as English words, such as "guest count".
func (d *Declaration) Words() string {
	return strings.ToLower(capital.ReplaceAllString(d.Name, " $0"))
}

var capital = regexp.MustCompile(`\p{Lu}`)
