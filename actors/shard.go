package actors

import (
	"context"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/pool"
)

// shard sends events to channel actors and deliveries to integration actors. It creates these actors for their first
// message, stops idle ones, and restarts those that panic.
type shard struct {
	own          *ownership
	channels     map[string]*child
	integrations map[string]*child
	byPID        map[string]*child
	timer        *time.Timer
	finding      bool // a worker looks for what is parked
}

// child is what a shard knows of one of its actors. channel and delivery outlive the actor's restarts.
type child struct {
	id       string
	pid      *actor.PID
	sent     uint64          // work messages sent to it
	last     time.Time       // when it last got work, or was asked whether it has any
	channel  *keptEvents     // of a channel
	delivery *keptDeliveries // of an integration
}

var _ actor.SupervisorStrategy = (*shard)(nil)

func newShard(own *ownership) *shard {
	return &shard{own: own, channels: map[string]*child{}, integrations: map[string]*child{}, byPID: map[string]*child{}}
}

// Receive implements actor.Actor.
func (s *shard) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *actor.Started:
		s.schedule(c.Self())
		s.findParked(c.Self())
	case *actor.Stopping:
		s.timer.Stop()
	case *actor.Restarting:
		// What its children held is in nobody's hands now. Taking the shard over again brings it back.
		s.timer.Stop()
		s.own.markBroken()
	case eventsPulled:
		now := s.own.sys.cfg.Now()
		for _, ev := range m.events {
			s.work(c, s.channelActor(c, ev.Event.Channel), &openEvent{RoutedEvent: ev, own: s.own, waiting: 1}, now)
		}
	case worksPulled:
		now := s.own.sys.cfg.Now()
		for _, w := range m.works {
			if s.own.sys.directs.claim(s.own, w) {
				s.own.works.give(1)
				continue
			}
			s.work(c, s.integrationActor(c, w.Delivery.Integration), w, now)
		}
		s.own.arrived.Store(m.works[len(m.works)-1].Seq)
	case toIntegration:
		c.RequestWithCustomSender(s.integrationActor(c, m.id).pid, m.message, c.Sender())
	case configChanged:
		if ch := s.integrations[m.id]; ch != nil {
			c.Send(ch.pid, reload{})
		}
	case resume:
		for _, ch := range s.byPID {
			c.Send(ch.pid, m)
		}
	case parkedFound:
		s.parkedFound(c, m)
	case survey:
		for _, ch := range s.integrations {
			m.to.expect(ch.id)
			c.Send(ch.pid, m)
		}
		m.to.done()
	case tick:
		s.passivate(c)
		s.schedule(c.Self())
		s.findParked(c.Self())
	case idle:
		s.idle(c, m)
	}
}

func (s *shard) work(c actor.Context, ch *child, message any, now time.Time) {
	ch.sent++
	ch.last = now
	c.Send(ch.pid, message)
}

// inline has an actor work in the goroutine that sends it a message, which saves waking another one. That is for actors which
// never block, and whose senders hold no lock.
var inline = actor.WithDispatcher(actor.NewSynchronizedDispatcher(pool.Throughput))

func (s *shard) channelActor(c actor.Context, name string) *child {
	ch := s.channels[name]
	if ch == nil {
		ch = &child{id: name, channel: &keptEvents{}}
		ch.pid = c.Spawn(s.own.sys.propsFor(channelKind, s.own.shard, name, func() actor.Actor { return newChannel(s.own, ch) }, inline))
		s.channels[name], s.byPID[ch.pid.Id] = ch, ch
	}
	return ch
}

func (s *shard) integrationActor(c actor.Context, id string) *child {
	ch := s.integrations[id]
	if ch == nil {
		ch = &child{id: id, delivery: newKeptDeliveries(), last: s.own.sys.cfg.Now()}
		ch.pid = c.Spawn(s.own.sys.propsFor(integrationKind, s.own.shard, id, func() actor.Actor { return newIntegration(s.own, ch) }))
		s.integrations[id], s.byPID[ch.pid.Id] = ch, ch
	}
	return ch
}

// findParked looks for integrations with deliveries that wait from before: nothing new need arrive
// for those to go on. It looks again now and then: a node that has lost the lead of the log, and does not know it yet,
// does not tell of what was parked since.
func (s *shard) findParked(self *actor.PID) {
	if s.finding {
		return
	}
	s.finding = s.own.workers.Go(func(ctx context.Context) {
		ids, err := s.own.sys.cfg.Journal.ParkedIntegrations(ctx, s.own.shard)
		if err != nil && !pause(ctx, time.Second) {
			return
		}
		s.own.sys.root.Send(self, parkedFound{ids, err})
	})
}

func (s *shard) parkedFound(c actor.Context, m parkedFound) {
	s.finding = false
	if m.err != nil {
		s.own.sys.log.Warn().Err(m.err).Int("shard", s.own.shard).Msg("cannot list parked deliveries; retrying")
		s.findParked(c.Self())
		return
	}
	for _, id := range m.ids {
		c.Send(s.integrationActor(c, id).pid, lookAgain{})
	}
}

func (s *shard) schedule(self *actor.PID) {
	s.timer = time.AfterFunc(s.own.sys.cfg.PassivateAfter/2, func() { s.own.sys.root.Send(self, tick{}) })
}

func (s *shard) passivate(c actor.Context) {
	now := s.own.sys.cfg.Now()
	before := now.Add(-s.own.sys.cfg.PassivateAfter)
	for _, children := range []map[string]*child{s.channels, s.integrations} {
		for _, ch := range children {
			if ch.last.Before(before) {
				ch.last = now // one that is at work is asked again later
				c.Send(ch.pid, askIdle{})
			}
		}
	}
}

func (s *shard) idle(c actor.Context, m idle) {
	ch := m.child
	if ch.sent != m.seen || s.byPID[ch.pid.Id] != ch {
		return // work is on its way to it
	}
	delete(s.byPID, ch.pid.Id)
	if ch.channel != nil {
		delete(s.channels, ch.id)
	} else {
		delete(s.integrations, ch.id)
	}
	c.Stop(ch.pid)
}

// HandleFailure implements actor.SupervisorStrategy. An integration that keeps panicking is suspended, and its
// deliveries stay in the log until an admin reinstates it. A channel is restarted indefinitely, with backoff,
// because a suspended channel would not be visible to admins.
func (s *shard) HandleFailure(_ *actor.ActorSystem, supervisor actor.Supervisor, pid *actor.PID, rs *actor.RestartStatistics, reason, _ any) {
	wait, spent := s.own.sys.cfg.Restart.failed(rs)
	ch := s.byPID[pid.Id]
	if ch == nil {
		return // it was being stopped
	}
	if spent && ch.delivery != nil {
		why := fmt.Sprintf("the integration's actor crashed %d times within %v; last panic: %.200v", s.own.sys.cfg.Restart.Budget+1, s.own.sys.cfg.Restart.Window, reason)
		ch.delivery.suspended.Store(&why)
		s.own.sys.log.Error().Str("integration", ch.id).Str("reason", why).Msg("integration suspended; fix the cause, then reinstate it")
	}
	s.own.sys.restartAfter(supervisor, pid, wait)
}
