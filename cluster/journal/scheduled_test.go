package journal_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// newScheduled returns a delivery that is scheduled until due.
func newScheduled(seq uint64, integration, recipient string, due time.Time) *event.Delivery {
	d := newDelivery(seq, integration)
	d.Recipient, d.ID, d.NotBefore = recipient, event.AddressedID(d.ID, recipient), due
	return d
}

// joinNone never combines deliveries.
type joinNone struct{}

func (joinNone) Join(context.Context, []*event.Delivery) (*event.Delivery, error) { return nil, nil }
func (joinNone) Lifted(context.Context, *event.Delivery) bool                     { return false }
func (joinNone) Joined(context.Context, []*event.Delivery) error                  { return nil }

func release(t *testing.T, s *ownedShard, now time.Time) time.Time {
	t.Helper()
	next, err := s.Release(t.Context(), now, joinNone{})
	if err != nil {
		t.Fatal(err)
	}
	return next
}

func enqueue(t *testing.T, j *journal.Journal, ds ...*event.Delivery) {
	t.Helper()
	if err := j.Work.Enqueue(t.Context(), ds...); err != nil {
		t.Fatal(err)
	}
}

// scheduledUntil returns how long a delivery must wait for the scheduled deliveries of its lane, as of evening.
func scheduledUntil(t *testing.T, j *journal.Journal, d *event.Delivery) time.Time {
	t.Helper()
	h, err := j.Work.Scheduled.On(t.Context(), d.Channel)
	if err != nil {
		t.Fatal(err)
	}
	return h.Behind(d, evening)
}

var evening = time.UnixMilli(1812834000000).UTC()

// A scheduled delivery is neither handed out nor parked until it is due. It is then handed out once, in order.
func TestScheduledUntilItIsDue(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		s := mustShard(t, j, j.ShardOf("crm"))
		dawn := time.UnixMilli(1812862800000).UTC()
		if next := release(t, s, dawn); !next.IsZero() {
			t.Errorf("with nothing held the next is due at %v", next)
		}
		var all []*event.Delivery
		for i := range uint64(600) {
			all = append(all, newScheduled(i+1, "crm", fmt.Sprint("+3360000000", i%2), dawn.Add(time.Duration(i/400)*time.Hour)))
		}
		for range 2 { // routed twice
			enqueue(t, j, all...)
		}
		receive(t, s.Earlier())
		if until := scheduledUntil(t, j, newScheduled(1000, "crm", all[0].Recipient, time.Time{})); !until.Equal(dawn.Add(time.Hour)) {
			t.Errorf("its lane is held until %v", until)
		}
		if until := scheduledUntil(t, j, newDelivery(1, "crm")); !until.IsZero() {
			t.Errorf("another lane is held until %v", until)
		}
		counts, err := j.Work.Scheduled.Counts(t.Context(), "")
		one, err2 := j.Work.Scheduled.Counts(t.Context(), "crm")
		want := map[string]scheduled.Count{"crm": {Count: 600, Next: dawn}}
		if err != nil || err2 != nil || !maps.Equal(counts, want) || !maps.Equal(one, want) {
			t.Errorf("held are %v and %v, want %v; %v, %v", counts, one, want, err, err2)
		}
		if next := release(t, s, dawn.Add(-time.Millisecond)); !next.Equal(dawn) {
			t.Errorf("the next is due at %v, want %v", next, dawn)
		}
		expectNothing(t, s.nextEntries)
		if n, err := j.ParkedCount(t.Context(), "crm"); err != nil || n != 0 {
			t.Errorf("%d are parked, %v", n, err)
		}
		// Simulate an interrupted release: some deliveries are queued but not yet removed from the scheduled
		// subjects.
		if err := j.Move(t.Context(), all[0], all[2], all[4]); err != nil {
			t.Fatal(err)
		}
		if next := release(t, s, dawn); !next.Equal(dawn.Add(time.Hour)) {
			t.Errorf("the next is due at %v, want an hour later", next)
		}
		next := map[string]uint64{"+33600000000": 1, "+33600000001": 2}
		for _, w := range deliveries(t, s, 400) {
			if d := w.Delivery; d.EventSeq != next[d.Recipient] {
				t.Fatalf("%s is given %d, want %d", d.Recipient, d.EventSeq, next[d.Recipient])
			}
			next[w.Delivery.Recipient] += 2
		}
		expectNothing(t, s.nextEntries)
		if n := streamStatus(t, j, "DL").Messages; n != 600 {
			t.Errorf("%d deliveries are stored, want 600", n)
		}
		// The owner is signaled when a delivery is due sooner.
		enqueue(t, j, newScheduled(1000, "crm", "", dawn.Add(time.Minute)))
		receive(t, s.Earlier())
		if next := release(t, s, dawn.Add(2*time.Hour)); !next.IsZero() {
			t.Errorf("all are released, but the next is due at %v", next)
		}
		deliveries(t, s, 201)
	})
}

