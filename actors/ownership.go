package actors

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Limits on how far a shard reads ahead of its actors: per read, and in total.
const (
	pullBatch   = 128
	shardCredit = 1024
)

// ownership is this node's state for a shard that it owns: the lease, the log readers and the workers. No new work
// starts while the lease is not valid, for example during a leader election in the log. Work resumes when the
// lease is valid again.
type ownership struct {
	sys     *System
	shard   int
	queue   *journal.Shard
	lease   *journal.Lease
	closing atomic.Bool // the shard is being handed over, so no new attempt starts
	broken  atomic.Bool // an actor lost its in-memory state, so the shard must be taken over again
	lapsed  atomic.Bool // an actor is waiting for the lease to become valid again

	workers *workers
	events  *credit
	works   *credit
	pull    context.Context
	stop    context.CancelFunc
	readers sync.WaitGroup
	host    *actor.PID
	pid     *actor.PID

	arrived    atomic.Uint64 // the shard's actors have received its deliveries up to this work queue position
	confirmed  atomic.Uint64 // like arrived, but the position may be that of another shard's delivery
	confirming atomic.Bool
	unrecorded atomic.Bool // a record was dropped after the shard moved, so all later ones are dropped too

	past *past
}

func newOwnership(sys *System, shard int, lease *journal.Lease, queue *journal.Shard) *ownership {
	o := &ownership{
		sys: sys, shard: shard, lease: lease, queue: queue,
		workers: newWorkers(sys.goroutines), events: newCredit(shardCredit), works: newCredit(shardCredit),
	}
	o.past = newPast(o)
	o.pull, o.stop = context.WithCancel(context.Background())
	return o
}

// valid reports whether an attempt may start: the lease is valid and the shard is not being handed over.
func (o *ownership) valid() bool { return !o.closing.Load() && o.mayAct() }

// mayAct reports whether this node may act for the shard, which it still may during a handover. After it returns
// false, the actors receive a resume message when the lease is valid again.
func (o *ownership) mayAct() bool {
	if o.broken.Load() {
		return false
	}
	if o.lease.Valid() {
		return true
	}
	o.lapsed.Store(true)
	return o.lease.Valid() // the lease may have become valid before watch could see lapsed
}

// caughtUp reports whether the shard's actors have received all of its deliveries up to a work queue position. If
// that is not known, it returns false and starts a background check for the benefit of later calls.
func (o *ownership) caughtUp(position uint64) bool {
	if position <= max(o.arrived.Load(), o.confirmed.Load()) {
		return true
	}
	if !o.confirming.Swap(true) {
		o.workers.Go(func(context.Context) {
			defer o.confirming.Store(false)
			for {
				newest, err := o.sys.cfg.Journal.NewestWork(o.pull, o.shard)
				if err == nil && newest <= o.arrived.Load() {
					o.confirmed.Store(position)
					return
				}
				if !pause(o.pull, confirmPause) {
					return
				}
			}
		})
	}
	return false
}

// confirmPause is the interval at which caughtUp polls the log.
const confirmPause = 10 * time.Millisecond

// over reports whether the shard is lost or must be taken over again.
func (o *ownership) over() bool { return o.broken.Load() || o.lease.Lost() }

// markBroken makes the host release the shard, and take it over again if it is still assigned to this node.
func (o *ownership) markBroken() {
	o.broken.Store(true)
	o.sys.root.Send(o.host, reconcile{})
}

// persist is like System.persist, for writes that only the shard's owner may make. It waits for a valid lease.
func (o *ownership) persist(ctx context.Context, what string, write func(context.Context) error) error {
	return o.sys.persist(ctx, what, func(ctx context.Context) error {
		if err := o.lease.Wait(ctx); err != nil {
			return err
		}
		return write(ctx)
	})
}

// begin starts the shard's background goroutines, including those that read the log and feed the shard's actor.
func (o *ownership) begin(host, pid *actor.PID) {
	o.host, o.pid = host, pid
	o.readers.Go(o.watch)
	o.readers.Go(func() {
		feed(o, o.events, o.queue.NextEvents, func(events []*journal.RoutedEvent) any { return eventsPulled{events} })
	})
	o.readers.Go(o.releaseHeld)
	o.readers.Go(func() {
		feed(o, o.works, o.queue.NextDeliveries, func(works []*journal.Work) any { return worksPulled{works} })
	})
}

