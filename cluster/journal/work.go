package journal

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/held"
	"github.com/wedsync/wedsync/cluster/journal/internal/workqueue"
)

// Enqueue adds deliveries to the work queue and returns when all are durable. After an error, some may have been
// stored.
//
// A delivery with a NotBefore time is held until then. Held deliveries are refused with ErrFull once the work
// stream is seven-eighths full, because releasing them needs space.
//
// Enqueue deduplicates by event, integration, recipient and replay count for ten minutes, even after a delivery
// has finished.
func (j *Journal) Enqueue(ctx context.Context, ds ...*event.Delivery) error {
	_, err := j.Work.EnqueueAt(ctx, ds...)
	return err
}

// EnqueueAt is like Enqueue, and also returns the highest queue position of the deliveries.
func (j *Journal) EnqueueAt(ctx context.Context, ds ...*event.Delivery) (last uint64, err error) {
	return j.Work.EnqueueAt(ctx, ds...)
}

// Parked is a pending delivery and its sequence in the log.
type Parked = held.Entry

// Unpark removes a parked delivery. Removing one that does not exist is not an error.
func (j *Journal) Unpark(ctx context.Context, seq uint64) error { return j.Work.Unpark(ctx, seq) }

// Queue is one integration's part of the work queue, for the owner of its shard. Append may be called concurrently, but the
// other methods may not.
type Queue = workqueue.Queue

// Queue returns an integration's queue.
func (j *Journal) Queue(integration string) *Queue { return j.Work.Queue(integration) }

// Page is a part of a Queue.
type Page = workqueue.Page

// HoldKey identifies a delivery's lane in the result of Queue.HeldLanes.
func HoldKey(d *event.Delivery) string { return held.LaneKey(d) }

// Waiting returns up to limit pending deliveries (queued, parked or held) of all integrations, with a sequence
// above after. The result may include a delivery that has just finished.
func (j *Journal) Waiting(ctx context.Context, after uint64, limit int) ([]Parked, error) {
	return j.Work.Waiting(ctx, after, limit)
}

// MaxJoined is the maximum number of deliveries in one digest. More deliveries are split across several digests.
const MaxJoined = held.DigestSize

type (
	// Held is a snapshot of one channel's held deliveries.
	Held = held.Snapshot
	// HeldCount gives the number of held deliveries and the time at which the first is due.
	HeldCount = held.Count
	// Joiner combines several deliveries into a digest.
	Joiner = held.Joiner
)

// Batched reports whether a held delivery is combined with its recipient's other such deliveries, whatever their channels and
// weddings.
func Batched(d *event.Delivery) bool { return held.Batched(d) }

// HeldOn returns a snapshot of a channel's held deliveries.
func (j *Journal) HeldOn(ctx context.Context, channel string) (Held, error) {
	return j.Work.Held.On(ctx, channel)
}

// HeldFor counts the held deliveries by integration, for one integration or, if integration is "", for all that have any.
func (j *Journal) HeldFor(ctx context.Context, integration string) (map[string]HeldCount, error) {
	return j.Work.Held.Counts(ctx, integration)
}

// DeadQuery selects dead letters.
type DeadQuery = workqueue.DeadQuery

// StoredDeadLetter is a dead letter in the log.
type StoredDeadLetter = workqueue.StoredDeadLetter

// AddDeadLetter stores a dead letter and returns when it is durable. Dead letters with the same delivery id and
// replay count are deduplicated for ten minutes.
func (j *Journal) AddDeadLetter(ctx context.Context, l *event.DeadLetter) error {
	return j.Work.AddDeadLetter(ctx, l)
}

// DeadLetters returns dead letters, oldest first.
func (j *Journal) DeadLetters(ctx context.Context, q DeadQuery) ([]StoredDeadLetter, error) {
	return j.Work.DeadLetters(ctx, q)
}

// DeadCounts returns the number of dead letters of each integration that has any.
func (j *Journal) DeadCounts(ctx context.Context) (map[string]uint64, error) {
	return j.Work.DeadCounts(ctx)
}

// NewestDead returns the sequence of the newest dead letter, or 0 if there is none.
func (j *Journal) NewestDead(ctx context.Context) (uint64, error) { return j.Work.NewestDead(ctx) }

// DeadLetter returns the dead letter with that sequence, or ErrNotFound.
func (j *Journal) DeadLetter(ctx context.Context, seq uint64) (*StoredDeadLetter, error) {
	return j.Work.DeadLetter(ctx, seq)
}

// RemoveDeadLetter removes a dead letter. Removing one that does not exist is not an error.
func (j *Journal) RemoveDeadLetter(ctx context.Context, seq uint64) error {
	return j.Work.RemoveDeadLetter(ctx, seq)
}

// ReviewQueue has the deliveries that were pending before a [Gap], until their weddings are reviewed. They are in no lane, so
// later deliveries neither wait for them nor include them, and they do not expire. Its methods may be called concurrently.
type ReviewQueue struct{ reviewQueue }

type reviewQueue = workqueue.ReviewQueue

// ReviewQueue returns the log's review queue.
func (j *Journal) ReviewQueue() ReviewQueue { return ReviewQueue{j.Work.ReviewQueue()} }

// Usage measures how much of the work queue or the dead letters a set of integrations uses. It counts the encoded size of their
// entries, whichever node stored them. Only Capacity is safe for concurrent use.
type Usage = workqueue.Usage

// QueueUsage returns a Usage for pending deliveries: queued, parked and held.
func (j *Journal) QueueUsage() *Usage { return j.Work.QueueUsage() }

// DeadUsage returns a Usage for dead letters.
func (j *Journal) DeadUsage() *Usage { return j.Work.DeadUsage() }
