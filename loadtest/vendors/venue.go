package vendors

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
)

// venue simulates a venue system that exchanges {type, timestamp, data} webhooks with its own field names. It
// sends capacity, availability, setup and event details.
type venue struct {
	*signedService
	words venueWords
}

// venueWords holds a venue system's field names.
type venueWords struct {
	client, venue, name, room            string
	guests, start, previousStart, end    string
	capacity, previousCapacity, from     string
	date, available, layout, setup, note string
	reason                               string
}

// VenueMaster simulates a venue management system.
type VenueMaster struct{ *venue }

// StartVenueMaster starts the simulator. ctx applies only to startup.
func StartVenueMaster(ctx context.Context, cfg Config) (*VenueMaster, error) {
	return startVenue(ctx, "venuemaster", "VenueMaster", cfg, venueWords{
		client: "client_id", venue: "venue_id", name: "venue_name", room: "room",
		guests: "guest_count", start: "event_date", previousStart: "previous_event_date", end: "event_end",
		capacity: "capacity", previousCapacity: "previous_capacity", from: "effective_from",
		date: "date", available: "available", layout: "layout", setup: "setup_time", note: "notes", reason: "reason",
	}, func(v *venue) *VenueMaster { return &VenueMaster{v} })
}

// PartyRental simulates the system of a rental company for tents, tables and chairs.
type PartyRental struct{ *venue }

// StartPartyRental starts the simulator. ctx applies only to startup.
func StartPartyRental(ctx context.Context, cfg Config) (*PartyRental, error) {
	return startVenue(ctx, "partyrental", "PartyRental", cfg, venueWords{
		client: "customer_id", venue: "site_id", name: "site_name", room: "area",
		guests: "head_count", start: "event_start", previousStart: "previous_event_start", end: "event_end",
		capacity: "max_head_count", previousCapacity: "previous_max_head_count", from: "valid_from",
		date: "date", available: "available", layout: "floor_plan", setup: "delivery_time", note: "instructions", reason: "reason",
	}, func(v *venue) *PartyRental { return &PartyRental{v} })
}

// EventPlanning simulates an event planner's system.
type EventPlanning struct{ *venue }

// StartEventPlanning starts the simulator. ctx applies only to startup.
func StartEventPlanning(ctx context.Context, cfg Config) (*EventPlanning, error) {
	return startVenue(ctx, "eventplanning", "EventPlanning.com", cfg, venueWords{
		client: "clientId", venue: "venueId", name: "venueName", room: "space",
		guests: "attendees", start: "startsAt", previousStart: "previousStartsAt", end: "endsAt",
		capacity: "maxAttendees", previousCapacity: "previousMaxAttendees", from: "effectiveFrom",
		date: "date", available: "available", layout: "seatingPlan", setup: "setupAt", note: "comments", reason: "reason",
	}, func(v *venue) *EventPlanning { return &EventPlanning{v} })
}

func startVenue[V Sender](ctx context.Context, name, title string, cfg Config, words venueWords, outer func(*venue) V) (V, error) {
	return startSigned(ctx, name, title, event.VenueManagement, cfg, words.check, func(s *signedService) V {
		s.records = newBridgeRecords(words.client)
		return outer(&venue{s, words})
	})
}

// Record returns the fields of a client's event, or nil if there is none.
func (v *venue) Record(clientID string) map[string]any { return v.records.of(clientID) }

// check validates a body {type, timestamp, data}.
func (w *venueWords) check(b map[string]any) error {
	data, _ := b["data"].(map[string]any)
	if err := cmp.Or(missing(b, "timestamp"), isTime(b, "timestamp"), missing(data, w.client)); err != nil {
		return err
	}
	switch b["type"] {
	case "guest_count.changed":
		return isCount(data, w.guests)
	case "timeline.updated":
		return errors.Join(missing(data, w.start), isMoment(data, w.start), isMoment(data, w.previousStart))
	case "wedding.date_changed", "booking.confirmed":
		return errors.Join(isMoment(data, w.start), isMoment(data, w.previousStart))
	case "wedding.cancelled", "booking.cancelled":
		return missing(data, "status")
	case "setup.changed":
		return isMoment(data, w.setup)
	case "event.details":
		return errors.Join(missing(data, w.start), isTime(data, w.start), isTime(data, w.end), isTime(data, w.setup), isCount(data, w.guests))
	}
	return fmt.Errorf("type %q is not known", b["type"])
}

func isCount(data map[string]any, field string) error {
	if value, given := data[field]; given && value == nil { // it has been cleared
		return nil
	}
	if n, ok := data[field].(float64); !ok || n < 0 {
		return fmt.Errorf("%s must be a number of at least 0", field)
	}
	return nil
}

// Webhooks returns a realistic webhook of each type that the vendor sends.
func (v *venue) Webhooks() []Webhook {
	w := &v.words
	with := func(more map[string]any) map[string]any {
		more[w.venue], more[w.client], more[w.name], more[w.room] = "ven_41", "cpl_7Qm2x", "Château de Vaux", "Orangerie"
		return more
	}
	return []Webhook{
		{Type: "capacity.changed", Data: with(map[string]any{
			w.capacity: 110, w.previousCapacity: 140, w.reason: "Fire inspection: the <b>west</b> door stays closed",
			w.from: "2026-06-01T00:00:00+02:00",
		})},
		{Type: "availability.changed", Data: with(map[string]any{
			w.date: "2026-06-20", w.available: false, w.reason: "Roof repair",
		})},
		{Type: "setup.changed", Data: with(map[string]any{
			w.layout: "Long tables", w.setup: "2026-06-20T09:00:00+02:00", w.note: "Chairs come at 10",
		})},
		{Type: "event.details", Data: with(map[string]any{
			w.start: "2026-06-20T16:00:00+02:00", w.end: "2026-06-20T23:30:00+02:00", w.guests: 118,
			w.layout: "Long tables", w.setup: "2026-06-20T09:00:00+02:00",
		})},
		{Type: "booking.cancelled", Data: with(map[string]any{})},
	}
}
