package shard

import (
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/tree"
)

// child is what a shard knows about one of its actors.
type child struct {
	tree.Child
	pid       *actor.PID
	sent      uint64      // work messages sent to the actor
	last      time.Time   // when it last got work, or was asked whether it is idle
	restartAt time.Time   // when it restarts after its last panic
	refused   []core.Link // links whose offers arrived while the shard was draining
	calling   bool        // it has replied with tree.Calling
	stopped   atomic.Bool
}

func (s *shard) channelActor(name string) *child {
	return s.ensureChild(tree.Channel, name, s.cfg.Channel)
}

func (s *shard) integrationActor(id string) *child {
	return s.ensureChild(tree.Integration, id, func(own *tree.Leasehold, ch *tree.Child) actor.Producer {
		return s.cfg.Integration(own, ch, s.handle.reply)
	})
}

// weddingsKept is the number of weddings that a shard keeps in memory until they have been idle for long. An import of a whole
// season would otherwise have all of them there at once.
const weddingsKept = 512

func (s *shard) weddingActor(id string) *child {
	if ch := s.weddings[id]; ch != nil {
		return ch
	}
	ch := s.ensureChild(tree.Wedding, id, s.cfg.Wedding)
	s.newest = append(s.newest, ch)
	if len(s.newest) > weddingsKept {
		if oldest := s.newest[0]; s.weddings[oldest.ID] == oldest {
			s.ctx.Send(oldest.pid, tree.AskIdle{})
		}
		s.newest = s.newest[1:]
	}
	return ch
}

// children returns the children of one kind, by ID.
func (s *shard) children(spec tree.Spec) map[string]*child {
	switch spec {
	case tree.Channel:
		return s.channels
	case tree.Integration:
		return s.integrations
	default:
		return s.weddings
	}
}

// ensureChild returns a child, and starts its actor if necessary.
func (s *shard) ensureChild(spec tree.Spec, id string, factory tree.Factory) *child {
	children := s.children(spec)
	if ch := children[id]; ch != nil {
		return ch
	}
	ch := &child{Spec: spec, ID: id, last: s.cfg.Now()}
	ch.pid = s.ctx.Spawn(s.Runtime.Props(spec, s.Own.Shard, id, factory(s.Own, &ch.Child)))
	children[id] = ch
	s.byPID[ch.pid.Id] = ch
	return ch
}

func (s *shard) send(ch *child, work any) {
	ch.sent++
	ch.last = s.cfg.Now()
	s.ctx.Send(ch.pid, work)
}

func (s *shard) broadcast(message any) {
	for _, ch := range s.byPID {
		s.ctx.Send(ch.pid, message)
	}
}

// idle stops a child that has reported that it is idle.
func (s *shard) idle(m tree.Idle) {
	ch := s.children(m.Child.Spec)[m.Child.ID]
	if ch == nil || &ch.Child != m.Child {
		return // it has already been stopped
	}
	if m.Seen >= ch.sent { // otherwise more work is in its mailbox
		s.stopChild(ch)
	}
}

func (s *shard) stopChild(ch *child) {
	delete(s.byPID, ch.pid.Id)
	delete(s.children(ch.Spec), ch.ID)
	s.ctx.Stop(ch.pid)
	ch.stopped.Store(true)
	s.refuseOffers(ch)
}

// refuseOffers replies to the offers that have arrived for an integration while the shard was draining.
func (s *shard) refuseOffers(ch *child) {
	for _, link := range ch.refused {
		s.handle.refuse(link)
	}
	ch.refused = nil
}

var _ actor.SupervisorStrategy = (*shard)(nil)

// HandleFailure implements actor.SupervisorStrategy. A child that panics during the drain is not restarted.
func (s *shard) HandleFailure(_ *actor.ActorSystem, supervisor actor.Supervisor, pid *actor.PID, rs *actor.RestartStatistics, reason, _ any) {
	ch := s.byPID[pid.Id]
	if ch == nil {
		return // it was being stopped
	}
	if s.drained != nil {
		s.stopChild(ch)
		s.finishDrain()
		return
	}
	ch.restartAt = s.Runtime.Restart(&ch.Child, tree.Failure{Supervisor: supervisor, PID: pid, History: rs, Reason: reason})
}
