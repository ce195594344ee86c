package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// campaign holds the settings and state of one chaos run.
type campaign struct {
	before, binary, dir string
	topology            topology
	faults              []fault
	rounds              int
	soak                time.Duration
	lenient             bool
	seed                uint64
	rng                 *rand.Rand
	progress            io.Writer

	windows []checker.Window // one for each fault so far
	results []*result        // one for each round so far
}

// run starts a cluster, runs the rounds, and removes the cluster. On error it returns the rounds so far; the
// last one may have no report.
func (c *campaign) run(ctx context.Context) ([]*result, error) {
	s := newStage(c.topology, c.before, c.binary, c.dir)
	defer s.close()
	if err := must.Catch(func() {
		if slices.ContainsFunc(c.faults, func(f fault) bool { return f.name == jumpClock }) {
			fmt.Fprintln(c.progress, "building a node with an adjustable clock; the first build takes a few minutes ...")
			s.skewedBinary = buildSkewedNode(ctx, c.dir)
		}
		s.open(ctx, c.rng)
	}); err != nil {
		return nil, err
	}
	playing, stop := context.WithCancel(ctx)
	var outages sync.WaitGroup
	outages.Go(func() { s.outages(playing, rand.New(rand.NewPCG(c.seed, 2))) }) // #nosec G404 -- runs must be reproducible
	err := must.Catch(func() { c.play(ctx, s) })
	stop()
	outages.Wait()
	return c.results, errors.Join(err, c.judge(ctx, s, err == nil))
}

// play runs the rounds.
func (c *campaign) play(ctx context.Context, s *stage) {
	if c.soak > 0 {
		c.round(ctx, s, "soak", func() { c.runSoak(ctx, s) })
		return
	}
	for range c.rounds {
		for _, f := range c.faults {
			c.round(ctx, s, f.name, func() { c.inject(ctx, s, f) })
		}
	}
}

// inject runs a fault and records its time window.
func (c *campaign) inject(ctx context.Context, s *stage, f fault) {
	fmt.Fprintf(c.progress, "%s %s ...\n", time.Now().Format(time.TimeOnly), f.name)
	w := checker.Window{Fault: f.name, InOrder: f.inOrder, Serving: f.serving, Frozen: f.frozen, Unsynced: f.unsynced, From: time.Now()}
	err := must.Catch(func() {
		for _, i := range f.run(ctx, s, c.rng) {
			w.Nodes = append(w.Nodes, nodeName(i))
		}
	})
	w.To = time.Now()
	c.windows = append(c.windows, w)
	if err != nil {
		must.Failf("%s: %w", f.name, err)
	}
}

// runSoak injects a random fault every 20 s.
func (c *campaign) runSoak(ctx context.Context, s *stage) {
	for end := time.Now().Add(c.soak); time.Now().Before(end); {
		next := time.Now().Add(20 * time.Second)
		c.inject(ctx, s, c.faults[c.rng.IntN(len(c.faults))])
		sleep(ctx, time.Until(next))
	}
}

// round runs client load before, during and after a fault. If it fails, its result is incomplete.
func (c *campaign) round(ctx context.Context, s *stage, what string, broken func()) {
	r := &result{Fault: what, load: &load{s: s, round: fmt.Sprintf("r%d", len(c.results))}}
	c.results = append(c.results, r)
	defer r.load.close()
	r.load.listen(ctx)
	publishing, stop := context.WithCancel(ctx)
	clients := r.load.publish(publishing)
	err := must.Catch(func() {
		sleep(ctx, time.Duration(2000+c.rng.IntN(2000))*time.Millisecond)
		broken()
		sleep(ctx, 6*time.Second)
	})
	stop()
	clients.Wait()
	must.Do(err)
	must.Do(r.load.settle(ctx))
	must.Do(ctx.Err()) // after an interruption, pending events must not count as lost
	r.whole = true
}

// judge checks the rounds after the last one is over, so that late arrivals are seen too. If the campaign
// finished, it also compares ClickHouse's rows.
func (c *campaign) judge(ctx context.Context, s *stage, finished bool) (err error) {
	var rows map[string][]checker.Row
	if finished {
		rows, err = s.database.rows(ctx, s.deliveries())
	}
	for _, r := range c.results {
		r.history, r.Strange = r.load.history(c.windows), slices.Concat(r.load.strange, s.strange)
		if rows != nil {
			r.history.Rows = []checker.Row{}
			for ch := range s.channels() {
				r.history.Rows = append(r.history.Rows, rows[r.load.channel(ch)]...)
			}
		}
		if r.whole {
			r.history.Lenient = c.lenient
			r.Report = checker.Check(r.history)
		}
	}
	return err
}
