package journal_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Listeners get every event once and in order when the broadcaster freezes, resumes and leaves. No shard has an owner.
func TestBroadcasterIsReplaced(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNATS(t)
	first, relay := relayed(t, n, "first")
	expectLive(t, first, "other")(mustAppend(t, first, newEvent("other")).Seq, 0) // it is broadcasting
	second, _ := relayed(t, n, "second")
	next, prev := expectLive(t, second, "a:*"), uint64(0)
	exchange := func() {
		t.Helper()
		for range 3 {
			seq := mustAppend(t, second, newEvent("a:b")).Seq
			next(seq, prev)
			prev = seq
		}
	}
	exchange()
	relay.Hold(true, true)
	exchange()
	relay.Hold(false, false)
	exchange()
	testkit.EventuallyEqual(t, "the number of broadcasters", 1, func() int { return len(n.Feeds("EV")) })
	exchange()
	closeJournal(t, first)
	exchange()
}

// A burst that is larger than the consumer's window and than one beat reaches another node's memory whole.
func TestRecentKnowsOtherNodesEvents(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNATS(t)
	writer, _ := relayed(t, n, "writer")
	mustAppend(t, writer, newEvent("a:b"))
	reader, _ := relayed(t, n, "reader")
	const count = 5000
	fill(t, writer, count, count)
	channels := []string{"a:b"}
	for i := range count {
		channels = append(channels, fmt.Sprint("supplier:dashboard:", i))
	}
	testkit.Eventually(t, "every new channel to be known", func() (int, bool) {
		newest, upTo, ok := reader.Recent(channels, 1)
		return len(newest), ok && upTo == count+1 && len(newest) == count
	})
	if _, _, ok := reader.Recent(channels, 0); ok {
		t.Error("the node claims to know of an event from before its start")
	}
}

// A client that returns to a quiet channel does not make the log read that channel's last event.
func TestQuietChannelIsNotRead(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	j, _ := relayed(t, n, "a")
	next := expectLive(t, j, "*")
	next(mustAppend(t, j, newEvent("quiet")).Seq, 0)
	next(mustAppend(t, j, newEvent("busy")).Seq, 0)
	nc := n.Connect(t)
	asked := natstest.Listen(t, nc, "$JS.API.>")
	if entries, err := j.History(t.Context(), "quiet", 1, 10); len(entries) != 0 || err != nil {
		t.Errorf("History: %v, %v", entries, err)
	}
	if got, upTo := news(t, j, []string{"quiet"}, 1); len(got) != 0 || upTo != 2 {
		t.Errorf("News: %v up to %d, want nothing up to 2", got, upTo)
	}
	for requests := 0; requests < 2; {
		if body := string(receive(t, asked).Data); strings.Contains(body, "quiet") {
			if requests++; !strings.HasPrefix(body, `{"seq":3,"next_by_subj"`) {
				t.Errorf("the log was asked %s, want only a search after the last event", body)
			}
		}
	}
}

// History includes an event that the node's memory does not know of yet.
func TestHistoryIsAheadOfBroadcaster(t *testing.T) {
	t.Parallel()
	j, relay := relayed(t, startNATS(t), "a")
	relay.Suppress("$JS.ACK.") // the messages of consumers
	at := mustAppend(t, j, newEvent("quiet"))
	if entries, err := j.History(t.Context(), "quiet", 0, 10); len(entries) != 1 || err != nil {
		t.Errorf("History: %v, %v; want the event", entries, err)
	}
	if got, _ := news(t, j, []string{"quiet"}, 0); got["quiet"] != at.Seq {
		t.Errorf("News: %v, want %d", got, at.Seq)
	}
}
