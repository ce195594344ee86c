package workqueue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Usage measures how much of the work queue or the dead letters a set of integrations uses. It counts the encoded size of their
// entries, whichever node stored them. Only Capacity is safe for concurrent use.
type Usage struct {
	store   *Store
	stream  string
	filters func(integration string) []string
	indexes map[string]*sizeIndex // by subject filter
}

// QueueUsage returns a Usage for pending deliveries: queued, parked and scheduled.
func (wq *Store) QueueUsage() *Usage {
	return &Usage{store: wq, stream: layout.Work, filters: func(id string) []string {
		return []string{wq.Shards.WorkSubjectOf(id), wq.Shards.ParkSubjectOf(id), wq.Scheduled.Filter(id)}
	}}
}

// DeadUsage returns a Usage for dead letters.
func (wq *Store) DeadUsage() *Usage {
	return &Usage{store: wq, stream: layout.Dead, filters: func(id string) []string {
		return []string{deadSubject(id, false), deadSubject(id, true)}
	}}
}

// Capacity returns the size limit of the measured part of the log, in bytes. It makes no request.
func (u *Usage) Capacity() int64 { return u.store.Jet.Capacity(u.stream) }

// Total returns the number of bytes that all integrations use together. It is much cheaper than Measure.
func (u *Usage) Total(ctx context.Context) (int64, error) {
	info, err := u.store.Jet.Info(ctx, u.stream)
	if err != nil {
		return 0, u.store.Jet.Fail("reading the size of "+u.stream, err)
	}
	return int64(info.State.Bytes), nil
}

// usageRequests is the number of requests that a Usage makes concurrently.
const usageRequests = 16

// Measure returns the number of bytes that each of the integrations uses. An entry that is removed during the call may
// still be counted. The integrations must be distinct.
func (u *Usage) Measure(ctx context.Context, integrations []string) (map[string]int64, error) {
	indexes := map[string]*sizeIndex{}
	all, ctx := job.WithContext(ctx)
	all.SetLimit(usageRequests)
	for _, id := range integrations {
		for _, filter := range u.filters(id) {
			index := cmp.Or(u.indexes[filter], &sizeIndex{store: u.store, stream: u.stream, filter: filter, integration: id})
			indexes[filter] = index
			all.Go(func() error { return index.update(ctx) })
		}
	}
	u.indexes = indexes
	if err := all.Wait(); err != nil {
		return nil, u.store.Jet.Fail("measuring the usage of "+u.stream, err)
	}
	used := map[string]int64{}
	for filter, index := range indexes {
		if len(index.entries) == 0 {
			delete(indexes, filter)
		}
		for _, e := range index.entries {
			used[index.integration] += e.size
		}
	}
	return used, nil
}

// evictBatch is the number of dead letters at which Evict stops freeing spare room.
const evictBatch = 32

// Evict removes the oldest of the dead letters that the last call of Measure counted, until it has freed need bytes
// or none is left. It then removes a few more, as long as they free at most spare bytes, so that the caller need not
// measure again for each new dead letter.
//
// Evict calls record, concurrently, before it removes each dead letter, and keeps the dead letter if record fails. It
// returns the number and size of those that it removed itself, also after an error. It fails for a QueueUsage.
func (u *Usage) Evict(ctx context.Context, need, spare int64, record func(context.Context, StoredDeadLetter) error) (count, freed int64, err error) {
	if u.stream != layout.Dead {
		return 0, 0, errors.New("journal: only dead letters can be evicted")
	}
	var removed, bytes atomic.Int64
	all, ctx := job.WithContext(ctx)
	all.SetLimit(usageRequests)
	for _, e := range u.oldest(need, spare) {
		all.Go(func() error {
			ok, err := u.store.evictDeadLetter(ctx, e.seq, record)
			if ok {
				removed.Add(1)
				bytes.Add(e.size)
			}
			return err
		})
	}
	err = all.Wait()
	return removed.Load(), bytes.Load(), err
}

