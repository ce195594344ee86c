package actors

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// maxMemory bounds what the deliveries of all integrations of a node take in memory beyond Config.Hold.
const maxMemory = 64 << 20

// parkBatch is how many deliveries one worker parks at a time.
const parkBatch = 256

const (
	// returningLimit is how long to wait for the next of what was in memory before. It comes at once, or has gone: then the log
	// is asked which.
	returningLimit = 5 * time.Second
	// returningPatience bounds the whole wait. What comes later may hang on another integration, which must not hold up this one.
	returningPatience = time.Minute
)

// returning restores the order of deliveries after a take-over, where some are parked. Deliveries that the former actor had
// in memory come back from the work queue. Their place is behind the parked ones that it had loaded, and before those that
// were parked later.
type returning struct {
	park   []journal.Parked // its first page, by work queue position
	newest uint64           // of the work queue, then: nothing comes back beyond it
	seen   uint64           // the last that came back
	until  time.Time        // when to ask the log whether there is a next one
	end    time.Time        // when to wait no more
	asked  bool             // the log is being asked
}

// last is up to where in the work queue something may come back that has its place before a parked one.
func (r *returning) last() uint64 { return min(r.newest, r.park[len(r.park)-1].Delivery.Queued) }

// intake moves new deliveries into the lanes while there is room and no older ones are parked. Otherwise it parks them,
// behind those that are there.
func (in *integration) intake() {
	if in.park.Storing() || !in.park.Known() {
		return
	}
	if in.found != nil && !in.returned() {
		return
	}
	for len(in.kept.arrived) > 0 && in.room() {
		in.takeIn()
	}
	if len(in.kept.arrived) > 0 && !in.lastPage() {
		in.parkArrived()
	}
}

// lastPage reports that the park is being read, and perhaps to its end: what arrives meanwhile need not be parked, too, if
// there is room for it. Otherwise a steady stream of deliveries would go through the park for ever.
func (in *integration) lastPage() bool {
	return in.park.Reading() && in.memoryLoad()+len(in.kept.arrived) < in.sys.cfg.Hold
}

// takeIn puts the oldest that arrived into its lane.
func (in *integration) takeIn() {
	w := in.kept.arrived[0]
	in.kept.arrived[0] = nil
	in.kept.arrived = in.kept.arrived[1:]
	in.push(&task{d: w.Delivery, work: w})
	in.own.works.give(1)
}

// returned merges the deliveries that come back from the work queue with the first parked ones, by their place in the
// queue, and reports when it is done. Those that come back later go behind the parked ones.
func (in *integration) returned() bool {
	r := in.found
	last := r.park[len(r.park)-1].Delivery.Queued
	for len(in.kept.arrived) > 0 && in.kept.arrived[0].Seq <= last {
		n := 0
		for r.park[n].Delivery.Queued < in.kept.arrived[0].Seq {
			n++
		}
		in.takeParked(r.park[:n])
		r.park = r.park[n:]
		if in.kept.arrived[0].Seq < r.park[0].Delivery.Queued {
			in.takeIn()
			continue
		}
		_ = in.kept.arrived[0].Ack() // it was parked and its acknowledgement lost
		in.kept.arrived = in.kept.arrived[1:]
		in.own.works.give(1)
	}
	if r.seen < in.kept.newest {
		r.seen, r.until = in.kept.newest, in.sys.cfg.Now().Add(returningLimit)
	}
	if now := in.sys.cfg.Now(); in.kept.newest < r.last() && now.Before(r.end) {
		if now.Before(r.until) {
			in.wakeAt(r.until)
		} else if !r.asked {
			r.asked = in.askForMore(in.kept.newest)
		}
		return false
	}
	in.found = nil
	in.takeParked(r.park)
	return true
}

// askForMore asks the log what comes back behind a position, and reports whether it is asked.
func (in *integration) askForMore(behind uint64) bool {
	return in.work(func(ctx context.Context) any {
		m := comingBack{incarnation: in.incarnation}
		if in.sys.persist(ctx, "looking for redelivered work", func(ctx context.Context) (err error) {
			m.next, err = in.sys.cfg.Journal.NextWork(ctx, in.id, behind)
			return err
		}) != nil {
			return nil
		}
		return m
	})
}

// comingBack goes on with what the log has answered.
func (in *integration) comingBack(m comingBack) {
	r := in.found
	if r == nil || m.incarnation != in.incarnation {
		return
	}
	r.asked, r.until = false, in.sys.cfg.Now().Add(returningLimit)
	if m.next == 0 || m.next > r.last() {
		r.newest = in.kept.newest
	}
	in.proceed()
}

func (in *integration) takeParked(items []journal.Parked) {
	for _, item := range items {
		in.push(&task{d: item.Delivery, parkSeq: item.Seq})
		in.kept.loaded = max(in.kept.loaded, item.Seq)
	}
}

