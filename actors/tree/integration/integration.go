package integration

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/delivery/latency"
	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/pipeline/circuits"
	"github.com/wedsync/wedsync/actors/pipeline/logsync"
	"github.com/wedsync/wedsync/actors/planning/records"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/cluster/clock"
)

// Factory is like tree.Factory. The actor calls reply to send a reply to the shard that made an offer.
type Factory func(own *tree.Leasehold, child *tree.Child, reply func(core.Reply)) actor.Producer

// New returns the factory for a node's integration actors.
func New(cfg Config) Factory {
	node := new(nodeState)
	return func(own *tree.Leasehold, child *tree.Child, reply func(core.Reply)) actor.Producer {
		var previous *sync.WaitGroup // the workers that the next incarnation must wait for
		return func() actor.Actor {
			in := &integration{Incarnation: tree.NewIncarnation(own), cfg: &cfg, node: node, child: child, reply: reply}
			in.init(previous)
			previous = in.exclusive.running
			return in
		}
	}
}

// nodeState is the state that the integration actors of a node share.
type nodeState struct {
	inMemory atomic.Int64 // bytes of the deliveries in memory
	plain    sync.Map     // by integration ID, the revision for which the missing-TLS warning was logged
	writers  writers
}

type integration struct {
	*tree.Incarnation
	cfg   *Config
	node  *nodeState
	child *tree.Child
	reply func(core.Reply)
	id    string
	log   zerolog.Logger

	entry   *registry.Entry // nil if the integration is deleted or not known here
	conn    contract.Connection
	connErr error              // why the settings are invalid
	tenant  string             // see event.Integration.Tenant
	host    string             // see registry.Entry.Host
	mailbox string             // see registry.Entry.MailAccount
	account *event.Integration // the account that it shares, or nil
	limits  event.Limits

	inbox          *core.Inbox
	store          *logsync.Log
	sweep          clock.Timer // nil until the first core.ScheduleSweep
	bytes          int         // the Inbox's share of nodeState.inMemory
	exclusive      exclusiveWorkers
	tickets        []*admission.Ticket // of the workers that wait for their turn
	promoted       turns.Rank          // the lowest rank that those tickets may have
	whenReady      []func()            // requests that wait until the previous actor's state has been restored
	whenLooked     []func()            // see afterLook
	nextExpiry     time.Time
	erasureVersion uint64 // as of the last skipErased

	breaker        delivery.Breaker
	suspect        suspect
	flakyUntil     time.Time // see flakyFor
	blockage       blockage
	diagnosing     int // failed calls that wait for the check of their host
	limiter        delivery.Limiter
	recipients     *delivery.KeyedLimiter // nil if there is no limit
	permit         permit
	ratePlace      *quota.RatePlace // see rateline.go
	inFlight       int              // includes the calls that are asking their weddings or cleared
	askingWeddings int
	turns          turns.Turns  // of the cleared calls
	cleared        []call       // waiting for a call slot, after their weddings have agreed
	queued         bool         // waiting for a call slot
	paused         *event.Pause // nil unless an admin or the vendor's response paused it; may be ahead of the registry

	shared circuits.Account // its breaker sees each result first, and keeps the failures that belong to the account

	accountRefusing bool            // when makeWay last checked; see circuit.State.Refusing
	throttled       recipientLimits // see throttle.go
	refusedWeddings []string        // since the last success; see record.go
	lastPending     int             // the inbox's length at the last dispatch

	sendLocks  []*sendLock         // see sendlock.go
	lastWrites *records.LastWrites // of conn
	released   time.Time           // the deliveries that were scheduled up to this time have been read from the log

	pauseStored chan struct{} // closed when the last change of an automatic pause is in the registry

	excuses latency.Excuses
	probes  probes

	rate        delivery.SuccessRate
	bottleneck  bottleneck
	observed    observer.Calls // what the observer has
	state       event.State
	since       time.Time
	lastError   string
	lastErrorAt time.Time
	recovered   bool // no attempt has failed since the breaker closed or it was announced as healthy
	announcing  bool // a worker is publishing a change of state
}

