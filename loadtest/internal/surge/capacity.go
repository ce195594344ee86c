package surge

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	inFlight      = 32              // changes, while the capacity is measured
	deliverWithin = 2 * time.Minute // the timeout of a change outside a surge
)

// Capacity keeps a fixed number of changes in flight, and returns the changes delivered per second during the given time. It leaves out the
// first and the last changes, which do not keep the nodes busy.
func (g *Generator) Capacity(ctx context.Context, length time.Duration) (rate float64) {
	l := g.newLedger()
	window := inFlight
	if g.latency.Load() > 0 {
		window *= 2 // otherwise call slots are idle while changes wait for their last suppliers
	}
	var measured atomic.Bool
	must.Do(must.InScope(ctx, func(s *must.Scope) {
		await := func(deliveries int) {
			s.Until("changes arrive", 10*time.Millisecond, func() bool { return l.totals().delivered >= deliveries })
		}
		s.Together(func() {
			s.Parallel(window, window, func(int) {
				for !measured.Load() {
					g.deliver(s.Ctx, &g.distant)
				}
			})
		}, func() {
			defer measured.Store(true)
			await(inFlight * teamSize)
			before, begun := l.totals().delivered, time.Now()
			s.Sleep(length)
			await(before + inFlight*teamSize) // slow nodes need longer for a meaningful sample
			rate = inChanges(l.totals().delivered-before) / time.Since(begun).Seconds()
		})
	}))
	return rate
}

// deliver publishes a change, repeats it while the nodes are overloaded, and waits until its whole team has it.
func (g *Generator) deliver(ctx context.Context, from *rotation) {
	l, c := g.ledger.Load(), from.next(time.Now())
	l.offer(c)
	must.Do(must.Poll(ctx, deliverWithin, time.Second, func(ctx context.Context) (bool, error) {
		err := g.publish(ctx, l, c)
		if !history.Retryable(err) {
			must.Do(err)
		}
		return true, err
	}))
	select {
	case <-c.done:
	case <-ctx.Done():
		must.Do(ctx.Err())
	case <-time.After(deliverWithin):
		must.Failf("the change %s did not arrive within %v; check that the nodes can reach %s, and that delivery.allowPrivate allows it", c.id, deliverWithin, g.url)
	}
}

// inParallel calls do for each i below count, with at most inFlight calls at a time.
func inParallel(ctx context.Context, count int, do func(ctx context.Context, i int)) {
	must.Do(must.InScope(ctx, func(s *must.Scope) {
		s.Parallel(inFlight, count, func(i int) { do(s.Ctx, i) })
	}))
}
