package workqueue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// Queue is one integration's part of the work queue, for the owner of its shard. Append may be called concurrently, but the
// other methods may not.
type Queue struct {
	store       *Store
	integration string

	atEnd     bool               // the last Read reached the end of the queue, and found no parked deliveries
	hasParked bool               // the last Read found parked deliveries
	parked    []event.QueueEntry // read from the log and not returned yet, by their former position in the queue
	lastPark  uint64             // sequence of the last parked delivery that was read
}

// Queue returns an integration's queue.
func (wq *Store) Queue(integration string) *Queue { return &Queue{store: wq, integration: integration} }

// Append stores deliveries in order, and returns the positions of those that are durable. It stops at the first
// failure. A delivery with a NotBefore time is scheduled, as with Store.Enqueue.
//
// Calls with the same id and deliveries are deduplicated. If id is empty, Append deduplicates as Enqueue does.
func (q *Queue) Append(ctx context.Context, id string, ds []*event.Delivery) (positions []uint64, err error) {
	wq := q.store
	if slices.ContainsFunc(ds, func(d *event.Delivery) bool { return !d.NotBefore.IsZero() }) {
		if err := wq.Scheduled.CheckRoom(ctx); err != nil {
			return nil, err
		}
		defer wq.Scheduled.Notice(ds)
	}
	for len(positions) < len(ds) {
		batch, prefix := nextBatch(ds[len(positions):]), id
		if id != "" {
			prefix += "." + strconv.Itoa(len(positions)) + ":"
		}
		if len(batch) > 1 {
			if last, err := wq.putTogether(ctx, prefix, wq.queueSubject, batch); err == nil {
				for before := uint64(len(batch)); before > 0; before-- {
					positions = append(positions, last-before+1)
				}
				continue
			}
		}
		for i := range batch { // some are stored already, or there is no room for all
			position, err := wq.PutWork(ctx, "enqueueing", prefix, wq.queueSubject, batch[i:i+1])
			if err != nil {
				return positions, err
			}
			positions = append(positions, position)
		}
	}
	return positions, nil
}

// nextBatch returns the leading deliveries that fit into one atomic batch, which needs distinct message IDs.
func nextBatch(ds []*event.Delivery) []*event.Delivery {
	ids, size := map[string]bool{}, 0
	for i, d := range ds {
		id := workID(d)
		size += len(d.Body)
		filled := size > parkBytes/4 || i == parkPage
		if i > 0 && (ids[id] || filled) {
			return ds[:i]
		}
		ids[id] = true
	}
	return ds
}

// Page is a part of a Queue.
type Page struct {
	Entries []event.QueueEntry
	Cursor  uint64 // pass it to Read for the next page
	More    bool   // further entries may follow
	Total   uint64 // number of entries in the whole queue
}

// Read returns up to limit entries that follow the cursor, which is 0 at first. They stay in the log until Remove.
func (q *Queue) Read(ctx context.Context, cursor uint64, limit int) (Page, error) {
	wq, doing := q.store, "reading the pending deliveries of "+q.integration
	q.atEnd = false
	info, err := wq.Jet.Info(ctx, layout.Work, jetstream.WithSubjectFilter(fmt.Sprintf("*.%d.%s", wq.Shards.Of(q.integration), q.integration)))
	if err != nil {
		return Page{}, wq.Jet.Fail(doing, err)
	}
	queued, parked := info.State.Subjects[wq.Shards.WorkSubjectOf(q.integration)], info.State.Subjects[wq.Shards.ParkSubjectOf(q.integration)]
	page := Page{Cursor: cursor, Total: queued + parked}
	if q.hasParked = parked > 0; limit == 0 {
		return page, nil
	}
	if queued > 0 {
		page.Entries, err = wq.deliveriesOf(ctx, wq.Shards.WorkSubjectOf(q.integration), cursor, limit)
	}
	if err == nil && q.hasParked {
		err = q.mergeParked(ctx, &page, limit)
	} else if n := len(page.Entries); n > 0 {
		page.Cursor, page.More = page.Entries[n-1].Seq, n == limit
	}
	q.atEnd = err == nil && !page.More && !q.hasParked
	return page, wq.Jet.Fail(doing, err)
}

// ReadAppended is a cheaper Read for a caller that has just appended the given entries with a new id. If they are all
// that followed the cursor at that time, it returns copies of them, in a page without a Total.
func (q *Queue) ReadAppended(ctx context.Context, cursor uint64, limit int, appended []event.QueueEntry) (Page, error) {
	if !q.atEnd || len(appended) > limit || !consecutive(appended) {
		return q.Read(ctx, cursor, limit)
	}
	wq, doing := q.store, "reading the pending deliveries of "+q.integration
	next, err := wq.Jet.Find(ctx, layout.Work, jsclient.Next(wq.Shards.WorkSubjectOf(q.integration), cursor+1))
	if err != nil {
		return Page{}, wq.Jet.Fail(doing, err)
	}
	if next.Seq != appended[0].Seq { // another writer came first
		return q.Read(ctx, cursor, limit)
	}
	var page Page
	for _, e := range appended {
		data, err := layout.Encode(e.Delivery) // drops the fields that the log does not store
		if err == nil {
			e.Delivery, err = layout.DecodeDelivery(data)
		}
		if err != nil {
			return q.Read(ctx, cursor, limit) // reports and removes the entry
		}
		page.Entries = append(page.Entries, e)
		page.Cursor = e.Seq
	}
	return page, nil
}

// consecutive reports whether there are entries, and no other entry can be between them.
func consecutive(entries []event.QueueEntry) bool {
	for i, e := range entries {
		if e.Seq != entries[0].Seq+uint64(i) {
			return false
		}
	}
	return len(entries) > 0
}

