package actors

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/cluster/journal"
)

// How much a shard takes from the log ahead of its actors.
const (
	pullBatch   = 128
	shardCredit = 1024
)

// ownership is what this node has while it owns a shard: the lease, the goroutines that read the log, and the workers.
// While the lease is not valid, as during an election of the log's leader, nothing new begins. When it becomes valid
// again, work goes on where it was.
type ownership struct {
	sys     *System
	shard   int
	queue   *journal.Shard
	lease   *journal.Lease
	closing atomic.Bool // the shard is being handed over: no delivery begins
	broken  atomic.Bool // an actor has lost what it had in memory: the shard must be taken over again
	lapsed  atomic.Bool // something waits until the lease is valid again

	workers *workers
	events  *credit
	works   *credit
	pull    context.Context
	stop    context.CancelFunc
	feeders sync.WaitGroup
	host    *actor.PID
	pid     *actor.PID

	arrived    atomic.Uint64 // position in the work queue up to which its actors have what is there of the shard
	confirmed  atomic.Uint64 // likewise, though it may be of other shards
	confirming atomic.Bool
	unrecorded atomic.Bool // a record was given up after the shard had moved; all later ones are, too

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

// valid reports whether a delivery may be begun: the lease is valid and the shard is not being handed over.
func (o *ownership) valid() bool { return !o.closing.Load() && o.routes() }

// routes reports whether this node may act for the shard, also while it hands the shard over. Actors that wait because of
// it get the message resume when the lease is valid again.
func (o *ownership) routes() bool {
	if o.broken.Load() {
		return false
	}
	if o.lease.Valid() {
		return true
	}
	o.lapsed.Store(true)
	return o.lease.Valid() // it may have become so before that could be noticed
}

// caughtUp reports whether the shard's actors have all of its deliveries up to a position in the work queue. If that is not
// known, it is found out, for the next time.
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

// confirmPause is how long what is on its way from the work queue is waited for before the log is asked again.
const confirmPause = 10 * time.Millisecond

// over reports whether the shard is lost, or must be taken over again.
func (o *ownership) over() bool { return o.broken.Load() || o.lease.Lost() }

// spoil has the host give the shard up, and take it over again if it is still this node's.
func (o *ownership) spoil() {
	o.broken.Store(true)
	o.sys.root.Send(o.host, reconcile{})
}

// persist is System.persist for writes that only the shard's owner may make. It waits while the lease is not valid.
func (o *ownership) persist(ctx context.Context, what string, write func(context.Context) error) error {
	return o.sys.persist(ctx, what, func(ctx context.Context) error {
		if err := o.lease.Wait(ctx); err != nil {
			return err
		}
		return write(ctx)
	})
}

// begin starts the goroutines that read the log and send what they read to the shard's actor.
func (o *ownership) begin(host, pid *actor.PID) {
	o.host, o.pid = host, pid
	o.feeders.Go(o.watch)
	o.feeders.Go(func() {
		feed(o, o.events, o.queue.NextEvents, func(events []*journal.RoutedEvent) any { return eventsPulled{events} })
	})
	o.feeders.Go(o.release)
	o.feeders.Go(func() {
		feed(o, o.works, o.queue.NextDeliveries, func(works []*journal.Work) any { return worksPulled{works} })
	})
}

// watch tells the actors when the lease is valid again, and the host when it is lost.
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

// feed reads as much as there is credit for and sends it to the shard's actor, until the shard is handed over. What it
// reads too late stays unacknowledged, so the next owner gets it.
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
			o.spoil()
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

// The pauses between looks at what is held: after an error, and at most, lest a notice was missed or the
// wall's clock was set.
const (
	releaseRetry = time.Second
	releaseLook  = time.Minute
)

// release has what is held moved into the work queue when it is due.
func (o *ownership) release() {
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
			next, err := o.queue.Release(while, now, digests{o.sys})
			end()
			switch {
			case err == nil && next.IsZero():
				wait = releaseLook
			case err == nil:
				wait = min(next.Sub(now), releaseLook)
			case o.pull.Err() == nil:
				o.sys.log.Warn().Err(err).Int("shard", o.shard).Msg("cannot release all held deliveries that are due; retrying")
				pause(o.pull, releaseRetry) // also where something else is due before
				wait = 0
			}
		}
		timer.Reset(wait)
	}
}

// releaseLimit bounds how long the log may take for what the actors of a shard leave.
const releaseLimit = 2 * time.Second

// pause waits, and reports false when ctx ended first.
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

// end stops reading, waits until ctx ends for the events that are being routed and for calls in flight, and then stops the
// shard's actors. Unfinished work stays in the log for the next owner.
func (o *ownership) end(ctx context.Context) {
	o.closing.Store(true)
	o.stop()
	o.feeders.Wait()
	if o.routes() {
		routing, cancel := o.lease.Context(ctx)
		o.events.await(routing)
		cancel()
	}
	o.sys.endings.write(ctx)
	_ = o.sys.directs.enqueue(ctx, func(d *direct) bool { return d.event.own == o }) // else their events come again
	o.workers.finish(ctx)
	if o.pid != nil {
		_ = o.sys.root.StopFuture(o.pid).Wait()
	}
	releasing, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseLimit)
	defer cancel()
	o.sys.endings.write(releasing)
	o.sys.directs.release(releasing, o)
	o.queue.Close()
}
