// Package workqueue stores the deliveries that have not finished: queued, scheduled (see package scheduled), waiting for a review, or
// dead-lettered. It starts no lasting goroutines.
package workqueue

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Config has the arguments of New and NewDeadStore.
type Config struct {
	Conns  *natsconn.Conns
	Jet    *jsclient.Client
	Space  *space.Manager
	Syncer *durability.Syncer
	Disk   *datadir.Disk
	Shards layout.Shards
	Gaps   func(context.Context) ([]layout.Gap, error) // returns the gaps of all restores
}

// Store has the deliveries of all integrations. It is safe for concurrent use.
type Store struct {
	Config

	Scheduled *scheduled.Store
}

// New returns the Store of an open log.
func New(cfg Config) *Store {
	wq := &Store{Config: cfg}
	wq.Scheduled = &scheduled.Store{
		Queue: scheduledQueue{wq}, Client: cfg.Jet, Stream: layout.Work, Pub: cfg.Conns.Pub, ShardOf: cfg.Shards.Of, Decode: layout.DecodeDelivery,
	}
	return wq
}

// Enqueue adds deliveries to the work queue and returns when all are durable. After an error, some may have been
// stored.
//
// A delivery with a NotBefore time is scheduled until then. Scheduled deliveries are refused with ErrFull once the work
// stream is seven-eighths full, because releasing them needs space.
//
// Enqueue deduplicates by event, integration, recipient and replay count for ten minutes, even after a delivery
// has finished.
func (wq *Store) Enqueue(ctx context.Context, ds ...*event.Delivery) error {
	if slices.ContainsFunc(ds, func(d *event.Delivery) bool { return !d.NotBefore.IsZero() }) {
		if err := wq.Scheduled.CheckRoom(ctx); err != nil {
			return err
		}
	}
	_, err := wq.PutWork(ctx, "enqueueing", "", wq.queueSubject, ds)
	wq.Scheduled.Notice(ds)
	return err
}

// Limits on the deliveries that are parked or moved in one batch.
const (
	parkBytes = 4 << 20
	parkPage  = 256
)

// putTogether stores deliveries in order, in atomic batches (NATS ADR-50), and returns when they are durable.
// JetStream refuses a batch that contains a delivery that is already stored.
func (wq *Store) putTogether(ctx context.Context, prefix string, subject func(*event.Delivery) string, ds []*event.Delivery) (last uint64, err error) {
	msgs, err := wq.workMessages(prefix, subject, ds)
	if err != nil {
		return 0, err
	}
	last, err = wq.Syncer.WriteAfterEvents(ctx, layout.Work, newestEvent(ds), func() (last uint64, err error) {
		for i, first, size := 0, 0, 0; i < len(msgs) && err == nil; i++ {
			if size += len(msgs[i].Data); size >= parkBytes || i == len(msgs)-1 {
				last, err = wq.Conns.WriteBatch(ctx, msgs[first:i+1])
				first, size = i+1, 0
			}
		}
		return last, err
	})
	return last, err
}

// PutWork stores deliveries and returns their highest position when all are durable. After an error, any of them
// may have been stored.
func (wq *Store) PutWork(ctx context.Context, doing, prefix string, subject func(*event.Delivery) string, ds []*event.Delivery) (last uint64, err error) {
	last, err = wq.Syncer.WriteAfterEvents(ctx, layout.Work, newestEvent(ds), func() (uint64, error) { return wq.writeWork(ctx, prefix, subject, ds) })
	return last, wq.Jet.Fail(doing, layout.WithFullPart(layout.Work, err))
}

// writeWork is like PutWork, but does not sync.
func (wq *Store) writeWork(ctx context.Context, prefix string, subject func(*event.Delivery) string, ds []*event.Delivery) (last uint64, failed error) {
	msgs, failed := wq.workMessages(prefix, subject, ds)
	var calls []*stream.Call
	for i := 0; i < len(msgs) && failed == nil; i++ {
		if c, err := wq.Conns.Writer.Start(ctx, msgs[i]); err != nil {
			failed = fmt.Errorf("delivery %s: %w", ds[i].ID, err)
		} else {
			calls = append(calls, c)
		}
	}
	for i, c := range calls { // every started call must be waited for
		at, err := wq.Conns.Writer.Wait(ctx, c)
		if err != nil && failed == nil {
			failed = fmt.Errorf("delivery %s: %w", ds[i].ID, err)
		}
		last = max(last, at.Seq)
	}
	return last, failed
}

