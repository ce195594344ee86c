package actors

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
)

// integration is the actor of one integration: it owns its lanes, breaker, limits, parked deliveries and health.
// A delivery is taken in by intake.go, started by dispatch.go, tried by attempt.go and ended by verdict.go; probe.go asks the
// vendor whether it is up.
type integration struct {
	own         *ownership
	sys         *System
	child       *child
	kept        *keptDeliveries
	id          string
	incarnation uint64
	self        *actor.PID
	log         zerolog.Logger

	entry   *registry.Entry // nil: deleted, or not known here
	deleted bool            // its deletion was seen
	conn    adapter.Connection
	connErr error              // why the vendor cannot be called: invalid settings, or a stopped account
	tenant  string             // see event.Integration.Tenant
	account *event.Integration // the account that it shares, or nil
	limits  event.Limits

	lanes      delivery.Lanes[*task]
	breaker    delivery.Breaker
	limiter    delivery.Limiter
	rest       time.Time              // the vendor wants no call before
	recipients *delivery.KeyedLimiter // nil: no limit
	permit     permit
	inFlight   int
	queued     bool         // in line for a call slot
	paused     *event.Pause // by an admin, or by an answer of which the registry may not know yet; nil: it is not

	open     bool // direct deliveries may come
	refusing bool // one was refused, so that those on their way must be, too
	looking  bool // a worker looks for what is in the work queue
	park     delivery.Park
	found    *returning // what the first look at the park found

	timer      *time.Timer
	generation uint64
	wakeTime   time.Time
	nextExpiry time.Time

	probing   bool // a worker asks the vendor whether it is there
	nextProbe time.Time
	lastProbe *event.Probe // nil: not asked since the configuration changed

	quiets map[event.QuietHours]*quietHours

	rate        delivery.SuccessRate
	state       event.State
	since       time.Time
	lastError   string
	lastErrorAt time.Time
	askers      []func(event.Health) // who wait until it is known how it was before
	telling     bool                 // a worker tells of a change of state
}

func newIntegration(own *ownership, ch *child) *integration {
	ch.delivery.incarnations++
	sys := own.sys
	return &integration{
		own: own, sys: sys, child: ch, kept: ch.delivery, id: ch.id, incarnation: ch.delivery.incarnations,
		log:     sys.log.With().Str("integration", ch.id).Logger(),
		breaker: delivery.NewBreaker(sys.cfg.Breaker), state: event.Healthy, since: sys.cfg.Now(), park: delivery.NewPark(),
		quiets: map[event.QuietHours]*quietHours{},
	}
}

// Receive implements actor.Actor.
func (in *integration) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *actor.Started:
		in.self = c.Self()
		in.kept.door.own, in.kept.door.pid = in.own, in.self
		in.start()
	case *actor.Stopping, *actor.Restarting:
		if _, ends := m.(*actor.Stopping); ends {
			in.sys.inMemory.Add(-int64(in.kept.bytes))
		}
		in.sys.directs.shut(in.id, &in.kept.door, 0)
		in.stopTimer()
		in.sys.gate.Leave(in.id)
	case *journal.Work:
		in.kept.seen++
		in.kept.newest = max(in.kept.newest, m.Seq)
		in.kept.arrived = append(in.kept.arrived, m)
		in.proceed()
	case *direct:
		in.kept.direct++
		in.let(m)
		in.proceed()
	case ahead:
		if m.incarnation == in.incarnation {
			in.looking = false
			in.sys.directs.expect(&in.kept.door, m.position)
			in.proceed()
		}
	case comingBack:
		in.comingBack(m)
	case attempted:
		in.report(m.incarnation, func() { in.attempted(m) })
	case withheld:
		in.report(m.incarnation, func() { in.withheld(m) })
	case permitted:
		in.report(m.incarnation, func() { in.permitted(m) })
	case settled:
		in.report(m.incarnation, func() { in.forget(m.task) })
	case parked:
		in.report(m.incarnation, func() { in.parked(m) })
	case unparked:
		in.report(m.incarnation, func() { in.unparked(m) })
	case probed:
		in.report(m.incarnation, func() { in.recordProbe(m) })
	case announced:
		in.report(m.incarnation, func() { in.telling = false })
	case wake:
		if m.generation == in.generation {
			in.wakeTime = time.Time{}
			in.proceed()
		}
	case reload:
		in.configure()
		in.checkTurn()
		in.proceed()
	case lookAgain:
		if in.kept.fromPark() == 0 { // else those are what was found there
			in.park.LookAgain()
			in.proceed()
		}
	case slotFree, resume:
		in.proceed()
	default:
		in.command(c, m)
	}
}

