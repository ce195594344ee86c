// Package submit writes an event's deliveries, dead letters and records to the log.
//
// [Admission] decides whether a stored event may be submitted again.
package submit

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/analytics/live"
)

// RecordBatch is the number of records in one write.
const RecordBatch = 256

// Writer stores batches and records. Its methods may be called concurrently.
type Writer struct {
	*deps.Common
	Shares   *quota.Shares
	Erased   *erasure.List
	Weddings *keeper.Service
	Live     *live.Book
	// Wake notifies an integration's actor, on any node, of new deliveries in the work queue, so that no later event
	// overtakes them.
	Wake func(ctx context.Context, integration string)

	Outcomes      *prometheus.CounterVec      // finished deliveries, by vendor and outcome
	CountLimit    func(reason string)         // counts a delivery if the reason is a limit
	CountFinished func(*event.DeliveryRecord) // counts a delivery toward the SLO
}

// NewBatch returns an empty batch for an event.
func (w *Writer) NewBatch(ev *event.Event) Batch { return Batch{Event: ev, writer: w} }

// Commit stores a batch, counts its finished deliveries, and wakes the actors that have new ones.
func (w *Writer) Commit(ctx context.Context, b *Batch) error {
	if err := w.Store(ctx, b); err != nil {
		return err
	}
	for _, r := range b.Records {
		w.Finished(r)
	}
	for _, d := range b.Deliveries {
		w.Wake(ctx, d.Integration)
	}
	return nil
}

// Store writes a batch to the log. After an error, it is safe to call Store again with the same batch.
func (w *Writer) Store(ctx context.Context, b *Batch) error {
	if err := w.enqueue(ctx, b); err != nil {
		return err
	}
	for ; len(b.Letters) > 0; b.Letters = b.Letters[1:] { // a retry must not make room for the same dead letter again
		if err := w.AddDeadLetter(ctx, b.Letters[0]); err != nil {
			return fmt.Errorf("store the dead letter: %w", err)
		}
	}
	for _, r := range b.Records {
		if err := w.Record(ctx, r); err != nil {
			return fmt.Errorf("record: %w", err)
		}
	}
	return nil
}

// AddDeadLetter stores a dead letter. It first notifies the delivery's wedding, because a replay asks that wedding.
func (w *Writer) AddDeadLetter(ctx context.Context, letter *event.DeadLetter) error {
	if err := w.Weddings.Reporter().Failed(ctx, &letter.Delivery, event.Dead, letter.Reason); err != nil {
		return err
	}
	return w.Shares.AddDeadLetter(ctx, letter)
}

// enqueue writes the deliveries that their owners have room for to the work queue.
func (w *Writer) enqueue(ctx context.Context, b *Batch) error {
	reserved, err := w.admit(ctx, b)
	defer func() {
		for _, r := range reserved {
			r.Release(true) // after an error, a retry writes them
		}
	}()
	if err != nil || len(b.Deliveries) == 0 {
		return err
	}
	if err := w.lineUp(ctx, b); err != nil {
		return err
	}
	if err := w.Enqueue(ctx, b.Deliveries...); err != nil {
		return fmt.Errorf("enqueue: %w", err)
	}
	return nil
}

// Enqueue writes deliveries to the work queue, or to the review queue, and records them as pending.
func (w *Writer) Enqueue(ctx context.Context, ds ...*event.Delivery) error {
	ds, err := w.KeepForReview(ctx, ds)
	if err != nil || len(ds) == 0 {
		return err
	}
	if err := w.Journal.Work.Enqueue(ctx, ds...); err != nil {
		return err
	}
	w.recordPending(ctx, ds)
	return nil
}

// recordPending records stored deliveries as pending. A failure is only logged, because they are sent regardless.
func (w *Writer) recordPending(ctx context.Context, ds []*event.Delivery) {
	for chunk := range slices.Chunk(ds, RecordBatch) {
		records := make([]*event.Record, len(chunk))
		for i, d := range chunk {
			records[i] = &event.Record{V: event.Version, Node: w.Node, Delivery: event.RecordOf(d)}
			w.Erased.Anonymize(records[i].Delivery)
		}
		if _, err := w.Journal.RecordDeliveries(ctx, records); err != nil {
			w.Log.Warn().Err(err).Msg("cannot record pending deliveries; analytics will show them when they finish")
			break
		}
	}
}

// admit reserves room in the work queue for the batch's deliveries, and dead-letters those whose owner's share is full.
// A backfill fails instead, because its caller can continue later. The caller must release the reservations, also
// after an error.
//
// A batch is admitted only once, because a failed commit may have stored some of its deliveries.
func (w *Writer) admit(ctx context.Context, b *Batch) (reserved []quota.Reservation, err error) {
	for b.admitted < len(b.Deliveries) {
		d := b.Deliveries[b.admitted]
		r, err := w.Shares.Admit(ctx, d)
		switch _, full := errors.AsType[*event.OwnerLimitError](err); {
		case full && d.Run == "":
			b.DeadLetter(d, event.ReasonQueueShare, err.Error(), w.Now().UTC())
			b.Deliveries = slices.Delete(b.Deliveries, b.admitted, b.admitted+1)
		case err != nil:
			return reserved, err
		default:
			reserved = append(reserved, r)
			b.admitted++
		}
	}
	return reserved, nil
}

// lineUp schedules each delivery that is not critical behind the scheduled deliveries of its lane, even if the quiet hours
// have changed since those were scheduled.
func (w *Writer) lineUp(ctx context.Context, b *Batch) error {
	scheduled, err := w.Journal.Work.Scheduled.On(ctx, b.Deliveries[0].Channel)
	if err != nil {
		return err
	}
	for _, d := range b.Deliveries {
		if !d.Critical {
			d.NotBefore = scheduled.Behind(d, w.Now())
		}
	}
	return nil
}

// Record appends a delivery's record, anonymized if its subject was erased. It may be repeated.
func (w *Writer) Record(ctx context.Context, r *event.DeliveryRecord) error {
	w.Erased.Anonymize(r)
	return w.Journal.Record(ctx, r.MessageID(), &event.Record{V: event.Version, Node: w.Node, Delivery: r})
}

// Finished adds a delivery whose result is in the log to the metrics and the live statistics.
func (w *Writer) Finished(r *event.DeliveryRecord) {
	w.CountFinished(r)
	w.Live.Ended(r)
}
