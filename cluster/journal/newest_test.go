package journal_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func news(t *testing.T, j *journal.Journal, channels []string, after uint64) (map[string]uint64, uint64) {
	t.Helper()
	newest, upTo, err := j.News(t.Context(), channels, after)
	if err != nil {
		t.Fatalf("News after %d: %v", after, err)
	}
	return newest, upTo
}

func TestNews(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		if got, upTo := news(t, j, []string{"c:1"}, 0); len(got) != 0 || upTo != 0 {
			t.Errorf("of an empty log: %v up to %d", got, upTo)
		}
		var all []string
		want := map[string]uint64{}
		for i := range 2500 { // several pages
			all = append(all, fmt.Sprint("c:", i))
		}
		for i := range 30 {
			c := all[i*80]
			mustAppend(t, j, newEvent(c))
			want[c] = mustAppend(t, j, newEvent(c)).Seq
		}
		tip := mustAppend(t, j, newEvent("somebody:else")).Seq
		got, upTo := news(t, j, all, 0)
		if !maps.Equal(got, want) || upTo != tip {
			t.Errorf("News: %v up to %d, want %v up to %d", got, upTo, want, tip)
		}
		if got, upTo := news(t, j, all, 40); len(got) != 10 || upTo != tip {
			t.Errorf("News after 40: %v up to %d", got, upTo)
		}
		if got, upTo := news(t, j, all, tip); len(got) != 0 || upTo != tip {
			t.Errorf("News after all: %v up to %d", got, upTo)
		}
		if got, upTo := news(t, j, []string{"none"}, 0); len(got) != 0 || upTo != tip {
			t.Errorf("News of nothing: %v up to %d", got, upTo)
		}
	})
}

// A truncated response reports the sequence up to which it is complete.
func TestNewsOfLargeEvents(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	j := open(t)
	var all []string
	for i := range 50 {
		ev := newEvent(fmt.Sprint("c:", i))
		ev.Payload = fmt.Appendf(nil, `{"x":"%0200000d"}`, 0)
		all = append(all, ev.Channel)
		mustAppend(t, j, ev)
	}
	seen, rounds := 0, 0
	for after := uint64(0); after < 50; rounds++ {
		got, upTo := news(t, j, all, after)
		if upTo <= after {
			t.Fatalf("after %d it is complete up to %d", after, upTo)
		}
		seen += len(got)
		after = upTo
	}
	if seen != 50 || rounds < 2 {
		t.Errorf("%d channels in %d answers, want 50 in several", seen, rounds)
	}
}

func TestNewsWhileLogIsUnavailable(t *testing.T) {
	t.Parallel()
	n, j, _ := patientLog(t, 100*time.Millisecond)
	resumed := j.Resumed() // before the restart, or the signal could be missed
	n.stop()
	if _, upTo, err := j.News(t.Context(), []string{"a"}, 7); !errors.Is(err, journal.ErrUnavailable) || upTo != 7 {
		t.Errorf("up to %d, %v; want 7, ErrUnavailable", upTo, err)
	}
	if _, _, err := j.Bounds(t.Context()); !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("Bounds: %v, want ErrUnavailable", err)
	}
	n.start()
	receive(t, resumed)
}

// Each check uses a different stream, so they can share one cluster.
func TestClusterReadsAreNeverStale(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	readers := append(n.nodes[:], openWith(t, n.edgeConfig()))
	checkReadsSeeEarlierAppends(t, n, readers)
	checkReadsAllRecords(t, n, readers)
	checkReadsSkipRemovedDeadLetters(t, n, readers)
	checkReadsSkipFinishedDeliveries(t, n, readers)
}

