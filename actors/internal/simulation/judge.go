package simulation

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

// destination names a parcel's lane for the checker. Critical deliveries may pass held ones, so in a lane that can be
// held they are ordered only among themselves.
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
		if !q.arrived && !q.dead && !q.event.lost && !expired {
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
}

// history returns the run in the checker's terms. It uses the events' numbers as sequences, because a power cut makes
// the log use sequences again. The deliveries of lost events are excused in the same way as dead letters.
func (w *world) history() *checker.History {
	h := &checker.History{Receipts: w.receipts}
	for _, ev := range w.published {
		at := ev.at.Add(time.Duration(ev.number)) // the publishes must not overlap
		op := checker.Op{Channel: ev.channel.name, ID: ev.id, Outcome: checker.Accepted, Seq: ev.number, Start: at, End: at}
		for _, p := range ev.parcels {
			op.To = append(op.To, p.destination())
			if p.dead || ev.lost {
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
		if len(in.queue)+len(in.held) > 0 {
			w.fail("%v still has %d queued and %d held deliveries", in, len(in.queue), len(in.held))
		}
	}
	for _, ev := range w.log.events {
		if s := ev.channel.shard; ev.seq >= s.mark.Next || slices.Contains(s.mark.Open, ev.seq) {
			w.fail("the mark of %v does not count %s as routed", s, ev.id)
		}
	}
	for _, s := range w.shards {
		if len(s.mark.Settled) > 0 {
			w.fail("the mark of %v still lists settled deliveries: %v", s, s.mark.Settled)
		}
		for _, slot := range s.holder.slots {
			if slot.actor != nil {
				w.fail("%v never became idle", slot.actor)
			}
		}
	}
}
