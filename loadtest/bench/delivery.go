package main

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/sync/errgroup"
)

const suppliers = 100

func (b *bench) connected(ctx context.Context, note bool) (*node, *vendor, error) {
	v, err := startVendor(ctx, note)
	if err != nil {
		return nil, nil, err
	}
	n, err := b.start(ctx)
	if err != nil {
		return nil, nil, err
	}
	err = n.connectAll(ctx, v)
	v.integrations = suppliers
	return n, v, err
}

func (n *node) connectAll(ctx context.Context, v *vendor) error {
	if err := n.connectMany(ctx, suppliers, v.url); err != nil {
		return err
	}
	return n.mapAll(ctx)
}

// load describes a closed-loop load: the number of concurrent publishers, and of channels per supplier.
type load struct {
	clients  int
	channels int64
}

// With few, latency limits the rate, because a channel's events are routed and delivered one at a time. With
// many, the CPU limits it.
var few, many = load{64, 1}, load{512, 10}

func (l load) String() string {
	return fmt.Sprintf("%d clients, %d channels", l.clients, suppliers*l.channels)
}

// throughput publishes as fast as the node responds, and times the deliveries.
func throughput(ctx context.Context, b *bench) ([]row, error) {
	n, v, err := b.connected(ctx, false)
	if err != nil {
		return nil, err
	}
	defer v.close()
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	s, err := sustain(ctx, v, many, 60_000, n)
	if err != nil {
		return nil, err
	}
	return []row{
		{"accepted by HTTP and delivered, sustained", s.String(), ">= 4,500/s"},
		{"CPU time per 1,000 events: node + load + vendor", fmt.Sprintf("%.2f s (node %.2f s)", s.all, s.nodes), "<= 0.35 s"},
	}, nil
}

// floodResult is the result of a closed-loop run.
type floodResult struct {
	rate, accepted float64 // events a second
	all, nodes     float64 // CPU seconds per 1,000 events
}

func (s floodResult) String() string {
	return fmt.Sprintf("%.0f/s (accepted at %.0f/s)", s.rate, s.accepted)
}

// sustain publishes on the nodes in turn and times the deliveries.
func sustain(ctx context.Context, v *vendor, l load, events int64, nodes ...*node) (s floodResult, err error) {
	const warm = 5_000
	if err := l.flood(ctx, nodes, "w", warm); err != nil {
		return s, err
	}
	if err := v.wait(ctx, warm); err != nil {
		return s, err
	}
	before, err := allCPU(nodes)
	if err != nil {
		return s, err
	}
	ownBefore, begun := ownCPU(), time.Now()
	if err := l.flood(ctx, nodes, "e", events); err != nil {
		return s, err
	}
	accepted := time.Since(begun)
	if err := v.wait(ctx, warm+events); err != nil {
		return s, err
	}
	took := time.Since(begun)
	after, err := allCPU(nodes)
	thousands := float64(events) / 1000
	return floodResult{
		rate: float64(events) / took.Seconds(), accepted: float64(events) / accepted.Seconds(),
		all: (after - before + ownCPU() - ownBefore).Seconds() / thousands, nodes: (after - before).Seconds() / thousands,
	}, err
}

// flood publishes count events on the suppliers' channels in turn.
func (l load) flood(ctx context.Context, nodes []*node, prefix string, count int64) error {
	return floodTo(ctx, l.clients, nodes, prefix, count, func(_ context.Context, i int64) (supplier, lane string) {
		return "s" + strconv.FormatInt(i%suppliers, 10), "x" + strconv.FormatInt(i/suppliers%l.channels, 10)
	})
}

// floodTo publishes count events over the given number of connections, as fast as the targets respond. The
// function to chooses each event's channel.
func floodTo[T target](ctx context.Context, connections int, targets []T, prefix string, count int64, to func(ctx context.Context, i int64) (supplier, lane string)) error {
	var next atomic.Int64
	g, ctx := errgroup.WithContext(ctx)
	for i := range connections {
		g.Go(func() error {
			p, err := targets[i%len(targets)].publisher()
			if err != nil {
				return err
			}
			defer func() { _ = p.conn.Close() }()
			for i := next.Add(1); i <= count && ctx.Err() == nil; i = next.Add(1) {
				supplier, lane := to(ctx, i)
				if err := p.publish(supplier, lane, prefix+strconv.FormatInt(i, 10)); err != nil {
					return err
				}
			}
			return ctx.Err()
		})
	}
	return g.Wait()
}

