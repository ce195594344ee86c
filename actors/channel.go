package actors

import (
	"context"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/event"
)

// channel is the actor that routes the events of one channel, one at a time. Before it routes the next event, each
// delivery of the current one is either written to the log or handed directly to its integration's actor. A direct
// delivery is not in the log, so its event stays unacknowledged until the delivery finishes or is queued.
type channel struct {
	own         *ownership
	child       *child
	kept        *keptEvents
	incarnation uint64
	self        *actor.PID
	committing  bool // a worker routes the oldest event
}

// keptEvents are a channel's events that are not yet acknowledged, oldest first. They outlive the actor's restarts.
type keptEvents struct {
	queue        []*openEvent
	seen         uint64
	incarnations uint64
	noneHeld     bool   // no delivery of the channel is held, which only this channel's actor could change
	released     uint64 // what was held before is in the work queue up to this position
	ways         map[lane]way
}

// lane is one of a channel.
type lane struct{ integration, recipient string }

func laneOf(d *event.Delivery) lane { return lane{d.Integration, d.Recipient} }

// way is how the last delivery of a lane went.
type way struct {
	direct *direct // past the work queue, or
	queued uint64  // its position there
}

func newChannel(own *ownership, ch *child) *channel {
	ch.channel.incarnations++
	ch.channel.noneHeld = false // the actor before may have held some
	if ch.channel.ways == nil {
		ch.channel.ways = map[lane]way{}
	}
	return &channel{own: own, child: ch, kept: ch.channel, incarnation: ch.channel.incarnations}
}

// Receive implements actor.Actor.
func (ch *channel) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *actor.Started:
		ch.self = c.Self()
		ch.route()
	case *openEvent:
		ch.kept.seen++
		ch.kept.queue = append(ch.kept.queue, m)
		if len(ch.kept.queue) == 1 {
			ch.route()
		}
	case routed:
		if m.incarnation == ch.incarnation {
			ch.routed(m)
		}
	case resume:
		ch.route()
	case askIdle:
		if len(ch.kept.queue) == 0 {
			c.Send(c.Parent(), idle{child: ch.child, seen: ch.kept.seen})
		}
	}
}

// route works on the oldest event until one needs the log.
func (ch *channel) route() {
	for len(ch.kept.queue) > 0 && !ch.committing && ch.own.mayAct() {
		if ch.own.closing.Load() { // the next owner routes the rest: routing it here would delay the hand-over
			ch.own.events.give(len(ch.kept.queue))
			ch.kept.queue = nil
			return
		}
		head := ch.kept.queue[0]
		plan := ch.own.sys.plan(head.Event)
		plan.leaveOut(head)
		ch.handOver(head, plan)
		if !plan.empty() {
			plan.NoneHeld, plan.Released = ch.kept.noneHeld, ch.kept.released
			for _, d := range plan.Deliveries {
				if before := ch.kept.ways[laneOf(d)].direct; before != nil {
					plan.behind = append(plan.behind, before)
				}
			}
			ch.committing = ch.own.workers.Go(func(ctx context.Context) { ch.commit(ctx, plan) })
			return
		}
		plan.span.End()
		ch.done(nil)
	}
}

// handOver gives the deliveries that can be made at once to their integrations' actors, and leaves the others in the plan.
func (ch *channel) handOver(ev *openEvent, p *plan) {
	if !ch.own.sys.cfg.Direct || !ev.Fresh || p.late() || !ch.holdsNothing() {
		return
	}
	p.Deliveries = slices.DeleteFunc(p.Deliveries, func(d *event.Delivery) bool {
		if !d.NotBefore.IsZero() {
			return false
		}
		before, known := ch.kept.ways[laneOf(d)]
		if !known {
			before.queued = ch.own.past.last(d).Load()
		}
		room, ok := ch.own.sys.shares.TryReserve(d)
		if !ok {
			return false
		}
		one := ch.own.sys.directs.enter(d, ev, max(ch.kept.released, before.queued), before.direct)
		ch.own.sys.directs.attach(one, room)
		if one != nil {
			ch.kept.ways[laneOf(d)] = way{direct: one}
		}
		return one != nil
	})
}

// holdsNothing reports whether it is known that no delivery of the channel is held.
func (ch *channel) holdsNothing() bool {
	if !ch.kept.noneHeld && ch.incarnation == 1 { // else the actor before may still be writing some
		ch.kept.released, ch.kept.noneHeld = ch.own.past.unheld()
	}
	return ch.kept.noneHeld
}

// commit writes the plan into the log, again and again until it is there: each write is idempotent.
func (ch *channel) commit(ctx context.Context, plan *plan) {
	defer plan.span.End()
	for _, before := range plan.behind {
		if ch.own.sys.directs.await(ctx, before) != nil {
			return // this node loses the shard
		}
	}
	plan.OnHold = func() { ch.own.past.holds.Add(1) }
	err := ch.own.persist(ctx, "routing an event", plan.commit)
	if err == nil {
		for _, r := range plan.Records {
			ch.own.sys.writer.Finished(r)
		}
	}
	ch.own.sys.root.Send(ch.self, routed{ch.incarnation, plan, err})
}

func (ch *channel) routed(m routed) {
	if m.err != nil {
		return // this node loses the shard; the event comes back to the next owner
	}
	ch.kept.noneHeld, ch.kept.released = m.plan.NoneHeld, m.plan.Released
	ch.own.past.enqueue(m.plan.Deliveries, m.plan.Queued)
	for _, d := range m.plan.Deliveries {
		ch.kept.ways[laneOf(d)] = way{queued: m.plan.Queued}
	}
	ch.committing = false
	ch.done(m.plan.Deliveries)
	ch.route()
}

// done lets go of the oldest event. Those deliveries of it are in the work queue.
func (ch *channel) done(enqueued []*event.Delivery) {
	head := ch.kept.queue[0]
	ch.kept.queue[0] = nil
	ch.kept.queue = ch.kept.queue[1:]
	ch.own.sys.directs.routed(head, enqueued)
	ch.own.events.give(1)
	ch.own.sys.metrics.routed.Inc()
}
