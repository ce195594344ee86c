package wedding

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
)

// Undo returns the changes that restore the values from before a version. It fails with an *event.FieldError if the
// history lacks that version, or if one of its facts has changed again.
func (w *Wedding) Undo(version uint64) (Changes, error) {
	changes := Changes{}
	for i, c := range w.History {
		if c.Version != version || c.Fact == FactSchedule && w.itemized() { // the list follows from the items
			continue
		}
		previous, declared := c.Previous, declared(c.Fact)
		if strings.HasPrefix(c.Fact, ItemPrefix) && previous != "" {
			previous = w.Facts[c.Fact].previous(c.Fact).Value
		}
		switch {
		case slices.ContainsFunc(w.History[i+1:], func(later Change) bool { return later.Fact == c.Fact }):
			return nil, &event.FieldError{Field: "undo", Reason: fmt.Sprintf("%s has changed again since version %d; set the value instead", c.Fact, version)}
		case !c.undoable():
			return nil, &event.FieldError{Field: "undo", Reason: fmt.Sprintf("the change of %s cannot be undone; set the value instead", c.Fact)}
		case previous == "":
			changes[c.Fact] = json.RawMessage("null")
		case isPart(c.Fact):
			changes[c.Fact] = json.RawMessage(previous)
		case c.Fact == FactStatus:
			changes[c.Fact] = fact.Text.Encode(previous)
		default:
			changes[c.Fact] = declared.Type.Encode(previous)
		}
	}
	if len(changes) == 0 {
		return nil, &event.FieldError{Field: "undo", Reason: fmt.Sprintf("the history has no change with version %d that can be undone", version)}
	}
	return changes, nil
}

// undoable reports whether the history has enough to restore the previous value.
func (c *Change) undoable() bool {
	return c.Fact != FactSchedule && c.Fact != FactDelay && !isBooking(c.Fact) && (c.Previous != "" || c.Fact != FactCouple && c.Fact != FactStatus)
}
