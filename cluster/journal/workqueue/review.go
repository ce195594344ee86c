package workqueue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// reviewPrefix, followed by a group, is the subject of a delivery that waits for a review. No shard reads these subjects.
const reviewPrefix = "dl.review."

// reviewWrites is the number of deliveries that are added concurrently.
const reviewWrites = 16

// ReviewQueue has the deliveries that were pending before a [Gap], until their weddings are reviewed. They are in no lane, so
// later deliveries neither wait for them nor include them, and they do not expire. Its methods may be called concurrently.
type ReviewQueue struct{ store *Store }

// ReviewQueue returns the log's review queue.
func (wq *Store) ReviewQueue() ReviewQueue { return ReviewQueue{wq} }

// Group returns the name under which the deliveries that wait for a wedding are stored.
func (ReviewQueue) Group(wedding string) string {
	return strconv.FormatUint(xxhash.Sum64String(wedding), 36)
}

// Add stores a delivery that waits for a wedding. It may be repeated, because Release discards the copies.
func (q ReviewQueue) Add(ctx context.Context, wedding string, d *event.Delivery) error {
	return q.add(ctx, map[*event.Delivery]string{d: wedding})
}

// add stores deliveries, each for its wedding. They get no message ID, so they need less room than they did in the work queue.
func (q ReviewQueue) add(ctx context.Context, weddings map[*event.Delivery]string) error {
	var all job.Group
	all.SetLimit(reviewWrites)
	for d, wedding := range weddings {
		all.Go(func() error {
			data, err := layout.Encode(d)
			if err == nil {
				_, err = q.store.Conns.Writer.Publish(ctx, reviewPrefix+q.Group(wedding), "", data)
			}
			return err
		})
	}
	err := all.Wait()
	if err == nil {
		err = q.store.Syncer.Stream(ctx, layout.Work, disksync.All)
	}
	return q.store.Jet.Fail("keeping deliveries for a review", err)
}

// Collect moves each queued or scheduled delivery for which awaited returns a wedding into the review queue. No node may be running.
func (q ReviewQueue) Collect(ctx context.Context, awaited func(*event.Delivery) (wedding string, err error)) error {
	for after, seen := uint64(0), parkPage; seen == parkPage; {
		var page []event.QueueEntry
		seen = 0
		err := q.store.Jet.ScanLeader(ctx, layout.Work, ">", after, parkPage, func(m *jetstream.RawStreamMsg) {
			after = m.Sequence
			seen++
			d, err := layout.DecodeDelivery(m.Data)
			if err != nil || strings.HasPrefix(m.Subject, reviewPrefix) { // skips copies of events too
				return
			}
			if released := !strings.HasPrefix(m.Subject, "wait."); released || len(d.Digest) > 1 {
				d.NotBefore = time.Time{} // a closed digest must not become the member of another
			}
			page = append(page, event.QueueEntry{Seq: m.Sequence, Delivery: d})
		})
		if err != nil {
			return q.store.Jet.Fail("reading pending deliveries", err)
		}
		if err := q.collectPage(ctx, page, awaited); err != nil {
			return err
		}
	}
	return q.store.Syncer.Stream(ctx, layout.Work, disksync.All)
}

func (q ReviewQueue) collectPage(ctx context.Context, page []event.QueueEntry, awaited func(*event.Delivery) (string, error)) error {
	weddings := map[*event.Delivery]string{}
	var moved []event.QueueEntry
	for _, e := range page {
		wedding, err := awaited(e.Delivery)
		if err != nil {
			return err
		}
		if wedding != "" {
			weddings[e.Delivery] = wedding
			moved = append(moved, e)
		}
	}
	if len(moved) == 0 {
		return nil
	}
	steps := []func() error{
		func() error { return q.add(ctx, weddings) },
		func() error { return q.Remove(ctx, moved...) },
	}
	if errors.Is(q.store.Scheduled.CheckRoom(ctx), stream.ErrFull) { // a backlog must not make a backup useless
		slices.Reverse(steps)
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// Counts returns the number of deliveries in each group that has any.
func (q ReviewQueue) Counts(ctx context.Context) (map[string]uint64, error) {
	info, err := q.store.Jet.Info(ctx, layout.Work, jetstream.WithSubjectFilter(reviewPrefix+"*"))
	if err != nil {
		return nil, q.store.Jet.Fail("counting the deliveries that wait for a review", err)
	}
	counts := make(map[string]uint64, len(info.State.Subjects))
	for subject, count := range info.State.Subjects {
		counts[strings.TrimPrefix(subject, reviewPrefix)] = count
	}
	return counts, nil
}

// Read returns a group's deliveries in the order of their events. Only those that were still scheduled have a NotBefore time.
func (q ReviewQueue) Read(ctx context.Context, group string) (all []event.QueueEntry, err error) {
	for after := uint64(0); ; after = all[len(all)-1].Seq {
		page, err := q.store.deliveriesOf(ctx, reviewPrefix+group, after, parkPage)
		if err != nil {
			return nil, q.store.Jet.Fail("reading the deliveries that wait for a review", err)
		}
		all = append(all, page...)
		if len(page) < parkPage {
			break
		}
	}
	slices.SortStableFunc(all, func(a, b event.QueueEntry) int { // a digest precedes the member whose ID it has
		return cmp.Or(cmp.Compare(a.Delivery.EventSeq, b.Delivery.EventSeq), a.Delivery.NotBefore.Compare(b.Delivery.NotBefore))
	})
	return all, nil
}

// Release moves entries to the work queue in order, or schedules those that are due after now. It deduplicates them for ten minutes, so
// it may be repeated.
func (q ReviewQueue) Release(ctx context.Context, entries []event.QueueEntry, now time.Time) error {
	gaps, err := q.store.Gaps(ctx)
	if err != nil {
		return err
	}
	prefix := fmt.Sprint("review", len(gaps), ":") // a later backup has the message IDs of this release
	subject := func(d *event.Delivery) string {
		if d.NotBefore.After(now) {
			return q.store.Scheduled.Subject(d)
		}
		return q.store.Shards.WorkSubject(d)
	}
	ds := make([]*event.Delivery, len(entries))
	for i, e := range entries {
		ds[i] = e.Delivery
	}
	defer q.store.Scheduled.Notice(ds)
	for done := 0; done < len(ds); {
		batch := nextBatch(ds[done:])
		if _, err := q.store.putTogether(ctx, prefix, subject, batch); err != nil { // some are stored already, or there is no room for all
			batch = batch[:1]
			if _, err := q.store.PutWork(ctx, "releasing a reviewed delivery", prefix, subject, batch); err != nil {
				return err
			}
		}
		if err := q.Remove(ctx, entries[done:done+len(batch)]...); err != nil {
			return err
		}
		done += len(batch)
	}
	return nil
}

// Remove deletes entries.
func (q ReviewQueue) Remove(ctx context.Context, entries ...event.QueueEntry) error {
	seqs := make([]uint64, len(entries))
	for i, e := range entries {
		seqs[i] = e.Seq
	}
	return q.store.Space.RemoveWork(ctx, seqs)
}
