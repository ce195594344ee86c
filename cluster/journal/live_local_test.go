package journal_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// expectLive subscribes to a pattern and returns a function that checks the next entry.
func expectLive(t *testing.T, j *journal.Journal, pattern string) func(seq, prev uint64) {
	t.Helper()
	got := make(chan journal.Entry, 16)
	stop, err := j.Live(pattern, func(e journal.Entry) { got <- e })
	must(t, err)
	t.Cleanup(stop)
	return func(seq, prev uint64) {
		t.Helper()
		if e := receive(t, got); e.Seq != seq || e.Prev != prev {
			t.Fatalf("got entry %d with Prev %d, want %d with Prev %d", e.Seq, e.Prev, seq, prev)
		}
	}
}

// Listeners receive events whose acknowledgement was lost, once and in order.
func TestLiveWithoutAcknowledgement(t *testing.T) {
	t.Parallel()
	j := open(t)
	next, ids := expectLive(t, j, "a:*"), 0
	unacknowledged := func(channel string) {
		t.Helper()
		ids++
		_, err := j.AppendPast(t.Context(), channel, fmt.Sprint("past", ids))
		must(t, err)
	}
	mustAppend(t, j, newEvent("a:b"))
	unacknowledged("a:b")
	unacknowledged("a:c")
	mustAppend(t, j, newEvent("a:b")) // reveals the gap
	next(1, 0)
	next(2, 1)
	next(3, 0)
	next(4, 2)

	unacknowledged("a:c")
	j.MissAcknowledgement() // with no later event to reveal the gap
	next(5, 3)

	j.MissAcknowledgement() // the lost acknowledgement was not for an event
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
	next := expectLive(t, j, "**")
	j.MissAcknowledgement()
	mustAppend(t, j, newEvent("a:c"))
	next(2, 0)
}

// Prev never names an erased event, because a client with the full history would see that as a gap.
func TestLivePrevSkipsErasedEvents(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		next := expectLive(t, j, "a:*")
		next(mustAppend(t, j, newEvent("a:b")).Seq, 0)
		next(mustAppend(t, j, newEvent("a:c")).Seq, 0)
		_, err := j.Eraser.Erase(t.Context(), eraser.Selection{Event: func(ev *event.Event) bool { return ev.Channel == "a:b" }}, false)
		must(t, err)
		mustAppend(t, j, newEvent("a:b"))
		mustAppend(t, j, newEvent("a:c"))
		next(3, 0)
		next(4, 2)
	})
}
