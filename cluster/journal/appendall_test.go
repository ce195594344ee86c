package journal_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// copies returns one event for each channel, all with the same id.
func copies(id string, channels ...string) []*event.Event {
	all := make([]*event.Event, len(channels))
	for i, channel := range channels {
		all[i] = newEvent(channel)
		all[i].ID = id
	}
	return all
}

// mustAppendAll appends the events, checks that each is at its position, and returns which are duplicates.
func mustAppendAll(t *testing.T, j *journal.Journal, all []*event.Event) (duplicates []bool) {
	t.Helper()
	stored, err := j.AppendAll(t.Context(), all)
	must(t, err)
	for i, at := range stored {
		ev, err := j.EventAt(t.Context(), at.Seq)
		must(t, err)
		if ev.ID != all[i].ID || ev.Channel != all[i].Channel {
			t.Errorf("event %d: position %d has %s on %s", i, at.Seq, ev.ID, ev.Channel)
		}
		duplicates = append(duplicates, at.Duplicate)
	}
	return duplicates
}

// checkCommonOrder publishes to the same two channels concurrently, through each of the nodes in turn.
func checkCommonOrder(t *testing.T, weddings int, nodes ...*journal.Journal) {
	t.Helper()
	for w := range weddings {
		a, b := fmt.Sprint("couple:updates:", w), fmt.Sprint("supplier:dashboard:", w)
		var seqs [8][2]uint64 // by publish, then by channel
		var running sync.WaitGroup
		for i := range seqs {
			running.Go(func() {
				all := copies(fmt.Sprint("change-", i), a, b)
				all[0], all[i%2] = all[i%2], all[0]
				stored, err := nodes[i%len(nodes)].AppendAll(t.Context(), all)
				if err != nil {
					t.Error(err)
					return
				}
				seqs[i] = [2]uint64{stored[i%2].Seq, stored[1-i%2].Seq}
			})
		}
		running.Wait()
		for _, x := range seqs {
			for _, y := range seqs {
				if x[0] < y[0] != (x[1] < y[1]) {
					t.Fatalf("wedding %d: the channels have different orders: %v", w, seqs)
				}
			}
		}
	}
}

func checkRepeats(t *testing.T, j *journal.Journal) {
	t.Helper()
	for _, step := range []struct {
		events []*event.Event
		want   []bool
	}{
		{nil, nil},
		{copies("x", "a:1", "a:2"), []bool{false, false}},
		{copies("x", "a:1", "a:2"), []bool{true, true}},
		{copies("x", "a:3", "a:2", "a:4"), []bool{false, true, false}},
		{slices.Concat(copies("y", "a:1", "a:2"), copies("x", "a:1", "a:2"), copies("y", "a:1")), []bool{false, false, true, true, true}},
	} {
		if got := mustAppendAll(t, j, step.events); !slices.Equal(got, step.want) {
			t.Errorf("duplicates: got %v, want %v", got, step.want)
		}
	}
}

func TestAppendAllHasOneOrder(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	checkCommonOrder(t, 200, open(t))
}

func TestAppendAllCompletesARepeatedCall(t *testing.T) {
	t.Parallel()
	eachMode(t, checkRepeats)
}

func TestAppendAllIsBroadcast(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		got := make(chan journal.Entry, 2)
		stop, err := j.Live("a:1", func(e journal.Entry) { got <- e })
		must(t, err)
		defer stop()
		stored, err := j.AppendAll(t.Context(), slices.Concat(copies("x", "a:1", "a:2"), copies("y", "a:2", "a:1")))
		must(t, err)
		first, second := receive(t, got), receive(t, got)
		if first.Seq != stored[0].Seq || second.Seq != stored[3].Seq || second.Prev != first.Seq {
			t.Errorf("got %d, then %d after %d; stored %v", first.Seq, second.Seq, second.Prev, stored)
		}
	})
}

func TestAppendAllRejectsAnInvalidEventFirst(t *testing.T) {
	t.Parallel()
	j := open(t)
	_, err := j.AppendAll(t.Context(), copies("x", "a:1", "a:*"))
	if _, ok := errors.AsType[*event.ChannelError](err); !ok {
		t.Errorf("got %v", err)
	}
	if last, err := j.Last(t.Context(), "a:1"); last != 0 || err != nil {
		t.Errorf("the valid event is at %d: %v", last, err)
	}
}

func TestClusterAppendAll(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	checkCommonOrder(t, 100, n.nodes[:]...)
	checkRepeats(t, n.nodes[1])
	checkReusedID(t, n.nodes[0], n.nodes[2])

	// A node of an earlier release disables atomic batches when it starts.
	js, err := jetstream.New(n.client(0))
	must(t, err)
	s, err := js.Stream(t.Context(), "EV")
	must(t, err)
	earlier := s.CachedInfo().Config
	earlier.AllowAtomicPublish = false
	_, err = js.UpdateStream(t.Context(), earlier)
	must(t, err)
	if got := mustAppendAll(t, n.nodes[2], copies("z", "a:1", "a:2")); !slices.Equal(got, []bool{false, false}) {
		t.Errorf("duplicates: %v", got)
	}
	awaitSuccess(t, "atomic batches are enabled again", func() error {
		info, err := s.Info(t.Context())
		if err == nil && !info.Config.AllowAtomicPublish {
			return errors.New("still disabled")
		}
		return err
	})
}

func TestAppendAllMakesRoom(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		must(t, j.PutOffset(t.Context(), 0, 1000)) // every event counts as routed immediately
		for range 60 {
			mustAppendAll(t, j, []*event.Event{largeEvent(j, 0), largeEvent(j, 0), largeEvent(j, 0)})
		}
		if s := streamStatus(t, j, "EV"); s.LastSeq != 180 || s.FirstSeq == 1 {
			t.Errorf("the stream is %+v, want the newest of 180 events", s)
		}
	}, smallEventLog, func(c *journal.Config) { c.EventBytes = 1_000_000 })
}

func TestClusterAppendAllOutlastsTheLeader(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	gone := n.leader()
	var stopping sync.WaitGroup
	defer stopping.Wait()
	stopping.Go(func() { closeJournal(t, n.nodes[gone]) })
	checkCommonOrder(t, 200, n.nodes[(gone+1)%3], n.nodes[(gone+2)%3])
}
