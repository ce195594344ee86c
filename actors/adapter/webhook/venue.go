package webhook

import (
	"encoding/json"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

func init() {
	// A venue management system.
	icon := contract.Icon{Color: "#2c8a4b", Picture: contract.PictureHouse}
	contract.Register(newVenue("venuemaster", "VenueMaster", icon, words{
		payload.CoupleID: "client_id", payload.VenueID: "venue_id", payload.Venue: "venue_name", payload.Room: "room",
		payload.GuestCount: "guest_count", payload.PreviousGuestCount: "previous_guest_count",
		payload.CeremonyTime: "event_date", payload.PreviousCeremonyTime: "previous_event_date", payload.EndTime: "event_end",
		payload.Capacity: "capacity", payload.PreviousCapacity: "previous_capacity", payload.EffectiveFrom: "effective_from",
		payload.Date: "date", payload.Available: "available", payload.Layout: "layout", payload.SetupTime: "setup_time",
		payload.Schedule: "timeline", payload.Reason: "reason", payload.Notes: "notes",
		payload.CoupleName: "client_name", fieldAddress: "venue_address", payload.Status: "status", fieldWedding: "wedding_id",
	}))

	// A company that rents out tents, tables and chairs.
	icon = contract.Icon{Color: "#cc4238", Picture: "M12 3v3M12 6c-1.500 4-5 6-8.500 7h17C17 12 13.500 10 12 6zM5.500 13v7M18.500 13v7"}
	contract.Register(newVenue("partyrental", "PartyRental", icon, words{
		payload.CoupleID: "customer_id", payload.VenueID: "site_id", payload.Venue: "site_name", payload.Room: "area",
		payload.GuestCount: "head_count", payload.PreviousGuestCount: "previous_head_count",
		payload.CeremonyTime: "event_start", payload.PreviousCeremonyTime: "previous_event_start", payload.EndTime: "event_end",
		payload.Capacity: "max_head_count", payload.PreviousCapacity: "previous_max_head_count", payload.EffectiveFrom: "valid_from",
		payload.Date: "date", payload.Available: "available", payload.Layout: "floor_plan", payload.SetupTime: "delivery_time",
		payload.Schedule: "run_sheet", payload.Reason: "reason", payload.Notes: "instructions",
		payload.CoupleName: "customer_name", fieldAddress: "site_address", payload.Status: "status", fieldWedding: "wedding_id",
	}))

	// A system for event planners.
	icon = contract.Icon{Color: "#a86a10", Picture: "M6 5h12v16H6zM9.500 3h5v4h-5zM9 13.500l2.200 2.200L15.500 11"}
	contract.Register(newVenue("eventplanning", "EventPlanning.com", icon, words{
		payload.CoupleID: "clientId", payload.VenueID: "venueId", payload.Venue: "venueName", payload.Room: "space",
		payload.GuestCount: "attendees", payload.PreviousGuestCount: "previousAttendees",
		payload.CeremonyTime: "startsAt", payload.PreviousCeremonyTime: "previousStartsAt", payload.EndTime: "endsAt",
		payload.Capacity: "maxAttendees", payload.PreviousCapacity: "previousMaxAttendees", payload.EffectiveFrom: "effectiveFrom",
		payload.Date: "date", payload.Available: "available", payload.Layout: "seatingPlan", payload.SetupTime: "setupAt",
		payload.Schedule: "agenda", payload.Reason: "reason", payload.Notes: "comments",
		payload.CoupleName: "clientName", fieldAddress: "venueAddress", payload.Status: "status", fieldWedding: "weddingId",
	}))
}

// newVenue returns the adapter for a venue system that publishes no API. Both directions use generic signed
// webhooks with the body {type, timestamp, data}, where data uses the system's field names.
func newVenue(vendor, name string, icon contract.Icon, w words) contract.Adapter {
	outgoing, incoming := venueDialect(w), venueIn(w)
	description := describeBridge(contract.Description{
		Vendor:   vendor,
		Name:     name,
		Icon:     icon,
		Category: event.VenueManagement,
		Documented: "Nothing: the vendor has no known API documentation. Both directions use " +
			"Standard Webhooks 1.0 with the body {type, timestamp, data}.",
		Sends: []string{
			event.TypeGuestCountChanged, event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeSetupChanged, event.TypeEventDetails,
			event.TypeWeddingCancelled, event.TypeBookingCancelled, event.TypeBookingConfirmed,
		},
	}, "https://venue.example.com/webhooks/wedding", incoming)
	return &settings.Vendor{Description: description, Read: func(f *settings.Form, in *event.Integration) contract.Connection {
		return connectBridge(f, in, outgoing, incoming)
	}}
}

func venueDialect(w words) *dialect {
	return &dialect{
		words:       w,
		rules:       venueOut(w),
		statusTypes: []string{event.TypeWeddingCancelled, event.TypeBookingCancelled, event.TypeBookingConfirmed},
		format: &record.Format{OneURL: true, Concurrent: true, DropsRepeats: true, Facts: []string{
			record.FactCouple, record.FactStart, record.FactEnd, record.FactPlace, record.FactRoom, record.FactAddress,
			record.FactGuestCount, record.FactSetupTime, payload.Layout, record.FactSchedule, record.FactStatus,
		}},
		write: func(b *bridgeBody) (json.RawMessage, error) { return payload.WriteJSON(b) },
		read: func(raw json.RawMessage) (*bridgeBody, error) {
			b := &bridgeBody{}
			return b, event.Decode(raw, b)
		},
	}
}

// venueOut returns the rules for outgoing webhooks, by event type.
func venueOut(w words) map[string][]convert.Rule {
	with := func(more ...convert.Rule) []convert.Rule {
		return append([]convert.Rule{w.need(payload.CoupleID, convert.Text), w.rule(payload.VenueID, convert.Text), w.rule(payload.Notes, convert.Any)}, more...)
	}
	when := func(start convert.Rule) []convert.Rule {
		return with(start, w.rule(payload.PreviousCeremonyTime, convert.Time), w.rule(payload.EndTime, convert.Time), w.rule(payload.Schedule, convert.Any))
	}
	return map[string][]convert.Rule{
		event.TypeGuestCountChanged:  with(w.need(payload.GuestCount, convert.People), w.rule(payload.PreviousGuestCount, convert.People)),
		event.TypeTimelineUpdated:    when(w.need(payload.CeremonyTime, convert.Time)),
		event.TypeWeddingDateChanged: when(w.rule(payload.CeremonyTime, convert.Time)),
		event.TypeWeddingCancelled:   with(),
		event.TypeBookingCancelled:   with(),
		event.TypeBookingConfirmed:   with(),
		event.TypeSetupChanged:       with(w.rule(payload.Room, convert.Text), w.rule(payload.Layout, convert.Text), w.rule(payload.SetupTime, convert.Time)),
		event.TypeEventDetails: with(append(venueDetails(w),
			w.rule(payload.Venue, convert.Text), w.rule(payload.Room, convert.Text), w.rule(payload.Schedule, convert.Any))...),
	}
}

// venueIn returns the rules for incoming webhooks, by event type.
func venueIn(w words) map[string][]convert.Rule {
	with := func(more ...convert.Rule) []convert.Rule {
		return append(more, w.need(payload.VenueID, convert.ID), w.rule(payload.CoupleID, readCoupleID), w.rule(payload.Venue, convert.Text),
			w.rule(fieldWedding, convert.Text), w.rule(payload.Room, convert.Text), w.rule(payload.Reason, convert.Text), w.rule(payload.Notes, convert.Text))
	}
	return map[string][]convert.Rule{
		event.TypeCapacityChanged: with(
			w.need(payload.Capacity, convert.People), w.rule(payload.PreviousCapacity, convert.People), w.rule(payload.EffectiveFrom, convert.Time)),
		event.TypeAvailabilityChanged: with(w.need(payload.Date, convert.Date), w.need(payload.Available, convert.Bool)),
		event.TypeSetupChanged:        with(w.need(payload.Layout, convert.Text), w.rule(payload.SetupTime, convert.Time)),
		event.TypeEventDetails:        with(venueDetails(w)...),
		event.TypeBookingCancelled:    with(),
	}
}

// venueDetails returns the rules for event.details that are shared by both directions.
func venueDetails(w words) []convert.Rule {
	return []convert.Rule{
		w.need(payload.CeremonyTime, convert.Time), w.rule(payload.EndTime, convert.Time), w.rule(payload.GuestCount, convert.People),
		w.rule(payload.Layout, convert.Text), w.rule(payload.SetupTime, convert.Time),
	}
}
