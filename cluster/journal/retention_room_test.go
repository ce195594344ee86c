package journal_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// storedEvents returns the sequences up to last for which EventAt finds an event.
func storedEvents(t *testing.T, j *journal.Journal, last uint64) (found []uint64) {
	t.Helper()
	for seq := uint64(1); seq <= last; seq++ {
		if ev, err := j.EventAt(t.Context(), seq); !errors.Is(err, journal.ErrNotFound) {
			must(t, err)
			found = append(found, ev.Seq)
		}
	}
	return found
}

func digestOf(seqs ...uint64) *event.Delivery {
	d := newDelivery(seqs[len(seqs)-1], "mail")
	d.Digest = seqs
	return d
}

func TestAppendMakesRoom(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		must(t, j.PutOffset(t.Context(), 0, 1000)) // every event counts as routed immediately
		var all sync.WaitGroup
		for range 8 {
			all.Go(func() {
				for range 30 {
					if _, err := j.Append(t.Context(), largeEvent(j, 0)); err != nil {
						t.Error(err)
					}
				}
			})
		}
		all.Wait()
		s := streamStatus(t, j, "EV")
		if s.LastSeq != 240 || s.Messages != s.LastSeq+1-s.FirstSeq || s.Messages < 70 {
			t.Errorf("the stream is %+v, want at least the newest 70 of 240 events, without gaps", s)
		}

		huge := largeEvent(j, 0)
		huge.Payload = []byte(`"` + strings.Repeat("x", 1_000_000) + `"`)
		if _, err := j.Append(t.Context(), huge); !errors.Is(err, journal.ErrFull) || streamStatus(t, j, "EV").Messages < 70 {
			t.Errorf("an event that can never fit: %v, want ErrFull and no removal", err)
		}
	}, smallEventLog, func(c *journal.Config) { c.EventBytes = 1_000_000 })
}

func TestAppendFailsUntilTheOldestEventIsRouted(t *testing.T) {
	t.Parallel()
	j := open(t, smallEventLog)
	must(t, j.PutOffset(t.Context(), 0, 1000))
	mustAppend(t, j, largeEvent(j, 1))
	var err error
	for i := 0; err == nil && i < 200; i++ {
		_, err = j.Append(t.Context(), largeEvent(j, 0))
	}
	if !errors.Is(err, journal.ErrFull) || !strings.Contains(err.Error(), "has not been routed") || firstEvent(t, j) != 1 {
		t.Fatalf("filling the log: %v, want ErrFull and the unrouted event to stay", err)
	}
	must(t, j.PutOffset(t.Context(), 1, 2))
	mustAppend(t, j, largeEvent(j, 0))
}

func TestNeededEventsOutliveTheirRemoval(t *testing.T) {
	t.Parallel()
	j := open(t, smallEventLog)
	appendRouted(t, j, 6)
	plain, unencoded, scheduled := newDelivery(1, "crm"), newDelivery(2, "crm"), digestOf(3)
	plain.Body = []byte(`{"digest":[1],"unencoded":true}`)
	unencoded.Unencoded, scheduled.NotBefore = true, time.Now().Add(time.Hour)
	must(t, j.Work.Enqueue(t.Context(), plain, unencoded, scheduled, digestOf(4, 5)))
	appendRouted(t, j, 120)
	must(t, j.Expire(t.Context(), time.Now()))
	if got, first := storedEvents(t, j, 6), firstEvent(t, j); !slices.Equal(got, []uint64{2, 3, 4, 5}) || first <= 6 {
		t.Fatalf("events %v can be read and the log starts at %d, want 2 to 5 and a later start", got, first)
	}
	must(t, j.Work.Enqueue(t.Context(), newDelivery(126, "crm")))
	pending, err := j.Work.Waiting(t.Context(), 0, 5)
	if len(pending) != 5 || err != nil {
		t.Fatalf("%d pending deliveries are listed, error %v; want 5, around the copies", len(pending), err)
	}

	// The scheduled delivery moves to the queue, and the unencoded one finishes.
	scheduled.NotBefore, scheduled.Replay = time.Time{}, 1
	must(t, j.Work.Enqueue(t.Context(), scheduled))
	must(t, j.Work.Remove(t.Context(), pending[2].Seq))
	must(t, j.Work.Remove(t.Context(), pending[1].Seq))
	must(t, j.Expire(t.Context(), time.Now()))
	if got := storedEvents(t, j, 6); !slices.Equal(got, []uint64{3, 4, 5}) {
		t.Errorf("events %v can be read, want 3 to 5", got)
	}

	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	smallEventLog(&cfg)
	must(t, backUp(t, j, true).restore(t, cfg))
	j = openWith(t, cfg)
	must(t, j.Work.Remove(t.Context(), pending[3].Seq))
	must(t, j.Expire(t.Context(), time.Now()))
	if got := storedEvents(t, j, 6); !slices.Equal(got, []uint64{3}) {
		t.Errorf("after a restore, events %v can be read, want 3", got)
	}
}

