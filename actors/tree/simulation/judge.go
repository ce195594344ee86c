package simulation

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/checker"
)

// destination names a parcel's lane for the checker. Critical deliveries may pass scheduled ones, so in a lane that can be
// scheduled they are ordered only among themselves.
func (p *parcel) destination() string {
	if p.event.critical && p.route.quiet {
		return p.route.name + " (critical)"
	}
	return p.route.name
}

// checkNotAhead reports an ordinary delivery that passes an earlier critical one, which destination hides from the
// checker.
func (w *world) checkNotAhead(p *parcel) {
	for q := p.previous; q != nil && q.event.critical; q = q.previous {
		expired := w.Expiry > 0 && w.clock().Sub(q.event.accepted) > w.Expiry
		pending := !q.arrived && !q.dead && !q.skipped && (!q.rejected || !w.Trials)
		if pending && !q.event.lost && !expired {
			w.fail("%s arrived before the critical %s", p.id, q.id)
		}
	}
}

// judge checks a run that has settled.
func (w *world) judge() {
	if len(w.result.Findings) > 0 {
		return
	}
	if !w.disrupted {
		w.note("run: no duplicates allowed", nil)
	}
	w.result.Findings = checker.Check(w.history()).Findings
	w.checkRecords()
	w.checkDrained()
	w.checkConverged()
}

// checkSkip reports a skipped delivery that has a value of which its recipient has seen no equal or newer one.
func (w *world) checkSkip(d *event.Delivery) {
	p, c := w.parcels[d.ID], d.Contents[0]
	for _, f := range c.Facts {
		seen := w.seen[holding{p.route.name, c.Wedding, f.Name}]
		replaces := func(got event.Fact) bool { return got.Value == f.Value || got.Stamp.After(f.Stamp) }
		if c.Keep || !slices.ContainsFunc(seen, replaces) {
			w.fail("%s was skipped, but nothing has replaced its %s", d.ID, f.Name)
		}
	}
	for _, f := range c.Facts { // the skip stands for a value that it restates
		at := holding{p.route.name, c.Wedding, f.Name}
		w.seen[at] = append(w.seen[at], f)
	}
}

// checkGrant reports an attempt under a grant that its wedding does not count as begun.
func (w *world) checkGrant(d *event.Delivery) {
	p := w.parcels[d.ID]
	isOpen := func(entry *tracking.Pending) bool { return entry.Open && entry.Stamp.Seq == d.EventSeq }
	if !slices.ContainsFunc(p.event.tale.keeper.record.Recipients.Peek(p.route.address()).Pending, isOpen) {
		w.fail("%s was sent under a grant that has ended", d.ID)
	}
}

// checkConverged requires each recipient to hold the newest value that it was due. A dead letter was not due, but may
// have arrived. No correction may still be waiting for a delivery.
func (w *world) checkConverged() {
	newest := map[holding]event.Fact{}
	var order []holding
	for _, ev := range w.log.events {
		for _, p := range ev.parcels {
			if ev.tale == nil || p.dead && !p.replayed {
				continue
			}
			for _, f := range ev.tale.statement.Facts {
				at := holding{p.route.name, ev.tale.keeper.record.ID, f.Name}
				if order = append(order, at); f.Stamp.After(newest[at].Stamp) {
					newest[at] = f
				}
			}
		}
	}
	for _, at := range order {
		due, ok := newest[at]
		allowed := func(f event.Fact) bool { return f.Value == w.arrived[at].Value && !due.Stamp.After(f.Stamp) }
		if ok && !allowed(due) && !slices.ContainsFunc(w.seen[at], allowed) {
			w.fail("%s ends with a stale %s of %s: %q instead of %q from seq %d", at.recipient, at.fact, at.wedding, w.arrived[at].Value, due.Value, due.Stamp.Seq)
		}
		delete(newest, at)
	}
	for _, k := range w.keepers {
		for _, r := range k.record.Recipients {
			if slices.ContainsFunc(r.Pending, func(p *tracking.Pending) bool { return !p.Unexpected }) {
				w.fail("%s still expects a delivery to %s%s", k.record.ID, r.Integration, r.To)
			}
		}
	}
}

// history returns the run in the checker's terms. It uses the events' numbers as sequences, because a power cut makes
// the log use sequences again. The deliveries of lost and superseded events are excused in the same way as dead letters.
func (w *world) history() *checker.History {
	h := &checker.History{Receipts: w.receipts}
	for _, ev := range w.published {
		at := ev.at.Add(time.Duration(ev.number)) // the publishes must not overlap
		op := checker.Op{Channel: ev.channel.name, ID: ev.id, Outcome: checker.Accepted, Seq: ev.number, Start: at, End: at}
		for _, p := range ev.parcels {
			op.To = append(op.To, p.destination())
			if p.dead || p.skipped || ev.lost {
				h.Dead = append(h.Dead, p.receipt(time.Time{}))
			}
		}
		h.Ops = append(h.Ops, op)
	}
	if w.disrupted {
		h.Faults = []checker.Window{{From: instant(0), To: w.clock()}}
	}
	return h
}

func (w *world) checkRecords() {
	for _, ev := range w.log.events {
		for _, p := range ev.parcels {
			if !p.recorded[0] || p.replayed && !p.recorded[1] {
				w.fail("%s or its replay has no record", p.id)
			}
		}
	}
}

func (w *world) checkDrained() {
	for _, in := range w.integrations {
		if len(in.queue)+len(in.scheduled) > 0 {
			w.fail("%v still has %d queued and %d held deliveries", in, len(in.queue), len(in.scheduled))
		}
	}
	for _, ev := range w.log.events {
		if s := ev.channel.shard; ev.seq >= s.offset.Next || slices.Contains(s.offset.Open, ev.seq) {
			w.fail("the mark of %v does not count %s as routed", s, ev.id)
		}
	}
	for _, s := range w.shards {
		if len(s.offset.Settled) > 0 {
			w.fail("the mark of %v still lists settled deliveries: %v", s, s.offset.Settled)
		}
		for _, slot := range s.holder.slots {
			if slot.actor != nil {
				w.fail("%v never became idle", slot.actor)
			}
		}
	}
}