// room reports whether a delivery that arrives may be kept in memory.
func (in *integration) room() bool {
	if !in.park.Clear() || in.memoryLoad() >= in.sys.cfg.Hold && (in.kept.bytes >= in.sys.cfg.HoldBytes || in.sys.inMemory.Load() >= maxMemory) {
		return false
	}
	if _, over := in.over(); over {
		return true
	}
	_, why := in.resting()
	return why == "" && in.breaker.State() == delivery.Closed
}

// parkArrived moves what arrived into the park, the oldest first, as far as the log has room for it and while the lease
// is valid.
func (in *integration) parkArrived() {
	if !in.own.valid() {
		return
	}
	if at := in.park.StoresAt(); in.sys.cfg.Now().Before(at) {
		in.wakeAt(at)
		return
	}
	works := slices.Clone(in.kept.arrived[:min(len(in.kept.arrived), parkBatch)])
	in.park.Store(in.work(func(ctx context.Context) any {
		m := parked{incarnation: in.incarnation}
		while, end := in.own.lease.Context(ctx)
		defer end()
		m.count, m.err = in.sys.parkAll(while, works)
		if ctx.Err() != nil {
			return nil // this node loses the shard
		}
		return m
	}))
}

// parkAll moves work into the park, in order, and returns how much of it is there.
func (s *System) parkAll(ctx context.Context, works []*journal.Work) (int, error) {
	ds := make([]*event.Delivery, len(works))
	for i, w := range works {
		d := *w.Delivery
		d.Queued = w.Seq
		ds[i] = &d
	}
	count, err := s.cfg.Journal.Park(ctx, ds...)
	for _, w := range works[:count] {
		_ = w.Ack() // unacknowledged, it comes again and is parked again, to no effect
	}
	return count, err
}

// parked notes how many deliveries were parked, and tries again later where the log refused the rest. If the log was full,
// the rest may be taken in directly once nothing is parked: the log gets room only when these deliveries are made. If it did
// not answer, they must be parked first: they may be there already, and would be made twice.
func (in *integration) parked(m parked) {
	pause := in.park.Stored(in.sys.cfg.Now(), m.count, m.err != nil, m.err != nil && !errors.Is(m.err, journal.ErrFull))
	clear(in.kept.arrived[:m.count])
	in.kept.arrived = in.kept.arrived[m.count:]
	in.own.works.give(m.count)
	in.sys.metrics.parked.Add(float64(m.count))
	if m.err == nil {
		return
	}
	in.sys.metrics.retries.Inc()
	in.log.Warn().Err(m.err).Dur("again_in", pause).Msg("parking deliveries: the log request failed; retrying")
}

// load reads the oldest parked deliveries when memory has room again. The first time it finds out whether there are any.
func (in *integration) load() {
	if !in.park.MayRead() || in.found != nil {
		return
	}
	crowd := in.memoryLoad()
	if crowd > in.sys.cfg.Hold/2 {
		return
	}
	limit := in.sys.cfg.Hold - crowd
	if _, why := in.resting(); why != "" && in.park.Known() && !in.asks() {
		if _, over := in.over(); !over {
			return
		}
	}
	after, first := in.kept.loaded, !in.park.Known()
	if first { // as much as may have been in memory before: what comes back has its place among that
		after, limit = 0, (1+pausedRoom)*in.sys.cfg.Hold+int(in.kept.fromPark())
	}
	in.park.Read(in.work(func(ctx context.Context) any {
		m := unparked{incarnation: in.incarnation, limit: limit}
		m.err = in.sys.persist(ctx, "reading parked deliveries", func(ctx context.Context) (err error) {
			if first {
				m.before, _ = in.sys.storedHealth(ctx, in.id) // without it, the next call tells
				if m.newest, err = in.sys.cfg.Journal.LastWork(ctx, in.id); err != nil {
					return err
				}
				if m.count, err = in.sys.cfg.Journal.ParkedCount(ctx, in.id); err != nil || m.count == 0 {
					return err
				}
			}
			m.items, err = in.sys.cfg.Journal.ParkedNext(ctx, in.id, after, limit)
			return err
		})
		return m
	}))
}

func (in *integration) unparked(m unparked) {
	if m.err != nil {
		in.park.NotRead()
		return // this node loses the shard
	}
	more := len(m.items) == m.limit
	if !in.park.Known() {
		m.items = in.kept.notTaken(m.items)
		in.park.Look(m.count)
		in.restoreHealth(m.before)
		defer in.replyDeferredHealth()
		in.sys.directs.expect(&in.kept.door, m.newest)
		if len(m.items) > 0 {
			in.park.HasRead(true, 0)
			now := in.sys.cfg.Now()
			// Each lane's are in order, but those of different lanes may have been parked out of turn.
			slices.SortStableFunc(m.items, func(a, b journal.Parked) int { return cmp.Compare(a.Delivery.Queued, b.Delivery.Queued) })
			in.found = &returning{park: m.items, newest: m.newest, until: now.Add(returningLimit), end: now.Add(returningPatience)}
			return
		}
	}
	in.takeParked(m.items)
	in.park.HasRead(more, in.kept.fromPark())
}
