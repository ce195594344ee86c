package journal

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
)

// Waiting returns up to limit pending deliveries of all integrations; see [workqueue.Store.Waiting].
func (j *Journal) Waiting(ctx context.Context, after uint64, limit int) ([]event.QueueEntry, error) {
	return j.Work.Waiting(ctx, after, limit)
}

// DeadQuery selects dead letters.
type DeadQuery = workqueue.DeadQuery

// StoredDeadLetter is a dead letter in the log.
type StoredDeadLetter = workqueue.StoredDeadLetter
