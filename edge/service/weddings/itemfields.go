package weddings

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/input"
)

// ItemFields holds the fields of a [runsheet.ScheduledItem] that a request gives.
type ItemFields map[string]json.RawMessage

// Schema implements [huma.SchemaProvider].
func (ItemFields) Schema(r huma.Registry) *huma.Schema {
	s := huma.SchemaFromType(r, reflect.TypeFor[runsheet.ScheduledItem]())
	s.Required = nil
	for _, field := range s.Properties {
		field.Nullable = true // null clears the field
	}
	s.Properties["id"].Description = "It must be left out or match the item's id."
	s.Properties["start"].Description = "Instead of time and day, a time with its UTC offset. It is ignored together with after, or with a new time."
	s.Properties["end"].Description, s.Properties["late"].Description = "Ignored; use duration.", "Ignored."
	s.Properties["hired"].Description = "Ignored."
	s.PrecomputeMessages()
	return s
}

// ScheduleChanges is the body that changes several items.
type ScheduleChanges map[string]json.RawMessage

// Schema implements [huma.SchemaProvider].
func (ScheduleChanges) Schema(r huma.Registry) *huma.Schema {
	item := ItemFields{}.Schema(r)
	item.Nullable = true
	s := &huma.Schema{Type: huma.TypeObject, AdditionalProperties: false, Required: []string{"items"}, Properties: map[string]*huma.Schema{
		"items": {Type: huma.TypeObject, AdditionalProperties: item, Description: "Whole items, by id. null removes an item."},
	}}
	s.PrecomputeMessages()
	return s
}

// Read returns the items by ID. Those to remove are nil.
func (c ScheduleChanges) Read() (items map[string]ItemFields, err error) {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if name != "items" {
			return nil, &event.FieldError{Field: fmt.Sprintf("%.60s", name), Reason: "is not a field of this request; the body has only items, and dryRun is a query parameter"}
		}
	}
	if json.Unmarshal(c["items"], &items) != nil || len(items) == 0 {
		return nil, &event.FieldError{Field: "items", Reason: `must be an object with an item or null for each id, such as {"set-up": {"title": "Set-up", "time": "09:00"}}`}
	}
	return items, nil
}

// ItemsOf returns a wedding's items by ID, as an owner sees them. The ceremony is always among them.
func ItemsOf(w *wedding.Wedding, viewer facts.Owner) map[string]runsheet.ScheduledItem {
	ceremony, _ := w.Schedule().Item(facts.Ceremony)
	all := map[string]runsheet.ScheduledItem{facts.Ceremony: {ID: facts.Ceremony, Item: ceremony}}
	for _, item := range w.RunSheet(viewer).Items {
		all[item.ID] = item
	}
	return all
}

// ItemChanges returns the changes that write some items, and remove those that are nil. If partial is set, an item keeps
// the fields that are not given.
func ItemChanges(w *wedding.Wedding, author facts.Owner, given map[string]ItemFields, partial bool) (facts.Changes, error) {
	edits, whole, seen := map[string]*runsheet.Item{}, ItemsOf(w, nil), ItemsOf(w, author)
	for _, id := range slices.Sorted(maps.Keys(given)) {
		if edits[id] = nil; given[id] == nil {
			continue
		}
		old, exists := seen[id]
		old.ID = id
		item, err := given[id].read(w, old, partial)
		existingItem := exists && id != facts.Ceremony
		if err == nil && existingItem && reflect.DeepEqual(item, old.Item) { // a published entry may lack a time
			delete(edits, id)
			continue
		}
		if err == nil && len(author) > 0 && author.Couple() == "" {
			item.Participants, err = withHidden(w, author, item.Participants, whole[id].Participants)
		}
		if invalid, ok := errors.AsType[*event.FieldError](err); ok {
			return nil, &event.FieldError{Field: fmt.Sprintf("items.%.64s.%.60s", id, invalid.Field), Reason: invalid.Reason}
		}
		edits[id] = &item
	}
	return w.Schedule().EditItems(edits, author)
}

// read returns the item that the fields define in place of old. Its error is an *event.FieldError.
func (f ItemFields) read(w *wedding.Wedding, old runsheet.ScheduledItem, partial bool) (item runsheet.Item, err error) {
	if partial {
		item = old.Item
	}
	var participants []string
	_ = json.Unmarshal(f["participants"], &participants) // a mistake is reported below
	if f["roles"] == nil && f["info"] == nil && slices.Equal(participants, old.Participants) {
		item.Roles, item.Info = old.Roles, old.Info // a client that does not know them must not give the item to everybody
	}
	var id, start string
	targets := map[string]any{
		"title": &item.Title, "time": &item.Time, "day": &item.Day, "after": &item.After, "offset": &item.Offset, "duration": &item.Duration,
		"place": &item.Place, "note": &item.Note, "participants": &item.Participants, "roles": &item.Roles, "info": &item.Info,
		"id": &id, "start": &start, "end": new(string), "late": new(int), "hired": new([]string),
	}
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if targets[name] == nil {
			return item, &event.FieldError{Field: name, Reason: "is not a field of an item; use any of title, time, day, start, after, offset, duration, place, note, participants, roles, info"}
		}
		reflect.ValueOf(targets[name]).Elem().SetZero() // decoding null would keep the old value
		if err := json.Unmarshal(f[name], targets[name]); err != nil {
			return item, &event.FieldError{Field: name, Reason: fmt.Sprintf("%.80s is invalid: %s", f[name], input.Reason(err))}
		}
	}
	fixed, follows := f["time"] != nil && item.Time != "", f["after"] != nil && item.After != ""
	atStart := item
	keepsTime := fixed && item.Time == old.Time
	noOffset := f["offset"] == nil || item.Offset == 0
	noDay := f["day"] == nil || item.Day == 0
	onlyStart := !fixed && !follows && start != ""
	startApplies := start != old.Start || old.Time != "" || old.After != ""
	switch {
	case id != "" && id != old.ID:
		return item, &event.FieldError{Field: "id", Reason: fmt.Sprintf("%.80q does not match the item's id; leave it out", id)}
	case f["end"] != nil && f["duration"] == nil && start == "":
		return item, &event.FieldError{Field: "end", Reason: "cannot be set; give the duration in minutes"}
	case keepsTime && runsheet.FixAt(w.Facts, &atStart, start) == nil && atStart.Time != old.Time: // only start was edited
		return atStart, nil
	case fixed && !follows && noOffset:
		item.After, item.Offset = "", 0
	case follows && !fixed && noDay:
		item.Time, item.Day = "", 0
	case onlyStart && startApplies:
		err = runsheet.FixAt(w.Facts, &item, start)
	}
	return item, err
}

// withHidden returns the participants that a supplier has given an item, with [runsheet.Others] replaced by those of the
// current ones whom the supplier cannot see. Any other ID is refused alike, so that the supplier cannot probe for it.
func withHidden(w *wedding.Wedding, supplier facts.Owner, given, current []string) (all []string, err error) {
	own := func(id string) bool {
		p := w.Participants.ParticipantByID(id)
		return p != nil && p.Owner.Includes(supplier)
	}
	for _, id := range given {
		switch {
		case own(id):
			all = append(all, id)
		case id == runsheet.Others:
			all = append(all, slices.DeleteFunc(slices.Clone(current), own)...)
		default:
			return nil, &event.FieldError{Field: "participants", Reason: fmt.Sprintf("%.80q is not your id; only the planner can add others to an item", id)}
		}
	}
	return all, nil
}
