package editing

import (
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// DraftEdit is what a wedding should become.
type DraftEdit struct {
	Revision uint64                     `json:"revision" doc:"The revision of the draft that this one replaces."`
	Facts    map[string]json.RawMessage `json:"facts,omitempty" doc:"The facts to change, as for a PATCH of the wedding, without the schedule."`
	Items    []runsheet.DraftItem       `json:"items" nullable:"false" doc:"The whole run sheet. An item may still lack its title or its time. One that has both time and after begins at that time, and follows the other item from then on."`
	Reviewed []string                   `json:"reviewed,omitempty" doc:"The facts whose conflicts the planner has seen. The draft then replaces their current values."`
}

// EditDraft returns the draft for an edit, and changes nothing. It returns ErrChanged if the edit has an earlier revision. Other
// errors are *event.FieldError.
func (ed *Editor) EditDraft(e DraftEdit) (Draft, error) {
	if e.Revision != ed.DraftRevision() {
		return Draft{}, facts.ErrChanged
	}
	if err := runsheet.CheckDraftItems(e.Items); err != nil {
		return Draft{}, err
	}
	values, err := ed.draftFacts(e)
	if err != nil {
		return Draft{}, err
	}
	planned := ed.Snapshot.Schedule().Planned()
	dropUnchanged(values, planned)
	times := ed.Snapshot.Schedule().Timetable(values, e.Items)
	for name := range planned {
		if facts.IsSchedulePart(name) && name != facts.ItemPrefix+facts.Ceremony {
			values[name] = ""
		}
	}
	for _, item := range e.Items {
		current, _ := runsheet.ReadItem(planned[facts.ItemPrefix+item.ID])
		values[facts.ItemPrefix+item.ID] = runsheet.StoredItem(item.ID, times.Place(item, current))
	}
	dropUnchanged(values, planned)
	var d Draft
	for name, value := range values {
		v := DraftValue{Value: value, Base: facts.ValueID(name, planned[name])}
		if old, ok := ed.Draft.Values[name]; ok && !slices.Contains(e.Reviewed, name) && !facts.Same(name, old.Value, planned[name]) {
			v.Base = old.Base
		}
		collect.Put(&d.Values, name, v)
	}
	d.noteRows(e.Items, planned)
	return d, nil
}

// draftFacts returns the values of an edit's facts. A new time of the ceremony's item sets the start.
func (ed *Editor) draftFacts(e DraftEdit) (map[string]string, error) {
	for name := range e.Facts {
		if name == facts.Schedule || facts.IsSchedulePart(name) || facts.IsBooking(name) {
			return nil, facts.InvalidField("facts", "cannot have %.80s; change the items instead", name)
		}
	}
	values, err := ReadChanges(e.Facts)
	if err != nil {
		return nil, err
	}
	isCeremony := func(item runsheet.DraftItem) bool { return item.ID == facts.Ceremony }
	ceremony := collect.First(e.Items, isCeremony)
	if ceremony.Time == "" || ceremony.Time == collect.First(ed.ViewDraft().Items, isCeremony).Time {
		return values, nil
	}
	moves := facts.Changes{}
	if _, invalid := runsheet.EditCeremony(ed.Facts.With(values), ceremony.Item, moves); invalid != nil {
		return nil, facts.InvalidField(runsheet.ItemField(facts.Ceremony, invalid.Field), "%s", invalid.Reason)
	}
	if raw := moves[facts.Start]; raw != nil {
		values[facts.Start], err = readChange(facts.Start, raw)
	}
	return values, err
}

// Edit returns the edit that leaves the draft as it is.
func (v *DraftView) Edit() DraftEdit {
	return DraftEdit{Revision: v.Revision, Facts: v.Facts, Items: slices.Clone(v.Items)}
}

// Add adds an item under an ID that follows from its title. It reports false if the edit has that title at that time already.
func (e *DraftEdit) Add(item runsheet.Item) bool {
	if slices.ContainsFunc(e.Items, func(other runsheet.DraftItem) bool {
		return facts.Slug(other.Title) == facts.Slug(item.Title) && other.Time == item.Time && other.Day == item.Day && other.Place == item.Place
	}) {
		return false
	}
	e.Items = append(e.Items, runsheet.DraftItem{ID: e.freeID(item.Title), Item: item})
	return true
}
