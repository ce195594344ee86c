package tripleseat

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/rules/record"
)

var _ record.Booking = (*tripleseatConn)(nil)

const (
	idPattern   = `^[0-9]{1,18}$`
	linkPattern = `^[1-9][0-9]{0,17}$` // with leading zeros, two weddings could be linked to one event
)

func newFormat(eventID string) *record.Format {
	return &record.Format{
		Facts: []string{record.FactStart, record.FactEnd, record.FactTimeZone, record.FactSetupTime, record.FactGuestCount, record.FactStatus},
		Link:  &record.Link{Label: "Event ID", Pattern: linkPattern, Example: "61680687", Default: eventID, Required: true},
	}
}

// Format implements record.Writer.
func (c *tripleseatConn) Format() *record.Format { return c.format }

// RecordOf returns the payload's venueEventId.
func (c *tripleseatConn) RecordOf(d *event.Delivery) string {
	var stored tripleseatBody
	_ = json.Unmarshal(d.Body, &stored) // Call reports an invalid body
	return stored.ID
}

// CallFor returns an update with the event's own values. ExchangeFor replaces its body.
func (c *tripleseatConn) CallFor(d *event.Delivery, w *record.Wedding, _ time.Time) (*event.Call, error) {
	return c.update(d, w.Record, d.Body), nil
}

// booking holds the fields that wedsync reads from a Tripleseat event.
type booking struct {
	ID     payload.LooseText `json:"id"`
	Name   string            `json:"name"`
	Start  time.Time         `json:"event_start_iso8601"`
	End    time.Time         `json:"event_end_iso8601"`
	Guests payload.LooseText `json:"guest_count"`
	Setup  payload.LooseText `json:"setup_time"`
}

// repeatedBy returns the event's values that the booking already has. They are sent if nothing must change, so that a repeated
// event still proves the permission to write.
func (b *booking) repeatedBy(stated tripleseatEvent) (same tripleseatEvent) {
	if stated.Start == b.Start.Format(tripleseatTime) {
		same.Start = stated.Start
	}
	if stated.GuestCount != nil && strconv.Itoa(*stated.GuestCount) == string(b.Guests) {
		same.GuestCount = stated.GuestCount
	}
	return same
}

var errNoEvent = errors.New("the response is not a Tripleseat event")

// ExchangeFor reads the booking, and then writes the fields that differ from the wedding, if any.
func (c *tripleseatConn) ExchangeFor(ctx context.Context, call *event.Call, w *record.Wedding, now time.Time, do contract.Doer) *event.Answer {
	found, answer := c.read(ctx, *call.HTTP, now, do)
	if found == nil {
		return answer
	}
	var stored tripleseatBody
	_ = json.Unmarshal(call.HTTP.Body, &stored) // the wedding's values suffice without it
	if earlier, due := w.Earlier[record.FactStart]; due && stored.Previous != "" {
		w.Earlier[record.FactStart] = append(earlier, stored.Previous)
	}
	e := newEdit(found, w)
	if w.Claim != nil {
		if !e.wasOnWeddingDay() {
			return &event.Answer{Err: record.ErrNotLinked}
		}
		if err := w.Claim(ctx); err != nil {
			return &event.Answer{Err: err}
		}
	}
	if enteredByHand := w.Record != c.eventID && stored.ID == ""; enteredByHand && e.isOnOtherDay() { // the ID may be mistyped
		for _, name := range c.format.Facts {
			w.Omitted[name], w.Untouched[name] = record.ReasonOtherDay, true
		}
		return answer
	}
	changes := cmp.Or(e.changes(stored.Event), found.repeatedBy(stored.Event))
	if changes == (tripleseatEvent{}) {
		return answer
	}
	write := *call.HTTP
	write.Body = payload.MustJSON(tripleseatBody{Event: changes})
	return c.Exchange(ctx, &event.Call{HTTP: &write}, now, do)
}

// read returns the booking that an update is for, or nil if the response is a failure.
func (c *tripleseatConn) read(ctx context.Context, call event.HTTPCall, now time.Time, do contract.Doer) (*booking, *event.Answer) {
	call.Method, call.Body = http.MethodGet, nil
	answer := c.Exchange(ctx, &event.Call{HTTP: &call}, now, do)
	var found struct{ Event booking }
	switch {
	case answer.Err != nil:
	case answer.Status == http.StatusMethodNotAllowed: // the simulators of earlier releases keep no events
		return &booking{}, &event.Answer{Status: http.StatusOK}
	case answer.Status/100 != 2:
	case json.Unmarshal(answer.Body, &found) != nil, found.Event.ID == "":
		answer.Err = errNoEvent
	default:
		return &found.Event, answer
	}
	return nil, answer
}
