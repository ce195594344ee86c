package actors

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/core"
	obs "github.com/wedsync/wedsync/actors/internal/observer"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/cluster/journal"
)

// shard is the actor that supervises a shard's channels, integrations and weddings. It creates their actors for their first
// message, stops idle ones, and restarts those that panic. It also runs the shard's Outbox (outbox.go).
type shard struct {
	*incarnation
	ctx          actor.Context
	channels     map[string]*child
	integrations map[string]*child
	weddings     map[string]*child
	byPID        map[string]*child
	newest       []*child // the weddings that were started last, oldest first
	ticker       *time.Timer
	listing      bool // a worker is listing the integrations that have pending deliveries
	relist       recheck

	outbox  *core.Outbox
	open    map[uint64]*journal.RoutedEvent // the events that are not routed yet, by sequence
	bounces map[int][]core.Link             // by shard, the links that are waiting for checkOwner

	drained  *atomic.Bool // not nil once the shard is draining
	giveUpAt time.Time    // when the handover stops waiting for acknowledgements
}

// child is what a shard knows about one of its actors.
type child struct {
	id        string
	pid       *actor.PID
	sent      uint64      // work messages sent to the actor
	last      time.Time   // when it last got work, or was asked whether it is idle
	restartAt time.Time   // when it restarts after its last panic
	refused   []core.Link // links whose offers arrived while the shard was draining

	// The remaining fields belong to the actor, and outlive its restarts.
	seen      uint64                 // work messages received
	events    []unrouted             // a channel's unrouted events, oldest first
	exclusive *sync.WaitGroup        // the workers that an integration's next incarnation must wait for
	suspended atomic.Pointer[string] // why an integration is suspended; the shard sets it
}

var _ actor.SupervisorStrategy = (*shard)(nil)

func newShard(own *ownership) *shard {
	return &shard{
		incarnation: newIncarnation(own), channels: map[string]*child{}, integrations: map[string]*child{},
		weddings: map[string]*child{}, byPID: map[string]*child{},
		outbox: core.NewOutbox(own.shard, own.lease.Epoch), open: map[uint64]*journal.RoutedEvent{}, bounces: map[int][]core.Link{},
	}
}

// Receive implements actor.Actor.
func (s *shard) Receive(c actor.Context) {
	s.ctx = c
	switch m := c.Message().(type) {
	case *actor.Started:
		s.self = c.Self()
		s.tick()
	case *actor.Stopping:
		s.stop()
	case *actor.Restarting: // the Outbox is lost, so the shard must be taken over again
		s.stop()
		s.own.markBroken()
	case eventsPulled:
		s.route(m.events)
	case queuedPulled:
		for _, e := range m.entries {
			s.assign(e.Integration, core.Queued{Position: e.Seq})
		}
	case core.Offer:
		s.forward(m)
	case core.Route:
		if s.drained != nil && len(m.Deliveries) > 0 {
			delete(s.open, m.Seq) // the next owner routes it
		}
		if s.open[m.Seq] != nil {
			s.step(m)
		}
	case core.OutboxInput:
		s.step(m)
	case bounced:
		s.checkOwner(m.link)
	case callback:
		s.handle(m)
	default:
		s.manage(m)
	}
	s.finishDrain()
}

// manage handles the messages that concern the children.
func (s *shard) manage(message any) {
	switch m := message.(type) {
	case toIntegration:
		if s.drained == nil || s.integrations[m.id] != nil {
			s.ctx.RequestWithCustomSender(s.integrationActor(m.id).pid, m.message, s.ctx.Sender())
		}
	case weddingRequest:
		if s.drained != nil {
			m.reply <- weddingReply{err: weddings.ErrNoActor}
			return
		}
		s.send(s.weddingActor(m.id), m)
	case configChanged:
		if ch := s.integrations[m.id]; ch != nil {
			s.ctx.Send(ch.pid, reload{})
		}
	case survey:
		s.survey(m)
	case resume, reload:
		s.broadcast(m)
	case drain:
		s.beginDrain(m)
	case idle:
		s.idle(m)
	}
}

