package journal_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func ownWedding(d *event.Delivery) (string, error) { return d.WeddingID, nil }

func deliveryAbout(wedding string, seq uint64) *event.Delivery {
	d := newDelivery(seq, "crm")
	d.WeddingID = wedding
	return d
}

func TestReviewQueueReleasesInOrderAndOnce(t *testing.T) {
	t.Parallel()
	j, ctx, now := open(t), t.Context(), time.Now()
	q := j.Work.ReviewQueue()
	wantPending := func(queued string, scheduled uint64) {
		t.Helper()
		page, err1 := j.Work.Queue("crm").Read(ctx, 0, 10)
		counts, err2 := j.Work.Scheduled.Counts(ctx, "crm")
		must(t, errors.Join(err1, err2))
		var got []uint64
		for _, e := range page.Entries {
			got = append(got, e.Delivery.EventSeq)
		}
		if fmt.Sprint(got) != queued || counts["crm"].Count != scheduled {
			t.Errorf("%v are queued and %v held, want %s and %d", got, counts, queued, scheduled)
		}
	}
	const wedding = "couple:Zoë & Ben.*"
	overdue, later := deliveryAbout(wedding, 2), deliveryAbout(wedding, 5)
	overdue.NotBefore, later.NotBefore = now.Add(-time.Hour), now.Add(time.Hour)
	must(t, j.Work.Enqueue(ctx, deliveryAbout(wedding, 3), overdue, deliveryAbout("", 4), later, deliveryAbout("other", 6)))
	for range 2 { // a second restore
		must(t, q.Collect(ctx, ownWedding))
	}
	must(t, q.Add(ctx, wedding, deliveryAbout(wedding, 1)))
	must(t, q.Add(ctx, wedding, deliveryAbout(wedding, 3))) // its event is routed again
	wantPending("[4]", 0)

	entries, err := q.Read(ctx, q.Group(wedding))
	must(t, err)
	for range 2 { // a takeover
		must(t, q.Release(ctx, entries, now))
	}
	wantPending("[4 1 2 3]", 1)

	erased, err := j.Eraser.Erase(ctx, eraser.Selection{Delivery: func(d *event.Delivery) bool { return d.WeddingID == "other" }}, false)
	must(t, err)
	if counts, err := q.Counts(ctx); erased.Deliveries != 1 || len(counts) > 0 || err != nil {
		t.Errorf("after the erasure of %d deliveries, %v wait: %v", erased.Deliveries, counts, err)
	}
}

func TestReviewQueueTakesAFullWorkQueue(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j, ctx := open(t, func(c *journal.Config) { c.WorkBytes = 250_000 }), t.Context()
	q := j.Work.ReviewQueue()
	var stored uint64
	for j.Work.Enqueue(ctx, deliveryAbout("w1", stored+1)) == nil {
		stored++
	}
	must(t, q.Collect(ctx, ownWedding))
	entries, err := q.Read(ctx, q.Group("w1"))
	if err != nil || uint64(len(entries)) != stored || stored <= 256 {
		t.Fatalf("%d of %d deliveries wait, which must be more than a page: %v", len(entries), stored, err)
	}
	must(t, q.Release(ctx, entries[:3], time.Now()))
}
