package simulation

import (
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/loadtest/checker"
)

// integration is the state of an integration that outlives its actors.
type integration struct {
	index                                int
	name                                 string
	shard                                *shard
	capacity, capacityBytes, concurrency int
	accept                               bool
	latency                              time.Duration
	quietHours                           [][2]time.Time
	paused, slow                         int    // numbers of faults in progress
	drainingActor                        *actor // the last actor that stayed behind in a handover

	queue, scheduled entries
	retries          core.Retries
	notBefore        map[string]time.Time // the retry times that must survive: by event.ResultID, or "" for all calls
}

func (in *integration) String() string { return in.name }

func (in *integration) quietUntil(d *event.Delivery, now time.Time) time.Time {
	for _, hours := range in.quietHours {
		if d.Quiet != nil && !now.Before(hours[0]) && now.Before(hours[1]) {
			return hours[1]
		}
	}
	return time.Time{}
}

// promise notes retry times that no later call may precede.
func (in *integration) promise(r *core.Retries) {
	in.notBefore[""] = times.Later(in.notBefore[""], r.Throttled)
	for key, retry := range r.Deliveries {
		in.notBefore[key] = times.Later(in.notBefore[key], retry.At)
	}
}

// actor is an integration's actor, with one Inbox.
type actor struct {
	*integration
	w           *world
	leaseholder *leaseholder
	process     *process
	id          uint64
	inbox       *core.Inbox
	calls       int
	reserved    int
	reporting   []*success
	refused     []core.Link // links whose offers arrived during the handover
	wake, idle  alarm
	asked       core.Retries // the retry times that this actor has passed to its Inbox

	cancelledSweeps int
}

func (a *actor) String() string { return fmt.Sprintf("n%d/%s#%d", a.leaseholder.node, a.name, a.id) }

// withActor calls use with the integration's actor, which it starts if necessary. It does nothing during a handover.
func (o *leaseholder) withActor(in *integration, use func(*actor)) {
	w, s := o.w, &o.slots[in.index]
	if o.closing {
		return
	}
	if s.restart > w.now {
		w.after(o.working, s.restart-w.now, func() { o.withActor(in, use) })
		return
	}
	if s.actor == nil {
		w.serial++
		a := &actor{integration: in, w: w, leaseholder: o, process: o.working.child(), id: w.serial}
		a.asked.Deliveries = map[string]core.Retry{}
		a.inbox = core.NewInbox(core.InboxConfig{
			ID: a.id, Capacity: in.capacity, CapacityBytes: in.capacityBytes, ScheduleKey: (*event.Delivery).Lane, Quiet: in.quietUntil,
			Reserve: a.reserve,
		})
		s.actor = a
		w.note("inbox: started", a)
		a.step(a.conditions())
	}
	use(s.actor)
}

func (a *actor) conditions() core.Conditions {
	running := a.paused == 0
	return core.Conditions{Lease: a.leaseholder.valid, Load: running, Accept: running && a.accept, Spare: true, Closing: a.leaseholder.closing}
}

func (a *actor) reserve(*event.Delivery) (release func(used bool), ok bool) {
	if a.w.chance(a.w.NoShare) {
		a.w.note("fault: reservation refused", a)
		return nil, false
	}
	a.reserved++
	return func(bool) { a.reserved-- }, true
}

func (a *actor) stop() {
	a.process.stopped, a.leaseholder.slots[a.index].actor = true, nil
	if a.inbox.Discard(); a.reserved != 0 {
		a.w.fail("%v stopped with %d reservations", a, a.reserved)
	}
	for _, link := range a.refused {
		a.leaseholder.refuse(a.integration, link)
	}
}

// retire stops a drained actor. Its successor must know all retry times.
func (a *actor) retire() {
	a.promise(&a.asked)
	a.stop()
}

func (a *actor) step(input core.InboxInput) {
	a.apply(input)
	a.dispatch()
}

func (a *actor) apply(input core.InboxInput) {
	w := a.w
	for _, effect := range a.inbox.Step(input, w.clock()) {
		switch e := effect.(type) {
		case core.Reply:
			w.reply(a.integration, e.Link, e)
		case core.Sync:
			(&syncer{actor: a, Sync: e}).run()
		case core.Decline:
			a.report(messaging.StepDeclined, e.Delivery, func(messaging.Effect) {})
		case core.ScheduleSweep:
			cancelled := a.cancelledSweeps
			w.after(a.process, core.SweepEvery, func() {
				if cancelled == a.cancelledSweeps {
					a.step(core.Sweep{Behind: w.chance(nodeBehind)})
				}
			})
		case core.CancelSweep:
			a.cancelledSweeps++
		default:
			w.fail("the Inbox of %v returned the unexpected effect %#v", a, e)
		}
	}
}

