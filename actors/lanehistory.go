package actors

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// past is what is in the log of earlier events of a shard's channels, which the next ones must not pass. It outlives the
// channels' actors.
type past struct {
	own     *ownership
	holds   atomic.Uint64          // how often deliveries were held back
	nothing atomic.Pointer[unheld] // nil: something is held, or that is not known
	looking atomic.Bool            // whether something is
	queued  []atomic.Uint64        // the last position in the work queue, by the integration's shard
}

// unheld is what is known when no delivery at all is held.
type unheld struct {
	holds  uint64 // past.holds then
	behind uint64 // what was held before is in the work queue up to this position
}

func newPast(o *ownership) *past {
	return &past{own: o, queued: make([]atomic.Uint64, o.sys.cfg.Journal.Shards())}
}

// unheld reports whether no delivery is held, and up to which position of the work queue lies what was. If that is not known, it
// is found out, for the next time.
func (p *past) unheld() (behind uint64, ok bool) {
	if u := p.nothing.Load(); u != nil && u.holds == p.holds.Load() {
		return u.behind, true
	}
	if !p.looking.Swap(true) {
		p.own.workers.Go(func(context.Context) {
			defer p.looking.Store(false)
			holds := p.holds.Load()
			behind, nothing, err := p.own.sys.cfg.Journal.NothingHeld(p.own.pull)
			if err == nil && nothing {
				p.nothing.Store(&unheld{holds, behind})
				return
			}
			pause(p.own.pull, heldPause)
		})
	}
	return 0, false
}

// heldPause is how long the log is not asked again after it held something.
const heldPause = 10 * time.Second

// enqueue notes at which position deliveries are in the work queue, or before.
func (p *past) enqueue(ds []*event.Delivery, position uint64) {
	for _, d := range ds {
		last := p.last(d)
		for was := last.Load(); was < position && !last.CompareAndSwap(was, position); was = last.Load() {
		}
	}
}

// last is the position of the last delivery to any integration of a delivery's shard.
func (p *past) last(d *event.Delivery) *atomic.Uint64 {
	return &p.queued[p.own.sys.cfg.Journal.ShardOf(d.Integration)]
}
