package journal_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func wantBundles(t *testing.T, j *journal.Journal, want int) {
	t.Helper()
	if got, err := j.RemoveUnusedBundles(t.Context()); err != nil || got != want {
		t.Errorf("%d bundles are in use, %v; want %d", got, err, want)
	}
}

// shardWithEvents takes over a shard and returns count new events of it.
func shardWithEvents(t *testing.T, j *journal.Journal, shard, count int) (*ownedShard, []*shards.RoutedEvent) {
	t.Helper()
	for i := 0; ; i++ {
		if channel := fmt.Sprint("hall:", i); j.ShardOf(channel) == shard {
			fillChannel(t, j, channel, count)
			s := mustShard(t, j, shard)
			return s, events(t, s, count)
		}
	}
}

func TestOffsetsOfAllShardsShareAWrite(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		var owned []*ownedShard
		var first []*shards.RoutedEvent
		for shard := range j.Shards() {
			s, evs := shardWithEvents(t, j, shard, 2)
			owned, first = append(owned, s), append(first, evs[0])
		}
		wantSaved := func() {
			for shard := range owned {
				awaitRouteLag(t, j, shard, 1)
			}
		}
		before := streamStatus(t, j, "KV_routed").LastSeq
		j.WithoutSaving(func() {
			for _, ev := range first {
				ev.Ack()
			}
		})
		wantSaved()
		if writes := streamStatus(t, j, "KV_routed").LastSeq - before; writes != 1 {
			t.Errorf("the marks took %d writes", writes)
		}
		for _, s := range owned {
			wantBundles(t, j, 1)
			s.Close()
		}
		wantBundles(t, j, 0)
		wantSaved()
	})
}

// A node that has lost one shard without noticing cannot change its offset, but still saves those of its other shards.
func TestTakeoverFencesBundledOffset(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	a, _ := relayed(t, n, "a")
	lost, lostEvents := shardWithEvents(t, a, 0, 3)
	_, kept := shardWithEvents(t, a, 1, 2)
	lostEvents[1].Settle("sent")
	lostEvents[0].Ack()
	awaitRouteLag(t, a, 0, 2)

	b, _ := relayed(t, n, "b")
	taken, err := b.Shard(t.Context(), 0, mustClaim(t, open(t), shards.ShardLease(0))) // a lease of another log leaves a's valid
	must(t, err)
	if again := take(t, 2, taken.NextEvents); again[0].Event.Seq != 2 || !again[0].Ended("sent") {
		t.Errorf("the new owner starts with %+v, want event 2 with its settled delivery", again[0])
	}
	lostEvents[1].Ack()
	for i, ev := range kept {
		ev.Ack()
		awaitRouteLag(t, b, 1, uint64(1-i))
	}
	if _, err := lost.NextEvents(t.Context(), 1); !errors.Is(err, journal.ErrTaken) {
		t.Errorf("the previous owner gets %v, want ErrTaken", err)
	}
	lost.Close()
	wantBundles(t, b, 1)
	awaitRouteLag(t, b, 0, 2)
}

func TestBundledOffsetsOutliveTheirNode(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNATS(t)
	j, _ := relayed(t, n, "a")
	for shard := range 2 {
		_, evs := shardWithEvents(t, j, shard, 2)
		evs[0].Ack()
		awaitRouteLag(t, j, shard, 1)
	}
	j.Disconnect()
	j, _ = relayed(t, n, "a")
	for shard, want := range []uint64{2, 4} {
		wantBundles(t, j, 1)
		if got := seqs(t, mustShard(t, j, shard), 1); got[0] != want {
			t.Errorf("shard %d continues with %v, want %d", shard, got, want)
		}
	}
	wantBundles(t, j, 0)
}

func TestLargeOffsetStaysOutOfTheBundle(t *testing.T) {
	t.Parallel()
	j := open(t)
	_, evs := shardWithEvents(t, j, 0, 3)
	j.WithoutSaving(func() {
		for i := range 2000 {
			evs[1].Settle(fmt.Sprint("delivery-", i))
		}
	})
	for i, bundles := range []int{0, 0, 1} { // the second offset is small again, and refers to the bundle
		evs[i].Ack()
		awaitRouteLag(t, j, 0, uint64(2-i))
		wantBundles(t, j, bundles)
	}
}

func TestRestoreKeepsBundledOffsets(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	j := open(t)
	_, evs := shardWithEvents(t, j, 3, 3)
	evs[1].Ack()
	awaitRouteLag(t, j, 3, 2)
	backup := backUp(t, j, true)
	for _, shards := range []int{8, 24} {
		cfg := journal.Config{Dir: t.TempDir(), Shards: shards, Logger: logger(t)}
		must(t, backup.restore(t, cfg))
		restored := openWith(t, cfg)
		if got := seqs(t, mustShard(t, restored, restored.ShardOf(evs[0].Event.Channel)), 2); !slices.Equal(got, []uint64{1, 3}) {
			t.Errorf("with %d shards, %v are routed again, want 1 and 3", shards, got)
		}
	}
}

func TestBundledOffsetAheadOfTheEventsIsMovedBack(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNATS(t)
	j, _ := relayed(t, n, "a")
	fillChannel(t, j, "a:b", 1)
	shard := j.ShardOf("a:b")
	setMark(t, n, shard, `{"v":2,"next":1,"offers":true,"bundle":"cut","slot":4}`)
	n.put("$KV.routed.bundle.cut", `{"marks":{"4":{"v":2,"next":9,"offers":true}}}`)
	j, _ = relayed(t, n, "b")
	fillChannel(t, j, "a:b", 1)
	if got := seqs(t, mustShard(t, j, shard), 1); got[0] != 2 {
		t.Errorf("%v is routed, want the new event", got)
	}
}

func TestACursorVisitsEachUnroutedEventOnce(t *testing.T) {
	t.Parallel()
	for _, count := range []int{5, 2200} { // it reads a long range shard by shard
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			t.Parallel()
			eachMode(t, func(t *testing.T, j *journal.Journal) {
				t.Helper()
				_, evs := shardWithEvents(t, j, 0, 5)
				for _, ev := range []*shards.RoutedEvent{evs[0], evs[2]} {
					ev.Ack()
				}
				awaitRouteLag(t, j, 0, 3)
				fillChannel(t, j, "later", count)
				var cursor offsets.Cursor
				var visited []uint64
				for range 2 {
					snapshot, err := j.Routing.Advance(t.Context(), &cursor, uint64(5+count), func(ev *event.Event) { visited = append(visited, ev.Seq) })
					if err != nil {
						t.Fatal(err)
					}
					if channel := evs[0].Event.Channel; !snapshot.Routed(channel, 1) || snapshot.Routed(channel, 2) {
						t.Error("only the first of the first two events is routed")
					}
				}
				slices.Sort(visited)
				if len(visited) != 3+count || !slices.Equal(visited[:4], []uint64{2, 4, 5, 6}) || cursor.Position() != uint64(5+count) {
					t.Errorf("with %d later events, it has visited %d up to %d: %v", count, len(visited), cursor.Position(), visited[:4])
				}
			})
		})
	}
}