// dispatch starts the calls that are due, and sets the actor's timers.
func (a *actor) dispatch() {
	w, now := a.w, a.w.clock()
	if a.leaseholder.valid && !a.leaseholder.closing && a.paused == 0 {
		before, expired := a.inbox.Len(), 0
		if w.Expiry > 0 {
			for _, t := range a.inbox.Expire(a.expired) {
				expired++
				w.note("state: Waiting -> Ending", a, t.Delivery)
				a.deadLetter(t)
			}
		}
		for _, t := range a.inbox.Refused() {
			a.apply(core.RequestTrial{Task: t, Again: t.Retry.Made%2 == 0})
		}
		for a.calls < a.concurrency {
			t := a.inbox.Next(now)
			if t == nil {
				break
			}
			if a.checkUnheld(t, now); !a.awaitReport(t) {
				a.call(t)
			}
		}
		if duplicates := before - expired - a.inbox.Len(); duplicates > 0 {
			w.result.Counts["state: Waiting -> Finished (duplicate)"] += duplicates
		}
		a.apply(a.conditions()) // a Step must follow Expire and Next
		if at, ok := a.inbox.Wake(now); ok && a.calls < a.concurrency {
			w.wake(a.process, &a.wake, at, a.dispatch)
		}
	}
	a.checkHolds(now)
	if a.leaseholder.closing && a.calls == 0 && a.inbox.Drained() {
		a.retire()
	} else if !a.idle.set && a.inbox.Idle() {
		w.wake(a.process, &a.idle, now.Add(w.upTo(w.Idle)), func() {
			if a.inbox.Idle() {
				w.note("inbox: passivated", a)
				a.retire()
			}
		})
	}
}

func (a *actor) expired(t *core.Task) bool {
	return a.w.Expiry > 0 && t.Delivery.Replay == 0 && a.w.clock().Sub(t.Delivery.AcceptedAt) > a.w.Expiry
}

// call makes an attempt, unless the delivery is superseded.
func (a *actor) call(t *core.Task) {
	w, d := a.w, t.Delivery
	w.note("state: Waiting -> Sending", a, d)
	a.checkDue(d)
	a.calls++
	if len(d.Contents) == 0 {
		a.exchange(t)
		return
	}
	switch a.inbox.TakeGrant(t) {
	case core.ValidGrant:
		w.note("wedding: grant used", a, d)
		w.checkGrant(d)
		a.exchange(t)
	case core.StaleGrant:
		a.report(messaging.StepDeclined, d, func(messaging.Effect) { a.askWedding(t) })
	case core.NoGrant:
		a.askWedding(t)
	}
}

// askWedding asks a task's wedding before the attempt.
func (a *actor) askWedding(t *core.Task) {
	w, d := a.w, t.Delivery
	a.report(messaging.StepBegin, d, func(effect messaging.Effect) {
		switch {
		case effect.Superseded:
			a.calls--
			w.parcels[d.ID].skipped = true
			a.finish("state: Sending -> Finished (superseded)", t, false)
		case !a.leaseholder.valid:
			a.report(messaging.StepRefused, d, func(messaging.Effect) {
				a.calls--
				a.step(core.Postpone{Task: t})
			})
		default:
			a.exchange(t)
		}
	})
}

// noResponse is the step of a call whose outcome is unknown. It is not reported.
const noResponse messaging.Step = ""

// exchange calls the vendor, and reports its response to the delivery's wedding.
func (a *actor) exchange(t *core.Task) {
	w, d := a.w, t.Delivery
	latency := a.latency
	if a.slow > 0 {
		latency = 1500 * ms
	}
	respond := func(step messaging.Step, handle func()) {
		w.after(a.process, w.upTo(latency), func() {
			a.report(step, d, func(messaging.Effect) {
				a.calls--
				handle()
			})
		})
	}
	rejected := a.expired(t) || d.Replay == 0 && w.parcels[d.ID].rejected
	a.leaseholder.launch(a.process, w.upTo(latency), func() {
		switch {
		case rejected && w.Trials && t.Retry.Refusal.Times < refusalRetries:
			respond(messaging.StepRefused, func() { a.retryRefused(t) })
		case rejected:
			respond(messaging.StepRefused, func() {
				w.note("state: Sending -> Ending", a, d)
				a.deadLetter(t)
				a.step(core.Reject{Task: t})
			})
		case w.chance(w.Failure):
			w.note("fault: vendor failed", a, d)
			respond(messaging.StepRefused, func() { a.postpone(t) })
		case w.chance(w.RetryAfter):
			w.note("fault: vendor sent Retry-After", a, d)
			respond(messaging.StepRefused, func() {
				until := instant(w.now + w.upTo(2*time.Second))
				a.asked.Throttled = times.Later(a.asked.Throttled, until)
				a.apply(core.Throttle{Until: until})
				a.step(core.Postpone{Task: t})
			})
		case w.chance(w.LostReceipt):
			w.receive(a, d)
			w.disrupt("fault: response of the vendor lost", a, d)
			respond(noResponse, func() { a.postpone(t) })
		case len(d.Contents) > 0 && w.chance(w.LostReceipt):
			w.disrupt("fault: call timed out", a, d)
			respond(noResponse, func() { a.postpone(t) })
		default:
			w.receive(a, d)
			w.after(a.process, w.upTo(latency), func() { a.succeed(t) })
		}
	})
}

