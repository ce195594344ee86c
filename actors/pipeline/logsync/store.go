package logsync

import (
	"context"
	"errors"
	"slices"

	"github.com/nats-io/nuid"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/cluster/stream"
)

// write is a core.Write in progress.
type write struct {
	core.Write
	result *core.Placement
	record *event.DeliveryRecord // reports that the delivery is pending
	room   quota.Reservation
}

// Store writes deliveries to the queue, or schedules them, and records them as pending. It stops early if the log is full.
// A delivery that was erased, or whose owner's share of the queue is full, is finished instead.
func (l *Log) Store(ctx context.Context, writes []core.Write) ([]core.Placement, error) {
	results := make([]core.Placement, len(writes))
	var due, lineUp []write
	defer func() {
		for _, w := range append(due, lineUp...) {
			w.room.Release(w.result.Done || ctx.Err() != nil)
		}
	}()
	var refused []*event.DeliveryRecord
	holding := map[string]bool{}
	for i, cw := range writes {
		w, lane := write{Write: cw, result: &results[i], record: event.RecordOf(cw.Delivery)}, cw.Delivery.Lane()
		record, full, err := l.admit(ctx, &w)
		if err != nil {
			return nil, err
		}
		if full {
			break
		}
		switch {
		case record != nil:
			refused = append(refused, record)
		case w.result.Done:
		case w.LineUp || holding[lane]:
			holding[lane], lineUp = true, append(lineUp, w)
		default:
			due = append(due, w)
		}
	}
	if err := l.Recorder.Record(ctx, refused, true); err != nil {
		return nil, err
	}
	stored, err := l.append(ctx, due)
	if err == nil && stored {
		err = eachLane(lineUp, func(w write) string { return w.Delivery.Lane() }, func(lane []write) error { return l.lineUp(ctx, lane) })
	}
	if err != nil {
		return results, err
	}
	return results, l.Recorder.Record(ctx, pendingRecords(slices.Concat(due, lineUp)), true)
}

// pendingRecords returns a record for each delivery that was written. The records must be stored before the offers
// are acknowledged, so that a takeover cannot lose them.
func pendingRecords(writes []write) []*event.DeliveryRecord {
	written := collect.Filter(writes, func(w write) bool { return w.result.Done })
	return collect.Map(written, func(w write) *event.DeliveryRecord { return w.record })
}

// admit reserves room for a write. If the delivery must not be stored, admit marks the write as done, and returns the
// delivery's record unless it is still in its lane. full means that there was no room for its dead letter.
func (l *Log) admit(ctx context.Context, w *write) (refused *event.DeliveryRecord, full bool, err error) {
	d := w.Delivery
	if w.result.Done = l.Erased.Has(d); w.Spill { // a spilled delivery has its reservation
		return nil, false, nil
	}
	batch := l.NewBatch(&event.Event{Seq: d.EventSeq})
	if w.result.Done {
		batch.End(d, event.Skipped, event.ReasonErased, l.Now().UTC())
		return batch.Records[0], false, nil
	}
	var limit *event.OwnerLimitError
	err = l.persist(ctx, "measuring an owner's share of the work queue", func(ctx context.Context) (err error) {
		if w.room, err = l.Shares.Admit(ctx, d); errors.As(err, &limit) {
			return nil
		}
		return err
	})
	if limit == nil || err != nil {
		return nil, false, err
	}
	own := *d
	batch.DeadLetter(&own, event.ReasonQueueShare, limit.Error(), l.Now().UTC())
	if full, err = l.unlessFull(ctx, "storing a dead letter", func(ctx context.Context) error { return l.DeadLetter(ctx, batch.Letters[0]) }); full || err != nil {
		return nil, full, err
	}
	w.result.Done = true
	return batch.Records[0], false, nil
}

// unlessFull is like persist, but gives up if the log is full. The Inbox must go on, because sending makes room.
func (l *Log) unlessFull(ctx context.Context, what string, do func(context.Context) error) (full bool, err error) {
	err = l.persist(ctx, what, func(ctx context.Context) error {
		err := do(ctx)
		if full = errors.Is(err, stream.ErrFull); full {
			l.Retried.Inc()
			l.fullLog.Warn().Err(err).Msg(what + ": the log is full")
			return nil
		}
		return err
	})
	return full, err
}

// append writes deliveries in order, and reports whether the log had room for all.
func (l *Log) append(ctx context.Context, writes []write) (bool, error) {
	if len(writes) == 0 {
		return true, nil
	}
	ds := collect.Map(writes, func(w write) *event.Delivery { return w.Delivery })
	id := ""
	if l.needsNewID(ds[0]) {
		id = nuid.Next()
	}
	full, err := l.unlessFull(ctx, "storing deliveries", func(ctx context.Context) error {
		positions, err := l.queue.Append(ctx, id, ds)
		for i, position := range positions {
			w := writes[i]
			scheduled := !w.Delivery.NotBefore.IsZero()
			if !w.result.Done && !w.Spill && !scheduled {
				l.Parked.Inc()
			}
			if *w.result = (core.Placement{Done: true, Scheduled: scheduled}); !scheduled {
				w.result.Position = position
			}
		}
		return err
	})
	return !full, err
}

// needsNewID reports whether a delivery is stored even if it has been stored before. The log must recognize a retry, but
// not a repeat: it could drop the end of a lane and keep its start. The member of a digest, which is always written alone,
// is the exception. A repeat would join a digest with another ID.
func (l *Log) needsNewID(d *event.Delivery) bool { return !l.StableIDs && len(d.Digest) == 0 }

// appended returns the entries that Store has added to the queue. It returns nil unless every delivery has become a new
// entry without being changed.
func (l *Log) appended(writes []core.Write, placed []core.Placement) (entries []event.QueueEntry) {
	for i, w := range writes {
		if placed[i].Position == 0 || w.LineUp || !l.needsNewID(w.Delivery) {
			return nil
		}
		entries = append(entries, event.QueueEntry{Seq: placed[i].Position, Delivery: w.Delivery})
	}
	return entries
}

// lineUp writes the deliveries of one lane, each behind those that are scheduled.
func (l *Log) lineUp(ctx context.Context, lane []write) error {
	for _, w := range lane {
		if !w.Delivery.Critical {
			d := *w.Delivery
			err := l.persist(ctx, "listing held deliveries", func(ctx context.Context) error {
				scheduled, err := l.Journal.Work.Scheduled.On(ctx, d.Channel)
				if err == nil {
					d.NotBefore = scheduled.Behind(&d, l.Now())
				}
				return err
			})
			if err != nil {
				return err
			}
			w.Delivery, w.record.NotBefore = &d, d.NotBefore
		}
		if stored, err := l.append(ctx, []write{w}); err != nil || !stored {
			return err
		}
	}
	return nil
}
