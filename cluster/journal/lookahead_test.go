package journal_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// appendToFirstShard appends events with the given IDs. Those with the same first letter share a channel. An ID that ends
// in "+" is heavy, and one that ends in "-" is bulk work.
func appendToFirstShard(t *testing.T, j *journal.Journal, ids string) {
	t.Helper()
	for id := range strings.FieldsSeq(ids) {
		ev := newEvent(id[:1])
		for i := 0; j.ShardOf(ev.Channel) != 0; i++ {
			ev.Channel = fmt.Sprint(id[:1], ":", i)
		}
		ev.ID = id
		ev.Heavy, ev.Bulk = strings.HasSuffix(id, "+"), strings.HasSuffix(id, "-")
		mustAppend(t, j, ev)
	}
}

func joinedIDs(all []*shards.RoutedEvent) string {
	ids := make([]string, len(all))
	for i, ev := range all {
		ids[i] = ev.Event.ID
	}
	return strings.Join(ids, " ")
}

func isUrgent(ev *event.Event) bool { return strings.HasSuffix(ev.ID, "!") }

// awaitUrgent reads the events whose IDs end in "!", and those ahead of them. want lists them by channel.
func awaitUrgent(t *testing.T, s *ownedShard, want string) (got []*shards.RoutedEvent) {
	t.Helper()
	testkit.EventuallyEqual(t, "the urgent events", want, func() string {
		more, err := s.NextEarly(t.Context(), 4, 0, isUrgent)
		must(t, err)
		got = append(got, more...)
		slices.SortStableFunc(got, func(a, b *shards.RoutedEvent) int { return strings.Compare(a.Event.Channel, b.Event.Channel) })
		return joinedIDs(got)
	})
	return got
}

func TestUrgentEventsPassOtherChannels(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		appendToFirstShard(t, j, "a1 b1 b2 b3 c1! b4! b5") // these are only in the log
		s := mustShard(t, j, 0)
		early := awaitUrgent(t, s, "b1 b2 b3 b4! c1!")
		appendToFirstShard(t, j, "d1 a2 b6! d2! c2") // and these also in memory
		later := awaitUrgent(t, s, "b5 b6! d1 d2!")
		if got, want := joinedIDs(events(t, s, 1)), "a1"; got != want {
			t.Fatalf("the next event is %s, want %s", got, want)
		}
		for _, ev := range slices.Concat(early, later[:3]) {
			ev.Ack()
		}
		later[3].Settle("sent")
		must(t, j.Routing.AwaitRouted(t.Context(), []string{early[0].Event.Channel}))
		awaitRouteLag(t, j, 0, 4)

		rest := events(t, mustShard(t, j, 0), 4)
		if got, want := joinedIDs(rest), "a1 a2 d2! c2"; got != want || !rest[2].Ended("sent") {
			t.Errorf("the next leaseholder got %s, want %s with its settled delivery", got, want)
		}
	})
}

func TestLightEventsPassHeavyOnesOfOtherChannels(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		appendToFirstShard(t, j, "a1+ a2 b1 c1- d1 e1 f1!")
		s := mustShard(t, j, 0)
		var got []*shards.RoutedEvent
		testkit.EventuallyEqual(t, "two light events and the urgent one", "b1 d1 f1!", func() string {
			more, err := s.NextEarly(t.Context(), 8, 2-len(got), isUrgent)
			must(t, err)
			got = append(got, more...)
			return joinedIDs(got)
		})
		if got, want := joinedIDs(events(t, s, 4)), "a1+ a2 c1- e1"; got != want {
			t.Errorf("the next events are %s, want %s", got, want)
		}
	})
}
