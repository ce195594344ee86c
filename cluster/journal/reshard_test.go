package journal_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A restore with more shards keeps every position, and hands out exactly the unfinished work, in order.
func TestRestoreMultipliesShards(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	const names = 12
	old, dawn := open(t, func(c *journal.Config) { c.Shards = 2 }), time.UnixMilli(1812862800000).UTC()
	channel := func(i int) string { return fmt.Sprint("couple:a.b:", i) }
	integration := func(i int) string { return fmt.Sprint("crm-", i) }
	// Each channel has a routed event, an open one with a settled delivery, another routed one, and an unread one.
	history, stored := map[string][]uint64{}, map[int]int{}
	add := func(i int) {
		history[channel(i)] = append(history[channel(i)], mustAppend(t, old, newEvent(channel(i))).Seq)
		stored[old.ShardOf(channel(i))]++
	}
	for i := range 3 * names {
		add(i % names)
	}
	for shard, n := range stored {
		s := mustShard(t, old, shard)
		for _, e := range events(t, s, n) {
			if e.Event.Seq == history[e.Event.Channel][1] {
				e.Settle("sent")
			} else {
				e.Ack()
			}
		}
		s.Close()
	}
	for i := range names {
		add(i)
		err := old.Park(t.Context(), newDelivery(1, integration(i)))
		must(t, err)
		enqueue(t, old, newDelivery(2, integration(i)), newDelivery(3, integration(i)))
		enqueue(t, old, newScheduled(4, integration(i), "", dawn), newScheduled(5, integration(i), "", dawn.Add(time.Hour)))
	}
	must(t, old.AddDeadLetter(t.Context(), &event.DeadLetter{V: event.Version, Delivery: *newDelivery(9, "crm-0"), Event: *newEvent("a:b")}))

	backup, cfg := backUp(t, old, false), journal.Config{Dir: t.TempDir(), Shards: 5, Logger: logger(t)}
	var count *logerr.ShardCountError
	if err := backup.restore(t, cfg); !errors.As(err, &count) || !strings.Contains(err.Error(), "a multiple of 2") {
		t.Errorf("restoring with 5 shards: %v", err)
	}
	cfg.Shards = 12
	must(t, backup.restore(t, cfg))
	cfg.Shards = 0
	j := openWith(t, cfg)
	if letters, err := j.DeadLetters(t.Context(), journal.DeadQuery{Limit: 10}); j.Shards() != 12 || j.Epoch() != old.Epoch() || err != nil || len(letters) != 1 {
		t.Fatalf("%d shards, epoch %s (was %s), %d dead letters, %v", j.Shards(), j.Epoch(), old.Epoch(), len(letters), err)
	}

	unrouted := map[int][]uint64{}
	for name, want := range history {
		entries, err := j.History(t.Context(), name, want[0], 10)
		if err != nil || !slices.EqualFunc(entries, want[1:], func(e journal.Entry, seq uint64) bool { return e.Seq == seq }) {
			t.Errorf("the history of %s after %d is %v, %v; want %v", name, want[0], entries, err, want[1:])
		}
		unrouted[j.ShardOf(name)] = append(unrouted[j.ShardOf(name)], want[1], want[3])
	}
	for shard, lag := range status(t, j).Shards {
		want, s := slices.Sorted(slices.Values(unrouted[shard])), mustShard(t, j, shard)
		if lag.RouteLag != uint64(len(want)) {
			t.Errorf("shard %d has %d unrouted events, want %d", shard, lag.RouteLag, len(want))
		}
		for i, e := range events(t, s, len(want)) {
			if wasOpen := e.Event.Seq == history[e.Event.Channel][1]; e.Event.Seq != want[i] || e.Ended("sent") != wasOpen {
				t.Errorf("shard %d routes %d (settled: %t), want %d", shard, e.Event.Seq, e.Ended("sent"), want[i])
			}
		}
		release(t, s, dawn.Add(time.Hour))
	}
	for i := range names {
		page, err := j.Work.Queue(integration(i)).Read(t.Context(), 0, 10)
		if err != nil || !slices.EqualFunc(page.Entries, upTo(5), func(p event.QueueEntry, n uint64) bool { return p.Delivery.EventSeq == n }) {
			t.Errorf("the queue of %s is %+v, %v", integration(i), page.Entries, err)
		}
	}
}