// watch notifies the actors when the lease is valid again, and the host when the lease is lost.
func (o *ownership) watch() {
	for {
		changed := o.lease.Changed()
		switch {
		case o.lease.Lost():
			o.sys.root.Send(o.host, reconcile{})
			return
		case o.lease.Valid() && o.lapsed.Swap(false):
			o.sys.root.Send(o.pid, resume{})
		}
		select {
		case <-changed:
		case <-o.pull.Done():
			return
		}
	}
}

// feed reads as many items as it has credit for and sends them to the shard's actor, until the shard is handed
// over. Items read during the handover stay unacknowledged, so the next owner receives them.
func feed[T any](o *ownership, c *credit, next func(context.Context, int) ([]T, error), message func([]T) any) {
	for {
		n := c.take(o.pull, pullBatch)
		if n == 0 {
			return
		}
		items, err := next(o.pull, n)
		if o.closing.Load() || errors.Is(err, journal.ErrLost) {
			c.give(n)
			return
		}
		c.give(n - len(items))
		if errors.Is(err, journal.ErrTaken) {
			o.markBroken()
			return
		}
		if err != nil {
			o.sys.log.Warn().Err(err).Int("shard", o.shard).Msg("cannot read from the log; retrying")
			if !pause(o.pull, time.Second) {
				return
			}
			continue
		}
		if len(items) > 0 {
			o.sys.root.Send(o.pid, message(items))
		}
	}
}

// Delays between checks for held deliveries. releaseRetry applies after an error. maxReleaseDelay is the maximum, in
// case a notification was missed or the wall clock changed.
const (
	releaseRetry    = time.Second
	maxReleaseDelay = time.Minute
)

// releaseHeld moves held deliveries to the work queue when they are due.
func (o *ownership) releaseHeld() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
		case <-o.queue.Earlier():
		case <-o.pull.Done():
			return
		}
		wait := releaseRetry
		if o.lease.Wait(o.pull) == nil {
			now := o.sys.cfg.Now()
			while, end := o.lease.Context(o.pull)
			next, err := o.queue.Release(while, now, admission.Joiner{Checker: o.sys.admission, Writer: o.sys.writer})
			end()
			switch {
			case err == nil && next.IsZero():
				wait = maxReleaseDelay
			case err == nil:
				wait = min(next.Sub(now), maxReleaseDelay)
			case o.pull.Err() == nil:
				o.sys.log.Warn().Err(err).Int("shard", o.shard).Msg("cannot release all held deliveries that are due; retrying")
				pause(o.pull, releaseRetry) // back off even if another delivery becomes due sooner
				wait = 0
			}
		}
		timer.Reset(wait)
	}
}

// shutdownWriteTimeout is the timeout for writing the remaining results and deliveries of a stopped shard to the log.
const shutdownWriteTimeout = 2 * time.Second

// pause waits for d. It returns false if ctx is done first.
func pause(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// end stops reading, waits for routing and calls in flight until ctx is done, and then stops the shard's actors.
// Unfinished work stays in the log for the next owner.
func (o *ownership) end(ctx context.Context) {
	o.closing.Store(true)
	o.stop()
	o.readers.Wait()
	if o.mayAct() {
		routing, cancel := o.lease.Context(ctx)
		o.events.await(routing)
		cancel()
	}
	o.sys.endings.write(ctx)
	_ = o.sys.directs.enqueue(ctx, func(d *direct) bool { return d.event.own == o }) // on failure, the events are redelivered
	o.workers.finish(ctx)
	if o.pid != nil {
		_ = o.sys.root.StopFuture(o.pid).Wait()
	}
	releasing, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownWriteTimeout)
	defer cancel()
	o.sys.endings.write(releasing)
	o.sys.directs.release(releasing, o)
	o.queue.Close()
}
