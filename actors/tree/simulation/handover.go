package simulation

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/delivery/core"
)

// handOver gives up the shard gracefully.
func (o *leaseholder) handOver() {
	o.w.note("fault: handover", o)
	o.closing, o.routing.stopped = true, true
	o.step(core.Close{})
	for _, s := range o.slots {
		if a := s.actor; a != nil {
			a.step(a.conditions())
		}
	}
	o.awaitDrained()
}

// refuse turns an offer away during a handover, once the integration has acknowledged all that it can.
func (o *leaseholder) refuse(in *integration, link core.Link) {
	if a := o.slots[in.index].actor; a == nil || a.inbox.Acknowledged() {
		o.w.note("link: refused", o, in)
		o.w.reply(in, link, core.Absent{Link: link})
	} else if !slices.Contains(a.refused, link) {
		a.refused = append(a.refused, link)
	}
}

func (o *leaseholder) awaitDrained() {
	w := o.w
	if o.offers.Pending() > 0 || slices.ContainsFunc(o.slots, o.waitsFor) {
		w.after(o.working, w.upTo(100*ms), o.awaitDrained)
		return
	}
	for _, s := range o.slots {
		if a := s.actor; a != nil {
			w.note("inbox: stays for its calls", a)
			a.drainingActor, a.process.parent = a, o.process
			o.moved, o.shard.busy = true, o.writing
		}
	}
	o.working.stopped = true
	o.save(func() {
		w.note("shard: handed over", o)
		o.process.stopped = !o.moved
		if o.shard.holder == o {
			w.acquire(o.shard)
		}
	})
}

// waitsFor reports whether a handover must wait for an integration. It does not wait for calls.
func (o *leaseholder) waitsFor(s slot) bool {
	if s.actor == nil {
		return false
	}
	mayStay := o.valid && s.actor.calls > 0 && s.actor.inbox.Acknowledged()
	return !mayStay
}

// hasDrainingActor reports whether an actor of an earlier leaseholder still has the lease for its calls.
func (w *world) hasDrainingActor(in *integration) bool {
	a := in.drainingActor
	return a != nil && (a.process.alive() || w.now <= a.leaseholder.busy)
}

// restore gives the Inbox the retry state, once no draining actor can change it.
func (a *actor) restore() {
	if a.w.hasDrainingActor(a.integration) {
		a.w.after(a.process, a.w.upTo(100*ms), a.restore)
		return
	}
	a.step(core.Restore{Retries: core.Retries{Throttled: a.retries.Throttled, Deliveries: maps.Clone(a.retries.Deliveries)}})
}
