package tripleseat

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

var _ contract.Booking = (*tripleseatConn)(nil)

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

// Format implements contract.RecordWriter.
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
	Status payload.LooseText `json:"status"`

	Guaranteed payload.LooseText `json:"guaranteed_guest_count"`
}

// reading returns the booking's values as a webhook would state them.
func (b *booking) reading() *record.Reading {
	text := func(t time.Time) string {
		if t.IsZero() {
			return ""
		}
		return t.Format(time.RFC3339)
	}
	status := plain.Shorten(string(b.Status), convert.MaxWebhookText)
	found := &record.Reading{Status: status, Type: typeOfStatus(status), Values: map[string]string{
		record.FactStart: text(b.Start), record.FactEnd: text(b.End), record.FactGuestCount: "",
		record.FactSetupTime: tripleseatSetup(payload.MustJSON(b.Setup), text(b.Start)),
	}}
	if count, reason := convert.People(payload.MustJSON(cmp.Or(b.Guests, b.Guaranteed))); reason == "" {
		found.Values[record.FactGuestCount] = fmt.Sprint(count)
	}
	return found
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
	if found.ID != "" {
		w.Found = found.reading()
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
	enteredByHand := w.Record != c.eventID && stored.ID == ""
	switch {
	case enteredByHand && e.isOnOtherDay(): // the ID may be mistyped
		e.omit(record.ReasonOtherDay, c.format.Facts...)
		return answer
	case w.Status == record.Planned && typeOfStatus(string(found.Status)) == event.TypeBookingCancelled:
		e.omit(record.ReasonReleased, record.FactStart, record.FactEnd, record.FactSetupTime, record.FactGuestCount)
		return answer
	}
	changes := e.changes(stored.Event)
	if !w.Reported {
		changes = cmp.Or(changes, found.repeatedBy(stored.Event))
	}
	if changes == (tripleseatEvent{}) {
		return answer
	}
	return e.write(changes, answer, func(fields tripleseatEvent) *event.Answer {
		put := *call.HTTP
		put.Body = payload.MustJSON(tripleseatBody{Event: fields})
		return c.Exchange(ctx, &event.Call{HTTP: &put}, now, do)
	})
}

// write sends the changes. If Tripleseat finds them invalid, it sends each part separately, and omits those that are refused. The
// result is a refusal only if no part was accepted. read is the response to the attempt's read.
func (e *edit) write(changes tripleseatEvent, read *event.Answer, put func(tripleseatEvent) *event.Answer) *event.Answer {
	invalid := func(a *event.Answer) bool {
		return a.Err == nil && (a.Status == http.StatusUnprocessableEntity || a.Status == http.StatusBadRequest)
	}
	result := put(changes)
	if !invalid(result) {
		return result
	}
	for _, part := range []struct {
		fields tripleseatEvent
		facts  []string
	}{
		{tripleseatEvent{Name: changes.Name}, []string{record.FactStatus}},
		{tripleseatEvent{Start: changes.Start, End: changes.End}, []string{record.FactStart, record.FactEnd}},
		{tripleseatEvent{SetupTime: changes.SetupTime}, []string{record.FactSetupTime}},
		{tripleseatEvent{GuestCount: changes.GuestCount}, []string{record.FactGuestCount}},
	} {
		if part.fields == (tripleseatEvent{}) {
			continue
		}
		answer := result
		followsRefused := part.fields.SetupTime != nil && e.wedding.Omitted[record.FactStart] == record.ReasonRefused
		if part.fields != changes && !followsRefused {
			answer = put(part.fields)
		}
		switch {
		case invalid(answer), followsRefused:
			e.refuse(part.facts)
		case answer.Err != nil, answer.Status/100 != 2:
			return answer
		default:
			result = answer
		}
	}
	if invalid(result) && e.wedding.Reported {
		return read
	}
	return result
}

// read returns the booking that an update is for, or nil if the response is a failure.
func (c *tripleseatConn) read(ctx context.Context, call event.HTTPCall, now time.Time, do contract.Doer) (*booking, *event.Answer) {
	call.Method, call.Body = http.MethodGet, nil
	answer := c.Exchange(ctx, &event.Call{HTTP: &call}, now, do)
	var found struct{ Event booking }
	switch {
	case answer.Err != nil:
	case answer.Status/100 != 2:
	case json.Unmarshal(answer.Body, &found) != nil, found.Event.ID == "":
		answer.Err = errNoEvent
	default:
		return &found.Event, answer
	}
	return nil, answer
}
