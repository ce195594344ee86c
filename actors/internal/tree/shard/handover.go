package shard

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/actors/internal/tree"
	"github.com/wedsync/wedsync/actors/internal/waits"
)

// RefuseCommands makes the Directory report that this node no longer owns the shard. Offers and replies still arrive.
func (h *Handle) RefuseCommands() { h.entry.Commands.Store(nil) }

// HandOver hands the shard over, in two steps that last until ctx is done at most. While the attempts in progress finish,
// the shard keeps routing events and storing offers, so a slow vendor holds up no other shard. Then the actors store
// their work and stop. Unfinished work stays in the log for the next owner.
func (h *Handle) HandOver(ctx context.Context) {
	h.own.Close()
	h.cfg.Runtime.Send(h.pid, tree.Resume{})
	drained := h.await(ctx, func() bool { return h.own.Calls.Load() == 0 })
	h.own.Drain()
	h.readers.Wait()
	var done atomic.Bool
	h.cfg.Runtime.Send(h.pid, drain{&done})
	drained = drained && h.await(ctx, done.Load)
	h.entry.Mail.Store(nil)
	h.entry.Queue.Store(nil)
	h.cfg.Runtime.Stop(h.pid)
	h.entry.Offered.Store(0)
	if !drained {
		h.own.Workers.Cancel()
	}
	h.own.Workers.Finish(ctx)
	h.watcher.Wait()
	h.queue.Close()
}

const (
	// leaseGrace is how long a handover waits for a lease that is not valid, for example during an election in the log.
	leaseGrace = 2 * time.Second
	// handoverPoll is the interval at which a handover checks its progress.
	handoverPoll = 2 * time.Millisecond
)

// await waits until done returns true, and reports whether it did. It gives up without a lease, because the actors
// then cannot store anything.
func (h *Handle) await(ctx context.Context, done func() bool) bool {
	for valid := time.Now(); !done(); {
		if h.Lease.Valid() {
			valid = time.Now()
		}
		if h.Over() || time.Since(valid) > leaseGrace || !waits.Pause(ctx, handoverPoll) {
			return false
		}
	}
	return true
}

// flushTimeout is how long a handover waits for other shards to acknowledge this shard's offers. The next owner repeats
// those that are left. A shard without an owner is detected sooner, so only a slow node or a full log takes this long.
const flushTimeout = 5 * time.Second

// beginDrain asks the children to store their work. A child that is waiting for its restart has nothing to store.
func (s *shard) beginDrain(m drain) {
	s.drained = m.done
	s.giveUpAt = time.Now().Add(flushTimeout)
	for _, ch := range s.byPID {
		if time.Now().Before(ch.restartAt) {
			s.stopChild(ch)
		}
	}
	s.broadcast(tree.Drain{})
	s.step(core.Close{})
}

// finishDrain ends the handover when all children have stopped and the Outbox is empty.
func (s *shard) finishDrain() {
	if s.drained == nil || len(s.byPID) > 0 {
		return
	}
	if s.outbox.Pending() > 0 && time.Now().Before(s.giveUpAt) {
		return
	}
	if !s.drained.Swap(true) && s.outbox.Pending() > 0 {
		s.Runtime.Log.Warn().Int("shard", s.Own.Shard).Int("deliveries", s.outbox.Pending()).
			Msg("handing the shard over with unacknowledged deliveries; the next owner may repeat them")
	}
}
