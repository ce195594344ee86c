package host

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/shard"
)

// faultGrace is how long a shard may take to stop after it is lost or the log has failed.
const faultGrace = 500 * time.Millisecond

type host struct {
	cfg      Config
	shards   map[int]*shard.Handle
	busy     map[int]bool               // the shard is being claimed or released
	claims   map[int]context.CancelFunc // cancels a claim in progress
	stopping int                        // the number of handovers in progress
	leaving  bool
	waiting  *actor.PID // the sender of HandOver, waiting for the reply
	deadline time.Time
}

var _ actor.SupervisorStrategy = (*host)(nil)

// Spawn starts the host, which begins to claim its shards.
func Spawn(cfg Config) *actor.PID {
	h := &host{cfg: cfg, shards: map[int]*shard.Handle{}, busy: map[int]bool{}, claims: map[int]context.CancelFunc{}}
	same := func() actor.Actor { return h } // it keeps its leases across restarts
	return cfg.Runtime.Spawn(cfg.Runtime.Props(tree.Host, 0, "", same))
}

// Receive implements actor.Actor.
func (h *host) Receive(c actor.Context) {
	self := c.Self()
	switch m := c.Message().(type) {
	case *actor.Started, Reconcile:
		h.reconcile(self)
	case *actor.Restarting: // the restart stops the shards' actors, so each shard must be taken over again
		for _, owned := range h.shards {
			owned.Break()
		}
	case claimed:
		h.finishClaim(c, m)
	case released:
		delete(h.busy, m.number)
		h.reconcile(self)
	case stopped:
		h.stopping--
		h.maybeHandedOver()
	case HandOver:
		h.leaving = true
		h.deadline = m.Deadline
		h.waiting = c.Sender()
		h.reconcile(self)
		h.maybeHandedOver()
	}
}

func (h *host) reconcile(self *actor.PID) {
	for number := range h.cfg.Directory.Shards() {
		mine := !h.leaving && h.cfg.Directory.Assigned(number)
		owned := h.shards[number]
		switch {
		case h.busy[number]:
			if giveUp := h.claims[number]; giveUp != nil && !mine {
				giveUp()
			}
		case mine && owned == nil:
			h.claim(self, number)
		case owned != nil && owned.Over():
			h.cfg.Runtime.Log.Warn().Int("shard", number).Bool("lost", owned.Lease.Lost()).Msg("stopping the shard's actors; this node will claim the shard again if it is still assigned here")
			h.end(self, owned, time.Now().Add(faultGrace))
		case owned != nil && !mine && h.cfg.Journal.Health.Failed() != nil: // the log has failed, so no work can finish on this node
			h.end(self, owned, time.Now().Add(faultGrace))
		case owned != nil && !mine:
			h.end(self, owned, h.deadline)
		}
	}
}

func (h *host) maybeHandedOver() {
	if h.waiting != nil && len(h.shards)+len(h.busy)+h.stopping == 0 {
		h.cfg.Runtime.Send(h.waiting, HandedOver{})
		h.waiting = nil
	}
}

// HandleFailure implements actor.SupervisorStrategy. Shards are restarted indefinitely, with backoff, because no
// other node would do their work.
func (h *host) HandleFailure(_ *actor.ActorSystem, supervisor actor.Supervisor, child *actor.PID, rs *actor.RestartStatistics, reason, _ any) {
	failure := tree.Failure{Supervisor: supervisor, PID: child, History: rs, Reason: reason}
	h.cfg.Runtime.Restart(&tree.Child{Spec: tree.Shard}, failure)
}
