package shard

import (
	"container/list"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/channel"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/actors/tree/wedding"
	"github.com/wedsync/wedsync/cluster/clock"
)

type shard struct {
	*tree.Incarnation
	cfg    *Config
	handle *Handle
	ctx    actor.Context

	channels     map[string]*child
	integrations map[string]*child
	weddings     map[string]*child
	byPID        map[string]*child
	newest       []*child // the weddings that were started last, oldest first
	ticker       clock.Timer
	listing      bool // a worker is listing the integrations that have pending deliveries
	relist       recheck

	offers *core.Offers
	open   map[uint64]*openEvent // by sequence
	line   list.List             // of *event.Event: those that wait for their channels, oldest first, except urgent ones

	drained  *drain    // not nil once the shard is draining
	giveUpAt time.Time // when the handover stops waiting for acknowledgements
}

func newShard(h *Handle) *shard {
	return &shard{
		Incarnation:  tree.NewIncarnation(h.own),
		cfg:          h.cfg,
		handle:       h,
		channels:     map[string]*child{},
		integrations: map[string]*child{},
		weddings:     map[string]*child{},
		byPID:        map[string]*child{},
		offers:       core.NewOffers(h.Number, h.own.Epoch),
		open:         map[uint64]*openEvent{},
	}
}

// Receive implements actor.Actor.
func (s *shard) Receive(c actor.Context) {
	s.ctx = c
	switch m := c.Message().(type) {
	case *actor.Started:
		s.Begin(c)
		s.tick()
	case *actor.Stopping:
		s.stop()
	case *actor.Restarting: // Offers is lost, so the shard must be taken over again
		s.stop()
		s.handle.Break()
	case EventsPulled:
		s.route(m)
	case queuedPulled:
		for _, e := range m.entries {
			s.assign(e.Integration, core.Queued{Position: e.Seq})
		}
	case core.Offer:
		s.forward(m)
	case channel.Routed:
		s.offer(m)
	case core.OffersInput:
		s.step(m)
	case tree.Callback:
		s.Run(m)
	default:
		s.manage(m)
	}
	s.finishDrain()
}

// manage handles the messages that concern the children.
func (s *shard) manage(message any) {
	switch m := message.(type) {
	case integration.Envelope:
		if s.drained != nil && s.integrations[m.ID] == nil {
			s.ctx.Respond(integration.Refused{})
			return
		}
		s.ctx.RequestWithCustomSender(s.integrationActor(m.ID).pid, m.Message, s.ctx.Sender())
	case wedding.Request:
		if s.drained != nil {
			m.Reply <- wedding.Reply{Err: keeper.ErrNoActor}
			return
		}
		s.send(s.weddingActor(m.ID), m)
	case ConfigChanged:
		if ch := s.integrations[m.Integration]; ch != nil {
			s.ctx.Send(ch.pid, integration.Reload{})
		}
	case integration.Survey:
		s.survey(m)
	case tree.Resume, integration.Reload:
		s.broadcast(m)
	case drain:
		s.beginDrain(m)
	case tree.Idle:
		s.idle(m)
	case tree.Calling:
		s.noteCalling(m)
	}
}

func (s *shard) survey(m integration.Survey) {
	if m.IDs == nil {
		m.IDs = slices.Collect(maps.Keys(s.integrations))
	}
	for _, id := range m.IDs {
		if ch := s.integrations[id]; ch != nil {
			m.To.Expect(id)
			s.ctx.Send(ch.pid, m)
		}
	}
	m.To.Done()
}

func (s *shard) stop() {
	s.ticker.Stop()
	s.StopAlarm()
	s.cancelTickets()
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
	case ch == nil, ch.calling:
		s.handle.refuse(m.Link)
	case !slices.Contains(ch.refused, m.Link):
		ch.refused = append(ch.refused, m.Link)
	}
}

// tick asks the children that have had no work for a while whether they are idle, and looks for pending deliveries.
func (s *shard) tick() {
	now := s.cfg.Now()
	for _, ch := range s.byPID {
		if now.Sub(ch.last) > s.cfg.PassivateAfter {
			ch.last = now // a busy child is asked again later
			s.ctx.Send(ch.pid, tree.AskIdle{})
		}
	}
	s.findPending()
	s.ticker = s.Poll(s.cfg.PassivateAfter/2, s.tick)
}

// findPending starts the actors of the integrations that have deliveries in their queues. It is repeated because a
// former leader of the log may have given an outdated answer.
func (s *shard) findPending() {
	if s.listing || !s.relist.due(s.handle.queue.WorkVersion()) {
		return
	}
	s.listing = s.Work(func(context.Context) func() {
		var ids []string
		_ = s.Runtime.Persist(s.Own.UntilDrain(), "listing pending deliveries", func(ctx context.Context) (err error) {
			ids, err = s.handle.queue.Integrations(ctx)
			return err
		})
		return func() {
			s.listing = false
			if len(ids) > 0 {
				s.relist = recheck{}
			}
			for _, id := range ids {
				s.assign(id, core.Look{})
			}
		}
	})
}