// newestEvent returns the highest sequence of the deliveries' events.
func newestEvent(ds []*event.Delivery) (seq uint64) {
	for _, d := range ds {
		seq = max(seq, d.EventSeq)
	}
	return seq
}

// workMessages encodes deliveries, and checks that the disk has room.
func (wq *Store) workMessages(prefix string, subject func(*event.Delivery) string, ds []*event.Delivery) ([]*nats.Msg, error) {
	msgs := make([]*nats.Msg, len(ds))
	for i, d := range ds {
		if err := event.CheckID(d.Integration); err != nil {
			return nil, fmt.Errorf("delivery %s: integration: %w", d.ID, err)
		}
		data, err := layout.Encode(d)
		if err != nil {
			return nil, fmt.Errorf("delivery %s: %w", d.ID, err)
		}
		msgs[i] = stream.NewMessage(subject(d), prefix+workID(d), data)
	}
	return msgs, wq.Disk.Check(datadir.FinishWork)
}

// workID returns the message id of a delivery. Routing an event twice gives the same ids. Each named recipient,
// replay and backfill has its own id. A profile has no event, so its delivery id identifies it.
func workID(d *event.Delivery) string {
	id := strconv.FormatUint(d.EventSeq, 10) + ":" + d.Integration
	if d.Recipient != "" || d.Profile != "" || d.Run != "" {
		id += ":" + d.ID
	}
	if d.Replay > 0 {
		id += ":r" + strconv.Itoa(d.Replay)
	}
	return id
}

// deliveriesOf returns up to limit deliveries of a subject with a sequence above after. It removes deliveries that
// cannot be decoded.
func (wq *Store) deliveriesOf(ctx context.Context, subject string, after uint64, limit int) ([]event.QueueEntry, error) {
	var found []event.QueueEntry
	for {
		want, seen, unreadable := limit-len(found), 0, []uint64(nil)
		err := wq.Jet.ScanLeader(ctx, layout.Work, subject, after, want, func(m *jetstream.RawStreamMsg) {
			seen++
			after = m.Sequence
			d, err := layout.DecodeDelivery(m.Data)
			if err != nil {
				wq.Jet.Undecodable(layout.Work, m.Sequence, m.Subject, err)
				unreadable = append(unreadable, m.Sequence)
				return
			}
			found = append(found, event.QueueEntry{Seq: m.Sequence, Delivery: d})
		})
		if err != nil {
			return nil, err
		}
		for _, seq := range unreadable {
			if err := wq.Remove(ctx, seq); err != nil {
				return nil, err
			}
		}
		if seen < want || len(unreadable) == 0 {
			return found, nil
		}
	}
}

// Remove removes a parked delivery. Removing one that does not exist is not an error.
func (wq *Store) Remove(ctx context.Context, seq uint64) error {
	return wq.Space.Remove(ctx, layout.Work, seq)
}

// queueSubject returns the subject for a new delivery: the work queue, or a scheduled subject if it is not due yet.
func (wq *Store) queueSubject(d *event.Delivery) string {
	if d.NotBefore.IsZero() {
		return wq.Shards.WorkSubject(d)
	}
	return wq.Scheduled.Subject(d)
}

// IntegrationsWith returns the sorted IDs of the integrations that have entries whose subjects match filter.
func (wq *Store) IntegrationsWith(ctx context.Context, filter string) ([]string, error) {
	info, err := wq.Jet.Info(ctx, layout.Work, jetstream.WithSubjectFilter(filter))
	if err != nil {
		return nil, wq.Jet.Fail("listing pending deliveries", err)
	}
	ids := make([]string, 0, len(info.State.Subjects))
	for subject := range info.State.Subjects {
		ids = append(ids, layout.IntegrationOf(subject))
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}
