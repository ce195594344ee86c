package simulation

import (
	"math"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
)

// scheduleFaults enables some kinds of faults, and schedules them. Every fault ends, so the run must settle.
func (w *world) scheduleFaults() {
	if w.Calm {
		return
	}
	kinds := []func(*shard){w.handOver, w.fillQueue, w.pause, w.slowDown, w.replay}
	if w.Loss+w.Reorder+w.LostReceipt > 0 || w.chance(0.5) { // the other runs must have no duplicates
		kinds = append(kinds, w.kill, w.crashActor, w.lapse, w.loseLease, w.cutPower)
	}
	w.ambushes = map[int][]func(*shard){}
	span := int64(w.Duration) * pick[int64](w, 1, 2, 4)
	w.after(nil, time.Duration(span), func() { w.Loss, w.Reorder = 0, 0 })
	for _, fault := range kinds {
		for range pick(w, 0, 0, 0, 1, 3, 8) {
			if w.chance(0.5) {
				w.after(nil, time.Duration(w.random.Int64N(span)), func() { fault(pick(w, w.shards...)) })
			} else {
				at := w.random.IntN(pick(w, 100, 1000))
				w.ambushes[at] = append(w.ambushes[at], fault)
			}
		}
	}
}

// ambush starts the faults that wait for a certain call or write. They hit a shard at work, which faults at random
// times often miss.
func (w *world) ambush(s *shard) {
	for _, fault := range w.ambushes[w.effects] {
		w.after(nil, w.upTo(pick(w, 0, 4*w.Log+4*w.Network)), func() { fault(s) })
	}
	w.effects++
}

// outage returns the length of a fault.
func (w *world) outage() time.Duration { return w.upTo(pick(w, 100*ms, 2*time.Second)) }

func (w *world) handOver(target *shard) {
	if o := target.holder; o != nil && o.offers != nil && !o.closing {
		o.handOver()
	}
}

func (w *world) kill(target *shard) {
	o := target.holder
	if o == nil {
		return
	}
	w.disrupt("fault: kill", o)
	w.nodes[o.node].stopped = true
	w.after(w.power, w.outage(), func() { w.nodes[o.node] = w.power.child() })
	for _, s := range w.shards {
		if s.holder != nil && s.holder.node == o.node {
			w.acquire(s)
		}
	}
}

// crashActor simulates a panic. The successor starts when the actor's calls and writes have ended.
func (w *world) crashActor(target *shard) {
	o, in := target.holder, pick(w, w.integrations...)
	if o == nil || o.slots[in.index].actor == nil {
		return
	}
	s := &o.slots[in.index]
	w.disrupt("fault: panic", s.actor)
	s.actor.stop()
	s.restart = max(w.now, target.busy) + w.upTo(50*ms)
	o.withActor(in, func(*actor) {})
}

// lapse makes a lease invalid for a while, without another node taking it.
func (w *world) lapse(target *shard) {
	o := target.holder
	if o == nil || !o.valid || o.moved {
		return
	}
	w.disrupt("fault: lease lapsed", o)
	o.valid = false
	o.refresh()
	w.after(o.process, w.outage(), func() {
		if o.shard.holder != o {
			return
		}
		w.note("shard: lease renewed", o)
		stalled := o.stalled
		o.valid, o.stalled = true, nil
		for _, resume := range stalled {
			resume()
		}
		o.refresh()
	})
}

// loseLease gives a shard to the next leaseholder, while the previous one keeps running for a while.
func (w *world) loseLease(target *shard) {
	o := target.holder
	if o == nil {
		return
	}
	w.disrupt("fault: lease lost", o)
	o.valid = false
	o.refresh()
	w.after(nil, w.outage(), func() { o.process.stopped = true })
	w.acquire(o.shard)
}

// cutPower stops all nodes. Each stream loses a tail of its own length.
func (w *world) cutPower(*shard) {
	w.disrupt("fault: power cut", nil)
	w.power.stopped, w.power = true, &process{}
	l := &w.log
	lose := func(what string, t *tail, limit time.Duration) {
		if after := w.now - min(limit, w.upTo(pick(w, 0, 100*ms, 3*time.Second))); t.lose(after) {
			w.note(what, nil, "after", instant(after))
		}
	}
	const unlimited = time.Duration(math.MaxInt64)
	if w.SyncAlways {
		lose("fault: unacknowledged events lost", &l.eventTail, 5*w.Log)
	} else {
		lose("fault: acknowledged events lost", &l.eventTail, unlimited)
	}
	lose("fault: marks lost", &l.offsetTail, unlimited)
	lose("fault: removals lost", &l.removalTail, unlimited)
	lose("fault: retry state lost", &l.retryTail, unlimited)
	for i := range w.nodes {
		w.nodes[i] = w.power.child()
	}
	for _, s := range w.shards { // the clamped routing offsets are synced before the first append
		last := uint64(len(l.events))
		if s.offset.Next > last+1 {
			w.note("mark: ahead of the log", s, &s.offset)
		}
		s.offset = s.offset.Clamp(last)
		w.acquire(s)
	}
}

// during counts a fault in progress for the length of an outage.
func (w *world) during(count *int, changed func()) {
	*count++
	changed()
	w.after(nil, w.outage(), func() {
		*count--
		changed()
	})
}

func (w *world) fillQueue(*shard) {
	w.note("fault: queue full", nil)
	w.during(&w.log.full, func() {})
}

func (w *world) slowDown(*shard) {
	in := pick(w, w.integrations...)
	w.note("fault: vendor slow", in)
	w.during(&in.slow, func() {})
}

func (w *world) pause(*shard) {
	in := pick(w, w.integrations...)
	w.note("fault: integration paused", in)
	w.during(&in.paused, func() {
		for _, o := range in.shard.running() {
			o.refresh()
		}
	})
}

// replay writes a dead letter to its queue, as any node may do.
func (w *world) replay(*shard) {
	l := &w.log
	if len(l.dead) == 0 {
		return
	}
	i := w.random.IntN(len(l.dead))
	d := *l.dead[i]
	l.dead = slices.Delete(l.dead, i, i+1)
	d.Replay, d.NotBefore = 1, time.Time{}
	p := w.parcels[d.ID]
	p.replayed = true
	in := p.route.integration
	w.note("fault: dead letter replayed", in, &d)
	w.register(p.event.tale, []*event.Delivery{&d})
	w.serial++
	w.put(in, writeID{inbox: w.serial}, &d, time.Time{})
	w.notify(in, core.Look{})
}