// checkDue reports a call that starts too early.
func (a *actor) checkDue(d *event.Delivery) {
	now, key := a.w.clock(), event.ResultID(d.ID, d.Replay)
	if until := times.Later(d.NotBefore, a.quietUntil(d, now)); until.After(now) {
		a.w.fail("%v sent %s, which is held until %s", a, d.ID, describe(until))
	}
	limits := []time.Time{a.notBefore[""], a.asked.Throttled}
	if mayBeHurried := a.w.Trials && (a.w.parcels[d.ID].rejected || a.w.Expiry > 0); !mayBeHurried {
		limits = append(limits, a.notBefore[key], a.asked.Deliveries[key].At)
	}
	for _, until := range limits {
		if until.After(now) {
			a.w.fail("%v sent %s before its retry time %s", a, d.ID, describe(until))
		}
	}
}

func (a *actor) postpone(t *core.Task) {
	w, d := a.w, t.Delivery
	until := instant(w.now + w.upTo(pick(w, 20*ms, 20*ms, 20*ms, 1500*ms)))
	w.note("state: Sending -> Waiting", a, d, "until", until)
	a.asked.Deliveries[event.ResultID(d.ID, d.Replay)] = core.Retry{At: until}
	a.step(core.Postpone{Task: t, Until: until, Failed: true})
}

// refusalRetries is the number of retries of a rejected delivery, if the scenario has trials.
const refusalRetries = 3

func (a *actor) retryRefused(t *core.Task) {
	w := a.w
	w.note("fault: vendor refused", a, t.Delivery)
	t.Retry.Refusal.Times++
	t.Retry.Refusal.Permanent = true
	if t.OnTrial() {
		a.step(core.Postpone{Task: t, Failed: true})
		return
	}
	a.apply(core.Postpone{Task: t, Until: instant(w.now + w.upTo(1500*ms)), Failed: true})
	a.step(core.Yield{Task: t})
}

// pass dead-letters the tasks that a delivered task has passed.
func (a *actor) pass(t *core.Task) {
	for _, passed := range a.inbox.Pass(t, func(*core.Task) bool { return false }) {
		a.w.note("state: Waiting -> Ending (passed)", a, passed.Delivery)
		if !passed.Retry.Refusal.Permanent {
			a.w.fail("%v gave up %s, which was not refused", a, passed.Delivery.ID)
		}
		a.deadLetter(passed)
	}
}

func (a *actor) deadLetter(t *core.Task) {
	a.report(messaging.StepFailed, t.Delivery, func(messaging.Effect) {
		a.leaseholder.request(a.process, func() { a.w.addDeadLetter(t.Delivery) }, func() { a.finish("state: Ending -> Finished", t, false) })
	})
}

func (a *actor) finish(transition string, t *core.Task, unsaved bool) {
	a.w.note(transition, a, t.Delivery)
	a.step(core.Finish{Task: t, Result: core.Result{Delivery: t.Delivery, Record: &event.DeliveryRecord{}}, Unsaved: unsaved})
}

// receive notes that the vendor has accepted a delivery. A replay is out of order by design, so it has no receipt.
func (w *world) receive(from *actor, d *event.Delivery) {
	w.note("vendor: accepted", from, d)
	if w.overwrite(d); d.Replay > 0 {
		return
	}
	p := w.parcels[d.ID]
	if !p.arrived && !p.event.critical {
		w.checkNotAhead(p)
	}
	p.arrived = true
	w.receipts = append(w.receipts, p.receipt(w.clock()))
}

func (p *parcel) receipt(at time.Time) checker.Receipt {
	return checker.Receipt{Integration: p.destination(), Channel: p.event.channel.name, EventID: p.event.id, DeliveryID: p.id, At: at}
}
