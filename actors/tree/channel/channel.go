package channel

import (
	"context"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/pipeline/router"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// New returns the factory for a node's channel actors.
func New(r *router.Router, window *admission.Window) tree.Factory {
	return func(own *tree.Leasehold, child *tree.Child) actor.Producer {
		kept := new(backlog)
		return func() actor.Actor {
			return &channel{Incarnation: tree.NewIncarnation(own), backlog: kept, router: r, window: window, child: child}
		}
	}
}

type channel struct {
	*tree.Incarnation
	*backlog
	router *router.Router
	window *admission.Window
	child  *tree.Child
	busy   bool // the oldest event is waiting for a worker, or for another channel
}

// backlog is the state that outlives the actor's restarts.
type backlog struct {
	events []unrouted // oldest first
	entrance
}

// unrouted is an event in a channel's actor.
type unrouted struct {
	*shards.RoutedEvent
	change  *router.Change // nil if it is routed alone
	offered bool           // Offers has its deliveries
	indexed bool           // this node has the current index entry of its wedding
}

// handled reports whether a delivery was settled before a takeover, or offered before the actor restarted.
func (u unrouted) handled(d *event.Delivery) bool { return u.offered || u.Ended(d.ID) }

// Receive implements actor.Actor.
func (ch *channel) Receive(c actor.Context) {
	asked := false
	switch m := c.Message().(type) {
	case *actor.Started:
		ch.Begin(c)
	case *actor.Stopping:
		ch.cancelTicket()
		return
	case Route:
		ch.child.Seen++
		ch.events = append(ch.events, unrouted{RoutedEvent: m.Event, change: ch.router.ChangeOf(m.Event)})
	case tree.Callback:
		ch.Run(m)
	case tree.AskIdle:
		asked = true
	case tree.Resume, tree.Drain:
	default:
		return
	}
	for len(ch.events) > 0 && ch.mayRoute() && ch.admitted() {
		ch.route()
	}
	idle := asked && len(ch.events) == 0
	drained := ch.Own.Draining() && !ch.busy
	if idle || drained {
		c.Send(ch.Parent, ch.child.Idle())
	}
}

// mayRoute reports whether the actor may start routing its oldest event.
func (ch *channel) mayRoute() bool { return !ch.busy && !ch.Own.Draining() && ch.Own.MayAct() }

// route starts routing the oldest event.
func (ch *channel) route() {
	head := ch.events[0]
	if head.change != nil {
		ch.routeCopy()
		return
	}
	if ch.awaitIndex(head.Event) {
		return
	}
	res := ch.router.Route(head.Event)
	res.LeaveOut(head.handled)
	if !res.NeedsMerge() {
		ch.schedule(res)
		return
	}
	ch.persist(ch.merge(res), func() { ch.schedule(res) })
}

// awaitIndex starts to wait for the index of weddings if a copy of the oldest event needs it, and reports whether it did.
func (ch *channel) awaitIndex(copies ...*event.Event) bool {
	if ch.events[0].indexed || !slices.ContainsFunc(copies, ch.router.NeedsIndex) {
		return false
	}
	ch.persist(ch.router.AwaitIndex, func() { ch.events[0].indexed = true })
	return true
}

// merge returns the step that merges results into their wedding.
func (ch *channel) merge(results ...*router.Result) func(context.Context) error {
	for _, res := range results {
		res.Queued = ch.queued
	}
	return func(ctx context.Context) error {
		if results[0].Queued { // a handover waits for this step
			ctx = keeper.Unhurried(ctx, ch.Own.UntilDrain().Done())
		}
		return ch.router.Merge(ctx, results...)
	}
}

// schedule decides when the deliveries of the oldest event are due, and then offers them.
func (ch *channel) schedule(res *router.Result) {
	res.SkipUnaffected()
	if !res.Schedule() {
		ch.offer(res)
		return
	}
	ch.persist(res.Prepare, func() { ch.offer(res) })
}

// offer gives the deliveries of the oldest event to the Offers, and stores the rest of the result.
func (ch *channel) offer(res *router.Result) {
	route := core.Route{Seq: res.Event.Seq, Deliveries: res.Deliveries, Granted: res.Granted()}
	ch.ticket.Resize(res.Size())
	res.Deliveries = nil
	ch.events[0].offered = true
	route.More = !res.Empty()
	ch.Runtime.Send(ch.Parent, Routed{Route: route, Ticket: ch.ticket})
	if !route.More {
		ch.next(res)
		return
	}
	ch.persist(res.Commit, func() {
		res.CountFinished()
		ch.Runtime.Send(ch.Parent, Routed{Route: core.Route{Seq: res.Event.Seq}, Ticket: ch.ticket})
		ch.next(res)
	})
}

// persist runs a step in a worker until it succeeds, and then continues in the actor. If the shard is lost first, its
// next leaseholder routes the event.
func (ch *channel) persist(step func(context.Context) error, then func()) {
	ch.busy = true
	ch.Work(func(ctx context.Context) func() {
		if ch.Own.Persist(ctx, "routing an event", step) != nil {
			return nil
		}
		return func() {
			ch.busy = false
			then()
		}
	})
}

func (ch *channel) next(res *router.Result) {
	res.Close()
	ch.ticket = nil
	ch.events[0] = unrouted{}
	ch.events = ch.events[1:]
}