func (s *shard) survey(m survey) {
	if m.ids == nil {
		m.ids = slices.Collect(maps.Keys(s.integrations))
	}
	for _, id := range m.ids {
		if ch := s.integrations[id]; ch != nil {
			m.to.expect(id)
			s.ctx.Send(ch.pid, m)
		}
	}
	m.to.done()
}

func (s *shard) broadcast(message any) {
	for _, ch := range s.byPID {
		s.ctx.Send(ch.pid, message)
	}
}

func (s *shard) stop() {
	s.ticker.Stop()
	s.stopAlarm()
}

// route sends events to the actors of their channels.
func (s *shard) route(events []*journal.RoutedEvent) {
	if s.drained != nil {
		return
	}
	for _, ev := range events {
		s.open[ev.Event.Seq] = ev
		name := ev.Event.Channel
		s.send(s.childIn(s.channels, obs.Channel, name, func(ch *child) actor.Actor { return &channel{incarnation: newIncarnation(s.own), child: ch} }), ev)
	}
}

// assign sends work to an integration's actor, unless the shard is draining.
func (s *shard) assign(id string, message core.InboxInput) {
	if s.drained == nil {
		s.send(s.integrationActor(id), message)
	}
}

// forward passes an offer on to its integration. While the shard is draining, the offer is refused once the integration has
// acknowledged all that it can.
func (s *shard) forward(m core.Offer) {
	switch ch := s.integrations[m.Link.Integration]; {
	case s.drained == nil:
		s.assign(m.Link.Integration, m)
	case ch == nil:
		s.own.refuse(m.Link)
	case !slices.Contains(ch.refused, m.Link):
		ch.refused = append(ch.refused, m.Link)
	}
}

func (s *shard) send(ch *child, work any) {
	ch.sent++
	ch.last = s.sys.cfg.Now()
	s.ctx.Send(ch.pid, work)
}

func (s *shard) integrationActor(id string) *child {
	return s.childIn(s.integrations, obs.Integration, id, func(ch *child) actor.Actor { return newIntegration(s.own, ch) })
}

// weddingsKept is the number of weddings that a shard keeps in memory until they have been idle for long. An import of a whole
// season would otherwise have all of them there at once.
const weddingsKept = 512

func (s *shard) weddingActor(id string) *child {
	if ch := s.weddings[id]; ch != nil {
		return ch
	}
	ch := s.childIn(s.weddings, obs.Wedding, id, func(ch *child) actor.Actor { return newWeddingActor(s.own, ch) })
	if s.newest = append(s.newest, ch); len(s.newest) > weddingsKept {
		if oldest := s.newest[0]; s.weddings[oldest.id] == oldest {
			s.ctx.Send(oldest.pid, askIdle{})
		}
		s.newest = s.newest[1:]
	}
	return ch
}

// childIn returns a child, and starts its actor if necessary.
func (s *shard) childIn(children map[string]*child, kind, id string, produce func(*child) actor.Actor) *child {
	if ch := children[id]; ch != nil {
		return ch
	}
	ch := &child{id: id, last: s.sys.cfg.Now()}
	ch.pid = s.ctx.Spawn(s.sys.props(kind, s.own.shard, id, func() actor.Actor { return produce(ch) }))
	children[id], s.byPID[ch.pid.Id] = ch, ch
	return ch
}

// tick asks the children that have had no work for a while whether they are idle, and looks for pending deliveries.
func (s *shard) tick() {
	now := s.sys.cfg.Now()
	for _, ch := range s.byPID {
		if now.Sub(ch.last) > s.sys.cfg.PassivateAfter {
			ch.last = now // a busy child is asked again later
			s.ctx.Send(ch.pid, askIdle{})
		}
	}
	s.findPending()
	s.ticker = time.AfterFunc(s.sys.cfg.PassivateAfter/2, func() { s.call(s.tick) })
}

