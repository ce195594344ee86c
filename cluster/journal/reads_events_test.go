package journal_test

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// eventReads returns the rows for events and their routing.
func eventReads() []logRead {
	return []logRead{
		{methods: "logparts.Log.Bounds", check: readBounds},
		{methods: "logparts.Log.HasEvent", check: readHasEvent},
		{methods: "eventlog.EventStore.EventAt", mayLag: true, check: readEventAt},
		{methods: "eventlog.EventStore.Last", check: readLastEvent},
		{methods: "eventlog.EventStore.History eventlog.EventStore.HistoryLast", mayLag: true, check: readHistory},
		{methods: "eventlog.EventStore.HistoryFrom eventlog.EventStore.HistoryOf", mayLag: true, check: readHistoryOfPatterns},
		{methods: "eventlog.EventStore.EventsFrom eraser.Eraser.EachEvent", mayLag: true, check: readAllEvents},
		{methods: "eventlog.EventStore.News", mayLag: true, check: readNews},
		{methods: "buckets.Set.AppendedSince buckets.Set.Lacking", mayLag: true, check: readAppended},
		{methods: "retention.Enforcer.Actual", check: readRetention},
		{methods: "offsets.Store.Unrouted offsets.Store.OldestUnrouted offsets.Store.RoutedUpTo", check: readUnrouted},
		{methods: "offsets.Store.Advance", check: readWithCursor},
		{methods: "offsets.Store.RouteLag", mayLag: true, check: readRouteLag},
		{methods: "offsets.Store.Read offsets.Store.Backlog offsets.Store.BacklogUpgraded", check: readOffsets},
		{
			methods: "logparts.Log.Shard journal.Journal.CaughtUp shards.Shard.Integrations shards.Shard.NextEvents shards.Shard.NextEarly offsets.Store.Bundles",
			mayLag:  true, check: readShard,
		},
	}
}

func entryItems(entries []journal.Entry) []item {
	return itemsOf(entries, func(e journal.Entry) uint64 { return e.Seq })
}

func eventItems(events []*event.Event) []item {
	return itemsOf(events, func(ev *event.Event) uint64 { return ev.Seq })
}

func itemChannels() (channels []string) {
	for _, owner := range itemOwners {
		channels = append(channels, "c:"+owner)
	}
	return channels
}

func readBounds(ctx context.Context, r *logReader) {
	first, last, err := r.j.Bounds(ctx)
	r.expect([]uint64{first, last}, err, []item{r.first(), r.last})
}

func readHasEvent(ctx context.Context, r *logReader) {
	for i := item(1); i <= r.last+1; i++ {
		has, err := r.j.HasEvent(ctx, uint64(i))
		r.expect(has, err, r.has(i), i)
	}
}

func readEventAt(ctx context.Context, r *logReader) {
	for i := range r.last + 2 {
		ev, err := r.j.EventAt(ctx, uint64(i))
		found, err := exists(err)
		r.expect(found && ev.ID == i.id(), err, r.has(i), i)
	}
}

func readLastEvent(ctx context.Context, r *logReader) {
	for _, owner := range itemOwners {
		last, err := r.j.Last(ctx, "c:"+owner)
		r.expect(last, err, newestOf(r.where(ownedBy(owner))), owner)
	}
}

func readHistory(ctx context.Context, r *logReader) {
	for _, owner := range itemOwners {
		for _, limit := range readLimits {
			entries, err := r.j.HistoryLast(ctx, "c:"+owner, limit)
			r.expect(entryItems(entries), err, lastOf(r.where(ownedBy(owner)), limit), "HistoryLast", owner, limit)
			for _, after := range readPositions {
				entries, err := r.j.History(ctx, "c:"+owner, uint64(after), limit)
				r.expect(entryItems(entries), err, firstOf(r.where(ownedBy(owner), above(after)), limit), "History", owner, after, limit)
			}
		}
	}
}

func readHistoryOfPatterns(ctx context.Context, r *logReader) {
	for pattern, matches := range map[string]func(item) bool{"**": above(0), "c:*": above(0), "*:c": ownedBy("c"), "*:gone": ownedBy("gone")} {
		for _, limit := range readLimits {
			entries, err := r.j.HistoryOf(ctx, pattern, limit)
			r.expect(entryItems(entries), err, lastOf(r.where(matches), limit), "HistoryOf", pattern, limit)
			for _, after := range readPositions {
				entries, err := r.j.HistoryFrom(ctx, pattern, uint64(after), limit)
				r.expect(entryItems(entries), err, firstOf(r.where(matches, above(after)), limit), "HistoryFrom", pattern, after, limit)
			}
		}
	}
}

func readAllEvents(ctx context.Context, r *logReader) {
	for _, limit := range readLimits {
		for _, after := range readPositions {
			want := firstOf(r.where(above(after)), limit)
			wantEnd := item(math.MaxUint64)
			if len(want) == limit {
				wantEnd = newestOf(want)
			}
			events, end, err := r.j.EventsFrom(ctx, uint64(after+1), limit)
			r.expect([]any{eventItems(events), end}, err, []any{want, wantEnd}, "EventsFrom", after+1, limit)
		}
	}
	var events []*event.Event
	err := r.j.Eraser.EachEvent(ctx, func(ev *event.Event) { events = append(events, ev) })
	r.expect(eventItems(events), err, r.items, "EachEvent")
}