// A read on a node with a lagging replica still sees everything that another node has appended.
func checkReadsSeeEarlierAppends(t *testing.T, n *trio, readers []*journal.Journal) {
	t.Helper()
	var all []string
	for i := range 20 {
		all = append(all, fmt.Sprint("c:", i))
	}
	for i := range 300 {
		writer, reader := n.nodes[i%3], readers[(i/3)%4]
		c := all[i%len(all)]
		at := mustAppend(t, writer, newEvent(c))
		ctx, cancel := context.WithTimeout(t.Context(), within)
		entries, err := reader.History(ctx, c, at.Seq-1, 10)
		if err != nil || len(entries) != 1 || entries[0].Seq != at.Seq {
			t.Errorf("History after %d: %d events, %v", at.Seq-1, len(entries), err)
		}
		if last, err := reader.HistoryLast(ctx, c, 1); err != nil || len(last) != 1 || last[0].Seq != at.Seq {
			t.Errorf("HistoryLast: %d events, %v, want %d", len(last), err, at.Seq)
		}
		at = mustAppend(t, writer, newEvent(c))
		if ev, err := reader.EventAt(ctx, at.Seq); err != nil || ev.Seq != at.Seq || ev.Channel != c {
			t.Errorf("EventAt(%d): %+v, %v", at.Seq, ev, err)
		}
		at = mustAppend(t, writer, newEvent(c))
		for after := at.Seq - 1; ; {
			newest, upTo := news(t, reader, all, after)
			if newest[c] != 0 && newest[c] != at.Seq || upTo >= at.Seq && newest[c] != at.Seq {
				t.Fatalf("News after %d: %v, complete up to %d", after, newest, upTo)
			}
			if upTo >= at.Seq {
				break
			}
		}
		cancel()
	}
}

// An empty result from Records means that there are no more records, even if a lagging replica served it.
func checkReadsAllRecords(t *testing.T, n *trio, readers []*journal.Journal) {
	t.Helper()
	for i := range 300 {
		must(t, n.nodes[i%3].Record(t.Context(), "", &event.Record{V: 1, Audit: &event.Audit{Action: "a", Target: fmt.Sprint(i)}}))
		last := uint64(i + 1)
		entries, err := readers[(i/3)%4].Records(t.Context(), last-1, 10, 0)
		if err != nil || len(entries) != 1 || entries[0].Seq != last {
			t.Fatalf("after %d there are %d records, %v", last-1, len(entries), err)
		}
		if entries, err := readers[(i/3)%4].Records(t.Context(), last, 10, 0); err != nil || len(entries) != 0 {
			t.Fatalf("after the last one there are %d records, %v", len(entries), err)
		}
	}
}

// A dead letter that was removed on one node is not returned by a node with a lagging replica.
func checkReadsSkipRemovedDeadLetters(t *testing.T, n *trio, readers []*journal.Journal) {
	t.Helper()
	for i := range 200 {
		must(t, n.nodes[i%3].AddDeadLetter(t.Context(), &event.DeadLetter{V: event.Version, Delivery: *newDelivery(uint64(i+1), "crm"), Event: *newEvent("a:b")}))
		reader := readers[(i+1)%4]
		letters, err := reader.DeadLetters(t.Context(), journal.DeadQuery{})
		if err != nil || len(letters) != 1 {
			t.Fatalf("there are %+v, %v", letters, err)
		}
		seq := letters[0].Seq
		if l, err := reader.DeadLetter(t.Context(), seq); err != nil || l.Seq != seq {
			t.Fatalf("%d is %+v, %v", seq, l, err)
		}
		must(t, n.nodes[i%3].RemoveDeadLetter(t.Context(), seq))
		if l, err := reader.DeadLetter(t.Context(), seq); !errors.Is(err, journal.ErrNotFound) {
			t.Fatalf("%d, which is gone, is %+v, %v", seq, l, err)
		}
		if letters, err := reader.DeadLetters(t.Context(), journal.DeadQuery{}); err != nil || len(letters) != 0 {
			t.Fatalf("of those that are gone there are %+v, %v", letters, err)
		}
	}
}

// A delivery that was finished on one node is not returned as pending by a node with a lagging replica.
func checkReadsSkipFinishedDeliveries(t *testing.T, n *trio, readers []*journal.Journal) {
	t.Helper()
	for i := range 300 {
		done, left := newDelivery(uint64(2*i+1), "crm"), newDelivery(uint64(2*i+2), "crm")
		err := n.nodes[i%3].Park(t.Context(), done, left)
		must(t, err)
		parked, err := readers[i%4].ParkedNext(t.Context(), "crm", 0, 10)
		if err != nil || len(parked) != 2 || parked[0].Delivery.EventSeq != done.EventSeq || parked[1].Seq <= parked[0].Seq {
			t.Fatalf("parked are %+v, %v", parked, err)
		}
		must(t, n.nodes[(i+1)%3].Work.Remove(t.Context(), parked[0].Seq))
		after, err := readers[(i+2)%4].ParkedNext(t.Context(), "crm", 0, 10)
		if err != nil || len(after) != 1 || after[0].Seq != parked[1].Seq {
			t.Fatalf("after %d was made there are %+v, %v", parked[0].Seq, after, err)
		}
		must(t, n.nodes[(i+1)%3].Work.Remove(t.Context(), parked[1].Seq))
	}
}