// init gives a new incarnation its state. previous is nil for the first one.
func (in *integration) init(previous *sync.WaitGroup) {
	in.id = in.child.ID
	in.log = in.Runtime.Log.With().Str("integration", in.id).Logger()
	in.breaker = delivery.NewBreaker(in.cfg.Breaker)
	in.state = event.Healthy
	in.since = in.cfg.Now()
	in.openInbox(previous)
}

// Receive implements actor.Actor.
func (in *integration) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *actor.Started:
		in.Begin(c)
		in.configure()
	case *actor.Stopping, *actor.Restarting:
		in.closeInbox()
		in.withdrawWait()
		in.StopAlarm()
		in.leaveLine()
		in.leaveRateLine()
		return
	case *actor.Stopped:
		return
	case core.InboxInput:
		in.child.Seen++
		in.step(m)
	case tree.Callback:
		if !in.Run(m) {
			return
		}
	case Reload:
		in.configure()
		in.checkReservation()
	case Command:
		in.command(m, c.Sender())
	case Survey:
		in.replyHealth(m.To.add)
	case tree.AskIdle:
		in.announce(in.holds())
		if in.idle() {
			c.Send(in.Parent, in.child.Idle())
		}
	}
	in.proceed()
}

// command handles a request from an admin or a service.
func (in *integration) command(m Command, sender *actor.PID) {
	respond := func(h event.Health) { in.Runtime.Send(sender, h) }
	switch m := m.(type) {
	case GetHealth:
		in.replyHealth(respond)
		if in.probes.last == nil { // so that the next request gets a result
			in.probes.next = in.cfg.Now()
		}
	case GetPending:
		in.onceReady(func() { in.Runtime.Send(sender, in.pendingStatus(m.Deliveries)) })
	case GiveUp:
		in.onceReady(func() { in.Runtime.Send(sender, in.abandon(m.Delivery)) })
	case ResetBreaker:
		in.onceReady(func() {
			in.askAgain()
			in.step(core.RetryNow{})
			respond(in.health())
		})
	case ReadQueue:
		in.step(core.Look{})
		respond(in.health())
	case Reinstate:
		in.child.Suspended.Store(nil)
		respond(in.health())
	}
}

// proceed does whatever can be done now. It is called after every message, so that no handler needs to know what its
// message makes possible.
func (in *integration) proceed() {
	holds := in.holds()
	in.step(in.conditions(holds))
	in.dispatch(holds)
	holds = in.holds()
	in.step(in.conditions(holds)) // the Inbox reacts to what dispatch took from its lanes
	in.promoteTickets()
	in.probe(holds)
	if _, ended := holds.Ended(); in.inbox.Len() > 0 && in.Own.MayCall() && !ended {
		in.PollAt(in.nextExpiry, in.cfg.Now())
	}
	in.reportWait(holds)
	in.announce(holds)
	in.observe(holds)
	switch {
	case !in.Own.Draining():
	case in.drained():
		in.Runtime.Send(in.Parent, in.child.Idle())
	case in.inFlight > 0 && in.inbox.Acknowledged():
		in.Runtime.Send(in.Parent, tree.Calling{Child: in.child, Seen: in.child.Seen})
	}
}

// drained reports whether the log has all that the actor's successor needs.
func (in *integration) drained() bool {
	return in.inFlight == 0 && in.inbox.Drained() && !in.announcing
}

// idle reports whether the actor may be stopped. It may not while it has work, or while the vendor is failing.
func (in *integration) idle() bool {
	if !in.inbox.Idle() || in.announcing {
		return false
	}
	vendorWorks := !in.failing() && in.breaker.State() == delivery.Closed
	if in.shared.ID == in.id && in.shared.State().Open() { // it has to announce the end of its account's outage
		return false
	}
	return vendorWorks && in.child.Suspended.Load() == nil
}

// wakeAt makes the actor proceed at the given time at the latest.
func (in *integration) wakeAt(at time.Time) { in.WakeAt(at, in.cfg.Now()) }
