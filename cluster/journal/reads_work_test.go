package journal_test

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// workReads returns the rows for pending deliveries and dead letters.
func workReads() []logRead {
	return []logRead{
		{methods: "journal.Journal.Waiting workqueue.Store.Waiting", mayLag: true, check: readWaiting},
		{methods: "workqueue.Queue.Read workqueue.Queue.ReadAppended workqueue.Queue.Peek workqueue.Queue.Fetch", check: readQueues},
		{methods: "workqueue.Store.IntegrationsWith", check: readIntegrations},
		{methods: "scheduled.Store.Counts scheduled.Store.Lanes workqueue.Queue.ScheduledLanes scheduled.Store.On", check: readScheduled},
		{methods: "workqueue.ReviewQueue.Counts workqueue.ReviewQueue.Read", check: readReviewQueue},
		{methods: "workqueue.DeadStore.DeadLetters workqueue.DeadStore.DeadLetter", check: readDeadLetters},
		{methods: "workqueue.DeadStore.DeadCounts workqueue.DeadStore.NewestDead", check: readDeadCounts},
		{methods: "workqueue.Usage.Measure workqueue.Usage.Total", mayLag: true, check: readUsage},
	}
}

func queueItems(entries []event.QueueEntry) []item {
	return itemsOf(entries, func(e event.QueueEntry) uint64 { return e.Delivery.EventSeq })
}

func readWaiting(ctx context.Context, r *logReader) {
	for _, limit := range readLimits {
		for _, after := range readPositions {
			entries, err := r.j.Waiting(ctx, uint64(after), limit)
			r.expect(queueItems(entries), err, firstOf(r.where(above(after)), limit), after, limit)
		}
	}
}

func readQueues(ctx context.Context, r *logReader) {
	for _, owner := range itemOwners {
		queued, parked := r.where(ownedBy(owner), ofKind(kindQueued)), r.where(ownedBy(owner), ofKind(kindParked))
		want := slices.Concat(parked, queued)
		page, err := r.j.Work.Queue(owner).Read(ctx, 0, 100)
		r.expect([]any{queueItems(page.Entries), page.Total, page.More}, err, []any{want, len(want), false}, "Read", owner)
		page, err = r.j.Work.Queue(owner).ReadAppended(ctx, 0, 1, nil)
		r.expect(queueItems(page.Entries), err, firstOf(want, 1), "ReadAppended", owner)

		positions := []uint64{}
		for _, after := range readPositions {
			entries, err := r.j.Work.Queue(owner).Peek(ctx, uint64(after), 100)
			r.expect(queueItems(entries), err, r.where(ownedBy(owner), ofKind(kindQueued), above(after)), "Peek", owner, after)
		}
		for i := range uint64(r.last) {
			positions = append(positions, i+1)
		}
		ds, err := r.j.Work.Queue(owner).Fetch(ctx, positions)
		ds = slices.DeleteFunc(ds, func(d *event.Delivery) bool { return d == nil })
		r.expect(itemsOf(ds, func(d *event.Delivery) uint64 { return d.EventSeq }), err, queued, "Fetch", owner)
	}
}

func readIntegrations(ctx context.Context, r *logReader) {
	for filter, kind := range map[string]int{"dl.0.*": kindQueued, "park.0.*": kindParked} {
		ids, err := r.j.Work.IntegrationsWith(ctx, filter)
		r.expect(ids, err, ownersOf(r.where(ofKind(kind))), filter)
	}
}

func readScheduled(ctx context.Context, r *logReader) {
	want := map[string]scheduled.Count{}
	for _, owner := range itemOwners {
		var lanes []string
		var until time.Time
		next := newDelivery(0, owner)
		items := r.where(ownedBy(owner), ofKind(kindScheduled))
		if len(items) > 0 {
			want[owner] = scheduled.Count{Count: uint64(len(items)), Next: r.deliveries[items[0]].NotBefore.UTC()}
			lanes, until = []string{scheduled.LaneKey(next)}, r.deliveries[newestOf(items)].NotBefore
		}
		got, err := r.j.Work.Queue(owner).ScheduledLanes(ctx)
		r.expect(slices.Compact(got), err, lanes, "ScheduledLanes", owner)
		snapshot, err := r.j.Work.Scheduled.On(ctx, next.Channel)
		r.expect(snapshot.Behind(next, time.Now()).UTC(), err, until.UTC(), "On", owner)
	}
	counts, err := r.j.Work.Scheduled.Counts(ctx, "")
	r.expect(counts, err, want, "Counts")
}

func readReviewQueue(ctx context.Context, r *logReader) {
	review, want := r.j.Work.ReviewQueue(), map[string]int{}
	for _, owner := range itemOwners {
		items := r.where(ownedBy(owner), ofKind(kindReview))
		entries, err := review.Read(ctx, review.Group(owner))
		r.expect(queueItems(entries), err, items, "Read", owner)
		if len(items) > 0 {
			want[review.Group(owner)] = len(items)
		}
	}
	counts, err := review.Counts(ctx)
	r.expect(counts, err, want, "Counts")
}

func readDeadLetters(ctx context.Context, r *logReader) {
	for owner, matches := range map[string]func(item) bool{"": above(0), "a": ownedBy("a"), "c": ownedBy("c"), "gone": ownedBy("gone")} {
		for _, limit := range readLimits {
			for _, after := range readPositions {
				letters, err := r.j.DeadLetters(ctx, journal.DeadQuery{Integration: owner, After: uint64(after), Limit: limit})
				got := itemsOf(letters, func(l journal.StoredDeadLetter) uint64 { return l.Seq })
				r.expect(got, err, firstOf(r.where(matches, above(after)), limit), "DeadLetters", owner, after, limit)
			}
		}
	}
	for i := range r.last + 2 {
		l, err := r.j.DeadLetter(ctx, uint64(i))
		found, err := exists(err)
		r.expect(found && l.Letter.Delivery.EventSeq == uint64(i), err, r.has(i), "DeadLetter", i)
	}
}

func readDeadCounts(ctx context.Context, r *logReader) {
	want := map[string]int{}
	for _, i := range r.items {
		want[i.owner()]++
	}
	counts, err := r.j.DeadCounts(ctx)
	r.expect(counts, err, want, "DeadCounts")
	newest, err := r.j.NewestDead(ctx)
	r.expect(newest, err, newestOf(r.items), "NewestDead")
}

func readUsage(ctx context.Context, r *logReader) {
	pending, dead := map[string]int64{}, map[string]int64{}
	for _, i := range r.items {
		dead[i.owner()] += encodedSize(r.t, r.letters[i])
		if i.kind() != kindReview {
			pending[i.owner()] += encodedSize(r.t, r.deliveries[i])
		}
	}
	used, err := r.queueUsage.Measure(ctx, itemOwners)
	r.expect(used, err, pending, "pending deliveries")
	used, err = r.deadUsage.Measure(ctx, itemOwners)
	r.expect(used, err, dead, "dead letters")
	total, err := r.deadUsage.Total(ctx)
	r.expect(r.isSizeOfItems(uint64(total)), err, true, "Total", total)
}

// isSizeOfItems reports whether a stream's size fits the number of existing items, whatever NATS adds to each.
func (c *contents) isSizeOfItems(size uint64) bool {
	least := uint64(len(c.items) * itemPadding)
	return least <= size && size <= least*3/2
}
