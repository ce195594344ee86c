package facts

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// updates are the built-in types that change a wedding. It is read-only.
var updates = []string{
	event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeWeddingCancelled, event.TypeGuestCountChanged,
	event.TypeBookingConfirmed, event.TypeBookingUpdated, event.TypeBookingCancelled,
	event.TypeCapacityChanged, event.TypeSetupChanged, event.TypeEventDetails,
}

// UpdateTypes returns the types for which IsUpdate is true.
func UpdateTypes() []string { return slices.Clone(updates) }

// IsUpdate reports whether events of a type only report a state, which a newer event can replace.
func IsUpdate(eventType string) bool { return slices.Contains(updates, eventType) }

// StatesFacts reports whether an event can change a wedding: it is a built-in update, or the product has declared its type.
func StatesFacts(ev *event.Event) bool { return IsUpdate(ev.Type) || ev.OwnIntent().Declared }

// IsCancellation reports whether events of a type call off a wedding or a booking.
func IsCancellation(eventType string) bool {
	return eventType == event.TypeWeddingCancelled || eventType == event.TypeBookingCancelled
}

// ImpliedBy returns the facts without which an event of a type would be untrue.
func ImpliedBy(eventType string) []string {
	switch eventType {
	case event.TypeWeddingCancelled:
		return []string{Status}
	case event.TypeWeddingDateChanged:
		return []string{Status, Start}
	case event.TypeGuestCountChanged:
		return []string{GuestCount}
	case event.TypeCapacityChanged:
		return []string{Capacity}
	}
	return nil
}
