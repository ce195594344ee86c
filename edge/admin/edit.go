package admin

import (
	"cmp"
	"encoding/json"
	"hash/crc32"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/wedsync/wedsync/actors/fact"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// A wedding's form has inputs with the names that the API's errors use. It carries a checksum of each value that it was
// opened with, so that only the edited values are sent, and someone else's changes to the others stay.

// clockInput is the input for the start's time of day. The input named start has its date.
const clockInput = "time"

// newItem begins the ID that a row has until it is saved under its title.
const newItem = "new_"

func itemInput(id, field string) string { return "items." + id + "." + field }

// editedFacts returns the facts that have one input each.
func editedFacts() []*fact.Declaration {
	return slices.DeleteFunc(slices.Clone(fact.All()), func(d *fact.Declaration) bool {
		hasOwnField := d.Name == wedding.FactStart || d.Name == wedding.FactCouple
		return d.Help == "" || d.Type == fact.List || hasOwnField
	})
}

// editedItems returns the run sheet, which in the form always has the ceremony.
func (x *weddingView) editedItems() []wedding.ScheduledItem {
	if slices.ContainsFunc(x.RunSheet.Items, func(item wedding.ScheduledItem) bool { return item.ID == wedding.Ceremony }) {
		return x.RunSheet.Items
	}
	return append([]wedding.ScheduledItem{{ID: wedding.Ceremony, Item: wedding.Item{Title: "Ceremony"}}}, x.RunSheet.Items...)
}

// inputs returns the form's values for the wedding as it is.
func (x *weddingView) inputs() url.Values {
	day, _, _ := strings.Cut(x.Start, "T")
	all := url.Values{wedding.FactCouple: {x.Couple}, wedding.FactStart: {day}, clockInput: {timeOfDay(x.Start)}, wedding.FactStatus: {x.Status}}
	if x.Postponed && x.Status != wedding.Cancelled {
		all.Set(wedding.FactStatus, wedding.Postponed)
	}
	for _, d := range editedFacts() {
		if all.Set(d.Name, x.current(d.Name)); d.Type == fact.Time {
			all.Set(d.Name, timeOfDay(x.current(d.Name)))
		}
	}
	for _, item := range x.editedItems() {
		addItemInputs(all, item)
	}
	return all
}

func addItemInputs(all url.Values, item wedding.ScheduledItem) url.Values {
	number := func(n int) string { return strings.TrimPrefix(strconv.Itoa(n), "0") }
	for field, value := range map[string]string{
		"title": item.Title, "time": item.Time, "day": number(item.Day), "after": item.After, "offset": number(item.Offset),
		"duration": number(item.Duration), "place": item.Place, "note": item.Note, "participants": strings.Join(slices.Sorted(slices.Values(item.Participants)), " "),
	} {
		all.Set(itemInput(item.ID, field), value)
	}
	return all
}

// entered returns an input's value. Checkboxes have a value for each box.
func entered(values []string) string {
	return strings.Join(strings.Fields(strings.Join(slices.Compact(slices.Sorted(slices.Values(values))), " ")), " ")
}

func checksum(name string, values []string) string {
	return strconv.FormatUint(uint64(crc32.ChecksumIEEE([]byte(name+"="+entered(values)))), 36)
}

// checksums returns the value of the form's input named base.
func checksums(inputs url.Values) string {
	var all []string
	for name, values := range inputs {
		all = append(all, checksum(name, values))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// edit is a submitted form.
type edit struct {
	x       *weddingView
	inputs  url.Values        // the wedding's current values, and the edited ones in their place
	edited  map[string]bool   // by input
	rows    map[string]string // the ID in the form of each new item, by the one that it is saved under
	changes api.WeddingChanges
	wrong   []problem.Field
}

// readEdit returns the changes in a form. Inputs that it lacks keep their values.
func (x *weddingView) readEdit(form url.Values) (*edit, error) {
	e := &edit{x: x, inputs: x.inputs(), edited: map[string]bool{}, rows: map[string]string{}, changes: api.WeddingChanges{}}
	base, items := strings.Fields(form.Get("base")), map[string]bool{}
	for name, values := range form {
		if slices.Contains(base, checksum(name, values)) {
			continue
		}
		e.inputs[name], e.edited[name] = values, true
		if rest, ok := strings.CutPrefix(name, "items."); ok && strings.Contains(rest, ".") {
			items[rest[:strings.LastIndex(rest, ".")]] = true
		}
	}
	for name, values := range form {
		if !e.inputs.Has(name) { // its item has been removed meanwhile
			e.inputs[name] = values
		}
	}
	e.readFacts()
	e.readItems(slices.Sorted(maps.Keys(items)))
	if len(e.wrong) > 0 {
		return nil, wrongFields(problem.FieldInvalid, "some details need another look", e.wrong)
	}
	return e, nil
}

func (e *edit) text(name string) string { return strings.TrimSpace(e.inputs.Get(name)) }

func (e *edit) refuse(name, reason string) {
	e.wrong = append(e.wrong, problem.Field{Field: name, Reason: reason})
}

func (e *edit) number(name string) int {
	n, err := strconv.Atoi(cmp.Or(e.text(name), "0"))
	if err != nil {
		e.refuse(name, "enter a whole number")
	}
	return n
}

// set adds a change. An empty text clears the fact.
func (e *edit) set(name string, value any) {
	if value == "" {
		value = nil
	}
	e.changes[name], _ = json.Marshal(value) // text, numbers and items cannot fail
}

func (e *edit) readFacts() {
	for _, name := range []string{wedding.FactCouple, wedding.FactStatus} {
		if e.edited[name] && e.text(name) == "" {
			e.refuse(name, "enter the couple’s names")
		} else if e.edited[name] {
			e.set(name, e.text(name))
		}
	}
	moved := e.edited[wedding.FactStart] || e.edited[clockInput] || e.edited[wedding.FactTimeZone]
	switch {
	case !moved, e.edited[wedding.FactStatus] && e.text(wedding.FactStatus) == wedding.Postponed:
	case e.text(clockInput) == "":
		e.set(wedding.FactStart, e.text(wedding.FactStart))
	default:
		e.set(wedding.FactStart, e.moment(clockInput))
	}
	for _, d := range editedFacts() {
		followsStart := moved && d.Name != wedding.FactEnd && e.text(wedding.FactStart) != ""
		affected := e.edited[d.Name] || e.edited[wedding.FactTimeZone] || followsStart
		switch text := e.text(d.Name); {
		case d.Type == fact.Time && text != "" && affected:
			e.set(d.Name, e.moment(d.Name))
		case !e.edited[d.Name]:
		case d.Type == fact.Count && text != "":
			e.set(d.Name, e.number(d.Name))
		default:
			e.set(d.Name, text)
		}
	}
}

// moment returns the time of day in an input as a time on the wedding day. An end before the start is on the next day.
func (e *edit) moment(name string) string {
	zone := fact.Location(e.text(wedding.FactTimeZone))
	if start := momentOf(e.x.Start); e.text(wedding.FactTimeZone) == "" && !start.IsZero() && !start.AllDay {
		zone = start.Location()
	}
	if zone == nil {
		e.refuse(wedding.FactTimeZone, "choose the wedding’s time zone, such as Europe/Berlin")
		return ""
	}
	at, err := time.ParseInLocation("2006-01-02 15:04", e.text(wedding.FactStart)+" "+e.text(name), zone)
	if name == wedding.FactEnd && e.text(name) <= cmp.Or(e.text(clockInput), "06:59") {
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

func (e *edit) readItems(ids []string) {
	items := map[string]*wedding.Item{}
	for _, id := range ids {
		text := func(field string) string { return e.text(itemInput(id, field)) }
		item := &wedding.Item{
			Title: text("title"), After: text("after"), Duration: e.number(itemInput(id, "duration")), Place: text("place"), Note: text("note"),
			Participants: strings.Fields(entered(e.inputs[itemInput(id, "participants")])),
		}
		if item.After != "" {
			item.Offset = e.number(itemInput(id, "offset"))
		} else if id != wedding.Ceremony {
			item.Time, item.Day = text("time"), e.number(itemInput(id, "day"))
		}
		exists := slices.ContainsFunc(e.x.RunSheet.Items, func(own wedding.ScheduledItem) bool { return own.ID == id })
		switch {
		case text("remove") != "" && exists:
			items[id] = nil
		case text("remove") != "", !exists && item.Title+item.Time+item.After == "":
		case item.Title == "":
			e.refuse(itemInput(id, "title"), "say what happens, such as Set-up")
		case item.Time+item.After == "" && id != wedding.Ceremony:
			e.refuse(itemInput(id, "time"), "enter a time, or choose what it follows")
		case strings.HasPrefix(id, newItem):
			own := freeID(item.Title, "item", func(id string) bool { return items[id] != nil || e.inputs.Has(itemInput(id, "title")) })
			items[own], e.rows[own] = item, id
		default:
			items[id] = item
		}
	}
	if len(items) > 0 {
		e.set("items", items)
	}
}

// freeID returns an ID that is not taken, from the ASCII letters and digits of a name, or else from fallback.
func freeID(name, fallback string, taken func(string) bool) string {
	words := strings.FieldsFunc(wedding.Fold(name), func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	stem := cmp.Or(strings.Join(words, "-"), fallback)
	stem = stem[:min(len(stem), 48)]
	id := stem
	for n := 2; taken(id); n++ {
		id = stem + "-" + strconv.Itoa(n)
	}
	return id
}

// atInputs returns an error from the API with the names that the form has for new items.
func (e *edit) atInputs(err error) error {
	p := *problem.Of(plainProblem(err))
	p.Errors = slices.Clone(p.Errors)
	for i := range p.Errors {
		for saved, row := range e.rows {
			p.Errors[i].Field = strings.Replace(p.Errors[i].Field, itemInput(saved, ""), itemInput(row, ""), 1)
		}
	}
	return &p
}
