package simulation

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// syncer carries out a core.Sync. Each step is a separate request, so a fault can fall between any two.
type syncer struct {
	*actor
	core.Sync
	result  core.Synced
	linedUp map[string]bool // lanes that have had a write with LineUp
	refused map[string]bool // lanes that have had a write refused
}

// do runs a step if it is needed, and then continues.
func (s *syncer) do(needed bool, apply, then func()) {
	if needed {
		s.leaseholder.request(s.process, apply, then)
	} else {
		then()
	}
}

func (s *syncer) run() {
	w := s.w
	w.note("inbox: sync", s.actor)
	s.result.Standby = !s.inbox.Ready() && w.hasDrainingActor(s.integration)
	s.do(len(s.Results) > 0, func() {
		for _, r := range s.Results {
			w.note("state: Finished -> Released", s.actor, r.Delivery)
			w.parcels[r.Delivery.ID].recorded[r.Delivery.Replay] = true
		}
	}, s.purge)
}

func (s *syncer) purge() {
	lanes, purge := slices.Clone(s.Remove), s.w.Purge && s.RemoveBelow > 0
	if purge {
		for i, lane := range lanes {
			lanes[i] = slices.DeleteFunc(slices.Clone(lane), func(position uint64) bool { return position < s.RemoveBelow })
		}
	}
	s.do(purge, func() { s.w.remove(s.integration, &s.queue, 0, s.RemoveBelow) }, func() { s.remove(lanes) })
}

// remove removes one entry at a time. It keeps the order within each lane, but not between lanes.
func (s *syncer) remove(lanes [][]uint64) {
	w := s.w
	if lanes = slices.DeleteFunc(lanes, func(lane []uint64) bool { return len(lane) == 0 }); len(lanes) == 0 {
		s.do(s.Durable, w.log.removalTail.sync, s.saveRetries)
		return
	}
	i := w.random.IntN(len(lanes))
	position := lanes[i][0]
	lanes[i] = lanes[i][1:]
	s.do(true, func() { w.remove(s.integration, &s.queue, position, position+1) }, func() { s.remove(lanes) })
}

func (s *syncer) saveRetries() {
	s.do(s.Retries != nil, func() { s.w.saveRetries(s.integration, s.Retries) }, s.look)
}

func (s *syncer) look() {
	s.do(s.Look, func() {
		s.result.Scheduled = nil
		for _, e := range s.scheduled {
			s.result.Scheduled = append(s.result.Scheduled, e.delivery.Lane())
		}
	}, s.store)
}

// store decides where the next write goes. A repeated request does not decide again.
func (s *syncer) store() {
	w, i := s.w, len(s.result.Stored)
	if i == len(s.Store) {
		s.fetch()
		return
	}
	if i == 0 {
		s.linedUp, s.refused = map[string]bool{}, map[string]bool{}
	}
	write := s.Store[i]
	d, lane := write.Delivery, write.Delivery.Lane()
	s.result.Stored = append(s.result.Stored, core.Placement{})
	if w.Calm && !w.parcels[d.ID].route.quiet {
		w.fail("%v stored %s, although its lane is never held and its vendor is healthy", s.actor, d.ID)
	}
	if s.refused[lane] || w.log.full > 0 && w.chance(0.9) {
		w.note("log: write refused", s.actor, d)
		s.refused[lane] = true
		s.store()
		return
	}
	if !write.Spill && w.chance(w.NoShare/10) {
		w.note("fault: owner's share of the queue full", s.actor, d)
		s.report(messaging.StepFailed, d, func(messaging.Effect) {
			s.do(true, func() {
				w.addDeadLetter(d)
				w.parcels[d.ID].recorded[0], s.result.Stored[i].Done = true, true
			}, s.store)
		})
		return
	}
	s.linedUp[lane] = s.linedUp[lane] || write.LineUp
	var due time.Time
	s.do(s.linedUp[lane] && !d.Critical, func() {
		if due = s.lastDue(d); d.NotBefore.After(w.clock()) {
			due = times.Later(due, d.NotBefore)
		}
	}, func() { s.write(write, due, &s.result.Stored[i]) })
}

func (s *syncer) write(write core.Write, due time.Time, p *core.Placement) {
	if write.Spill {
		s.w.note("state: spilled", s.actor, write.Delivery)
	} else {
		s.w.note("state: Received -> Stored", s.actor, write.Delivery)
	}
	s.do(true, func() {
		position := s.w.put(s.integration, writeID{s.id, write.Number}, write.Delivery, due)
		if *p = (core.Placement{Done: true, Scheduled: !due.IsZero()}); !p.Scheduled {
			p.Position = position
		}
	}, s.store)
}

func (s *syncer) fetch() {
	s.do(len(s.Fetch) > 0, func() {
		s.result.Fetched = make([]*event.Delivery, len(s.Fetch))
		for _, e := range s.queue {
			if i := slices.Index(s.Fetch, e.position); i >= 0 {
				s.w.note("inbox: fetched early", s.actor, e.delivery, "from", e.position)
				s.result.Fetched[i] = e.delivery
			}
		}
	}, s.read)
}

func (s *syncer) read() {
	s.do(s.Read, func() { s.result.Page = s.w.page(s.integration, s.After, s.Limit) }, s.scan)
}

func (s *syncer) scan() {
	w := s.w
	s.do(s.Scan, func() {
		page := w.page(s.integration, s.ScanAfter, pick(w, 2, 16, 256))
		s.result.Scan = core.Scan{More: page.More}
		for _, e := range page.Entries {
			s.result.Scan.Entries = append(s.result.Scan.Entries, core.Sight(e.Position, e.Delivery))
		}
	}, func() {
		// The result is a message, even if no step was needed.
		w.after(s.process, 0, func() {
			if s.result.Standby {
				w.note("inbox: on standby", s.actor)
				w.after(s.process, 0, s.restore)
			} else if !s.inbox.Ready() {
				s.restore()
			}
			for _, e := range s.result.Page.Entries {
				w.note("state: Stored -> Waiting", s.actor, e.Delivery, "from", e.Position)
			}
			w.note("inbox: synced", s.actor)
			s.step(s.result)
		})
	})
}

// scheduleRelease moves the integration's first scheduled delivery to the queue when it is due, and then the others.
func (o *leaseholder) scheduleRelease(in *integration) {
	w, s := o.w, &o.slots[in.index]
	if s.releasing || len(in.scheduled) == 0 {
		return
	}
	w.wake(o.routing, &s.release, in.scheduled[0].due, func() {
		if len(in.scheduled) == 0 || in.scheduled[0].due.After(w.clock()) {
			o.scheduleRelease(in)
			return
		}
		e := in.scheduled[0]
		s.releasing = true
		w.note("log: hold ended", o, e.delivery)
		o.request(o.routing, func() { w.put(in, writeID{number: e.position}, e.delivery, time.Time{}) }, func() {
			o.request(o.routing, func() { w.remove(in, &in.scheduled, e.position, e.position+1) }, func() {
				s.releasing = false
				o.scheduleRelease(in)
			})
		})
	})
}