func readNews(ctx context.Context, r *logReader) {
	for _, channels := range [][]string{itemChannels(), {"c:c"}, {"c:gone", "c:none"}} {
		for _, after := range readPositions {
			want := map[string]item{}
			for _, i := range r.where(above(after)) {
				if channel := "c:" + i.owner(); slices.Contains(channels, channel) {
					want[channel] = i
				}
			}
			newest, upTo, err := r.j.News(ctx, channels, uint64(after))
			r.expect([]any{newest, upTo}, err, []any{want, max(r.last, after)}, channels, after)
		}
	}
}

func readAppended(ctx context.Context, r *logReader) {
	for i := item(1); i <= r.last; i++ {
		channel, want := "c:"+i.owner(), newestOf(r.where(func(other item) bool { return other == i }))
		seq, err := r.j.Buckets.AppendedSince(ctx, channel, i.id(), r.storedAfter[i])
		r.expect(seq, err, want, "since its append", i)
		if i < r.last {
			lacking, err := r.j.Buckets.Lacking(ctx, []string{channel}, i.id(), r.storedAfter[i+1], time.Now())
			r.expect(lacking, err, []string{channel}, "after its append", i)
		}
	}
}

func readRetention(ctx context.Context, r *logReader) {
	actual, err := r.j.Retention.Actual(ctx, time.Now().Add(time.Hour))
	r.expect([]bool{actual.Seconds >= 3600, actual.Shortened}, err, []bool{len(r.items) > 0, false})
}

func (c *contents) unrouted() []item { return c.where(above(firstUnrouted - 1)) }

func readUnrouted(ctx context.Context, r *logReader) {
	for _, owner := range itemOwners {
		events, err := r.j.Routing.Unrouted(ctx, []string{"c:" + owner}, 100)
		r.expect(eventItems(events), err, r.where(ownedBy(owner), above(firstUnrouted-1)), "Unrouted", owner)
	}
	for _, after := range readPositions {
		var got []uint64
		oldest, err := r.j.Routing.OldestUnrouted(ctx, uint64(after+1), uint64(lastItem+1))
		if oldest != nil {
			got = append(got, oldest.Seq)
		}
		r.expect(got, err, firstOf(r.where(above(firstUnrouted-1), above(after)), 1), "OldestUnrouted", after+1)
	}
	upTo, err := r.j.Routing.RoutedUpTo(ctx)
	r.expect(upTo, err, slices.Min(append(r.unrouted(), r.last+1))-1, "RoutedUpTo")
}

func readWithCursor(ctx context.Context, r *logReader) {
	var cursor offsets.Cursor
	var visited []*event.Event
	for range 2 { // the second call finds nothing new
		_, err := r.j.Routing.Advance(ctx, &cursor, uint64(lastItem), func(ev *event.Event) { visited = append(visited, ev) })
		r.expect(eventItems(visited), err, r.unrouted(), "Advance")
	}
}

func readRouteLag(ctx context.Context, r *logReader) {
	lag, err := r.j.Routing.RouteLag(ctx, 0, r.j.Routing.CachedBundles())
	r.expect(lag, err, len(r.unrouted()))
}

// offset returns the sequence at which routing continues.
func (c *contents) offset() item { return min(firstUnrouted, c.last+1) }

func readOffsets(ctx context.Context, r *logReader) {
	mark, _, err := r.j.Routing.Read(ctx, 0)
	r.expect(mark.Next, err, r.offset(), "Read")
	backlog, err := r.j.Routing.Backlog(ctx)
	r.expect(backlog, err, r.backlog, "Backlog")
	upgraded, err := r.j.Routing.BacklogUpgraded(ctx)
	r.expect(upgraded, err, false, "BacklogUpgraded") // PutOffset writes as an earlier release does
}

// readShard takes the shard over, and leaves its offset as it was.
func readShard(ctx context.Context, r *logReader) {
	lease := mustClaim(r.t, r.j, shards.ShardLease(0))
	defer func() {
		r.expect(nil, errors.Join(lease.Release(ctx), r.j.PutOffset(ctx, 0, uint64(r.offset()))), nil, "giving the shard up")
	}()
	s, err := r.j.Shard(ctx, 0, lease)
	if r.expect(nil, err, nil, "Shard"); err != nil {
		return
	}
	defer s.Close()

	r.expect(r.j.CaughtUp(ctx) == nil, nil, len(r.items) == 0, "CaughtUp")
	ids, err := s.Integrations(ctx)
	r.expect(ids, err, ownersOf(r.where(ofKind(kindQueued, kindParked))), "Integrations")
	_, err = r.j.Routing.Bundles(ctx)
	r.expect(nil, err, nil, "Bundles")

	seq := func(e *shards.RoutedEvent) uint64 { return e.Event.Seq }
	early, err := s.NextEarly(ctx, 100, 0, func(ev *event.Event) bool { return ev.Channel == "c:b" })
	r.expect(itemsOf(early, seq), err, r.where(above(firstUnrouted-1), ownedBy("b")), "NextEarly")
	want := slices.DeleteFunc(r.unrouted(), ownedBy("b"))
	r.expect(itemsOf(take(r.t, len(want), s.NextEvents), seq), nil, want, "NextEvents")
}

// ownersOf returns the sorted owners of some items.
func ownersOf(items []item) []string {
	return slices.DeleteFunc(slices.Clone(itemOwners), func(owner string) bool { return !slices.ContainsFunc(items, ownedBy(owner)) })
}
