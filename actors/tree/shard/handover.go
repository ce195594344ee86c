package shard

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// RefuseCommands makes the Directory report that this node no longer owns the shard. Offers and replies still arrive.
func (h *Handle) RefuseCommands() { h.entry.Commands.Store(nil) }

// HandOver hands the shard over, and returns when its actors have stopped or ctx is done. It calls release as soon as the
// next leaseholder may start, which can be before slow calls have finished. Unfinished work stays in the log.
func (h *Handle) HandOver(ctx context.Context, release func()) {
	calling, drained := h.drain(ctx)
	h.entry.Mail.Store(nil)
	h.entry.Queue.Store(nil)
	leave := sync.OnceFunc(func() {
		h.entry.Offered.Store(0)
		h.queue.Close()
		release()
	})
	defer leave()
	if len(calling) > 0 {
		draining, ok := h.claimCalls(ctx, calling)
		defer draining.release()
		if ok {
			leave()
		}
		drained = h.await(ctx, draining.releaseStopped)
	}
	h.cfg.Runtime.Stop(h.pid)
	if !drained {
		h.own.Workers.Cancel()
	}
	h.own.Workers.Finish(ctx)
	h.stopped()
	h.watcher.Wait()
}

// drain makes the actors store their work and stop. It returns those that are still calling their vendors, or false if it
// has given up.
func (h *Handle) drain(ctx context.Context) (calling []*child, ok bool) {
	h.own.Close()
	h.cfg.Runtime.Send(h.pid, tree.Resume{})
	mayLeave := !h.cfg.Journal.Alone() // a single node has no successor
	closed := time.Now()
	ok = h.await(ctx, func() bool { return h.own.Calls.Load() == 0 || mayLeave && time.Since(closed) > callGrace })

	h.own.Drain()
	h.readers.Wait()
	var left atomic.Pointer[[]*child]
	h.cfg.Runtime.Send(h.pid, drain{calling: &left, mayLeave: mayLeave})
	if !ok || !h.await(ctx, func() bool { return left.Load() != nil }) {
		return nil, false
	}
	return *left.Load(), true
}

const (
	// callGrace is how long a handover waits for calls. Most finish by then, and need no lease of their own.
	callGrace = 200 * time.Millisecond
	// leaseGrace is how long a handover waits for a lease that is not valid, for example during an election in the log.
	leaseGrace = 2 * time.Second
	// handoverPoll is the interval at which a handover checks its progress.
	handoverPoll = 2 * time.Millisecond
)

// await waits until done returns true, and reports whether it did. It gives up without a lease, because the actors
// then cannot store anything.
func (h *Handle) await(ctx context.Context, done func() bool) bool {
	for valid := time.Now(); !done(); {
		if h.leases.Valid() {
			valid = time.Now()
		}
		if h.Over() || time.Since(valid) > leaseGrace || !backoff.Sleep(ctx, handoverPoll) {
			return false
		}
	}
	return true
}

// flushTimeout is how long a handover waits for other shards to acknowledge this shard's offers. The next leaseholder repeats
// those that are left. A shard without a leaseholder is detected sooner, so only a slow node or a full log takes this long.
const flushTimeout = 5 * time.Second

// beginDrain asks the children to store their work. A child that is waiting for its restart has nothing to store.
func (s *shard) beginDrain(m drain) {
	s.drained = &m
	s.giveUpAt = time.Now().Add(flushTimeout)
	for _, ch := range s.byPID {
		if time.Now().Before(ch.restartAt) {
			s.stopChild(ch)
		}
	}
	s.broadcast(tree.Drain{})
	s.step(core.Close{})
}

// noteCalling lets the handover end without an integration that is only finishing its calls.
func (s *shard) noteCalling(m tree.Calling) {
	ch := s.integrations[m.Child.ID]
	if ch == nil || s.drained == nil {
		return // the integration replies again to tree.Drain
	}
	if s.drained.mayLeave && m.Seen >= ch.sent { // otherwise an offer is in its mailbox
		ch.calling = true
		s.refuseOffers(ch)
	}
}

// finished reports whether the actor has done its part of the handover.
func (s *shard) finished() bool { return s.drained != nil && s.drained.calling.Load() != nil }

// finishDrain ends the handover when Offers is empty, and no child has more to store.
func (s *shard) finishDrain() {
	if s.drained == nil || s.finished() {
		return
	}
	if s.offers.Pending() > 0 && time.Now().Before(s.giveUpAt) {
		return
	}
	var calling []*child
	for _, ch := range s.byPID {
		if !ch.calling {
			return
		}
		calling = append(calling, ch)
	}
	s.drained.calling.Store(&calling)
	if s.offers.Pending() > 0 {
		s.Runtime.Log.Warn().Int("shard", s.Own.Shard).Int("deliveries", s.offers.Pending()).
			Msg("handing the shard over with unacknowledged deliveries; the next owner may repeat them")
	}
}
