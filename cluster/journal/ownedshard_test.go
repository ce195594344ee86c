package journal_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
)

// ownedShard reads a shard's work queue as the actors do. It lists the integrations once, at the takeover, and afterwards
// reads a queue only if NextQueued has reported a new entry.
type ownedShard struct {
	*shards.Shard
	log    *journal.Journal
	queues map[string]*queueReader
	unread []string     // the integrations whose queues must be read
	page   []queueEntry // read, but not returned yet
}

// queueReader is the position in one integration's queue.
type queueReader struct {
	*workqueue.Queue
	cursor     uint64
	unfinished []uint64
}

// queueEntry is a delivery that has been read from a queue.
type queueEntry struct {
	event.QueueEntry
	queue *queueReader
}

const queuePage = 64

func newOwnedShard(tb testing.TB, j *journal.Journal, shard *shards.Shard) *ownedShard {
	tb.Helper()
	s := &ownedShard{Shard: shard, log: j, queues: map[string]*queueReader{}}
	awaitSuccess(tb, "the integrations with pending deliveries", func() (err error) {
		s.unread, err = shard.Integrations(tb.Context())
		return err
	})
	return s
}

// deliveries reads n entries of the work queue, in as many calls as it takes.
func deliveries(tb testing.TB, s *ownedShard, n int) []queueEntry {
	tb.Helper()
	return take(tb, n, s.nextEntries)
}

// nextEntries waits for entries, and returns between 1 and limit of them. They belong to one queue.
func (s *ownedShard) nextEntries(ctx context.Context, limit int) ([]queueEntry, error) {
	for len(s.page) == 0 {
		if err := s.awaitUnread(ctx); err != nil {
			return nil, err
		}
		if err := retryUnavailable(ctx, s.readPage); err != nil {
			return nil, err
		}
	}
	entries := slices.Clone(s.page[:min(limit, len(s.page))])
	s.page = s.page[len(entries):]
	return entries, nil
}

func (s *ownedShard) awaitUnread(ctx context.Context) error {
	for len(s.unread) == 0 {
		added, err := s.NextQueued(ctx)
		if err != nil {
			return err
		}
		for _, e := range added {
			if e.Seq > s.queueOf(e.Integration).cursor {
				s.unread = append(s.unread, e.Integration)
			}
		}
	}
	return nil
}

func (s *ownedShard) readPage(ctx context.Context) error {
	q := s.queueOf(s.unread[0])
	page, err := q.Read(ctx, q.cursor, queuePage)
	if err != nil {
		return err
	}
	q.cursor = page.Cursor
	for _, e := range page.Entries {
		q.unfinished = append(q.unfinished, e.Seq)
		s.page = append(s.page, queueEntry{QueueEntry: e, queue: q})
	}
	if !page.More {
		s.unread = s.unread[1:]
	}
	return nil
}

func (s *ownedShard) queueOf(integration string) *queueReader {
	if s.queues[integration] == nil {
		s.queues[integration] = &queueReader{Queue: s.log.Work.Queue(integration)}
	}
	return s.queues[integration]
}

// Ack removes a finished entry from the log.
func (e queueEntry) Ack() error { return ackAll([]queueEntry{e}) }

// ackAll removes finished entries of one queue with one call of Queue.Remove.
func ackAll(entries []queueEntry) error {
	q := entries[0].queue
	var lane []uint64
	for _, e := range entries {
		lane = append(lane, e.Seq)
	}
	q.unfinished = slices.DeleteFunc(q.unfinished, func(seq uint64) bool { return slices.Contains(lane, seq) })
	below := q.cursor + 1
	if len(q.unfinished) > 0 {
		below = slices.Min(q.unfinished)
	}
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	return retryUnavailable(ctx, func(ctx context.Context) error { return q.Remove(ctx, below, [][]uint64{lane}) })
}

// retryUnavailable repeats a request while the log is unavailable.
func retryUnavailable(ctx context.Context, request func(context.Context) error) error {
	for {
		err := request(ctx)
		if !errors.Is(err, journal.ErrUnavailable) {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.Join(err, ctx.Err())
		case <-time.After(20 * time.Millisecond):
		}
	}
}
