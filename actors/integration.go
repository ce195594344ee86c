package actors

import (
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/actors/internal/logsync"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/peers"
)

// integration is the actor of one integration. Its Inbox decides the order of its deliveries and when they are stored
// (inbox.go). The actor adds the circuit breaker, the limits and the health. dispatch.go starts an attempt, consult.go
// asks its wedding, attempt.go makes it, verdict.go acts on the response, and probe.go checks whether the vendor is up.
//
// After a panic, the actor starts again with an empty Inbox, as it does after a takeover.
type integration struct {
	*incarnation
	child  *child
	parent *actor.PID
	id     string
	log    zerolog.Logger

	entry   *registry.Entry // nil if the integration is deleted or not known here
	deleted bool            // its deletion was seen
	conn    adapter.Connection
	connErr error              // why the vendor cannot be called: invalid settings, or a stopped account
	tenant  string             // see event.Integration.Tenant
	host    string             // see registry.Entry.Host
	account *event.Integration // the account that it shares, or nil
	limits  event.Limits

	inbox      *core.Inbox
	store      *logsync.Log
	sweep      *time.Timer // nil until the first core.ScheduleSweep
	bytes      int         // the Inbox's share of System.inMemory
	exclusive  exclusiveWorkers
	whenReady  []func() // requests that wait until the previous actor's state has been restored
	whenLooked []func() // see afterLook
	nextExpiry time.Time

	breaker    delivery.Breaker
	limiter    delivery.Limiter
	recipients *delivery.KeyedLimiter // nil if there is no limit
	permit     permit
	inFlight   int // includes the calls that are consulting or cleared
	consulting int
	cleared    []call       // waiting for a call slot, after their weddings have agreed
	queued     bool         // waiting for a call slot
	paused     *event.Pause // nil unless an admin or the vendor's response paused it; may be ahead of the registry

	pauseStored chan struct{} // closed when the last change of an automatic pause is in the registry

	quiets map[event.QuietHours]*quietHours

	probing       bool // a health probe is in progress
	probeOutdated bool // its result must be ignored
	nextProbe     time.Time
	lastProbe     *event.Probe // nil if there has been no probe since the configuration changed

	rate        delivery.SuccessRate
	state       event.State
	since       time.Time
	lastError   string
	lastErrorAt time.Time
	announcing  bool // a worker is publishing a change of state
}

func newIntegration(own *ownership, ch *child) *integration {
	sys := own.sys
	in := &integration{
		incarnation: newIncarnation(own), child: ch, id: ch.id, log: sys.log.With().Str("integration", ch.id).Logger(),
		breaker: delivery.NewBreaker(sys.cfg.Breaker), state: event.Healthy, since: sys.cfg.Now(),
		quiets: map[event.QuietHours]*quietHours{},
	}
	in.openInbox()
	return in
}

// Receive implements actor.Actor.
func (in *integration) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *actor.Started:
		in.self, in.parent = c.Self(), c.Parent()
		in.configure()
	case *actor.Stopping, *actor.Restarting:
		in.closeInbox()
		in.stopAlarm()
		in.sys.gate.Leave(in.id)
		return
	case *actor.Stopped:
		return
	case core.InboxInput:
		in.child.seen++
		in.step(m)
	case callback:
		if !in.handle(m) {
			return
		}
	case reload:
		in.configure()
		in.checkTurn()
	case command:
		in.command(m, c.Sender())
	case survey:
		in.replyHealth(m.to.add)
	case askIdle:
		if in.announce(); in.idle() {
			c.Send(in.parent, idle{child: in.child, seen: in.child.seen})
		}
	}
	in.proceed()
}

// command handles a request from an admin or a service.
func (in *integration) command(m command, sender *actor.PID) {
	respond := func(h event.Health) { in.sys.root.Send(sender, h) }
	switch m.Do {
	case doHealth:
		in.replyHealth(respond)
		if in.lastProbe == nil { // so that the next request gets a result
			in.nextProbe = in.sys.cfg.Now()
		}
	case doPendingStatus:
		in.onceReady(func() { in.sys.root.Send(sender, in.pendingStatus(m.Deliveries)) })
	case doResetBreaker:
		in.onceReady(func() {
			in.askAgain()
			in.step(core.RetryNow{})
			respond(in.health())
		})
	case doQueueAhead:
		in.step(core.Look{})
		respond(in.health())
	case doReinstate:
		in.child.suspended.Store(nil)
		respond(in.health())
	default:
		in.sys.root.Send(sender, fmt.Errorf("%w: %q", peers.ErrUnsupported, m.Do))
	}
}

// proceed does whatever can be done now. It is called after every message, so that no handler needs to know what its
// message makes possible.
func (in *integration) proceed() {
	in.step(in.conditions())
	in.dispatch()
	in.step(in.conditions()) // the Inbox reacts to what dispatch took from its lanes
	in.probe()
	if _, over := in.over(); in.inbox.Len() > 0 && in.own.valid() && !over {
		in.wakeAt(in.nextExpiry)
	}
	in.announce()
	in.observe()
	if in.own.draining.Load() && in.inFlight == 0 && in.inbox.Drained() && !in.announcing {
		in.sys.root.Send(in.parent, idle{child: in.child, seen: in.child.seen})
	}
}

// configure loads the integration's current configuration.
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
	in.host = entry.Host()
	in.forgetProbe()
	in.conn, in.connErr = entry.Callable()
	if in.connErr != nil {
		in.log.Warn().Err(in.connErr).Msg("the integration is misconfigured; its deliveries stay pending until it is fixed")
	} else {
		in.connErr = quota.AccountStopped(in.account)
	}
	in.sys.warnPlain(entry)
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

// warnPlain warns, once per revision, that an integration sends events without TLS.
func (s *System) warnPlain(entry *registry.Entry) {
	to := entry.Plain()
	if len(to) == 0 {
		return
	}
	if was, warned := s.plain.Swap(entry.Integration.ID, entry.Revision); !warned || was != entry.Revision {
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
		in.recipients = new(delivery.NewKeyedLimiter(time.Duration(limits.PerRecipient), limits.RecipientBurst))
	}
}

// resting returns why nothing may be sent even if the vendor is up, or "" if deliveries may be sent.
func (in *integration) resting() (state event.State, why string) {
	if reason := in.child.suspended.Load(); reason != nil {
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

// over reports whether the integration is deleted or disabled, so that its pending deliveries must be skipped.
func (in *integration) over() (reason string, over bool) {
	state, why := in.resting()
	return why, state == event.DisabledState
}

// idle reports whether the actor may be stopped. It may not while it has work, or while the vendor is failing.
func (in *integration) idle() bool {
	return in.inbox.Idle() && !in.failing() && !in.announcing && in.child.suspended.Load() == nil && in.breaker.State() == delivery.Closed
}

// wakeAt makes the actor proceed at the given time at the latest.
func (in *integration) wakeAt(at time.Time) { in.setAlarm(at, in.sys.cfg.Now(), func() {}) }
