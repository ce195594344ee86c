package actors

import (
	"context"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/cluster/journal"
)

// channel is the actor that routes the events of one channel, one at a time. It evaluates the mappings, gives the
// deliveries to its shard's Outbox, and stores whatever else an event causes. It runs apart from its shard, so a slow
// mapping delays only this channel.
type channel struct {
	*incarnation
	child  *child
	parent *actor.PID
	busy   bool // a worker is using the log for the oldest event
}

// unrouted is an event in a channel's actor.
type unrouted struct {
	*journal.RoutedEvent
	offered  bool // the Outbox has its deliveries
	assigned bool // this node knows the current agency of its wedding
}

// Receive implements actor.Actor.
func (ch *channel) Receive(c actor.Context) {
	asked := false
	switch m := c.Message().(type) {
	case *actor.Started:
		ch.self, ch.parent = c.Self(), c.Parent()
	case *journal.RoutedEvent:
		ch.child.seen++
		ch.child.events = append(ch.child.events, unrouted{RoutedEvent: m})
	case callback:
		ch.handle(m)
	case askIdle:
		asked = true
	case resume, drain:
	default:
		return
	}
	for len(ch.child.events) > 0 && !ch.busy && !ch.own.draining.Load() && ch.own.mayAct() {
		ch.route()
	}
	if asked && len(ch.child.events) == 0 || ch.own.draining.Load() && !ch.busy {
		c.Send(ch.parent, idle{child: ch.child, seen: ch.child.seen})
	}
}

// route starts routing the oldest event.
func (ch *channel) route() {
	if head := ch.child.events[0]; !head.assigned && ch.sys.cfg.Registry.DependsOnAssignment(head.Event) {
		ch.persist(ch.sys.weddings.AwaitAssignments, func() { ch.child.events[0].assigned = true })
		return
	}
	p := ch.sys.plan(ch.child.events[0].Event)
	p.leaveOut(ch.child.events[0])
	if p.statement == nil || !ch.sys.weddings.Needed(p.statement, p.routed) {
		ch.pace(p)
		return
	}
	merge := func(ctx context.Context) error { return ch.sys.weddings.Route(ctx, p.Event, p.statement, p.routed) }
	ch.persist(func(ctx context.Context) error {
		if p.Event.Copies > 1 { // they wait for each other, to share a write
			return merge(ctx)
		}
		return ch.sys.throttle.Do(ctx, p.Event.Seq, merge)
	}, func() {
		p.skipUnaffected()
		ch.pace(p)
	})
}

// pace holds the messages of the oldest event if their author has sent too many, and then offers the deliveries.
func (ch *channel) pace(p *plan) {
	if len(p.paceable) == 0 {
		ch.offer(p)
		return
	}
	ch.persist(p.pace, func() { ch.offer(p) })
}

// offer gives the deliveries of the oldest event to the Outbox, and stores the rest of the plan.
func (ch *channel) offer(p *plan) {
	head := &ch.child.events[0]
	route := core.Route{Seq: p.Event.Seq, Deliveries: p.Deliveries}
	p.Deliveries, head.offered = nil, true
	route.More = !p.empty()
	ch.sys.root.Send(ch.parent, route)
	if !route.More {
		ch.next(p)
		return
	}
	ch.persist(p.commit, func() {
		for _, r := range p.Records {
			ch.sys.writer.Finished(r)
		}
		ch.sys.root.Send(ch.parent, core.Route{Seq: p.Event.Seq})
		ch.next(p)
	})
}

// persist runs a step in a worker until it succeeds, and then continues in the actor. If the shard is lost first, its
// next owner routes the event.
func (ch *channel) persist(step func(context.Context) error, then func()) {
	ch.busy = true
	ch.work(func(ctx context.Context) func() {
		if ch.own.persist(ctx, "routing an event", step) != nil {
			return nil
		}
		return func() {
			ch.busy = false
			then()
		}
	})
}

func (ch *channel) next(p *plan) {
	p.span.End()
	ch.child.events[0] = unrouted{}
	ch.child.events = ch.child.events[1:]
}
