package clients

import (
	"regexp"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/input/table"
)

// Table is the result of [Read].
type Table struct {
	Columns  []table.Column
	Profiles []event.Profile
	Lines    []int    // the line or Excel row of each profile
	Notes    []string // how the file was interpreted, for a person to check
}

// Read parses a CSV or Excel table of clients. Its error lists up to 20 mistakes.
func Read(raw []byte, o table.Options) (*Table, error) {
	file, err := schema.Read(raw, o)
	if err != nil {
		return nil, err
	}
	t := &Table{Columns: file.Columns}
	wrong := file.Each(func(r *table.Record) {
		if p := profile(r); len(r.Errors) == 0 {
			t.Profiles, t.Lines = append(t.Profiles, p), append(t.Lines, r.Line)
		}
	})
	t.Notes = file.Notes
	return t, schema.Verdict(wrong, len(t.Profiles))
}

// extension matches the end of a phone number such as 555-0199 ext. 7.
var extension = regexp.MustCompile(`(?i)^(.*\d),? ?(?:x|ext\.?|extension) ?(\d+)$`)

// profile converts a row, and notes its mistakes in r.
func profile(r *table.Record) event.Profile {
	p := event.Profile{ClientID: r.ID(), Name: r.Name(), Email: r.First("email"), Phone: address.Tidy(r.First("phone")), Venue: r.Text("venue")}
	notes := r.Notes()
	if m := extension.FindStringSubmatch(p.Phone); m != nil { // a profile's phone number cannot have one
		p.Phone, notes = m[1], append(notes, "Phone extension: "+m[2])
	}
	p.Notes = strings.Join(notes, "\n")
	var err error
	p.WeddingDate, err = r.Day("weddingDate")
	r.Check("weddingDate", err)
	if wrong := p.Check(); wrong != nil && len(r.Errors) == 0 {
		r.Errors = append(r.Errors, &input.Error{Line: r.Line, Field: wrong.Field, Reason: wrong.Reason})
	}
	return p
}
