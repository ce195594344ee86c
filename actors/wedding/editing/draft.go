package editing

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// Draft holds the changes that a wedding's planners have not sent yet. They are not facts, so no recipient learns of them.
type Draft struct {
	Saves  uint64                `json:"saves,omitempty"` // rises with each change of the draft, and outlasts its values
	Saved  time.Time             `json:"saved,omitzero"`
	Values map[string]DraftValue `json:"values,omitempty"` // by fact
}

// DraftValue is the unsent value of one fact or item.
type DraftValue struct {
	Value string `json:"v"`              // as in a Claim; an item may be unfinished
	Base  string `json:"base,omitempty"` // the facts.ValueID of the value that the planner means to replace

	Check string `json:"check,omitempty"` // see runsheet.DraftItem
	Below string `json:"below,omitempty"` // for an item without a time, the ID of the row above it
}

// DraftView is a wedding's draft as the API presents it.
type DraftView struct {
	Revision  uint64                     `json:"revision" doc:"Changes whenever the draft or the wedding does."`
	Unsent    bool                       `json:"unsent" doc:"The draft differs from the wedding."`
	SavedAt   time.Time                  `json:"savedAt,omitzero"`
	Facts     map[string]json.RawMessage `json:"facts" nullable:"false" doc:"The changed facts, as for a PATCH of the wedding."`
	Items     []runsheet.DraftItem       `json:"items" nullable:"false" doc:"The whole run sheet as it would be, in order of time. The times include the delay."`
	Changed   []string                   `json:"changed,omitempty" doc:"The ids of the items that are new, edited or removed."`
	Conflicts []DraftConflict            `json:"conflicts,omitempty" doc:"The draft cannot be sent until these are reviewed."`
	Warnings  []runsheet.ScheduleWarning `json:"warnings,omitempty"`
}

// DraftConflict is a value that has changed in the wedding since the draft changed it.
type DraftConflict struct {
	Fact  string              `json:"fact" doc:"A name such as start or item:set-up."`
	Value string              `json:"value,omitempty" doc:"The wedding's current value, unless the fact is an item."`
	Item  *runsheet.DraftItem `json:"item,omitempty" doc:"The wedding's current item. Omitted if it has been removed."`
}

// DraftRevision identifies the draft together with the facts that it changes. Both of its parts only rise.
func (ed *Editor) DraftRevision() uint64 { return ed.Snapshot.Version + ed.Draft.Saves }

// Replace gives the draft the values of another, which may have none.
func (d *Draft) Replace(other Draft, now time.Time) {
	d.Saves++
	d.Saved, d.Values = now.UTC(), other.Values
}

// dropUnchanged removes the values that a wedding has already. planned is the result of runsheet.Schedule.Planned. It keeps the values
// that a new start or place would otherwise take along.
func dropUnchanged(values, planned map[string]string) {
	differs := func(name string) bool {
		value, ok := values[name]
		return ok && !facts.Same(name, value, planned[name])
	}
	moved, relocated := differs(facts.Start), differs(facts.Place)
	maps.DeleteFunc(values, func(name, value string) bool {
		goesWithStart := moved && facts.FollowsStart(name)
		goesWithPlace := relocated && facts.Declared(name).Within == facts.Place
		followsAlong := goesWithStart || goesWithPlace
		return !differs(name) && (!followsAlong || value == "")
	})
}

// drafted returns the draft's values that would still change something.
func (ed *Editor) drafted(planned map[string]string) map[string]string {
	values := make(map[string]string, len(ed.Draft.Values))
	for name, v := range ed.Draft.Values {
		values[name] = v.Value
	}
	dropUnchanged(values, planned)
	return values
}

// ViewDraft returns the wedding's draft. Every wedding has one, which may have no changes.
func (ed *Editor) ViewDraft() *DraftView {
	planned := ed.Snapshot.Schedule().Planned()
	values := ed.drafted(planned)
	trial := ed.Snapshot.Schedule().With(values)
	v := &DraftView{Revision: ed.DraftRevision(), Unsent: len(values) > 0, Facts: facts.Changes{}, Items: trial.DraftItems()}
	v.Warnings = trial.Warnings(nil, ed.Exemptions)
	v.Items = ed.Draft.arrange(v.Items)
	v.Unsent = v.Unsent || slices.ContainsFunc(v.Items, isMarked)
	if v.Unsent {
		v.SavedAt = ed.Draft.Saved
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		id, isItem := strings.CutPrefix(name, facts.ItemPrefix)
		if isItem {
			v.Changed = append(v.Changed, id)
		} else {
			v.Facts[name] = encodeChange(name, values[name])
		}
		if ed.Draft.Values[name].Base != facts.ValueID(name, planned[name]) && !facts.Same(name, values[name], planned[name]) {
			v.Conflicts = append(v.Conflicts, ed.draftConflict(name, planned[name]))
		}
	}
	return v
}

// encodeChange is the inverse of readChange.
func encodeChange(name, value string) json.RawMessage {
	if value == "" {
		return json.RawMessage("null")
	}
	return facts.Declared(name).Type.Encode(value)
}

func (ed *Editor) draftConflict(name, current string) DraftConflict {
	id, isItem := strings.CutPrefix(name, facts.ItemPrefix)
	if !isItem {
		return DraftConflict{Fact: name, Value: current}
	}
	c := DraftConflict{Fact: name}
	if item := collect.First(ed.Snapshot.Schedule().DraftItems(), func(item runsheet.DraftItem) bool { return item.ID == id }); item.ID != "" {
		c.Item = &item
	}
	return c
}

// DraftChanges returns the changes that send the draft. It returns ErrChanged unless the draft has the given revision, and an
// *event.FieldError if it has a conflict, or an item that is marked or unfinished.
func (ed *Editor) DraftChanges(revision uint64) (facts.Changes, error) {
	v := ed.ViewDraft()
	switch {
	case v.Revision != revision:
		return nil, facts.ErrChanged
	case len(v.Conflicts) > 0:
		return nil, facts.InvalidField("draft", "would overwrite a newer change of %s; review the draft's conflicts first", v.Conflicts[0].Fact)
	case slices.ContainsFunc(v.Items, isMarked):
		row := collect.First(v.Items, isMarked)
		return nil, facts.InvalidField(runsheet.ItemField(row.ID, "check"), "says %q; correct the item and clear its check, or remove it", row.Check)
	}
	edits := map[string]*runsheet.Item{}
	for _, id := range v.Changed {
		edits[id] = nil
		if item, ok := runsheet.ReadItem(ed.Draft.Values[facts.ItemPrefix+id].Value); ok {
			edits[id] = &item
		}
	}
	changes, err := ed.Snapshot.Schedule().EditItems(edits, nil)
	if err != nil {
		return nil, err
	}
	maps.Copy(changes, v.Facts)
	if runsheet.IsPlannedStart(ed.Facts, ed.Draft.Values[facts.Start].Value) { // otherwise it would only restate the plan
		changes[facts.Delay] = ed.Snapshot.Schedule().OnTime()
	}
	return changes, nil
}
