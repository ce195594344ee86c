package journal_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// joinAll combines all deliveries. Joined fails until failures is used up.
type joinAll struct {
	failures int
	joined   [][]uint64
}

func (*joinAll) Lifted(context.Context, *event.Delivery) bool { return false }

func (g *joinAll) Join(_ context.Context, ds []*event.Delivery) (*event.Delivery, error) {
	one := *ds[len(ds)-1]
	one.Digest = nil
	for _, d := range ds {
		one.Digest = append(one.Digest, d.EventSeq)
	}
	return &one, nil
}

func (g *joinAll) Joined(_ context.Context, ds []*event.Delivery) error {
	var seqs []uint64
	for _, d := range ds {
		seqs = append(seqs, d.EventSeq)
	}
	if g.joined = append(g.joined, seqs); g.failures > 0 {
		g.failures--
		return errors.New("a crash")
	}
	return nil
}

// A digest is stored once even if its release is interrupted. Other deliveries are moved unchanged.
func TestDigestIsStoredOnce(t *testing.T) {
	t.Parallel()
	j := open(t)
	s := mustShard(t, j, j.ShardOf("crm"))
	due := time.UnixMilli(1812862800000)
	for seq := range uint64(3) {
		d := newScheduled(seq+1, "crm", "", due)
		d.Digest = []uint64{seq + 1}
		enqueue(t, j, d, newScheduled(seq+1, "crm", "apart", due))
	}
	others := newScheduled(9, "crm", "", due)
	others.WeddingID, others.Digest = "another", []uint64{9}
	if until := scheduledUntil(t, j, others); !until.Equal(due) {
		t.Errorf("another wedding's digest is open until %v", until)
	}
	g := &joinAll{failures: 1}
	if _, err := s.Release(t.Context(), due, g); err == nil {
		t.Error("Release did not return the joiner's error")
	}
	if next, err := s.Release(t.Context(), due, g); err != nil || !next.IsZero() {
		t.Errorf("the second time: %v, %v", next, err)
	}
	if fmt.Sprint(g.joined) != "[[1 2] [1 2]]" {
		t.Errorf("joined %v", g.joined)
	}
	var got []string
	for _, w := range deliveries(t, s, 4) {
		got = append(got, fmt.Sprint(w.Delivery.Recipient, w.Delivery.EventSeq, w.Delivery.Digest))
	}
	slices.Sort(got)
	if fmt.Sprint(got) != "[3 [1 2 3] apart1 [] apart2 [] apart3 []]" {
		t.Errorf("got deliveries %q", got)
	}
	expectNothing(t, s.nextEntries)
}

func TestDigestEndsWithItsNewestEvent(t *testing.T) {
	t.Parallel()
	j := open(t)
	s := mustShard(t, j, j.ShardOf("crm"))
	due := time.UnixMilli(1812862800000)
	for _, seq := range []uint64{2, 3, 1} { // the first was sent alone, and is scheduled when it is routed again
		d := newScheduled(seq, "crm", "", due)
		d.Digest = []uint64{seq}
		enqueue(t, j, d)
	}
	_, err := s.Release(t.Context(), due, &joinAll{})
	must(t, err)
	if d := deliveries(t, s, 1)[0].Delivery; d.EventSeq != 3 || !slices.Equal(d.Digest, []uint64{1, 2, 3}) {
		t.Errorf("the digest is based on event %d, and has %v", d.EventSeq, d.Digest)
	}
}

