package actors

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// A direct delivery is put into the work queue after all when it takes long, when a later one of its lane has to go there, or when its
// shard is handed over.

// directGrace is how long a delivery that must go through the work queue waits for direct ones before it to end.
const directGrace = 20 * time.Millisecond

// await returns when a delivery has ended or is in the work queue, where it is put after a moment. It fails where that is left to the
// next owner of the event's shard.
func (l *directs) await(ctx context.Context, d *direct) error {
	if err := l.awaitSettled(ctx, d); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if d.left {
		return journal.ErrLost
	}
	return nil
}

func (l *directs) awaitSettled(ctx context.Context, d *direct) error {
	l.mu.Lock()
	if d.settled {
		l.mu.Unlock()
		return nil
	}
	if d.done == nil {
		d.done = make(chan struct{})
	}
	done := d.done
	l.mu.Unlock()
	grace := time.NewTimer(directGrace)
	defer grace.Stop()
	select {
	case <-done:
		return nil
	case <-grace.C:
	case <-ctx.Done():
		return ctx.Err()
	}
	if d.at == nil {
		l.mu.Lock()
		d.takeBack()
		l.mu.Unlock()
		return l.enqueue(ctx, refusedAway)
	}
	return l.enqueue(ctx, func(o *direct) bool { return o.at == d.at })
}

// enqueue puts those deliveries into the work queue that which selects, in order, also those that are being made. It fails with ctx
// only.
func (l *directs) enqueue(ctx context.Context, which func(*direct) bool) error {
	select {
	case l.writing <- struct{}{}:
		defer func() { <-l.writing }()
	case <-ctx.Done(): // the holder retries for as long as the log is full
		return ctx.Err()
	}
	for {
		some := l.pick(which)
		if len(some) == 0 {
			return nil
		}
		last, err := l.write(ctx, slices.Clone(some))
		if err != nil {
			return err // their events come again
		}
		l.mu.Lock()
		for _, p := range some {
			p.direct.position = last
			l.settle(p.direct)
		}
		l.mu.Unlock()
	}
}

// picked is a direct delivery on its way into the work queue.
type picked struct {
	direct   *direct
	delivery *event.Delivery
	own      *ownership // of its event's shard or, where another node has that, of its integration's
}

// pick returns the oldest deliveries that are in memory only and that which selects, and notes that they may be in the work
// queue from now on.
func (l *directs) pick(which func(*direct) bool) (some []picked) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for d := l.first; d != nil && len(some) < parkBatch; d = d.after {
		if !which(d) {
			continue
		}
		own := d.event.own
		if own == nil {
			own = d.at.own
		}
		some = append(some, picked{d, d.delivery, own})
		if d.at != nil {
			l.queued[d.delivery.ID] = d
			l.some.Store(true)
		}
	}
	return some
}

// write puts deliveries into the work queue, and returns the last one's position.
func (l *directs) write(ctx context.Context, left []picked) (last uint64, err error) {
	err = l.sys.persist(ctx, "moving direct deliveries to the work queue", func(ctx context.Context) error {
		left = slices.DeleteFunc(left, func(p picked) bool { return l.leaves(ctx, p) || l.sys.erased.Has(p.delivery) })
		if err := ctx.Err(); err != nil {
			return err
		}
		ds := make([]*event.Delivery, len(left))
		for i, p := range left {
			ds[i] = p.delivery
		}
		n, at, err := l.sys.cfg.Journal.EnqueueInOrder(ctx, ds...)
		left, last = left[n:], max(last, at)
		return err
	})
	return last, err
}

// leaves gives a delivery up if its shard is this node's no more, and reports whether it did. It waits until that is known, or ctx ends:
// written much later, a delivery that another node has made meanwhile would be made again, behind newer ones.
func (l *directs) leaves(ctx context.Context, p picked) bool {
	_ = p.own.lease.Wait(ctx) // a lost lease shows in over, an ended ctx in write
	if !p.own.over() {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !p.direct.settled {
		p.direct.left = true
		l.drop(p.direct)
	}
	return true
}

// release puts what the actors of a shard have left into the work queue, where its next owner finds it, and takes out what
// has ended.
func (l *directs) release(ctx context.Context, o *ownership) {
	_ = l.enqueue(ctx, func(d *direct) bool { return d.at != nil && d.at.own == o }) // else their events come again
	var ended []*event.Delivery
	l.mu.Lock()
	for id, d := range l.queued {
		if d.at.own == o {
			if d.over {
				ended = append(ended, d.delivery)
			}
			l.forget(id)
		}
	}
	l.mu.Unlock()
	if err := l.sys.cfg.Journal.Withdraw(ctx, ended...); err != nil {
		l.sys.log.Warn().Err(err).Int("shard", o.shard).Msg("cannot remove finished deliveries from the work queue; they will be sent again")
	}
}

// sweep puts what takes long into the work queue, until ctx ends.
func (l *directs) sweep(ctx context.Context) {
	tick := time.NewTicker(directFor / 4)
	defer tick.Stop()
	for {
		select {
		case now := <-tick.C:
			_ = l.enqueue(ctx, func(d *direct) bool { // fails with ctx only
				return now.Sub(d.since) >= directFor && (d.at != nil || now.Sub(d.since) >= awayFor)
			})
		case <-ctx.Done():
			return
		}
	}
}
