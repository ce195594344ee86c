package actors

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/internal/reminders"
	"github.com/wedsync/wedsync/cluster/journal"
)

const (
	// pullBatch is the number of events in one read from the log.
	pullBatch = 128
	// maxOpenEvents limits the events of a shard that are being routed or have unacknowledged deliveries.
	maxOpenEvents = 2048
)

// ownership is this node's state for a shard that it owns: the lease, the log readers and the workers. No new work
// starts while the lease is not valid, for example during a leader election in the log. Work resumes when the
// lease is valid again.
type ownership struct {
	sys      *System
	shard    int
	queue    *journal.Shard
	lease    *journal.Lease
	closing  atomic.Bool  // the shard is being handed over, so no new attempt starts
	draining atomic.Bool  // the last attempt has ended, so the actors store their work and stop
	calls    atomic.Int64 // attempts in progress
	broken   atomic.Bool  // an actor lost its in-memory state, so the shard must be taken over again
	lapsed   atomic.Bool  // an actor is waiting for the lease to become valid again

	workers *workers
	events  *credit
	pull    context.Context
	stop    context.CancelFunc
	readers sync.WaitGroup
	watcher sync.WaitGroup
	host    *actor.PID
	pid     *actor.PID
}

func newOwnership(sys *System, shard int, lease *journal.Lease, queue *journal.Shard) *ownership {
	o := &ownership{
		sys: sys, shard: shard, lease: lease, queue: queue,
		workers: newWorkers(sys.goroutines), events: newCredit(maxOpenEvents),
	}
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

// over reports whether the shard is lost or must be taken over again.
func (o *ownership) over() bool { return o.broken.Load() || o.lease.Lost() }

// markBroken makes the host release the shard, and take it over again if it is still assigned to this node.
func (o *ownership) markBroken() {
	o.broken.Store(true)
	o.sys.root.Send(o.host, reconcile{})
}

// persist is like System.persist, for requests that only the shard's owner may make. It makes them only while the
// lease is valid.
func (o *ownership) persist(ctx context.Context, what string, write func(context.Context) error) error {
	return o.sys.persist(ctx, what, func(ctx context.Context) error {
		if err := o.lease.Wait(ctx); err != nil {
			return err
		}
		ctx, end := o.lease.Context(ctx)
		defer end()
		return write(ctx)
	})
}

// begin starts the shard's background goroutines, including those that read the log and feed the shard's actor.
func (o *ownership) begin(host, pid *actor.PID) {
	o.host, o.pid = host, pid
	o.sys.mailboxes[o.shard].Store(pid)
	o.sys.queues[o.shard].Store(o.queue)
	o.watcher.Go(o.watch)
	o.readers.Go(o.releaseHeld)
	o.readers.Go(func() { o.feed(o.pullEvents) })
	o.readers.Go(func() { o.feed(o.pullQueued) })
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
		if deps.Await(o.workers.ctx, changed) != nil {
			return
		}
	}
}

// feed sends what pull reads from the log to the shard's actor, until the shard is handed over.
func (o *ownership) feed(pull func() (message any, err error)) {
	for {
		message, err := pull()
		switch {
		case o.draining.Load(), errors.Is(err, journal.ErrLost):
			return
		case errors.Is(err, journal.ErrTaken):
			o.markBroken()
			return
		case err == nil:
			o.sys.root.Send(o.pid, message)
		default:
			o.sys.log.Warn().Err(err).Int("shard", o.shard).Msg("cannot read from the log; retrying")
			deps.Pause(o.pull, time.Second)
		}
	}
}

// pullEvents reads as many events as the shard has credit for.
func (o *ownership) pullEvents() (any, error) {
	n := o.events.take(o.pull, pullBatch)
	events, err := o.queue.NextEvents(o.pull, n)
	o.events.give(n - len(events))
	return eventsPulled{events}, err
}

func (o *ownership) pullQueued() (any, error) {
	entries, err := o.queue.NextQueued(o.pull)
	return queuedPulled{entries}, err
}

// Delays between checks for held deliveries. releaseRetry applies after an error. maxReleaseDelay is the maximum, in
// case a notification was missed or the wall clock changed.
const (
	releaseRetry    = time.Second
	maxReleaseDelay = time.Minute
)

// releaseDelay gives the routing marks time to be saved before a digest is released. If all nodes crashed in between,
// its last members would be routed again and join a second digest.
const releaseDelay = 250 * time.Millisecond

