package facts

import (
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// updates are the built-in types that change a wedding. It is read-only.
var updates = []string{
	adapter.TypeTimelineUpdated, adapter.TypeWeddingDateChanged, adapter.TypeWeddingCancelled, adapter.TypeGuestCountChanged,
	adapter.TypeBookingConfirmed, adapter.TypeBookingUpdated, adapter.TypeBookingCancelled,
	adapter.TypeCapacityChanged, adapter.TypeSetupChanged, adapter.TypeEventDetails,
}

// IsUpdate reports whether events of a type only report a state, which a newer event can replace.
func IsUpdate(eventType string) bool { return slices.Contains(updates, eventType) }

// StatesFacts reports whether an event can change a wedding: it is a built-in update, or the product has declared its type.
func StatesFacts(ev *event.Event) bool { return IsUpdate(ev.Type) || ev.OwnIntent().Declared }

// IsCancellation reports whether events of a type call off a wedding or a booking.
func IsCancellation(eventType string) bool {
	return eventType == adapter.TypeWeddingCancelled || eventType == adapter.TypeBookingCancelled
}

// ImpliedBy returns the facts without which an event of a type would be untrue.
func ImpliedBy(eventType string) []string {
	switch eventType {
	case adapter.TypeWeddingCancelled:
		return []string{Status}
	case adapter.TypeWeddingDateChanged:
		return []string{Status, Start}
	case adapter.TypeGuestCountChanged:
		return []string{GuestCount}
	case adapter.TypeCapacityChanged:
		return []string{Capacity}
	}
	return nil
}
