package tree

import (
	"context"
	"strconv"
	"sync/atomic"
)

// Lease is a node's right to act for a shard. *lease.Lease implements it, and documents the methods.
type Lease interface {
	Valid() bool
	Lost() bool
	Wait(ctx context.Context) error
	Context(ctx context.Context) (_ context.Context, end func())
}

// Leasehold decides what the actors of a shard may do. It lasts from a takeover to the end of the handover:
//
//	owned ──Close──> closing ──Drain──> draining
//
// No new work starts while the lease is not valid, for example during a leader election in the log. The methods may
// be called concurrently.
type Leasehold struct {
	Shard   int
	Epoch   uint64 // the lease's epoch
	Lease   Lease
	Workers *Workers     // the workers of all the shard's actors
	Calls   atomic.Int64 // attempts in progress, for which a handover waits briefly

	runtime  *Runtime
	worker   string // describes a worker to the clock
	closing  atomic.Bool
	draining atomic.Bool
	broken   atomic.Bool
	lapsed   atomic.Bool // an actor is waiting for the lease to become valid again

	untilDrain context.Context
	cancel     context.CancelFunc
}

// NewLeasehold returns the Leasehold of a shard whose lease this node has claimed.
func (r *Runtime) NewLeasehold(shard int, epoch uint64, lease Lease) *Leasehold {
	o := &Leasehold{Shard: shard, Epoch: epoch, Lease: lease, Workers: r.NewWorkers(), runtime: r}
	o.worker = "a worker of shard " + strconv.Itoa(shard)
	o.untilDrain, o.cancel = context.WithCancel(context.Background())
	return o
}

// MayCall reports whether an attempt may start: the lease is valid and the shard is not being handed over.
func (o *Leasehold) MayCall() bool { return !o.closing.Load() && o.MayAct() }

// MayAct reports whether this node may act for the shard, which it still may during a handover. After it returns
// false, the actors receive a Resume message when the lease is valid again.
func (o *Leasehold) MayAct() bool {
	if o.broken.Load() {
		return false
	}
	if o.Lease.Valid() {
		return true
	}
	o.lapsed.Store(true)
	return o.Lease.Valid() // the lease may have become valid before Resumed could see lapsed
}

// Resumed reports whether the lease is valid again after MayAct has returned false. It reports each lapse once.
func (o *Leasehold) Resumed() bool { return o.Lease.Valid() && o.lapsed.Swap(false) }

// Stalled reports whether the actors may not act, or have not been resumed yet.
func (o *Leasehold) Stalled() bool { return o.Over() || !o.Lease.Valid() || o.lapsed.Load() }

// Break notes that an actor has lost its state in memory, so that the shard must be taken over again.
func (o *Leasehold) Break() { o.broken.Store(true) }

// Over reports whether the shard is lost or must be taken over again.
func (o *Leasehold) Over() bool { return o.broken.Load() || o.Lease.Lost() }

// Close begins the handover. No new attempt starts.
func (o *Leasehold) Close() { o.closing.Store(true) }

// Closing reports whether Close has been called.
func (o *Leasehold) Closing() bool { return o.closing.Load() }

// Drain makes the actors store their work, and stop when their calls have finished.
func (o *Leasehold) Drain() {
	o.draining.Store(true)
	o.cancel()
}

// Draining reports whether Drain has been called.
func (o *Leasehold) Draining() bool { return o.draining.Load() }

// UntilDrain returns a context that Drain cancels. It is for work that must not delay a handover.
func (o *Leasehold) UntilDrain() context.Context { return o.untilDrain }

// Persist is like Runtime.Persist, for requests that only the shard's leaseholder may make. It makes them only while the
// lease is valid.
func (o *Leasehold) Persist(ctx context.Context, what string, write func(context.Context) error) error {
	return o.runtime.Persist(ctx, what, func(ctx context.Context) error {
		if err := o.Lease.Wait(ctx); err != nil {
			return err
		}
		ctx, end := o.Lease.Context(ctx)
		defer end()
		return write(ctx)
	})
}
