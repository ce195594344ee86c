// Package custom has the wording that a product declares for its own event types. It starts no goroutines.
package custom

import "github.com/wedsync/wedsync/actors/event"

// Type is the part of a declared event type that routing and messages to people use. An undeclared type has the zero Type.
type Type struct {
	Title       string
	StatesFacts bool
	Internal    bool      // suppliers and couples do not get it
	Message     *Template // nil if it has none
}

// Offered reports whether suppliers and couples can choose the type in the portal.
func (t Type) Offered() bool { return t.Title != "" && !t.Internal }

// Types returns the current declaration of an event type. It is safe for concurrent use, and does not block.
type Types func(name string) Type

// IsBuiltIn reports whether wedsync has the wording of an event type, even if the product has declared a schema for it.
func IsBuiltIn(name string) bool {
	switch name {
	case event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeWeddingCancelled, event.TypeGuestCountChanged,
		event.TypeBookingConfirmed, event.TypeBookingUpdated, event.TypeBookingCancelled, event.TypeCapacityChanged,
		event.TypeAvailabilityChanged, event.TypeSetupChanged, event.TypeEventDetails, event.TypeClientMessage, event.TypeClientProfile,
		event.TypeDeliveryStatus, event.TypeMessageReceived, event.TypeMessageEdited, event.TypeMessageDeleted, event.TypeReactionReceived:
		return true
	}
	return event.IsSystemType(name)
}
