package submit

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
)

// Batch is what one event adds to the log. Create it with [Writer.NewBatch].
type Batch struct {
	Event      *event.Event
	Deliveries []*event.Delivery
	Letters    []*event.DeadLetter
	Records    []*event.DeliveryRecord // records of the deliveries that have already finished

	writer   *Writer
	admitted int // number of leading deliveries that fit their owners' shares of the work queue
}

// Empty reports whether there is nothing to store.
func (b *Batch) Empty() bool { return len(b.Deliveries)+len(b.Letters)+len(b.Records) == 0 }

// Fail dead-letters a delivery that could not be routed or encoded.
func (b *Batch) Fail(d *event.Delivery, err error, now time.Time) {
	b.DeadLetter(d, routing.Reason(err), err.Error(), now)
}

// DeadLetter finishes a delivery as a dead letter, without an attempt.
func (b *Batch) DeadLetter(d *event.Delivery, reason, detail string, now time.Time) {
	b.End(d, event.Dead, reason, now)
	if record := b.Records[len(b.Records)-1]; record.Excluded() == "" {
		d.Died = now
	}
	b.Letters = append(b.Letters, &event.DeadLetter{
		V: event.Version, Delivery: *d, Event: *b.Event, EventSeq: b.Event.Seq, Reason: reason, Detail: detail, DiedAt: now,
	})
}

// End finishes a delivery without an attempt, and counts its outcome.
func (b *Batch) End(d *event.Delivery, outcome event.Outcome, reason string, now time.Time) {
	r := event.RecordOf(d)
	r.Result = &event.Result{Outcome: outcome, Reason: reason, FinishedAt: now}
	b.Records = append(b.Records, r)
	b.writer.Outcomes.WithLabelValues(d.Vendor, string(outcome)).Inc()
	b.writer.CountLimit(reason)
}
