package facts

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// A fact is cleared by a claim with an empty value. A wedding whose start is cleared is postponed.

// Postponed is a status that a change can ask for. It clears the start, and the wedding remains Planned.
const Postponed = "postponed"

// clearedField lists the payload fields whose facts no longer have a value. A null cannot say that, because many
// programs write one for every field that they do not set.
const clearedField = "cleared"

// UnknownPlace takes the place of a cleared venue, because most systems keep a field that an event leaves out.
const UnknownPlace = "To be announced"

func clearedFields(payload map[string]json.RawMessage) (fields []string) {
	if raw := payload[clearedField]; raw != nil && event.Decode(raw, &fields) != nil {
		return nil // the product means something else by it
	}
	return fields
}

// SetCleared adds a field to a payload's cleared ones, or removes it.
func SetCleared(payload map[string]json.RawMessage, field string, cleared bool) {
	fields := clearedFields(payload)
	if slices.Contains(fields, field) == cleared {
		return
	}
	if fields = slices.DeleteFunc(fields, func(f string) bool { return f == field }); cleared {
		fields = append(fields, field)
	}
	delete(payload, clearedField)
	if len(fields) > 0 {
		payload[clearedField], _ = event.Encode(fields) // strings cannot fail
	}
}

// IsBlank reports whether a payload's field is missing, null or an empty string.
func IsBlank(raw json.RawMessage) bool {
	return len(raw) == 0 || string(raw) == "null" || string(raw) == `""`
}

// howToPostpone is the remedy for an event that may have been meant to postpone its wedding.
const howToPostpone = `to postpone the wedding, publish wedding.date_changed with "cleared": ["ceremonyTime"]`

// HowToRevive is the remedy for an event that may have been meant to plan a cancelled wedding again.
const HowToRevive = `to plan it again, publish wedding.date_changed with its ceremonyTime and "status": "planned"`

// readCleared adds the facts that an event clears, and removes their fields from the payload.
func (s *Statement) readCleared(payload map[string]json.RawMessage) {
	fields := clearedFields(payload)
	if slices.Contains(fields, Declared(Start).Field) {
		fields = append(fields, Declared(Date).Field)
	}
	for _, d := range fact.All() {
		if !slices.Contains(fields, d.Field) {
			continue
		}
		raw := payload[d.Field]
		standsIn := string(raw) == EmptyList || string(raw) == `"`+UnknownPlace+`"`
		if !IsBlank(raw) && !standsIn {
			collect.Put(&s.Problems, d.Name, fmt.Sprintf("%s is both cleared and set to %.80s; leave out one of them", d.Field, raw))
		}
		AddFact(s, d.Name, "")
		delete(payload, d.Field)
		delete(payload, clearedField)
	}
}

// Postponed reports whether the wedding has had a date, and now has none.
func (fs Set) Postponed() bool { return fs.PostponedFrom() != "" }

// PostponedFrom returns the last start of a postponed wedding, or "".
func (fs Set) PostponedFrom() string {
	if fs[fs.StartFact()].Current().Value != "" {
		return ""
	}
	start, date := fs.Previous(Start), fs.Previous(Date)
	if start.Value == "" {
		start = date
	}
	return fs.Local(start.Value).Text
}

// Cleared returns the facts that have had a value, and now have none. scheduled says whether the run sheet has any item.
func (fs Set) Cleared(scheduled bool) (names []string) {
	for _, d := range fact.All() {
		if d.Label != nil && fs.isCleared(d.Name, scheduled) {
			names = append(names, d.Name)
		}
	}
	return names
}

func (fs Set) isCleared(name string, scheduled bool) bool {
	switch f := fs[name]; {
	case f.Current().Value != "" || f.previous(name).Value == "":
		return false
	case name == Start:
		return fs.Postponed()
	case name == Schedule:
		return !scheduled
	}
	return true
}
