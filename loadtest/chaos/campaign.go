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
	before, binary, dir string
	chosen              []fault
	rounds              int
	soak                time.Duration
	pace                time.Duration // between two events of a channel
	lenient             bool
	seed                uint64
	progress            io.Writer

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

// inject runs a fault and records its time window.
func (s *stage) inject(f fault) {
	fmt.Fprintf(s.progress, "%s %s ...\n", time.Now().Format(time.TimeOnly), f.name)
	w := checker.Window{Fault: f.name, InOrder: f.inOrder, Serving: f.serving, Frozen: f.frozen, Unsynced: f.unsynced, Overload: f.overload, From: time.Now()}
	err := must.Catch(func() {
		for _, i := range f.run(s) {
			w.Nodes = append(w.Nodes, nodeName(i))
		}
	})
	w.To = time.Now()
	s.windows = append(s.windows, w)
	if err != nil {
		must.Failf("%s: %w", f.name, err)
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
	earlier := len(s.windows)
	r.load.publishDuring(func() {
		s.Sleep(time.Duration(2000+s.rng.IntN(2000)) * time.Millisecond)
		broken()
		s.Sleep(6 * time.Second)
	})
	r.load.settle()
	r.faults = s.windows[earlier:]
	r.whole = true
}

// judge checks the rounds after the last one is over, so that late arrivals are seen too. If the campaign
// finished, it also compares ClickHouse's rows.
func (s *stage) judge(finished bool) (err error) {
	var rows map[string][]checker.Row
	if finished {
		rows, err = s.database.rows(s.Ctx, s.deliveries())
	}
	for _, r := range s.results {
		r.history, r.Strange = r.load.history(s.windows), slices.Concat(r.load.strange, s.strange)
		if rows != nil {
			r.history.Rows = []checker.Row{}
			for ch := range allChannels {
				r.history.Rows = append(r.history.Rows, rows[r.load.channel(ch)]...)
			}
		}
		if r.whole {
			r.history.Lenient = s.lenient
			r.Report = checker.Check(r.history)
			r.Waits = waitMeter{history: r.history, faults: r.faults, nodeOf: r.load.nodeOf, nodes: s.size()}.longest()
			r.Limited = s.limitsWaits(r.faults)
		}
	}
	return err
}