// report applies a worker's result and continues, unless the actor has restarted since it started the worker.
func (in *integration) report(incarnation uint64, apply func()) {
	if incarnation == in.incarnation {
		apply()
		in.proceed()
	}
}

// command handles requests from admins and the shard.
func (in *integration) command(c actor.Context, message any) {
	switch m := message.(type) {
	case getHealth:
		to := c.Sender()
		in.replyHealth(func(h event.Health) { in.sys.root.Send(to, h) })
		if in.lastProbe == nil { // asked for: there is an answer the next time
			in.nextProbe = in.sys.cfg.Now()
			in.probe()
		}
	case getPendingStatus:
		c.Respond(in.pendingStatus(m.Deliveries))
	case survey:
		in.replyHealth(m.to.add)
	case resetBreaker:
		in.askAgain()
		in.rest = time.Time{}
		in.lanes.Release()
		c.Respond(in.health())
		in.proceed()
	case queueAhead:
		in.lookAhead()
		c.Respond(in.health())
	case reinstate:
		in.kept.suspended.Store(nil)
		c.Respond(in.health())
		in.proceed()
	case askIdle:
		in.announce()
		if in.idle() && in.shut() {
			c.Send(c.Parent(), idle{child: in.child, seen: in.kept.seen})
		}
	}
}

// start begins, after a panic with the deliveries that were kept: calls that were in flight are made once more, with the
// same id.
func (in *integration) start() {
	in.configure()
	for _, t := range in.kept.inOrder() {
		in.lanes.Push(t.d.Lane(), t)
	}
	in.proceed()
}

// proceed does whatever can be done now. It is called after every message, so that none needs to know what it makes
// possible.
func (in *integration) proceed() {
	in.intake()
	in.pump()
	in.load()
	in.probe()
	if len(in.kept.tasks)+len(in.kept.arrived) > 0 {
		in.wakeAt(in.nextExpiry)
	}
	in.openOrShut()
	in.announce()
	in.observe()
}

// configure takes the integration's present configuration.
func (in *integration) configure() {
	entry, ok := in.sys.cfg.Registry.Lookup(in.id)
	if !ok {
		in.entry, in.conn, in.paused, in.account = nil, nil, nil, nil
		in.deleted = in.sys.cfg.Registry.Deleted(in.id)
		in.setLimits(&event.Integration{})
		return
	}
	if in.entry == entry {
		return
	}
	var before *event.Pause
	if in.entry != nil {
		before = in.entry.Integration.Paused
	}
	in.entry = entry // the registry also replaces the entry when its account changes
	in.tenant, in.account = entry.Integration.Tenant(), quota.AccountOf(in.sys.cfg.Registry, &entry.Integration)
	in.forgetProbe()
	in.conn, in.connErr = entry.Callable()
	if in.connErr != nil {
		in.log.Warn().Err(in.connErr).Msg("the integration is misconfigured; its deliveries stay pending until it is fixed")
	} else {
		in.connErr = quota.AccountStopped(in.account)
	}
	in.sys.tellPlain(entry)
	after := entry.Integration.Paused
	if own := samePause(after, in.paused) && !samePause(after, before); !own && (after != nil || in.paused != nil) {
		in.paused = after
		in.askAgain() // an admin has changed something
	}
	in.setLimits(&entry.Integration)
}

