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

// campaign holds the settings and the results of one chaos run.
type campaign struct {
	topology
	before, binary, dir  string
	chosen               []fault
	rounds               int
	soak                 time.Duration
	pace                 time.Duration // between two events of a channel
	hold                 time.Duration // the length of a lasting fault
	roundTrip, syncDelay time.Duration // added throughout the run
	lenient              bool
	seed                 uint64
	progress             io.Writer

	windows []checker.Window // one for each fault so far
	results []*result        // one for each round so far; after a failure, the last one may have no report
}

// run starts a cluster, runs the rounds, and removes the cluster.
func (c *campaign) run(ctx context.Context) (err error) {
	opening := must.InScope(ctx, func(scope *must.Scope) {
		s := openStage(scope, c)
		playing, stop := context.WithCancel(ctx)
		var outages sync.WaitGroup
		outages.Go(func() { s.outages(playing, rand.New(rand.NewPCG(c.seed, 2))) })
		err = must.Catch(s.play)
		stop()
		outages.Wait()
		err = errors.Join(err, s.judge(err == nil))
	})
	return errors.Join(opening, err)
}

// play runs the rounds.
func (s *stage) play() {
	if s.soak > 0 {
		s.round("soak", s.runSoak)
		return
	}
	for range s.rounds {
		for _, f := range s.chosen {
			s.round(f.name, func() { s.inject(f) })
		}
	}
}

func (c *campaign) logf(format string, args ...any) {
	fmt.Fprintln(c.progress, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

// current returns the result of the round in progress.
func (c *campaign) current() *result { return c.results[len(c.results)-1] }

// problemf fails the current round, and lets it continue.
func (s *stage) problemf(format string, args ...any) {
	problem := fmt.Sprintf(format, args...)
	s.logf("  failed: %s", problem)
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.current()
	r.Problems = append(r.Problems, problem)
}

// inject runs a fault and records its time window. If the fault fails, the campaign continues unless the cluster cannot
// be restored.
func (s *stage) inject(f fault) {
	s.logf("%s ...", f.name)
	w := checker.Window{Fault: f.name, InOrder: f.inOrder, Serving: f.serving, Frozen: f.frozen, Unsynced: f.unsynced, Overload: f.overload, From: time.Now()}
	var hit []int
	err := must.Catch(func() {
		s.checkRunning()
		hit = f.run(s)
		s.checkRunning()
	})
	if err != nil && s.Ctx.Err() == nil {
		s.problemf("%v", err)
		err = must.Catch(s.restore)
		// From here on, the round is judged as if all nodes had been killed.
		hit = s.all()
		w.InOrder, w.Serving = false, false
		f.bound, f.mustReplicate = bound{}, false
	}
	w.Nodes, w.To = nodeNames(hit), time.Now()
	s.windows = append(s.windows, w)
	r := s.current()
	r.faults = append(r.faults, injection{Window: w, bound: f.bound})
	if err != nil {
		must.Failf("%s: %w", f.name, err)
	}
	if f.mustReplicate {
		s.inject(dependOn(hit[0]))
	}
}

// runSoak injects a random fault every 20 s.
func (s *stage) runSoak() {
	for end := time.Now().Add(s.soak); time.Now().Before(end); {
		next := time.Now().Add(20 * time.Second)
		s.inject(s.chosen[s.rng.IntN(len(s.chosen))])
		s.Sleep(time.Until(next))
	}
}

// round runs client load before, during and after a fault. If it fails, its result is incomplete.
func (s *stage) round(what string, broken func()) {
	r := &result{Fault: what, load: &load{s: s, round: fmt.Sprintf("r%d", len(s.results))}}
	s.results = append(s.results, r)
	defer r.load.close()
	r.load.listen()
	r.load.publishDuring(func() {
		s.Sleep(time.Duration(2000+s.rng.IntN(2000)) * time.Millisecond)
		broken()
		s.Sleep(6 * time.Second)
	})
	r.load.settle()
	if err := must.Catch(s.checkRunning); err != nil {
		s.problemf("%v", err)
		s.restore()
	}
	r.whole = true
	r.history = r.load.history(s.windows)
	s.assess(r)
	s.logf("  the longest wait of a vendor was %.1f s", r.Waits.Vendor.Length.Seconds())
	for _, finding := range r.findings() {
		s.logf("  %s", finding)
	}
}

// assess checks the history of a finished round, and measures its waits.
func (s *stage) assess(r *result) {
	r.history.Lenient = s.lenient
	r.Report = checker.Check(r.history)
	r.measure(waitMeter{history: r.history, faults: r.faults, nodeOf: r.load.nodeOf, nodes: s.size()}, s.topology)
}

// judge checks the rounds again after the last one is over, so that late arrivals are seen too. If the campaign
// finished, it also compares ClickHouse's rows.
func (s *stage) judge(finished bool) (err error) {
	var rows map[string][]checker.Row
	if finished {
		rows, err = s.database.rows(s.Ctx, s.deliveries())
	}
	for _, r := range s.results {
		r.history, r.Strange = r.load.history(s.windows), slices.Concat(r.load.ledger.Notes(), s.strange)
		if rows != nil {
			r.history.Rows = []checker.Row{}
			for ch := range allChannels {
				r.history.Rows = append(r.history.Rows, rows[r.load.channel(ch)]...)
			}
		}
		if r.whole {
			s.assess(r)
		}
	}
	return err
}
