package host

import (
	"context"
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/tree/shard"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// takeOverPause is the delay between attempts to open a shard's queues.
const takeOverPause = 100 * time.Millisecond

// claim starts a worker that waits for the shard's lease and takes the shard over. The claim is cancelled if
// placement assigns the shard to another node.
func (h *host) claim(self *actor.PID, number int) {
	wanted, giveUp := context.WithCancel(context.Background())
	h.claims[number] = giveUp
	h.busy[number] = h.cfg.Workers.Do("taking over a shard", func(ctx context.Context) {
		defer context.AfterFunc(ctx, giveUp)()
		owned, err := h.takeOver(wanted, number)
		h.cfg.Runtime.Send(self, claimed{number: number, handle: owned, err: err})
	})
}

// takeOver claims a shard's lease and opens its queues. It retries until wanted is cancelled.
func (h *host) takeOver(wanted context.Context, number int) (*shard.Handle, error) {
	if err := h.cfg.AwaitLoaded(wanted); err != nil {
		return nil, err
	}
	lease, err := h.cfg.Journal.Leases().Claim(wanted, shards.ShardLease(number))
	if err != nil {
		return nil, err
	}
	for {
		owned, err := shard.Open(wanted, &h.cfg.Shard, number, lease)
		if err == nil {
			return owned, nil
		}
		if wanted.Err() == nil {
			h.cfg.Runtime.Log.Warn().Err(err).Int("shard", number).Msg("shard takeover failed; retrying")
		}
		if !backoff.Sleep(wanted, takeOverPause) || lease.Wait(wanted) != nil {
			h.release(number, lease)
			return nil, err
		}
	}
}

func (h *host) finishClaim(c actor.Context, m claimed) {
	delete(h.busy, m.number)
	h.claims[m.number]()
	delete(h.claims, m.number)
	if m.err != nil {
		if !errors.Is(m.err, stream.ErrClosed) {
			h.reconcile(c.Self())
		}
		h.maybeHandedOver()
		return
	}
	self, owned := c.Self(), m.handle
	h.shards[m.number] = owned
	owned.Start(c, func() { h.cfg.Runtime.Send(self, Reconcile{}) })
	h.cfg.Runtime.Log.Debug().Int("shard", m.number).Uint64("epoch", owned.Lease.Epoch).Msg("shard owned")
	h.reconcile(self)
}

// end stops a shard and releases its lease to the next leaseholder. Calls in flight have until the deadline to finish. A
// zero deadline means one attempt timeout from now.
func (h *host) end(self *actor.PID, owned *shard.Handle, deadline time.Time) {
	delete(h.shards, owned.Number)
	owned.RefuseCommands()
	if deadline.IsZero() {
		deadline = time.Now().Add(h.cfg.Timeout)
	}
	h.busy[owned.Number] = h.cfg.Workers.Do("handing over a shard", func(ctx context.Context) {
		stopping, cancel := context.WithDeadline(ctx, deadline)
		defer cancel()
		owned.HandOver(stopping, func() {
			h.release(owned.Number, owned.Lease)
			h.cfg.Runtime.Send(self, released{owned.Number})
		})
		h.cfg.Runtime.Send(self, stopped{})
	})
	if h.busy[owned.Number] {
		h.stopping++
	}
}

func (h *host) release(number int, lease *lease.Lease) {
	if err := lease.Release(context.Background()); err != nil {
		h.cfg.Runtime.Log.Warn().Err(err).Int("shard", number).Msg("cannot release the shard's lease; it will be released when the log responds, or it will expire")
	}
}