// releaseHeld moves held deliveries to the work queue when they are due, or when their mapping no longer holds them.
func (o *ownership) releaseHeld() {
	due, periodic := time.NewTimer(0), time.NewTicker(maxReleaseDelay)
	defer due.Stop()
	defer periodic.Stop()
	var remapped <-chan struct{} // nil while nothing is held
	var idle recheck
	for {
		release := o.queue.ReleaseDue
		select {
		case <-due.C:
		case <-o.queue.Earlier():
		case <-remapped:
			release, remapped = o.queue.Release, nil
		case <-periodic.C:
			if remapped == nil && !idle.due(o.queue.WorkVersion()) {
				continue
			}
			release = o.queue.Release
		case <-o.pull.Done():
			return
		}
		if remapped == nil {
			remapped = o.sys.cfg.Registry.Remapped()
		}
		now := o.sys.cfg.Now()
		if !deps.Pause(o.pull, releaseDelay) || o.lease.Wait(o.pull) != nil {
			return
		}
		// With an outdated time, a digest that was opened during the wait would seem to come from a wrong clock, and be closed.
		now = later(now, o.sys.cfg.Now().Add(-releaseDelay))
		while, end := o.lease.Context(o.pull)
		joiner := reminders.Joiner{Joiner: admission.Joiner{Checker: o.sys.admission, Writer: o.sys.writer}, Dispatcher: o.sys.reminders}
		next, err := release(while, now, joiner)
		end()
		switch {
		case err == nil && next.IsZero():
			remapped = nil
		case err == nil:
			due.Reset(next.Sub(o.sys.cfg.Now()))
		case o.pull.Err() == nil:
			o.sys.log.Warn().Err(err).Int("shard", o.shard).Msg("cannot release all held deliveries that are due; retrying")
			deps.Pause(o.pull, releaseRetry) // back off even if another delivery becomes due sooner
			due.Reset(0)
		}
	}
}

// end hands the shard over, in two steps that last until ctx is done at most. While the attempts in progress finish,
// the shard keeps routing events and storing offers, so a slow vendor holds up no other shard. Then the actors store
// their work and stop. Unfinished work stays in the log for the next owner.
func (o *ownership) end(ctx context.Context) {
	o.closing.Store(true)
	o.sys.root.Send(o.pid, resume{})
	drained := o.await(ctx, func() bool { return o.calls.Load() == 0 })
	o.draining.Store(true)
	o.stop()
	o.readers.Wait()
	var done atomic.Bool
	o.sys.root.Send(o.pid, drain{&done})
	drained = drained && o.await(ctx, done.Load)
	o.sys.mailboxes[o.shard].Store(nil)
	o.sys.queues[o.shard].Store(nil)
	_ = o.sys.root.StopFuture(o.pid).Wait()
	o.sys.offered[o.shard].Store(0)
	if !drained {
		o.workers.cancel()
	}
	o.workers.finish(ctx)
	o.watcher.Wait()
	o.queue.Close()
}

const (
	// leaseGrace is how long a handover waits for a lease that is not valid, for example during an election in the log.
	leaseGrace = 2 * time.Second
	// handoverPoll is the interval at which a handover checks its progress.
	handoverPoll = 2 * time.Millisecond
)

// await waits until done returns true, and reports whether it did. It gives up without a lease, because the actors
// then cannot store anything.
func (o *ownership) await(ctx context.Context, done func() bool) bool {
	for valid := time.Now(); !done(); {
		if o.lease.Valid() {
			valid = time.Now()
		}
		if o.over() || time.Since(valid) > leaseGrace || !deps.Pause(ctx, handoverPoll) {
			return false
		}
	}
	return true
}

// recheckEvery is how many periodic checks of an idle shard are replaced by one.
const recheckEvery = 10

// recheck thins out a shard's periodic checks of the work queue while they find nothing and nothing is written. Reset it
// to the zero value when a check finds something.
type recheck struct {
	version uint64
	same    int // the number of calls since version changed
}

// due reports whether to check now, given the result of Shard.WorkVersion. The first check after a write is always
// repeated, because a former leader of the log may have given an outdated answer.
func (r *recheck) due(version uint64) bool {
	if version == 0 || version != r.version {
		*r = recheck{version: version}
		return true
	}
	r.same++
	return r.same%recheckEvery == 1
}
