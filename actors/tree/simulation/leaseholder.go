package simulation

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/progress"
)

// shard is the state of a shard that outlives its leaseholders.
type shard struct {
	number    int
	offset    progress.Mark
	epoch     uint64
	holder    *leaseholder   // of the lease; nil between leaseholders
	listeners []*leaseholder // includes leaseholders that have lost the lease and do not know it yet
	busy      time.Duration  // all calls and writes started so far take effect by this time, or never
}

func (s *shard) String() string { return fmt.Sprintf("s%d", s.number) }

// running returns the leaseholders that receive messages.
func (s *shard) running() []*leaseholder {
	s.listeners = slices.DeleteFunc(s.listeners, func(o *leaseholder) bool { return !o.working.alive() })
	return s.listeners
}

// leaseholder is a node for as long as it has one lease on a shard.
type leaseholder struct {
	w       *world
	shard   *shard
	node    int
	epoch   uint64
	process *process
	working *process // stops before the last routing offset of a handover is saved
	routing *process // stops when a handover begins
	valid   bool     // the lease
	closing bool
	moved   bool     // the shard has gone to its next leaseholder, and the remaining actors have leases of their own
	stalled []func() // requests that wait for the lease

	busy, writing time.Duration // like shard.busy, for this leaseholder and for its requests to the log

	tracker         *progress.Tracker
	offers          *core.Offers
	tick            alarm
	next            uint64                     // the sequence to read next
	routed          map[*channel]time.Duration // when each channel has routed the events it was given
	untaken         map[uint64]int             // by event, the deliveries that count as work in progress
	behind          bool                       // reading pauses, as if the window were full
	unsaved, saving bool
	saved           time.Duration // when the latest routing offset reaches the log
	slots           []slot        // by integration
}

// slot is what a leaseholder has for each integration.
type slot struct {
	actor     *actor
	restart   time.Duration // after a panic, no actor starts before this time
	release   alarm
	releasing bool
}

func (o *leaseholder) String() string {
	return fmt.Sprintf("n%d/s%d.%d", o.node, o.shard.number, o.epoch)
}

// acquire gives a shard to a node, once the previous leaseholder's calls and writes can no longer take effect.
func (w *world) acquire(s *shard) {
	s.holder = nil
	w.after(w.power, max(0, s.busy-w.now)+w.upTo(w.Takeover), func() {
		node := w.random.IntN(len(w.nodes))
		if !w.nodes[node].alive() {
			w.acquire(s)
			return
		}
		s.epoch++
		o := &leaseholder{
			w: w, shard: s, node: node, epoch: s.epoch, process: w.nodes[node].child(), valid: true,
			routed: map[*channel]time.Duration{}, untaken: map[uint64]int{}, slots: make([]slot, len(w.integrations)),
		}
		o.working = o.process.child()
		o.routing, s.holder = o.working.child(), o
		var m progress.Mark
		o.request(o.process, func() { m = o.claim() }, func() { o.start(m) })
	})
}

// claim reads the stored routing offset and writes it back with the leaseholder's epoch, as a successful compare-and-swap does.
func (o *leaseholder) claim() progress.Mark {
	data, err := json.Marshal(o.shard.offset)
	if err != nil {
		panic(err)
	}
	m, err := progress.Decode(data)
	if err != nil {
		o.w.fail("%v cannot resume from %s: %v", o, data, err)
	}
	m.Epoch = o.epoch
	o.w.saveOffset(o.shard, m)
	return m
}

func (o *leaseholder) start(m progress.Mark) {
	o.w.note("shard: started", o)
	o.tracker, o.offers = progress.Resume(m), core.NewOffers(o.shard.number, o.epoch)
	o.next = max(1, o.tracker.From())
	o.shard.listeners = append(o.shard.listeners, o)
	for _, in := range o.w.integrations {
		if in.shard != o.shard {
			continue
		}
		o.scheduleRelease(in)
		if len(in.queue) > 0 {
			o.withActor(in, func(*actor) {})
		}
	}
	o.read()
}

// request sends a request to the log once the lease is valid, and repeats it until it gets a response. The request
// may take effect after p has stopped.
func (o *leaseholder) request(p *process, apply, then func()) {
	w := o.w
	if !p.alive() {
		return
	}
	if !o.valid {
		o.stalled = append(o.stalled, func() { o.request(p, apply, then) })
		return
	}
	delay := w.upTo(w.Log)
	if w.chance(w.Stall) {
		w.note("fault: request stalled", o)
		delay = w.upTo(time.Second)
	}
	o.writing = max(o.writing, w.now+delay)
	o.launch(p, delay, func() {
		apply()
		if w.chance(w.LostResponse) {
			w.note("fault: response of the log lost", o)
			w.after(p, w.upTo(10*w.Log), func() { o.request(p, apply, then) })
			return
		}
		w.after(p, w.upTo(w.Log), then)
	})
}

