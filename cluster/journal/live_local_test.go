package journal_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// hear returns a function that expects the next entry of a pattern.
func hear(t *testing.T, j *journal.Journal, pattern string) func(seq, prev uint64) {
	t.Helper()
	got := make(chan journal.Entry, 16)
	stop, err := j.Live(pattern, func(e journal.Entry) { got <- e })
	must(t, err)
	t.Cleanup(stop)
	return func(seq, prev uint64) {
		t.Helper()
		if e := receive(t, got); e.Seq != seq || e.Prev != prev {
			t.Fatalf("heard of %d after %d, want %d after %d", e.Seq, e.Prev, seq, prev)
		}
	}
}

// Events whose acknowledgement did not come are heard of all the same, once and in order.
func TestLiveWithoutAcknowledgement(t *testing.T) {
	t.Parallel()
	j := open(t)
	next, ids := hear(t, j, "a:*"), 0
	unacknowledged := func(channel string) {
		t.Helper()
		ids++
		_, err := j.AppendPast(t.Context(), channel, fmt.Sprint("past", ids))
		must(t, err)
	}
	mustAppend(t, j, newEvent("a:b"))
	unacknowledged("a:b")
	unacknowledged("a:c")
	mustAppend(t, j, newEvent("a:b")) // which shows that some are missing
	next(1, 0)
	next(2, 1)
	next(3, 0)
	next(4, 2)

	unacknowledged("a:c")
	j.MissAcknowledgement() // and nothing follows
	next(5, 3)

	j.MissAcknowledgement() // of something else than an event
	mustAppend(t, j, newEvent("a:c"))
	next(6, 5)
}

func TestLiveAfterARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	j := open(t, func(c *journal.Config) { c.Dir = dir })
	mustAppend(t, j, newEvent("a:b"))
	closeJournal(t, j)
	j = open(t, func(c *journal.Config) { c.Dir = dir })
	next := hear(t, j, "**")
	j.MissAcknowledgement()
	mustAppend(t, j, newEvent("a:c"))
	next(2, 0)
}

// A client that has all of a channel's history would take an entry that points to an erased event for a gap.
func TestLivePointsToNoErasedEvent(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		mustAppend(t, j, newEvent("a:b"))
		mustAppend(t, j, newEvent("a:c"))
		_, err := j.Erase(t.Context(), journal.Selection{Event: func(ev *event.Event) bool { return ev.Channel == "a:b" }}, false)
		must(t, err)
		next := hear(t, j, "a:*")
		mustAppend(t, j, newEvent("a:b"))
		mustAppend(t, j, newEvent("a:c"))
		next(3, 0)
		next(4, 2)
	})
}

func TestPreviousIsKnownWhileTheLogKeepsIt(t *testing.T) {
	t.Parallel()
	for hours, want := range map[int]bool{1: true, 72: true, 145: false} {
		for begun := range 72 {
			if got := journal.PreviousKnownFor(72*time.Hour, begun, hours); got != want {
				t.Errorf("an event of hour %d is known %d hours later: %t", begun, hours, got)
			}
		}
	}
}
