// Package recordlog stores the records for analytics until they are read and purged. It starts no goroutines.
package recordlog

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Config has the arguments of New.
type Config struct {
	Jet    *jsclient.Client
	Writer *stream.Publisher
	Space  *space.Manager
	Disk   *datadir.Disk
}

// RecordStore is the stream of records. It is safe for concurrent use.
type RecordStore struct {
	cfg      Config
	recorded signal.Signal // this node has stored a record
}

// New returns the records of an open log.
func New(cfg Config) *RecordStore { return &RecordStore{cfg: cfg} }

// recordPoll is how often Records checks for records stored by other processes.
const recordPoll = 500 * time.Millisecond

// Record stores a record and returns when it is durable. A non-empty msgID deduplicates retries after a lost
// response. If the record stream is full, its oldest records are evicted.
func (rl *RecordStore) Record(ctx context.Context, msgID string, r *event.Record) error {
	if msgID != "" {
		if err := layout.CheckMessageID(msgID); err != nil {
			return fmt.Errorf("record: %w", err)
		}
	}
	return rl.write(ctx, msgID, r, datadir.FinishWork)
}

func (rl *RecordStore) write(ctx context.Context, msgID string, content any, p datadir.Purpose) error {
	data, err := layout.Encode(content)
	if err != nil {
		return err
	}
	if err := rl.cfg.Disk.Check(p); err != nil {
		return fmt.Errorf("recording: %w", err)
	}
	if err := rl.cfg.Space.WithEviction(ctx, layout.Records, func(ctx context.Context) error {
		_, err := rl.cfg.Writer.Publish(ctx, layout.RecordSubject, msgID, data)
		return err
	}); err != nil {
		return rl.cfg.Jet.Fail("recording", err)
	}
	rl.recorded.Notify()
	return nil
}

// Records returns about limit records with a sequence above after, in ascending order. It may return more,
// because records in the same message are never split. If there are none, it waits up to wait for one. An empty
// result means that the leader has no such record, not just that a replica is lagging.
func (rl *RecordStore) Records(ctx context.Context, after uint64, limit int, wait time.Duration) ([]event.RecordEntry, error) {
	begun := time.Now()
	over := time.NewTimer(wait)
	defer over.Stop()
	poll := time.NewTicker(recordPoll)
	defer poll.Stop()
	for {
		news := rl.recorded.Wait()
		entries, err := rl.recordsNow(ctx, after, limit)
		if err != nil || len(entries) > 0 {
			return entries, rl.cfg.Jet.Fail("reading records", err)
		}
		select {
		case <-news:
		case <-poll.C:
		case <-over.C:
			newest, err := rl.cfg.Jet.Newest(ctx, layout.Records, layout.RecordSubject)
			if err != nil || newest <= after {
				return nil, rl.cfg.Jet.Fail("reading records", err)
			}
			if time.Since(begun) > wait+rl.cfg.Jet.Patience {
				return nil, fmt.Errorf("reading records: %w: a replica is lagging at sequence %d of %d", stream.ErrUnavailable, after, newest)
			}
			over.Reset(jsclient.MinLag)
		case <-ctx.Done():
			return nil, fmt.Errorf("reading records: %w", ctx.Err())
		case <-rl.cfg.Jet.Closed:
			return nil, fmt.Errorf("reading records: %w", stream.ErrClosed)
		}
	}
}

func (rl *RecordStore) recordsNow(ctx context.Context, after uint64, limit int) (entries []event.RecordEntry, err error) {
	for len(entries) < limit {
		_, end, err := rl.cfg.Jet.Page(ctx, layout.Records, layout.RecordSubject, after, limit-len(entries), func(m *jetstream.RawStreamMsg) {
			if len(entries) < limit {
				entries, after = append(entries, RecordsOf(m)...), m.Sequence
			}
		})
		if err != nil || end.Pending == 0 { // a lagging replica returns the rest on the next call
			return entries, err
		}
	}
	return entries, nil
}

// PurgeRecords deletes the records up to and including upTo. Keep the last ten minutes, because a cluster needs
// them to detect duplicates after a restart.
func (rl *RecordStore) PurgeRecords(ctx context.Context, upTo uint64) error {
	err := rl.cfg.Space.RequestRemoval(ctx, layout.Records, "PURGE.", fmt.Sprintf(`"seq":%d`, upTo+1), space.OldestMessage, upTo+1)
	return rl.cfg.Jet.Fail(fmt.Sprintf("purging records up to %d", upTo), err)
}

// SettleRecords waits until the leader of the record stream has applied all earlier writes. A newly elected
// leader may briefly report fewer records. The barrier is an empty purge, which is replicated like any other
// write.
func (rl *RecordStore) SettleRecords(ctx context.Context) error {
	if !rl.cfg.Jet.Replicated() {
		return nil
	}
	return rl.cfg.Jet.Fail("waiting for the leader of the record log", rl.cfg.Jet.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		return rl.cfg.Jet.Streams[layout.Records].Purge(ctx, jetstream.WithPurgeSequence(1))
	}))
}

// RecordBounds is like Bounds, for the record stream.
func (rl *RecordStore) RecordBounds(ctx context.Context) (first, last uint64, err error) {
	return rl.cfg.Jet.ReadBounds(ctx, layout.Records)
}
