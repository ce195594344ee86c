package surge

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
)

const (
	calmShare   = 0.5 // the load after the surge, relative to the capacity
	urgentEvery = 500 * time.Millisecond
	sampleEvery = time.Second
	calmSamples = 3 // the nodes have recovered once this many samples in a row have no backlog and no rejected change
)

// Plan describes one surge.
type Plan struct {
	Capacity      float64       // in changes per second; see [Generator.Capacity]
	Times         float64       // the surge's rate, relative to Capacity
	Lasts         time.Duration // the surge's length
	RecoverWithin time.Duration // the longest time for which half of Capacity is offered afterward
	Settle        time.Duration // how long accepted changes may take to arrive after the load has ended
	Faulty        bool          // the caller makes a node fail, which excuses failed publishes and repeated calls
	Progress      func(Sample)  // called every second; may be nil
}

// Sample describes about a second of a run. Its rates are in changes per second.
type Sample struct {
	At         float64 `json:"at"` // its end, in seconds since the start of the surge
	Offered    float64 `json:"offered"`
	Refused    float64 `json:"refused"`
	Delivered  float64 `json:"delivered"`
	Backlog    float64 `json:"backlog"`    // changes that were offered, and have neither arrived nor been refused or failed
	Unanswered int     `json:"unanswered"` // publishes that wait for a response
}

func (s Sample) String() string {
	return fmt.Sprintf("%3.0f s  %.0f changes/s offered, %.0f refused, %.0f delivered; a backlog of %.0f, with %d waiting to be accepted",
		s.At, s.Offered, s.Refused, s.Delivered, s.Backlog, s.Unanswered)
}

// run is a surge in progress.
type run struct {
	Plan
	g      *Generator
	ledger *ledger
	begun  time.Time
}

// Run offers the surge, and then half of the capacity until the backlog is gone. It does not wait for responses, and does
// not repeat refused changes. If ctx is cancelled, it stops publishing, but still waits for the accepted changes.
func (g *Generator) Run(ctx context.Context, p Plan) *Result {
	r := &run{Plan: p, g: g, ledger: g.newLedger(), begun: time.Now()}
	res := &Result{Capacity: p.Capacity, Times: p.Times, Lasts: p.Lasts.Seconds()}
	offering, stop := context.WithCancel(ctx)
	var loops sync.WaitGroup
	loops.Go(func() { r.offer(offering, &g.distant, r.interval) })
	loops.Go(func() { r.offer(offering, &g.today, func(time.Duration) time.Duration { return urgentEvery }) })
	res.Samples, res.Recovered = r.watch(ctx)
	stop()
	loops.Wait()
	for end := time.Now().Add(p.Settle); r.ledger.totals().backlog > 0 && time.Now().Before(end); {
		<-time.After(100 * time.Millisecond)
	}
	res.summarize()
	r.ledger.evaluate(res, p.Faulty)
	return res
}

// interval returns the time between two ordinary changes. The urgent changes make up the rest of the offered rate.
func (r *run) interval(at time.Duration) time.Duration {
	rate := r.Capacity * calmShare
	if at < r.Lasts {
		rate = r.Capacity * r.Times
	}
	rate = max(rate-1/urgentEvery.Seconds(), rate/10)
	return time.Duration(float64(time.Second) / rate)
}

// offer publishes changes on schedule until ctx is done. Each call has its own limit on connections, so that an urgent
// change never waits in the generator behind ordinary ones.
func (r *run) offer(ctx context.Context, from *rotation, interval func(at time.Duration) time.Duration) {
	connections := make(chan struct{}, MaxConnections)
	times := func(yield func(time.Time) bool) {
		for at := time.Duration(0); yield(r.begun.Add(at)); {
			at += interval(at)
		}
	}
	rig.OpenLoop(ctx, times, func(_ int, due time.Time) {
		c := from.next(due)
		r.ledger.offer(c)
		connections <- struct{}{}
		defer func() { <-connections }()
		if ctx.Err() != nil {
			r.ledger.published(c, nil, errWithdrawn)
			return
		}
		_ = r.g.publish(ctx, r.ledger, c) // the ledger has the error
	})
}

// errWithdrawn is the outcome of a change that was still in the generator when the load ended.
var errWithdrawn = fmt.Errorf("the load has ended: %w", history.ErrNoConnection)

// watch takes samples until the nodes have recovered, the time for that is up, or ctx is done.
func (r *run) watch(ctx context.Context) (samples []Sample, recovered bool) {
	// A second's work is no backlog, and neither are the calls that wait for the vendors' responses.
	normal := r.Capacity * (1 + calmShare*time.Duration(r.g.latency.Load()).Seconds())
	var before totals
	var previous time.Duration
	for calm := 0; calm < calmSamples; {
		timeUp := calm == 0 && previous >= r.Lasts+r.RecoverWithin
		next := r.begun.Add(previous.Round(sampleEvery) + sampleEvery)
		if timeUp || nodeproc.Sleep(ctx, time.Until(next)) != nil {
			return samples, false
		}
		now, at := r.ledger.totals(), time.Since(r.begun)
		seconds := (at - previous).Seconds()
		s := Sample{
			At: at.Seconds(), Backlog: inChanges(now.backlog), Unanswered: now.unanswered,
			Offered:   float64(now.offered-before.offered) / seconds,
			Refused:   float64(now.refused-before.refused) / seconds,
			Delivered: inChanges(now.delivered-before.delivered) / seconds,
		}
		samples = append(samples, s)
		if r.Progress != nil {
			r.Progress(s)
		}
		calm++
		rejecting := previous >= r.Lasts && now.rejected > before.rejected
		if at < r.Lasts || s.Backlog > normal || rejecting {
			calm = 0
		}
		before, previous = now, at
	}
	return samples, true
}