func TestNeededEventStaysIfItCannotBeCopied(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t, smallEventLog, func(c *journal.Config) { c.WorkBytes = 100_000 })
	appendRouted(t, j, 3)
	filler := newDelivery(1, "crm")
	filler.Body = []byte(`"` + strings.Repeat("x", 88_000) + `"`)
	position, err := j.EnqueueAt(t.Context(), filler)
	must(t, err)
	must(t, j.Work.Enqueue(t.Context(), digestOf(2)))
	for i := 0; err == nil && i < 200; i++ {
		var at journal.Appended
		if at, err = j.Append(t.Context(), largeEvent(j, 0)); err == nil {
			must(t, j.PutOffset(t.Context(), 0, at.Seq+1))
		}
	}
	if f := eventFill(t, j); !errors.Is(err, journal.ErrFull) || firstEvent(t, j) != 2 || f.MakesRoom || !f.Full {
		t.Fatalf("filling the log: %v; it starts at %d with %+v; want a full log that starts at 2", err, firstEvent(t, j), f)
	}
	must(t, j.Work.Remove(t.Context(), position))
	appendRouted(t, j, 1)
	if got := storedEvents(t, j, 3); !slices.Equal(got, []uint64{2}) {
		t.Errorf("events %v can be read, want 2", got)
	}
}

func TestErasureIncludesCopies(t *testing.T) {
	t.Parallel()
	j := open(t, smallEventLog)
	appendRouted(t, j, 2)
	must(t, j.Work.Enqueue(t.Context(), digestOf(1, 2)))
	must(t, j.Expire(t.Context(), afterEventAge()))
	var listed []uint64
	must(t, j.Eraser.EachEvent(t.Context(), func(ev *event.Event) { listed = append(listed, ev.Seq) }))
	if slices.Sort(listed); !slices.Equal(listed, []uint64{1, 2}) || firstEvent(t, j) != 3 {
		t.Errorf("EachEvent lists %v, want the copies of 1 and 2", listed)
	}
	erased, err := j.Eraser.Erase(t.Context(), eraser.Selection{
		Event: func(ev *event.Event) bool { return ev.Seq == 2 }, Delivery: func(*event.Delivery) bool { return false },
	}, false)
	if got := storedEvents(t, j, 2); err != nil || erased != (eraser.Erased{Events: 1}) || !slices.Equal(got, []uint64{1}) {
		t.Errorf("erased %+v, error %v; events %v can be read, want only 1", erased, err, got)
	}
}

func TestClusterRetention(t *testing.T) {
	t.Parallel()
	n := startTrio(t, smallEventLog)
	core := n.nodes[0]

	awaitSuccess(t, "setting the age limit", func() error { return core.SetAgeLimit(t.Context(), 72*time.Hour) })
	testkit.EventuallyWithin(t, within, "the definition without an age limit", func() (string, bool) {
		age, err := core.AgeLimit(t.Context())
		return fmt.Sprint(age, err), age == 0 && err == nil
	})

	cfg := n.edgeConfig()
	cfg.SetCreateFallback(time.Hour)
	edge := openWith(t, cfg)
	first := largeEvent(edge, 0)
	awaitSuccess(t, "the first event", func() error { _, err := edge.Append(t.Context(), first); return err })
	awaitSuccess(t, "the digest", func() error { return core.Work.Enqueue(t.Context(), digestOf(1)) })
	awaitSuccess(t, "the mark", func() error { return core.PutOffset(t.Context(), 0, 1000) })
	for range 150 {
		mustAppend(t, edge, largeEvent(edge, 0))
	}
	if at := mustAppend(t, edge, first); !at.Duplicate || at.Seq != 1 {
		t.Errorf("appending the removed event again: %+v, want a duplicate of 1", at)
	}
	for i, j := range append(n.nodes[:], edge) {
		if got, r := storedEvents(t, j, 2), status(t, j).Retention; !slices.Equal(got, []uint64{1}) || !r.Shortened {
			t.Errorf("node %d reads the events %v and reports %+v, want event 1 and a shortened retention", i+1, got, r)
		}
	}

	back := (n.leader() + 1) % 3
	closeJournal(t, n.nodes[back])
	n.cfgs[back].MaxStore, n.cfgs[back].EventBytes = 60<<30, 0
	n.start(back)
	testkit.Eventually(t, "MaxStore to enlarge the event stream", func() (uint64, bool) {
		size := streamStatus(t, edge, "EV").MaxBytes
		return size, size > 16<<30
	})
}