// A digest keeps its contents and id wherever a crash interrupts its release. Later entries go into the next
// digest.
func TestDigestStaysTheSameAfterACrash(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	due := time.UnixMilli(1812862800000)
	gathered := func(seq uint64) *event.Delivery {
		d := newScheduled(seq, "crm", "", due)
		d.Digest = []uint64{seq}
		return d
	}
	for _, c := range []struct {
		name  string
		first []uint64
		crash func(j *journal.Journal, told *event.Delivery) error
	}{
		{"before its parts are taken away", []uint64{1, 2, 3}, func(*journal.Journal, *event.Delivery) error { return nil }},
		{"before it is taken away", []uint64{1, 2, 3}, func(j *journal.Journal, told *event.Delivery) error { return j.Move(t.Context(), told) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			j := openWith(t, journal.Config{Dir: dir, Logger: logger(t)})
			for _, seq := range c.first {
				enqueue(t, j, gathered(seq))
			}
			if _, err := mustShard(t, j, j.ShardOf("crm")).Release(t.Context(), due, &joinAll{failures: 1}); err == nil {
				t.Fatal("Release was not interrupted")
			}
			told := gathered(3)
			told.Digest = c.first
			if err := c.crash(j, told); err != nil {
				t.Fatal(err)
			}
			enqueue(t, j, gathered(4), gathered(5))
			closeJournal(t, j)
			j = openWith(t, journal.Config{Dir: dir, Logger: logger(t)})
			s := mustShard(t, j, j.ShardOf("crm"))
			if next, err := s.Release(t.Context(), due, &joinAll{}); err != nil || !next.IsZero() {
				t.Errorf("the second time: %v, %v", next, err)
			}
			var got []string
			for _, w := range deliveries(t, s, 2) {
				got = append(got, fmt.Sprint(w.Delivery.ID == gathered(w.Delivery.EventSeq).ID, w.Delivery.Digest))
			}
			if fmt.Sprint(got) != "[true [1 2 3] true [4 5]]" {
				t.Errorf("got digests %q", got)
			}
			expectNothing(t, s.nextEntries)
			if n := streamStatus(t, j, "DL").Messages; n != 2 {
				t.Errorf("%d deliveries are stored, want 2", n)
			}
		})
	}
}

// A digest that was opened while the clock ran ahead is released early, with the entries added since, and after
// the deliveries scheduled before it.
func TestDigestOpenedWithAFastClock(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t)
	s := mustShard(t, j, j.ShardOf("crm"))
	now := time.UnixMilli(1812862800000).UTC()
	gathered := func(seq uint64, recipient string, window time.Duration, due time.Time) *event.Delivery {
		d := newScheduled(seq, "crm", recipient, due)
		d.Digest, d.Window = []uint64{seq}, event.Duration(window)
		return d
	}
	before, due, later := now.Add(time.Second), now.Add(time.Hour+time.Second), now.Add(2*time.Hour)
	enqueue(t, j, gathered(1, "", time.Second, before), gathered(2, "", time.Second, due), gathered(3, "", time.Second, due),
		gathered(4, "other", 2*time.Hour, later), gathered(5, "older", 0, later))
	for _, at := range []struct{ now, next time.Time }{{now, before}, {before, later}, {before, later}} {
		if next, err := s.Release(t.Context(), at.now, &joinAll{}); err != nil || !next.Equal(at.next) {
			t.Errorf("at %v next is %v, %v; want %v", at.now, next, err, at.next)
		}
	}
	var got []string
	for _, w := range deliveries(t, s, 2) {
		got = append(got, fmt.Sprint(w.Delivery.Digest))
	}
	if fmt.Sprint(got) != "[[1] [2 3]]" {
		t.Errorf("got digests %v", got)
	}
	expectNothing(t, s.nextEntries)
}

// More than MaxJoined entries are split into several digests, with each event once and in order.
func TestLargeDigestIsSplit(t *testing.T) {
	t.Parallel()
	j := open(t)
	s := mustShard(t, j, j.ShardOf("crm"))
	due := time.UnixMilli(1812862800000)
	var all []*event.Delivery
	for seq := range uint64(2*scheduled.DigestSize + 1) {
		d := newScheduled(seq+1, "crm", "", due)
		d.Digest = []uint64{seq + 1}
		all = append(all, d)
	}
	enqueue(t, j, all...)
	if _, err := s.Release(t.Context(), due, &joinAll{}); err != nil {
		t.Fatal(err)
	}
	next := uint64(1)
	for i, w := range deliveries(t, s, 3) {
		if n := len(w.Delivery.Digest); n != scheduled.DigestSize && i < 2 || i == 2 && n != 1 {
			t.Errorf("digest %d has %d entries", i, n)
		}
		for _, seq := range w.Delivery.Digest {
			if seq != next {
				t.Fatalf("got event %d, want %d", seq, next)
			}
			next++
		}
	}
	expectNothing(t, s.nextEntries)
}

// A member that is routed again after its digest was released opens a second digest, which must not block the shard.
func TestRepeatedDigestMemberIsReleased(t *testing.T) {
	t.Parallel()
	j := open(t)
	s := mustShard(t, j, j.ShardOf("crm"))
	d := newScheduled(7, "crm", "", evening)
	d.Digest, d.Sequenced = []uint64{7}, true
	for _, id := range []string{"first", "repeat"} {
		if _, err := j.Work.Queue("crm").Append(t.Context(), id, []*event.Delivery{d}); err != nil {
			t.Fatal(err)
		}
		release(t, s, evening)
	}
	deliveries(t, s, 2)
}
