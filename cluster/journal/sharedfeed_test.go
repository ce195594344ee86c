package journal_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// channelIn returns the name of a channel in the given shard.
func channelIn(j *journal.Journal, shard int) string {
	for i := 0; ; i++ {
		if channel := fmt.Sprint("wedding:", i); j.ShardOf(channel) == shard {
			return channel
		}
	}
}

// The number of a node's consumers does not depend on the number of its shards.
func TestShardsShareConsumers(t *testing.T) {
	t.Parallel()
	for _, shards := range []int{2, 32} {
		t.Run(fmt.Sprint(shards), func(t *testing.T) {
			t.Parallel()
			n := startNATS(t)
			j := openWith(t, journal.Config{URL: n.url(), Shards: shards, Logger: logger(t)})
			var owned []*ownedShard
			for shard := range shards {
				owned = append(owned, mustShard(t, j, shard))
			}
			for shard, s := range owned {
				at := mustAppend(t, j, newEvent(channelIn(j, shard)))
				if got := events(t, s, 1)[0].Event.Seq; got != at.Seq || journal.ReadsEvents(s.Shard) {
					t.Errorf("shard %d got event %d, want %d; own consumer: %t", shard, got, at.Seq, journal.ReadsEvents(s.Shard))
				}
			}
			for name, broadcasters := range map[string]int{"EV": 1, "DL": 0} {
				testkit.EventuallyEqual(t, "the consumers of "+name, 1+broadcasters, func() int { return len(n.Feeds(name)) })
			}
		})
	}
}

// A shard that falls behind loses nothing, does not delay the others, and returns to the shared consumer.
func TestShardCatchesUpWithTheSharedConsumer(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := openWith(t, journal.Config{URL: startNATS(t).url(), Shards: 2, Logger: logger(t)})
	var want []uint64
	appendSlow := func(n int) {
		for range n {
			ev := newEvent(channelIn(j, 0))
			ev.Payload = []byte(`{"note":"` + strings.Repeat("x", 50<<10) + `"}`)
			want = append(want, mustAppend(t, j, ev).Seq)
		}
	}
	appendSlow(3) // before the takeover
	slow, fast := mustShard(t, j, 0), mustShard(t, j, 1)
	for range 2 {
		appendSlow(100)
		mustAppend(t, j, newEvent(channelIn(j, 1)))
		events(t, fast, 1)
		for i, ev := range events(t, slow, len(want)) {
			if ev.Event.Seq != want[i] {
				t.Fatalf("event %d has the sequence %d, want %d", i, ev.Event.Seq, want[i])
			}
		}
		want = nil
		at := mustAppend(t, j, newEvent(channelIn(j, 0)))
		if got := events(t, slow, 1)[0].Event.Seq; got != at.Seq || journal.ReadsEvents(slow.Shard) {
			t.Errorf("got event %d, want %d; own consumer: %t", got, at.Seq, journal.ReadsEvents(slow.Shard))
		}
	}
}

// A shard without events gives up its own consumer too, once that has passed the events of the other shards.
func TestQuietShardGivesUpItsConsumer(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	j := openWith(t, journal.Config{URL: n.url(), Shards: 2, Logger: logger(t)})
	mustAppend(t, j, newEvent(channelIn(j, 1)))
	s := mustShard(t, j, 0)
	testkit.Eventually(t, "the shard to reach the shared consumer", func() (bool, bool) {
		expectNothing(t, s.NextEvents)
		return false, journal.PassedEvents(s.Shard) == 1 && !journal.ReadsEvents(s.Shard)
	})
	mustAppend(t, j, newEvent(channelIn(j, 0)))
	events(t, s, 1)
}
