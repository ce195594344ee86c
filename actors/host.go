package actors

import (
	"context"
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/deps"
	obs "github.com/wedsync/wedsync/actors/internal/observer"
	"github.com/wedsync/wedsync/actors/internal/pool"
	"github.com/wedsync/wedsync/cluster/journal"
)

// faultGrace is how long a shard may take to stop after it is lost or the log has failed.
const faultGrace = 500 * time.Millisecond

// host is the actor that manages this node's shards. Placement decides which shards it should own, and the leases
// in the log decide which it does own. Only owned shards have an actor.
type host struct {
	sys      *System
	shards   map[int]*ownership
	busy     map[int]bool               // the shard is being claimed or released
	claims   map[int]context.CancelFunc // cancels a claim in progress
	leaving  bool
	waiting  *actor.PID // the sender of handOver, waiting for the reply
	deadline time.Time
}

var _ actor.SupervisorStrategy = (*host)(nil)

func newHost(sys *System) *host {
	return &host{sys: sys, shards: map[int]*ownership{}, busy: map[int]bool{}, claims: map[int]context.CancelFunc{}}
}

// Receive implements actor.Actor.
func (h *host) Receive(c actor.Context) {
	self := c.Self()
	switch m := c.Message().(type) {
	case *actor.Started, reconcile:
		h.reconcile(self)
	case *actor.Restarting: // the restart stops the shards' actors, so each shard must be taken over again
		for _, o := range h.shards {
			o.markBroken()
		}
	case claimed:
		h.finishClaim(c, m)
	case shardStopped:
		delete(h.busy, m.shard)
		h.reconcile(self)
		h.maybeHandedOver()
	case handOver:
		h.leaving, h.deadline, h.waiting = true, m.deadline, c.Sender()
		h.reconcile(self)
		h.maybeHandedOver()
	}
}

func (h *host) reconcile(self *actor.PID) {
	for shard := range h.sys.cfg.Journal.Shards() {
		mine := !h.leaving && h.sys.cfg.Placement.Owner(shard) == h.sys.cfg.Node
		o := h.shards[shard]
		switch {
		case h.busy[shard]:
			if giveUp := h.claims[shard]; giveUp != nil && !mine {
				giveUp()
			}
		case mine && o == nil:
			h.claim(self, shard)
		case o != nil && o.over():
			h.sys.log.Warn().Int("shard", shard).Bool("lost", o.lease.Lost()).Msg("stopping the shard's actors; this node will claim the shard again if it is still assigned here")
			h.end(self, o, time.Now().Add(faultGrace))
		case o != nil && !mine && h.sys.cfg.Journal.Failed() != nil: // the log has failed, so no work can finish on this node
			h.end(self, o, time.Now().Add(faultGrace))
		case o != nil && !mine:
			h.end(self, o, h.deadline)
		}
	}
}

// claim starts a worker that waits for the shard's lease and takes the shard over. The claim is cancelled if
// placement assigns the shard to another node.
func (h *host) claim(self *actor.PID, shard int) {
	wanted, giveUp := context.WithCancel(context.Background())
	h.claims[shard] = giveUp
	h.busy[shard] = h.sys.workers.Go(func(ctx context.Context) {
		defer context.AfterFunc(ctx, giveUp)()
		o, err := h.takeOver(wanted, shard)
		h.sys.root.Send(self, claimed{shard: shard, own: o, err: err})
	})
}

// takeOver claims a shard's lease and opens its queues. It retries until wanted is cancelled.
func (h *host) takeOver(wanted context.Context, shard int) (*ownership, error) {
	lease, err := h.sys.cfg.Journal.Leases().Claim(wanted, journal.ShardLease(shard))
	if err != nil {
		return nil, err
	}
	for {
		queue, err := h.sys.cfg.Journal.Shard(wanted, shard, lease)
		if err == nil {
			o := newOwnership(h.sys, shard, lease, queue)
			if err = queue.Listen(wanted, o.receive, o.bounce); err == nil {
				return o, nil
			}
			o.stop()
			o.workers.cancel()
			queue.Close()
		}
		if wanted.Err() == nil {
			h.sys.log.Warn().Err(err).Int("shard", shard).Msg("shard takeover failed; retrying")
		}
		if !deps.Pause(wanted, takeOverPause) || lease.Wait(wanted) != nil {
			h.release(shard, lease)
			return nil, err
		}
	}
}

// inline runs an actor on the goroutine that sends it a message. A shard's actor only passes messages on, three times
// for each delivery, so waking a goroutine would cost more than its work.
var inline = actor.WithDispatcher(actor.NewSynchronizedDispatcher(pool.Throughput))

// takeOverPause is the delay between attempts to open a shard's queues.
const takeOverPause = 100 * time.Millisecond

func (h *host) finishClaim(c actor.Context, m claimed) {
	delete(h.busy, m.shard)
	h.claims[m.shard]()
	delete(h.claims, m.shard)
	if m.err != nil {
		if !errors.Is(m.err, journal.ErrClosed) {
			h.reconcile(c.Self())
		}
		h.maybeHandedOver()
		return
	}
	o := m.own
	h.shards[m.shard] = o
	pid := c.SpawnPrefix(h.sys.props(obs.Shard, m.shard, "", func() actor.Actor { return newShard(o) }, inline), "shard")
	o.begin(c.Self(), pid)
	h.sys.shards[m.shard].Store(pid)
	c.Send(pid, reload{}) // an actor that has already started may have missed a change
	h.sys.log.Debug().Int("shard", m.shard).Uint64("epoch", o.lease.Epoch).Msg("shard owned")
	h.reconcile(c.Self())
}

// end stops a shard and releases its lease to the next owner. Calls in flight have until the deadline to finish. A
// zero deadline means one attempt timeout from now.
func (h *host) end(self *actor.PID, o *ownership, deadline time.Time) {
	delete(h.shards, o.shard)
	h.sys.shards[o.shard].Store(nil)
	if deadline.IsZero() {
		deadline = time.Now().Add(h.sys.cfg.Timeout)
	}
	h.busy[o.shard] = h.sys.workers.Go(func(ctx context.Context) {
		stopping, cancel := context.WithDeadline(ctx, deadline)
		o.end(stopping)
		cancel()
		h.release(o.shard, o.lease)
		h.sys.root.Send(self, shardStopped{o.shard})
	})
}

func (h *host) release(shard int, lease *journal.Lease) {
	if err := lease.Release(context.Background()); err != nil {
		h.sys.log.Warn().Err(err).Int("shard", shard).Msg("cannot release the shard's lease; it will be released when the log responds, or it will expire")
	}
}

func (h *host) maybeHandedOver() {
	if h.waiting != nil && len(h.shards) == 0 && len(h.busy) == 0 {
		h.sys.root.Send(h.waiting, handedOver{})
		h.waiting = nil
	}
}

// HandleFailure implements actor.SupervisorStrategy. Shards are restarted indefinitely, with backoff, because no
// other node would do their work.
func (h *host) HandleFailure(_ *actor.ActorSystem, supervisor actor.Supervisor, child *actor.PID, rs *actor.RestartStatistics, _, _ any) {
	wait, _ := h.sys.cfg.Restart.failed(rs)
	h.sys.restartAfter(supervisor, child, wait)
}