// latencies holds the latencies of a fixed-rate run, measured from each event's scheduled time.
type latencies struct{ accept, deliver *hdrhistogram.Histogram }

func newHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, int64(time.Minute/time.Microsecond), 3)
}

func quantile(h *hdrhistogram.Histogram, q float64) time.Duration {
	return time.Duration(h.ValueAtQuantile(q)) * time.Microsecond
}

// atRate starts count calls at a fixed rate without waiting for earlier calls. It measures each call from its
// scheduled time.
func atRate(ctx context.Context, rate, count int, call func(ctx context.Context, i int, due time.Time) error) (*hdrhistogram.Histogram, error) {
	took := newHistogram()
	var mu sync.Mutex
	g, calling := errgroup.WithContext(ctx)
	begun := time.Now()
	for i := range count {
		due := begun.Add(time.Duration(i) * time.Second / time.Duration(rate))
		if wait := time.Until(due); wait > 0 {
			timer := time.NewTimer(wait)
			select {
			case <-timer.C:
			case <-calling.Done():
				timer.Stop()
				return nil, g.Wait()
			}
		}
		g.Go(func() error {
			if err := call(calling, i, due); err != nil {
				return err
			}
			after := time.Since(due)
			mu.Lock()
			defer mu.Unlock()
			return took.RecordValue(after.Microseconds())
		})
	}
	return took, g.Wait()
}

// dialPublishers returns a pool of connections to t. hangUp closes those that are in the pool.
func dialPublishers(t target) (free chan *publisher, hangUp func(), err error) {
	free = make(chan *publisher, windowConnections)
	hangUp = func() {
		for len(free) > 0 {
			_ = (<-free).conn.Close()
		}
	}
	for range windowConnections {
		p, err := t.publisher()
		if err != nil {
			hangUp()
			return nil, nil, err
		}
		free <- p
	}
	return free, hangUp, nil
}

