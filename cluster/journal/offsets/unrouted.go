package offsets

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/progress"
)

// AwaitRouted returns when the events that some channels have now are routed, and would not be routed again after a crash.
// It does not wait for later events or for other channels.
func (st *Store) AwaitRouted(ctx context.Context, channels []string) error {
	_, last, err := st.Jet.ReadBounds(ctx, layout.Events)
	if err != nil {
		return err
	}
	for _, channel := range channels {
		if err := st.awaitChannel(ctx, channel, last); err != nil {
			return st.Jet.Fail("waiting for the routing of "+channel, err)
		}
	}
	return st.Syncer.DropReplaced(ctx, layout.StreamOf(layout.BucketRouted))
}

// Unrouted returns the oldest events that may not have been routed yet, up to limit for each channel.
func (st *Store) Unrouted(ctx context.Context, channels []string, limit int) (events []*event.Event, err error) {
	bundles := st.CachedBundles()
	for _, channel := range channels {
		shard := st.Shards.Of(channel)
		m, _, err := st.readOffsetFrom(ctx, shard, bundles)
		if err != nil {
			return nil, st.Jet.Fail("reading the routing offset of "+channel, err)
		}
		from := uint64(1)
		for range limit {
			next, err := st.firstUnrouted(ctx, m, evsubject.Of(shard, channel), from, math.MaxUint64)
			if err != nil {
				return nil, st.Jet.Fail("reading the unrouted events of "+channel, err)
			}
			if next.Seq == 0 {
				break
			}
			if ev, err := layout.DecodeEvent(next.Data); err == nil { // routing cannot apply a damaged event either
				ev.Seq = next.Seq
				events = append(events, ev)
			}
			from = next.Seq + 1
		}
	}
	return events, nil
}

func (st *Store) awaitChannel(ctx context.Context, channel string, last uint64) error {
	shard := st.Shards.Of(channel)
	for ctx.Err() == nil {
		m, _, err := st.Read(ctx, shard)
		if err != nil {
			return err
		}
		unrouted, err := st.firstUnrouted(ctx, m, evsubject.Of(shard, channel), 1, last+1)
		if unrouted.Seq == 0 || err != nil {
			return err
		}
		backoff.Sleep(ctx, saveEveryAlone/2)
	}
	return ctx.Err()
}

// firstUnrouted returns the oldest event from first to end-1 that matches a filter and that an offset leaves unrouted, or the zero
// Message. It looks for the event itself instead of trusting a position, because the offset of a quiet shard does not advance, and
// an offset can list events that were erased.
func (st *Store) firstUnrouted(ctx context.Context, m progress.Mark, filter string, first, end uint64) (jsclient.Message, error) {
	for _, seq := range append(m.Open, max(m.Next, first)) {
		if seq < first || seq >= end {
			continue
		}
		next, err := st.Jet.Find(ctx, layout.Events, jsclient.Next(filter, seq))
		for err == nil && slices.Contains(m.Ahead.Routed, next.Seq) {
			next, err = st.Jet.Find(ctx, layout.Events, jsclient.Next(filter, next.Seq+1))
		}
		if err != nil || next.Seq == 0 || next.Seq >= end {
			return jsclient.Message{}, err
		}
		if next.Seq == seq || next.Seq >= m.Next {
			return next, nil
		}
		first = next.Seq // nothing before it matches
	}
	return jsclient.Message{}, nil
}

// UnroutedError reports that the oldest event cannot be removed, because it has not been routed.
type UnroutedError struct {
	Seq    uint64
	shard  int
	Stored time.Time
	Owned  bool // the shard has had an owner
}

func (e *UnroutedError) Error() string {
	return fmt.Sprintf("the oldest event (%d, in shard %d) has not been routed", e.Seq, e.shard)
}

// OldestUnrouted returns the oldest unrouted event from first to end-1, or nil if there is none.
func (st *Store) OldestUnrouted(ctx context.Context, first, end uint64) (oldest *UnroutedError, err error) {
	bundles := st.CachedBundles()
	for shard := range int(st.Shards) {
		m, revision, err := st.readOffsetFrom(ctx, shard, bundles)
		if err != nil {
			return nil, fmt.Errorf("reading the routing progress of shard %d: %w", shard, err)
		}
		next, err := st.firstUnrouted(ctx, m, evsubject.ShardFilter(shard), first, end)
		if err != nil {
			return nil, err
		}
		if next.Seq > 0 {
			oldest, end = &UnroutedError{Seq: next.Seq, shard: shard, Stored: next.Time, Owned: revision > 0}, next.Seq
		}
	}
	return oldest, nil
}

// RoutedUpTo returns a position up to which all events are routed. Their deliveries have finished or are stored.
func (st *Store) RoutedUpTo(ctx context.Context) (uint64, error) {
	first, last, err := st.Jet.ReadBounds(ctx, layout.Events)
	if err != nil || first > last {
		return last, err
	}
	oldest, err := st.OldestUnrouted(ctx, max(first, 1), last+1)
	if oldest != nil {
		last = oldest.Seq - 1
	}
	return last, st.Jet.Fail("looking for unrouted events", err)
}

// RouteLag returns the number of a shard's events that are not routed.
func (st *Store) RouteLag(ctx context.Context, shard int, bundles bundleSource) (uint64, error) {
	m, _, err := st.readOffsetFrom(ctx, shard, bundles)
	if err != nil {
		return 0, err
	}
	n, err := st.Jet.CountFrom(ctx, layout.Events, evsubject.ShardFilter(shard), m.Next)
	return n - min(n, uint64(len(m.Ahead.Routed))) + uint64(len(m.Open)), err
}