// A closed shard releases nothing, and the next leaseholder releases everything.
func TestScheduledGoesToTheNextOwner(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	dir := t.TempDir()
	j := openWith(t, journal.Config{Dir: dir, Logger: logger(t)})
	dawn := time.UnixMilli(1812862800000)
	old := mustShard(t, j, j.ShardOf("crm"))
	enqueue(t, j, newScheduled(1, "crm", "", dawn), newScheduled(2, "crm", "", dawn))
	s := mustShard(t, j, j.ShardOf("crm"))
	if _, err := old.Release(t.Context(), dawn, joinNone{}); err == nil {
		t.Error("a shard that was taken over releases what is held")
	}
	closeJournal(t, j)
	if _, err := s.Release(t.Context(), dawn, joinNone{}); err == nil {
		t.Error("a closed log releases what is held")
	}
	if _, err := j.Work.Scheduled.On(t.Context(), "couple:c"); err == nil {
		t.Error("HeldOn succeeded on a closed log")
	}
	j = openWith(t, journal.Config{Dir: dir, Logger: logger(t)})
	s = mustShard(t, j, j.ShardOf("crm"))
	release(t, s, dawn)
	var got []uint64
	for _, w := range deliveries(t, s, 2) {
		got = append(got, w.Delivery.EventSeq)
	}
	if !slices.Equal(got, []uint64{1, 2}) {
		t.Errorf("got deliveries %v", got)
	}
	if _, err := j.Work.Scheduled.Counts(t.Context(), "a.b"); err == nil {
		t.Error("of an integration that cannot be something is held")
	}
}

// Scheduled deliveries leave enough space for their own release.
func TestScheduledLeavesRoom(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	const size = 100_000
	j := openWith(t, journal.Config{Dir: t.TempDir(), WorkBytes: size, Logger: logger(t)})
	dawn := time.UnixMilli(1812862800000)
	var err error
	seq := uint64(0)
	for ; err == nil; seq++ {
		err = j.Work.Enqueue(t.Context(), newScheduled(seq+1, "crm", "", dawn))
	}
	if bytes := streamStatus(t, j, "DL").Bytes; !errors.Is(err, journal.ErrFull) || bytes < size/8*7 || bytes > size/8*7+2000 {
		t.Fatalf("after %d deliveries of %d bytes: %v", seq, bytes, err)
	}
	enqueue(t, j, newDelivery(1000, "crm")) // deliveries that are due are still accepted
	s := mustShard(t, j, j.ShardOf("crm"))
	deliveries(t, s, 1)
	for made := uint64(0); made < seq-1; {
		_, _ = s.Release(t.Context(), dawn, joinNone{}) // releases as many as fit
		for _, w := range deliveries(t, s, 1) {
			made++
			if err := w.Ack(); err != nil {
				t.Fatal(err)
			}
		}
	}
}
