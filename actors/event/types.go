package event

// The event types that weddings and adapters know. An adapter that accepts every type passes the others through.
const (
	TypeTimelineUpdated     = "timeline.updated"
	TypeWeddingDateChanged  = "wedding.date_changed"
	TypeWeddingCancelled    = "wedding.cancelled"
	TypeGuestCountChanged   = "guest_count.changed"
	TypeBookingConfirmed    = "booking.confirmed"
	TypeBookingUpdated      = "booking.updated"
	TypeBookingCancelled    = "booking.cancelled"
	TypeCapacityChanged     = "capacity.changed"
	TypeAvailabilityChanged = "availability.changed"
	TypeSetupChanged        = "setup.changed"
	TypeEventDetails        = "event.details"     // all details that the venue and the couple must agree on, as one side has them
	TypeClientMessage       = "client.message"    // a message to a couple, or about them
	TypeDeliveryStatus      = "delivery.status"   // a vendor's report on a message that it accepted earlier
	TypeMessageReceived     = "message.received"  // a user sent a message through the vendor
	TypeMessageEdited       = "message.edited"    // a user changed an earlier message
	TypeMessageDeleted      = "message.deleted"   // a user deleted an earlier message
	TypeAddressCode         = "address.code"      // a verification code for an email address or phone number
	TypeWeddingLinks        = "wedding.links"     // a supplier has asked for the links to all her weddings
	TypeTeamInvitation      = "team.invitation"   // a person is invited to sign in to the admin page
	TypeReactionReceived    = "reaction.received" // a user reacted to a message
)