// launch starts a call or a write that takes effect after a delay. If p stops first, it may or may not take effect.
func (o *leaseholder) launch(p *process, delay time.Duration, apply func()) {
	w := o.w
	o.busy = max(o.busy, w.now+delay)
	if !o.moved {
		o.shard.busy = max(o.shard.busy, o.busy)
	}
	w.after(w.power, delay, func() {
		if !p.alive() {
			if w.chance(0.5) {
				return
			}
			w.note("fault: effect after its sender stopped", o)
		}
		apply()
		w.ambush(o.shard)
	})
}

// route routes an event after the earlier events of its channel.
func (o *leaseholder) route(p *publication, settled []string) {
	w := o.w
	early := p.tale != nil && len(settled) == 0 && w.chance(mergedEarly)
	var granted []string
	if early {
		w.note("event: merged by another channel", o, p.id)
		granted = w.register(p.tale, collect.Map(p.parcels, func(one *parcel) *event.Delivery { return one.delivery(w.clock()) }))
	}
	part := func(parcels []*parcel, more bool) {
		at := max(o.routed[p.channel], w.now) + w.upTo(w.Routing)
		o.routed[p.channel] = at
		w.after(o.routing, at-w.now, func() {
			var ds []*event.Delivery
			for _, one := range parcels {
				if slices.Contains(settled, one.id) {
					w.note("event: settled delivery left out", o, one.id)
					continue
				}
				ds = append(ds, one.delivery(w.clock()))
			}
			if !early {
				granted = w.register(p.tale, ds)
			}
			w.note("event: routed", o, p.id)
			o.untaken[p.seq] += len(ds)
			o.step(core.Route{Seq: p.seq, Deliveries: ds, Granted: granted, More: more})
		})
	}
	rest := p.parcels
	if w.chance(w.Split) {
		n := w.random.IntN(len(rest) + 1)
		part(rest[:n], true)
		rest = rest[n:]
	}
	part(rest, false)
}

func (o *leaseholder) step(input core.OffersInput) {
	w := o.w
	for _, effect := range o.offers.Step(input, w.clock()) {
		switch e := effect.(type) {
		case core.Offer:
			if o.valid {
				w.offer(&e)
			}
		case core.Settle:
			o.tracker.Settle(e.Seq, e.Delivery)
			o.scheduleSave()
		case core.Taken:
			o.untaken[e.Seq]--
		case core.Done:
			if n := o.untaken[e.Seq]; n != 0 {
				w.fail("%v finished the event with sequence %d, but %d of its deliveries are not taken", o, e.Seq, n)
			}
			if !o.tracker.Done(e.Seq) {
				w.fail("%v finished the event with sequence %d, which was not open", o, e.Seq)
			}
			o.scheduleSave()
		default:
			w.fail("the Offers of %v returned the unexpected effect %#v", o, e)
		}
	}
	if at := o.offers.Wake(); !at.IsZero() {
		w.wake(o.working, &o.tick, at, func() { o.step(core.Tick{}) })
	}
}

func (o *leaseholder) scheduleSave() {
	if o.unsaved = true; o.saving {
		return
	}
	o.saving = true
	o.w.after(o.working, o.w.upTo(o.w.Save), func() {
		o.save(func() {
			if o.saving = false; o.unsaved {
				o.scheduleSave()
			}
		})
	})
}

// save writes the routing offset. It does not need the lease, because the epoch fences it.
func (o *leaseholder) save(then func()) {
	w, m := o.w, o.tracker.Mark()
	m.Epoch, o.unsaved = o.epoch, false
	o.saved = max(o.saved, w.now) + w.upTo(w.Log) // one connection keeps its writes in order
	w.after(w.power, o.saved-w.now, func() {
		w.saveOffset(o.shard, m)
		w.after(o.process, w.upTo(w.Log), then)
	})
}

// refresh reports changed conditions to the leaseholder's actors, after a delay.
func (o *leaseholder) refresh() {
	for _, s := range o.slots {
		if a := s.actor; a != nil {
			o.w.after(a.process, o.w.upTo(o.w.Network), func() { a.step(a.conditions()) })
		}
	}
}
