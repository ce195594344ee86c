package journal_test

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A shard's leaseholder gets new events from memory. It reads the log only at the start, when it is far behind, and
// after a missed acknowledgement. No event is lost, duplicated or reordered.
func TestRecentEventsAreNotReadAgain(t *testing.T) {
	t.Parallel()
	j := open(t)
	fillChannel(t, j, "a:b", 3)
	s := mustShard(t, j, j.ShardOf("a:b"))
	var next uint64
	expect := func(n int) {
		t.Helper()
		for _, seq := range seqs(t, s, n) {
			if next++; seq != next {
				t.Fatalf("event %d comes, want %d", seq, next)
			}
		}
	}
	read := func() bool { return journal.ReadsEvents(s.Shard) }
	live := func(what string) {
		t.Helper()
		testkit.EventuallyEqual(t, "the shard to stop reading from the log "+what, false, func() bool {
			fillChannel(t, j, "a:b", 1)
			expect(1)
			return read()
		})
		fillChannel(t, j, "a:b", 50)
		expect(50)
		if read() {
			t.Errorf("%s, events are read from the log", what)
		}
	}
	expect(3)
	live("once the owner has caught up")

	big := newEvent("a:b")
	big.Payload = []byte(`{"x":"` + strings.Repeat("x", 200<<10) + `"}`)
	for range journal.RecentBytes/len(big.Payload) + 5 {
		big.ID += "x"
		mustAppend(t, j, big)
	}
	expect(journal.RecentBytes/len(big.Payload) + 5)
	live("once it has caught up again")

	for range 20 { // publishers that give up before the acknowledgement
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Microsecond)
		_, _ = j.Append(ctx, newEvent("a:b"))
		cancel()
	}
	mustAppend(t, j, newEvent("a:b"))
	last, err := j.Last(t.Context(), "a:b")
	must(t, err)
	expect(int(last - next)) // #nosec G115 -- a few
	if read() {
		t.Error("after publishers have gone, events are read from the log")
	}

	j.MissAcknowledgement()
	live("after an acknowledgement was missed")
	expectNothing(t, s.NextEvents)
	s.Close()
	if again := seqs(t, mustShard(t, j, j.ShardOf("a:b")), 3); !slices.Equal(again, []uint64{1, 2, 3}) {
		t.Errorf("%v come again first, want what was not routed", again)
	}
}

// The cached event equals the stored event, even if the publisher modifies its own copy afterward.
func TestCachedEventEqualsStoredEvent(t *testing.T) {
	t.Parallel()
	j := open(t)
	s := mustShard(t, j, j.ShardOf("a:b"))
	mine := &event.Event{
		V: event.Version, ID: "e1", Channel: "a:b", Type: "timeline.updated", Source: "api", WeddingID: "w1", Via: []string{"crm"},
		OccurredAt: time.Date(2027, 6, 19, 16, 0, 0, 123456789, time.FixedZone("", 7200)), AcceptedAt: time.Now(),
	}
	for _, payload := range [][]byte{[]byte(`{"venue":"Old Mill","guests":1.50}`), []byte(`{ "venue" : "\u00e9 <b>", "guests": [ ] }`), nil} {
		mine.ID += "x"
		mine.Payload = payload
		at := mustAppend(t, j, mine)
		clear(mine.Payload)
		got, err := s.NextEvents(t.Context(), 1)
		must(t, err)
		want, err := j.EventAt(t.Context(), at.Seq)
		must(t, err)
		its, err := event.Encode(got[0].Event)
		must(t, err)
		logs, err := event.Encode(want)
		must(t, err)
		if !bytes.Equal(its, logs) || got[0].Event.Seq != at.Seq {
			t.Errorf("the owner gets event %d, %s; the log has %d, %s", got[0].Event.Seq, its, at.Seq, logs)
		}
	}
}
