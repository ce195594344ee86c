package adapter

// EventPlanning.com is a system for event planners. It has no known API documentation, so this adapter uses
// generic signed webhooks; see newVenue.
func init() {
	register(newVenue("eventplanning", "EventPlanning.com", venueWords{
		fieldCoupleID: "clientId", fieldVenueID: "venueId", fieldVenue: "venueName", fieldRoom: "space",
		fieldGuestCount: "attendees", fieldPreviousGuestCount: "previousAttendees",
		fieldCeremonyTime: "startsAt", fieldPreviousCeremonyTime: "previousStartsAt", fieldEndTime: "endsAt",
		fieldCapacity: "maxAttendees", fieldPreviousCapacity: "previousMaxAttendees", fieldEffectiveFrom: "effectiveFrom",
		fieldDate: "date", fieldAvailable: "available", fieldLayout: "seatingPlan", fieldSetupTime: "setupAt",
		fieldSchedule: "agenda", fieldReason: "reason", fieldNotes: "comments",
	}))
}