func samePause(a, b *event.Pause) bool {
	return a == b || a != nil && b != nil && a.By == b.By && a.Reason == b.Reason
}

// tellPlain logs once what leaves without TLS.
func (s *System) tellPlain(entry *registry.Entry) {
	to := entry.Plain()
	if len(to) == 0 {
		return
	}
	if was, told := s.plain.Swap(entry.Integration.ID, entry.Revision); !told || was != entry.Revision {
		s.log.Warn().Str("integration", entry.Integration.ID).Strs("to", to).Msg("events are sent without TLS and can be read in transit")
	}
}

func (in *integration) setLimits(of *event.Integration) {
	limits := of.Limits
	if vendor, err := adapter.Lookup(of.Vendor); err == nil {
		limits = limits.Or(vendor.Describe().Limits)
	}
	limits = limits.Or(event.Limits{Timeout: event.Duration(in.sys.cfg.Timeout), ParkLimit: event.Duration(in.sys.cfg.ParkLimit)})
	if limits == in.limits {
		return
	}
	in.limits = limits
	in.limiter = delivery.NewLimiter(limits.PerSecond, max(limits.Burst, 1))
	in.recipients = nil
	if limits.PerRecipient > 0 {
		recipients := delivery.NewKeyedLimiter(time.Duration(limits.PerRecipient), limits.RecipientBurst)
		in.recipients = &recipients
	}
}

// resting tells why nothing is sent at present although the vendor may be up; "" when it may be sent.
func (in *integration) resting() (state event.State, why string) {
	if reason := in.kept.suspended.Load(); reason != nil {
		return event.Suspended, *reason
	}
	switch {
	case in.entry == nil && in.deleted:
		return event.DisabledState, event.ReasonDeleted
	case in.entry == nil:
		return event.Paused, "this node cannot find the integration's configuration, and has no record of its deletion"
	case in.entry.Integration.Disabled:
		return event.DisabledState, event.ReasonDisabled
	case in.paused != nil:
		return event.Paused, in.paused.Reason
	case in.connErr != nil:
		return event.Paused, in.connErr.Error()
	}
	return "", ""
}

// over reports that the integration is no more: what waits for it is skipped, with the reason.
func (in *integration) over() (reason string, over bool) {
	switch {
	case in.kept.suspended.Load() != nil, in.entry == nil && !in.deleted:
		return "", false
	case in.entry == nil:
		return event.ReasonDeleted, true
	case in.entry.Integration.Disabled:
		return event.ReasonDisabled, true
	}
	return "", false
}

// idle reports whether the actor may be stopped: not while it has work, nor while it alone knows that the vendor fails.
func (in *integration) idle() bool {
	return !in.failing() && !in.telling && len(in.kept.tasks) == 0 && len(in.kept.arrived) == 0 && in.park.Idle() &&
		in.kept.suspended.Load() == nil && in.breaker.State() == delivery.Closed
}

// work sends out a worker that reports back to this actor.
func (in *integration) work(do func(ctx context.Context) any) bool {
	root, self := in.sys.root, in.self
	return in.own.workers.Go(func(ctx context.Context) {
		if report := do(ctx); report != nil {
			root.Send(self, report)
		}
	})
}

// wakeAt makes the actor proceed at a time, unless it will before.
func (in *integration) wakeAt(at time.Time) {
	if !in.wakeTime.IsZero() && !at.Before(in.wakeTime) {
		return
	}
	in.stopTimer()
	in.generation++
	message := wake{in.generation}
	in.wakeTime = at
	root, self := in.sys.root, in.self
	in.timer = time.AfterFunc(at.Sub(in.sys.cfg.Now()), func() { root.Send(self, message) })
}

func (in *integration) stopTimer() {
	if in.timer != nil {
		in.timer.Stop()
	}
}