// parkedWindow is the number of parked deliveries that are sorted together. Different lanes may have been parked out
// of turn, but by less than this.
const parkedWindow = 4096

// mergeParked inserts parked deliveries into a page, at the positions that they had in the queue.
func (q *Queue) mergeParked(ctx context.Context, page *Page, limit int) error {
	if len(q.parked) < limit {
		more, err := q.store.deliveriesOf(ctx, q.store.Shards.ParkSubjectOf(q.integration), q.lastPark, max(parkedWindow, limit))
		if err != nil {
			return err
		}
		if len(more) > 0 {
			q.lastPark, q.parked = more[len(more)-1].Seq, append(q.parked, more...)
			slices.SortStableFunc(q.parked, func(a, b event.QueueEntry) int { return cmp.Compare(a.Delivery.Queued, b.Delivery.Queued) })
		}
	}
	queued, parked := page.Entries, q.parked
	page.Entries, page.More = nil, len(queued) == limit
	for len(page.Entries) < limit && len(queued)+len(parked) > 0 {
		switch {
		case len(queued) == 0 || len(parked) > 0 && parked[0].Delivery.Queued < queued[0].Seq:
			page.Entries, parked = append(page.Entries, parked[0]), parked[1:]
		case len(parked) > 0 && parked[0].Delivery.Queued == queued[0].Seq: // it was parked, but not removed from the queue
			if err := q.store.Remove(ctx, queued[0].Seq); err != nil {
				return err
			}
			page.Entries, page.Cursor = append(page.Entries, parked[0]), queued[0].Seq
			queued, parked = queued[1:], parked[1:]
		default:
			page.Entries, page.Cursor, queued = append(page.Entries, queued[0]), queued[0].Seq, queued[1:]
		}
	}
	q.parked, page.More = parked, len(page.Entries) == limit
	return nil
}

// Remove deletes entries by position. The entries of each lane are deleted in order, and none is deleted after an
// earlier one has failed. The lanes must include all remaining entries below the position below, which are deleted in
// one request.
func (q *Queue) Remove(ctx context.Context, below uint64, lanes [][]uint64) error {
	if q.hasParked || !slices.ContainsFunc(lanes, func(lane []uint64) bool { return slices.Min(lane) < below }) {
		below = 0
	} else if err := q.store.Space.PurgeWork(ctx, q.store.Shards.WorkSubjectOf(q.integration), below); err != nil {
		return q.store.Jet.Fail("removing finished deliveries of "+q.integration, err)
	}
	var all job.Group
	all.SetLimit(space.RemoveAtOnce)
	for _, lane := range lanes {
		if slices.Max(lane) < below {
			continue
		}
		all.Go(func() (err error) {
			for _, position := range lane {
				if position >= below && err == nil {
					err = q.store.Space.Remove(ctx, layout.Work, position)
				}
			}
			return err
		})
	}
	return all.Wait()
}

// SyncRemovals returns when all removals from the work queue so far will survive a power cut.
func (q *Queue) SyncRemovals(ctx context.Context) error {
	return q.store.Syncer.Stream(ctx, layout.Work, disksync.All)
}

// ScheduledLanes returns the scheduled.LaneKey of each of the integration's lanes that has scheduled deliveries. Keys may be repeated.
func (q *Queue) ScheduledLanes(ctx context.Context) (keys []string, err error) {
	return q.store.Scheduled.Lanes(ctx, q.integration)
}

// Waiting returns up to limit pending deliveries (queued, parked or scheduled) of all integrations, with a sequence
// above after. The result may include a delivery that has just finished.
func (wq *Store) Waiting(ctx context.Context, after uint64, limit int) ([]event.QueueEntry, error) {
	var found []event.QueueEntry
	for {
		want, seen := limit-len(found), 0
		err := wq.Jet.Scan(ctx, layout.Work, ">", after, want, func(m *jetstream.RawStreamMsg) {
			after, seen = m.Sequence, seen+1
			if d, err := layout.DecodeDelivery(m.Data); err == nil { // skips copies of events too
				found = append(found, event.QueueEntry{Seq: m.Sequence, Delivery: d})
			}
		})
		if err != nil || seen < want || len(found) >= limit {
			return found, wq.Jet.Fail("reading pending deliveries", err)
		}
	}
}

// fetchAtOnce is the number of entries that Queue.Fetch requests concurrently.
const fetchAtOnce = 16

// Peek returns up to limit entries after a position, without affecting Read. It returns none if the last Read found
// deliveries that an earlier release has parked, because positions do not show their order.
func (q *Queue) Peek(ctx context.Context, after uint64, limit int) ([]event.QueueEntry, error) {
	if q.hasParked {
		return nil, nil
	}
	entries, err := q.store.deliveriesOf(ctx, q.store.Shards.WorkSubjectOf(q.integration), after, limit)
	return entries, q.store.Jet.Fail("scanning the pending deliveries of "+q.integration, err)
}

// Fetch returns the delivery at each of some positions from Peek, or nil if it has been removed.
func (q *Queue) Fetch(ctx context.Context, positions []uint64) ([]*event.Delivery, error) {
	found := make([]*event.Delivery, len(positions))
	all, ctx := job.WithContext(ctx)
	all.SetLimit(fetchAtOnce)
	for i, position := range positions {
		all.Go(func() error {
			m, err := q.store.Jet.Find(ctx, layout.Work, jsclient.At(position))
			if err != nil || m.Subject != q.store.Shards.WorkSubjectOf(q.integration) {
				return err
			}
			if d, err := layout.DecodeDelivery(m.Data); err == nil { // otherwise Read reports and removes it
				found[i] = d
			}
			return nil
		})
	}
	err := all.Wait()
	return found, q.store.Jet.Fail("fetching pending deliveries of "+q.integration, err)
}
