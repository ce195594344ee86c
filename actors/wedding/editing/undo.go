package editing

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Undo returns the changes that restore all values from before a version. It fails with an *event.FieldError if the
// history lacks any of them, or if one of the version's facts has changed again.
func (ed *Editor) Undo(version uint64) (facts.Changes, error) {
	entries := collect.Filter(ed.Snapshot.History, func(c facts.Change) bool { return c.Version == version })
	if len(entries) == 0 {
		return nil, cannotUndo("the history has no change with version %d that can be undone", version)
	}
	changes := facts.Changes{}
	for _, c := range entries {
		if slices.ContainsFunc(ed.Snapshot.History, func(later facts.Change) bool { return later.Version > version && later.Fact == c.Fact }) {
			return nil, cannotUndo("%s has changed again since version %d; set the value instead", c.Fact, version)
		}
		previous, ok := ed.valueBefore(c)
		if !ok {
			return nil, cannotUndo("the change of %s cannot be undone; set the value instead", c.Fact)
		}
		changes[c.Fact] = previous
	}
	if !ed.Snapshot.History.IsWhole(entries) {
		return nil, cannotUndo("the history does not have everything that version %d changed; set the values instead", version)
	}
	if id := ed.Snapshot.Schedule().ListedBefore(changes); id != "" {
		return nil, cannotUndo("the item %s came from a published schedule before version %d; set its values instead", id, version)
	}
	return changes, nil
}

func cannotUndo(format string, args ...any) error {
	return &event.FieldError{Field: "undo", Reason: fmt.Sprintf(format, args...)}
}

// valueBefore returns the value that a fact had before its latest change. It reports false if that cannot be restored.
func (ed *Editor) valueBefore(c facts.Change) (json.RawMessage, bool) {
	switch {
	case c.Fact == facts.Schedule, c.Fact == facts.Delay, facts.IsBooking(c.Fact):
		return nil, false
	case c.Previous == "":
		return json.RawMessage("null"), c.Fact != facts.Couple && c.Fact != facts.Status
	case facts.IsSchedulePart(c.Fact): // the history only describes the item
		previous := ed.Facts.Previous(c.Fact).Value
		return json.RawMessage(previous), previous != ""
	case c.Fact == facts.Status:
		return fact.Text.Encode(c.Previous), true
	}
	return facts.Declared(c.Fact).Type.Encode(c.Previous), true
}