// pace publishes at a fixed rate for the given duration, and waits for the deliveries.
func pace(ctx context.Context, t target, v *vendor, prefix string, rate int, length time.Duration) (*latencies, error) {
	count := int(length.Seconds() * float64(rate))
	intended := make([]time.Time, count)
	target := v.taken.Load() + int64(count)
	free, hangUp, err := dialPublishers(t)
	if err != nil {
		return nil, err
	}
	defer hangUp()
	accept, err := atRate(ctx, rate, count, func(ctx context.Context, i int, due time.Time) error {
		intended[i] = due
		select {
		case p := <-free:
			defer func() { free <- p }()
			supplier, lane := v.channel(int64(i))
			return p.publish(supplier, lane, prefix+strconv.Itoa(i))
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	if err != nil {
		return nil, err
	}
	p := &latencies{accept: accept, deliver: newHistogram()}
	if err := v.wait(ctx, target); err != nil {
		return nil, err
	}
	for i := range count {
		at, ok := v.at(prefix + strconv.Itoa(i))
		if !ok {
			return nil, fmt.Errorf("event %s%d was never delivered", prefix, i)
		}
		if err := p.deliver.RecordValue(at.Sub(intended[i]).Microseconds()); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// latency compares a node, a node limited to one processor, and the bare server, at 1,000 events a second. All
// three sync before they respond.
func latency(ctx context.Context, b *bench) ([]row, error) {
	confined := &bench{binary: b.binary, env: []string{"GOMAXPROCS=1"}}
	sides, stop, err := startSides(ctx, true, b.one(1), confined.one(1), syncedBare)
	defer stop()
	if err != nil {
		return nil, err
	}
	runs, err := steadily(ctx, sides...)
	if err != nil {
		return nil, err
	}
	var rows []row
	bare := runs[2].processors()
	for i, what := range []string{"at 1,000/s", "with GOMAXPROCS=1"} {
		r := runs[i]
		rows = append(rows,
			row{what + ": scheduled to delivered, p50", quantile(r.deliver, 50).String(), "< 3 ms"},
			row{what + ": scheduled to delivered, p99", quantile(r.deliver, 99).String(), "< 8 ms"},
			row{what + ": scheduled to accepted, p99", quantile(r.accept, 99).String(), "< 8 ms"},
			row{what + ": cores used by the node", fmt.Sprintf("%.2f, %.1f times the %.2f of a bare server with a synced log", r.processors(), r.processors()/bare, bare), ""},
		)
	}
	return append(rows, row{"a bare server with a synced log: scheduled to delivered, p99", quantile(runs[2].deliver, 99).String(), ""}), nil
}

// steadyRun holds one side's results at a fixed rate.
type steadyRun struct {
	latencies
	use
}

// steadily publishes 1,000 events a second to each side in turn.
func steadily(ctx context.Context, sides ...*side) ([]steadyRun, error) {
	return steadilyFor(ctx, 3*time.Second, sides...)
}

// steadilyFor is like steadily, with turns of the given length.
func steadilyFor(ctx context.Context, length time.Duration, sides ...*side) ([]steadyRun, error) {
	runs := make([]steadyRun, len(sides))
	for i := range runs {
		runs[i].latencies = latencies{newHistogram(), newHistogram()}
	}
	uses, err := takeTurns(sides, func(i, turn int) error {
		p, err := pace(ctx, sides[i].targets[0], sides[i].vendor, prefixOf(turn), 1000, length)
		if err == nil && turn > 0 {
			runs[i].accept.Merge(p.accept)
			runs[i].deliver.Merge(p.deliver)
		}
		return err
	})
	for i, u := range uses {
		runs[i].use = u
	}
	return runs, err
}

// stuck measures whether a backlog slows other deliveries. It runs two nodes at 500 events a second at the same
// time. One of them also has 100,000 pending deliveries for a vendor that is down.
func stuck(ctx context.Context, b *bench) ([]row, error) {
	quiet, quietVendor, err := b.sharedBy(1).connected(ctx, true)
	if err != nil {
		return nil, err
	}
	defer quietVendor.close()
	defer func() { _ = quiet.stop(context.WithoutCancel(ctx)) }()
	n, v, err := b.sharedBy(1).connected(ctx, true)
	if err != nil {
		return nil, err
	}
	defer v.close()
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	v.broken.Store(true)
	if err := n.connect(ctx, "stuck", v.url+"/stuck"); err != nil {
		return nil, err
	}
	const waiting = 100_000
	err = floodTo(ctx, many.clients, []*node{n}, "x", waiting, func(_ context.Context, i int64) (supplier, lane string) {
		return "stuck", "l" + strconv.FormatInt(i%500, 10)
	})
	if err != nil {
		return nil, err
	}
	var alone, beside *latencies
	for _, part := range []struct {
		prefix string
		length time.Duration
	}{{"w", 3 * time.Second}, {"e", 20 * time.Second}} { // a warm-up, then the measured run
		g, ctx := errgroup.WithContext(ctx)
		g.Go(func() (err error) {
			alone, err = pace(ctx, quiet, quietVendor, part.prefix, 500, part.length)
			return err
		})
		g.Go(func() (err error) {
			beside, err = pace(ctx, n, v, part.prefix, 500, part.length)
			return err
		})
		if err := g.Wait(); err != nil {
			return nil, err
		}
	}
	before, after := quantile(alone.deliver, 99), quantile(beside.deliver, 99)
	v.broken.Store(false)
	begun, from := time.Now(), v.taken.Load()
	if err := v.wait(ctx, from+waiting); err != nil {
		return nil, err
	}
	return []row{
		{"p99 at 500/s while a vendor is down with 100,000 pending", fmt.Sprintf("%v, without the backlog %v: %.2f times", after, before, float64(after)/float64(before)), "< 1.5 times"},
		{"draining the 100,000 after the vendor recovers", fmt.Sprintf("all arrived, %.0f/s", waiting/time.Since(begun).Seconds()), ""},
	}, nil
}