// findPending starts the actors of the integrations that have deliveries in their queues. It is repeated because a
// former leader of the log may have given an outdated answer.
func (s *shard) findPending() {
	if s.listing || !s.relist.due(s.own.queue.WorkVersion()) {
		return
	}
	s.listing = s.work(func(context.Context) func() {
		var ids []string
		_ = s.sys.persist(s.own.pull, "listing pending deliveries", func(ctx context.Context) (err error) {
			ids, err = s.own.queue.Integrations(ctx)
			return err
		})
		return func() {
			if s.listing = false; len(ids) > 0 {
				s.relist = recheck{}
			}
			for _, id := range ids {
				s.assign(id, core.Look{})
			}
		}
	})
}

func (s *shard) idle(m idle) {
	ch := m.child
	if m.seen >= ch.sent && s.byPID[ch.pid.Id] == ch { // otherwise more work is in its mailbox
		s.stopChild(ch)
	}
}

func (s *shard) stopChild(ch *child) {
	delete(s.byPID, ch.pid.Id)
	for _, children := range []map[string]*child{s.channels, s.integrations, s.weddings} {
		if children[ch.id] == ch {
			delete(children, ch.id)
		}
	}
	s.ctx.Stop(ch.pid)
	for _, link := range ch.refused {
		s.own.refuse(link)
	}
}

// flushTimeout is how long a handover waits for other shards to acknowledge this shard's offers. The next owner repeats
// those that are left. A shard without an owner is detected sooner, so only a slow node or a full log takes this long.
const flushTimeout = 5 * time.Second

// beginDrain asks the children to store their work. A child that is waiting for its restart has nothing to store.
func (s *shard) beginDrain(m drain) {
	s.drained, s.giveUpAt = m.done, time.Now().Add(flushTimeout)
	for _, ch := range s.byPID {
		if time.Now().Before(ch.restartAt) {
			s.stopChild(ch)
		}
	}
	s.broadcast(m)
	s.step(core.Close{})
}

// finishDrain ends the handover when all children have stopped and the Outbox is empty.
func (s *shard) finishDrain() {
	if s.drained == nil || len(s.byPID) > 0 || s.outbox.Pending() > 0 && time.Now().Before(s.giveUpAt) {
		return
	}
	if !s.drained.Swap(true) && s.outbox.Pending() > 0 {
		s.sys.log.Warn().Int("shard", s.own.shard).Int("deliveries", s.outbox.Pending()).
			Msg("handing the shard over with unacknowledged deliveries; the next owner may repeat them")
	}
}

// HandleFailure implements actor.SupervisorStrategy. An integration that keeps panicking is suspended, and its
// deliveries stay in the log until an admin reinstates it. A channel is restarted indefinitely, with backoff.
func (s *shard) HandleFailure(_ *actor.ActorSystem, supervisor actor.Supervisor, pid *actor.PID, rs *actor.RestartStatistics, reason, _ any) {
	policy := s.sys.cfg.Restart
	wait, spent := policy.failed(rs)
	ch := s.byPID[pid.Id]
	if ch == nil {
		return // it was being stopped
	}
	if s.drained != nil {
		s.stopChild(ch)
		s.finishDrain()
		return
	}
	ch.restartAt = time.Now().Add(wait)
	if spent && s.integrations[ch.id] == ch {
		why := fmt.Sprintf("the integration's actor crashed %d times within %v; last panic: %.200v", policy.Budget+1, policy.Window, reason)
		ch.suspended.Store(&why)
		s.sys.log.Error().Str("integration", ch.id).Str("reason", why).Msg("integration suspended; fix the cause, then reinstate it")
	}
	s.sys.restartAfter(supervisor, pid, wait)
}
