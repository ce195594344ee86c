package wedding

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// Restated returns the changes that an event brings to recipients although it changed nothing in the wedding. That
// happens if a product publishes one change to each supplier separately. The previous value is the one that the first
// recipient holds.
func (w *Wedding) Restated(s *Statement, to []Address) (changes []event.FactChange) {
	if len(to) == 0 {
		return nil
	}
	r := w.Peek(to[0])
	for _, f := range s.Facts {
		held := r.Holds[f.Name].Value
		firstValueIsNews := f.Name == FactStart || f.Name == FactGuestCount || isBooking(f.Name)
		switch {
		case f.Name == FactSchedule && w.Sheets != nil: // see Wedding.Address
		case !Same(f.Name, f.Value, w.Facts[f.Name].Current().Value), Same(f.Name, held, short(f.Name, f.Value)):
		case held == "" && !firstValueIsNews:
		case slices.ContainsFunc(w.History, func(c Change) bool { return c.Fact == f.Name && samePublish(c.Stamp, s.Stamp) }):
		case f.Name == FactSchedule:
			changes = append(changes, event.FactChange{Fact: f.Name})
		default:
			changes = append(changes, event.FactChange{Fact: f.Name, Value: f.Value, Previous: held})
		}
	}
	return changes
}
