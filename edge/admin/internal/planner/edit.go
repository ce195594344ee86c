package planner

import (
	"cmp"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// The forms for a wedding's details have inputs with the names that the API's errors use.

// clockInput is the input for the start's time of day. The input named start has its date.
const clockInput = "time"

// editedFacts returns the facts that have one input each.
func editedFacts() []*fact.Declaration {
	return slices.DeleteFunc(slices.Clone(fact.All()), func(d *fact.Declaration) bool {
		hasOwnField := d.Name == facts.Start || d.Name == facts.Couple
		return d.Help == "" || d.Type == fact.List || hasOwnField
	})
}

// inputs returns a form's values for the wedding.
func (x *weddingView) inputs() url.Values {
	all := url.Values{facts.Couple: {x.Couple}, facts.Status: {x.Status}}
	if x.Postponed && x.Status != facts.Cancelled {
		all.Set(facts.Status, facts.Postponed)
	}
	setInput(all, facts.Start, x.Start)
	for _, d := range editedFacts() {
		setInput(all, d.Name, x.current(d.Name))
	}
	return all
}

// inputsWith returns the form's inputs with some changes applied.
func (x *weddingView) inputsWith(changes map[string]json.RawMessage) url.Values {
	all := x.inputs()
	if changes[facts.Place] != nil {
		for _, name := range venueDetails() {
			all.Set(name, "")
		}
	}
	for name, raw := range changes {
		setInput(all, name, input.PlainValue(raw))
	}
	return all
}

// venueDetails returns the facts that a new venue drops, such as its address.
func venueDetails() (names []string) {
	for _, d := range fact.All() {
		if d.Within == facts.Place {
			names = append(names, d.Name)
		}
	}
	return names
}

// followVenue empties the venue's details in a form that leaves the wedding's venue, and restores them in one that returns to it.
// Details that the planner has typed stay. shown has the form's previous values. It returns the names of the emptied inputs.
func (x *weddingView) followVenue(form, shown url.Values) (emptied []string) {
	venue := x.current(facts.Place)
	if venue == "" || !form.Has(facts.Place) {
		return nil
	}
	has := func(values url.Values, name string) bool {
		return strings.TrimSpace(values.Get(name)) == strings.TrimSpace(x.current(name))
	}
	wasThere, isThere := has(shown, facts.Place), has(form, facts.Place)
	for _, name := range venueDetails() {
		untouched := !form.Has(name) || has(form, name)
		switch {
		case wasThere == isThere, x.current(name) == "":
		case wasThere && untouched:
			form.Set(name, "")
			emptied = append(emptied, name)
		case isThere && form.Get(name) == "":
			form.Set(name, x.current(name))
		}
	}
	return emptied
}

func setInput(all url.Values, name, value string) {
	switch d, _ := fact.Named(name); {
	case name == facts.Start:
		day, _, _ := strings.Cut(value, "T")
		all.Set(name, day)
		all.Set(clockInput, timeOfDay(value))
	case d.Type == fact.Time:
		all.Set(name, timeOfDay(value))
	default:
		all.Set(name, value)
	}
}

// edit is a submitted form.
type edit struct {
	x       *weddingView
	inputs  url.Values      // the wedding's current values, and the edited ones in their place
	edited  map[string]bool // by input
	changes weddings.Changes
	wrong   []problem.Field
}

// readChanges returns how a form differs from the wedding. Inputs that it lacks keep their values.
func readChanges(v *site.Visit, x *weddingView, form url.Values) (weddings.Changes, error) {
	e := &edit{x: x, inputs: x.inputs(), edited: map[string]bool{}, changes: weddings.Changes{}}
	for name := range e.inputs {
		if form.Has(name) && strings.TrimSpace(form.Get(name)) != e.text(name) {
			e.inputs[name], e.edited[name] = form[name], true
		}
	}
	if e.edited[facts.Start] && e.text(clockInput) == "" { // the schedule of a postponed wedding gets its times back
		e.inputs.Set(clockInput, timeOfDay(x.PostponedFrom))
	}
	if e.text(clockInput) != "" && e.zone() == nil && e.text(facts.TimeZone) == "" {
		setup, _ := v.Settings.Get(v.Context(), op.None{}) // without it, the planner is asked for the zone
		e.inputs.Set(facts.TimeZone, setup.TimeZone)
		e.edited[facts.TimeZone] = setup.TimeZone != ""
	}
	if e.text(facts.Couple) == "" && (e.edited[facts.Couple] || x.ID == "") {
		e.refuse(facts.Couple, "enter the couple’s names")
	} else if e.edited[facts.Couple] {
		e.set(facts.Couple, e.text(facts.Couple))
	}
	e.readFacts(e.readStart())
	if len(e.wrong) > 0 {
		return nil, site.WrongFields(problem.FieldInvalid, "some details need another look", e.wrong)
	}
	return e.changes, nil
}

func (e *edit) text(name string) string { return strings.TrimSpace(e.inputs.Get(name)) }

func (e *edit) refuse(name, reason string) {
	e.wrong = append(e.wrong, problem.Field{Field: name, Reason: reason})
}

// set adds a change. An empty text clears the fact.
func (e *edit) set(name string, value any) {
	if value == "" {
		value = nil
	}
	e.changes[name], _ = json.Marshal(value) // text and numbers cannot fail
}

// readStart reads the status and the start, and reports whether the start moves. A wedding that is postponed to a date only moves.
func (e *edit) readStart() (moved bool) {
	postponed := e.text(facts.Status) == facts.Postponed
	hasNewDate := e.edited[facts.Start] && e.text(facts.Start) != ""
	if e.edited[facts.Status] && (!postponed || !hasNewDate) {
		if e.set(facts.Status, e.text(facts.Status)); postponed {
			return false
		}
	}
	dateRemoved := e.edited[facts.Start] && !hasNewDate
	switch moved = e.edited[facts.Start] || e.edited[clockInput] || e.edited[facts.TimeZone]; {
	case !moved:
	case e.text(clockInput) == "" || dateRemoved:
		e.set(facts.Start, e.text(facts.Start))
	default:
		e.set(facts.Start, e.moment(clockInput))
	}
	return moved
}

// readFacts reads the other details. It repeats those that a new start or venue would otherwise change, because the form shows them.
func (e *edit) readFacts(moved bool) {
	dated := e.text(facts.Start) != ""
	for _, d := range editedFacts() {
		followsStart := moved && dated && (d.Name != facts.End || e.edited[facts.TimeZone])
		withinNewVenue := d.Within != "" && e.edited[d.Within] && e.text(d.Within) != ""
		switch text := e.text(d.Name); {
		case d.Type == fact.Time && text != "" && (e.edited[d.Name] || followsStart):
			e.set(d.Name, e.moment(d.Name))
		case e.edited[d.Within] && text == "": // the new venue drops it, unless that venue is only proposed
		case !e.edited[d.Name] && !withinNewVenue:
		case d.Type == fact.Count && text != "":
			n, err := strconv.Atoi(text)
			if e.set(d.Name, n); err != nil {
				e.refuse(d.Name, "enter a whole number")
			}
		default:
			e.set(d.Name, text)
		}
	}
}

// zone returns the time zone in the form, or else the offset of the wedding's start. It may be nil.
func (e *edit) zone() *time.Location {
	if start := momentOf(e.x.Start); e.text(facts.TimeZone) == "" && !start.IsZero() && !start.AllDay {
		return start.Location()
	}
	return fact.Location(e.text(facts.TimeZone))
}

// moment returns the time of day in an input as a time on the wedding day. An end before the start is on the next day.
func (e *edit) moment(name string) string {
	if e.zone() == nil {
		e.refuse(facts.TimeZone, "choose the wedding’s time zone, such as Europe/Berlin")
		return ""
	}
	at, err := time.ParseInLocation("2006-01-02 15:04", e.text(facts.Start)+" "+e.text(name), e.zone())
	if name == facts.End && e.text(name) <= cmp.Or(e.text(clockInput), "06:59") {
		at = at.AddDate(0, 0, 1)
	}
	switch {
	case err != nil:
		e.refuse(name, "enter the wedding’s date too, or leave the time empty")
	case at.Format("15:04") != e.text(name):
		e.refuse(name, "the clocks skip this time on that day; choose another")
	}
	return at.Format(time.RFC3339)
}