// oldest selects the entries that Evict removes.
func (u *Usage) oldest(need, spare int64) (selected []sizeEntry) {
	var lists [][]sizeEntry
	for _, index := range u.indexes {
		lists = append(lists, index.entries)
	}
	for sum := int64(0); ; {
		var first *[]sizeEntry
		for i, list := range lists {
			if len(list) > 0 && (first == nil || list[0].seq < (*first)[0].seq) {
				first = &lists[i]
			}
		}
		if first == nil {
			return selected
		}
		e := (*first)[0]
		if sum >= need && (len(selected) >= evictBatch || sum+e.size > need+spare) {
			return selected
		}
		selected, sum, *first = append(selected, e), sum+e.size, (*first)[1:]
	}
}

// evictDeadLetter records and removes a dead letter. It returns false if another caller removed it first.
func (wq *Store) evictDeadLetter(ctx context.Context, seq uint64, record func(context.Context, StoredDeadLetter) error) (bool, error) {
	m, err := wq.Jet.GetFromLeader(ctx, layout.Dead, jsclient.At(seq))
	if err == nil {
		if letter, undecodable := layout.DecodeLetter(m.Data); undecodable != nil {
			wq.Jet.Undecodable(layout.Dead, seq, m.Subject, undecodable)
		} else if err := record(ctx, StoredDeadLetter{seq, letter}); err != nil {
			return false, err
		}
		err = wq.Space.DeleteMessage(ctx, layout.Dead, seq, false)
	}
	if errors.Is(stream.KindOf(err), stream.ErrNotFound) {
		return false, nil
	}
	return err == nil, wq.Jet.Fail(fmt.Sprintf("evicting dead letter %d", seq), err)
}

// sizeIndex lists the messages that match a subject filter, oldest first.
type sizeIndex struct {
	store                       *Store
	stream, filter, integration string

	entries []sizeEntry
	read    uint64 // entries is complete up to this sequence
}

type sizeEntry struct {
	seq  uint64
	size int64
}

// update adds the messages that were stored since the last call, and drops those that were removed.
func (x *sizeIndex) update(ctx context.Context) error {
	count, _, last, err := x.store.Jet.Count(ctx, x.stream, x.filter)
	if err != nil {
		return err
	}
	if count == 0 {
		x.entries, x.read = nil, last
		return nil
	}
	if err := x.readUpTo(ctx, last); err != nil { // count does not include later messages
		return err
	}
	return x.dropRemoved(ctx, len(x.entries)-int(count))
}

// readUpTo adds the messages up to a sequence. They can outnumber the leader's count, because a lagging replica may
// still have removed messages.
func (x *sizeIndex) readUpTo(ctx context.Context, last uint64) error {
	if last <= x.read {
		return nil
	}
	err := x.store.Jet.Scan(ctx, x.stream, x.filter, x.read, int(last-x.read), func(m *jetstream.RawStreamMsg) {
		if m.Sequence <= last {
			x.entries, x.read = append(x.entries, sizeEntry{m.Sequence, int64(len(m.Data))}), m.Sequence
		}
	})
	if err == nil {
		x.read = last
	}
	return err
}

// dropRemoved compares the entries with the log until it has found the given number of removed messages. It starts
// with the oldest, because those are usually removed first.
func (x *sizeIndex) dropRemoved(ctx context.Context, missing int) error {
	for checked, page := 0, 4; missing > 0 && checked < len(x.entries); page = min(2*page, scanPage) {
		rest, present, upTo := x.entries[checked:], map[uint64]bool{}, uint64(0)
		err := x.store.Jet.Scan(ctx, x.stream, x.filter, rest[0].seq-1, page, func(m *jetstream.RawStreamMsg) {
			present[m.Sequence], upTo = true, m.Sequence
		})
		if err != nil {
			return err
		}
		if len(present) < page { // the scan reached the end
			upTo = math.MaxUint64
		}
		kept := slices.DeleteFunc(rest, func(e sizeEntry) bool { return e.seq <= upTo && !present[e.seq] })
		missing -= len(rest) - len(kept)
		x.entries = x.entries[:checked+len(kept)]
		for checked < len(x.entries) && x.entries[checked].seq <= upTo {
			checked++
		}
	}
	return nil
}
