// Package latency decides how much of a delivery's wait counts against the latency objective.
//
// Quiet hours and an admin's pause are excused, unless the delivery was already late when they began.
package latency

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/analytics/model"
)

// Excuses are the quiet hours and the pauses that have delayed the deliveries of one integration. The zero value has none.
type Excuses struct {
	quiets   map[event.QuietHours]*quietHours
	pausable []*event.Integration  // the integration and its account; either may be nil
	pauses   map[string]adminPause // the latest of each, by their IDs
}

// quietHours are parsed quiet hours, and the end of the last period in which they delayed a delivery.
type quietHours struct {
	delivery.Quiet
	ended time.Time
}

// adminPause is when an admin's pause began, and when the one before it ended.
type adminPause struct{ began, previousEnd time.Time }

// Configure takes the current configuration of the integration and of its account. It remembers their pauses, because a resumed
// integration has only the end of its pause.
func (e *Excuses) Configure(integration, account *event.Integration) {
	e.pausable = []*event.Integration{integration, account}
	for _, of := range e.pausable {
		if of != nil && of.Paused.Wanted() {
			collect.Put(&e.pauses, of.ID, adminPause{of.Paused.At, of.Resumed})
		}
	}
}

// QuietUntil returns the end of a delivery's current quiet hours, or the zero time if it is not in quiet hours.
func (e *Excuses) QuietUntil(d *event.Delivery, now time.Time) time.Time {
	if q := e.hours(d); q != nil {
		if until := q.Until(now); until.After(now) {
			return until
		}
	}
	return time.Time{}
}

// HoldQuiet is like QuietUntil, for the head of a lane. It remembers the delay, which does not count as latency.
func (e *Excuses) HoldQuiet(d *event.Delivery, now time.Time) time.Time {
	until := e.QuietUntil(d, now)
	if !until.IsZero() {
		e.hours(d).ended = until
	}
	return until
}

// Record returns a record for a delivery, whose latency excludes the excused delays.
func (e *Excuses) Record(d *event.Delivery, now time.Time) *event.DeliveryRecord {
	r := event.RecordOf(d)
	if q := e.hours(d); q != nil && d.Due().Before(q.ended) && q.Outside(e.unpausedSince(d, now), q.ended) <= model.LatencyLimit {
		r.NotBefore = q.ended
	}
	r.PausedUntil = e.pausedUntil(r.AcceptedAt, r.CountsFrom(), now)
	return r
}

// Waited returns how long a delivery has been due, excluding quiet hours.
func (e *Excuses) Waited(d *event.Delivery, now time.Time) time.Duration {
	if q := e.hours(d); q != nil {
		return q.Outside(d.Due(), now)
	}
	return now.Sub(d.Due())
}

// hours returns the quiet hours of a delivery, or nil if it has none.
func (e *Excuses) hours(d *event.Delivery) *quietHours {
	if d.Quiet == nil {
		return nil
	}
	q := e.quiets[*d.Quiet]
	if q == nil {
		read, err := delivery.NewQuiet(*d.Quiet)
		if err != nil {
			return nil // unreachable: the registry has validated them
		}
		q = &quietHours{Quiet: read}
		collect.Put(&e.quiets, *d.Quiet, q)
	}
	return q
}

// unpausedSince returns when a delivery was due or, if later, when a pause stopped delaying it.
func (e *Excuses) unpausedSince(d *event.Delivery, now time.Time) time.Time {
	if until := e.pausedUntil(d.Due(), d.Due(), now); !until.IsZero() {
		return until
	}
	return d.Due()
}

// pausedUntil returns the end of the last pause that excuses a delivery, or now if it has not ended. It returns the zero time
// if there is none.
func (e *Excuses) pausedUntil(accepted, due, now time.Time) (latest time.Time) {
	for _, of := range e.pausable {
		if of == nil {
			continue
		}
		until, pause := of.Resumed, e.pauses[of.ID]
		if min(pause.began.Sub(due), pause.began.Sub(pause.previousEnd)) > model.LatencyLimit {
			until = pause.previousEnd
		} else if of.Paused.Wanted() {
			until = now.UTC()
		}
		if until.After(accepted) && until.After(latest) {
			latest = until
		}
	}
	return latest
}
