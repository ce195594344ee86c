package workqueue

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// scheduledQueue implements scheduled.Queue.
type scheduledQueue struct{ store *Store }

func (q scheduledQueue) Read(ctx context.Context, subject string, after uint64) ([]event.QueueEntry, error) {
	return q.store.deliveriesOf(ctx, subject, after, scheduled.DigestSize)
}

func (q scheduledQueue) Put(ctx context.Context, prefix, subject string, d *event.Delivery) error {
	_, err := q.store.PutWork(ctx, "releasing", prefix, func(d *event.Delivery) string { return cmp.Or(subject, q.store.Shards.WorkSubject(d)) }, []*event.Delivery{d})
	return err
}

func (q scheduledQueue) Remove(ctx context.Context, seqs ...uint64) error {
	return q.store.Space.RemoveWork(ctx, seqs)
}
