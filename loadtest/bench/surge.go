package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/internal/surge"
)

// -size scales these. Nodes that refuse nothing need 40 s to recover from the threefold surge, and 54 s from the tenfold one.
const (
	surgeWeddings  = 600
	capacityLasts  = 5 * time.Second
	threefoldLasts = 10 * time.Second
	tenfoldLasts   = 3 * time.Second
)

// leaderAway is how long a killed leader stays down. It returns, because two nodes would have more CPU time each than three.
const leaderAway = 5 * time.Second

// surgeOptions holds the flags for -only surge.
type surgeOptions struct {
	plots         string
	recoverWithin time.Duration
}

// surges runs the chosen cases. Those with the same number of nodes share a cluster, unless one leaves a backlog.
func surges(b *bench) (rows []row) {
	cases := chooseSurgeCases(b.cases)
	if b.surge.plots != "" {
		must.Do(os.MkdirAll(b.surge.plots, 0o750))
	}
	for len(cases) > 0 {
		end := b.Section()
		s := b.startSurgeCluster(cases[0].nodes)
		for len(cases) > 0 && cases[0].nodes == len(s.nodes) && !s.behind {
			fmt.Fprintf(os.Stderr, "%v ...\n", cases[0])
			for _, r := range s.measure(cases[0]) {
				fmt.Fprintf(os.Stderr, "%s: %s\n", r.what, r.got)
				rows = append(rows, r)
			}
			cases = cases[1:]
		}
		end()
	}
	return rows
}

// surgeCluster is one node or three, with their weddings.
type surgeCluster struct {
	*bench
	nodes  []*node
	load   *surge.Generator
	behind bool // a surge has left a backlog
}

func (b *bench) startSurgeCluster(nodes int) *surgeCluster {
	s := &surgeCluster{bench: b, nodes: b.startCluster(nodes)}
	cfg := surge.Config{Name: "surge", Weddings: max(1, b.scaled(surgeWeddings))}
	for _, n := range s.nodes {
		cfg.Nodes = append(cfg.Nodes, n.API)
	}
	s.load = surge.Start(cfg)
	b.Cleanup(s.load.Close)
	s.load.Populate(b.Ctx)
	return s
}

func (s *surgeCluster) length(d time.Duration) time.Duration {
	return time.Duration(float64(d) * s.size)
}

func (s *surgeCluster) measure(c surgeCase) []row {
	s.load.SetLatency(c.latency)
	plan := surge.Plan{
		Capacity: s.load.Capacity(s.Ctx, s.length(capacityLasts)), // for each case, because the machine's speed varies
		Times:    3, Lasts: s.length(threefoldLasts), RecoverWithin: s.surge.recoverWithin, Settle: 30 * time.Second,
	}
	switch c.kind {
	case kindKill:
		return s.withoutLeader(c, plan)
	case kindTenfold:
		plan.Times, plan.Lasts = 10, s.length(tenfoldLasts)
		res, mb := s.offer(plan)
		return append(s.report(c, res), row{"  peak memory", fmt.Sprintf("%.0f MB", mb), ""})
	}
	return s.threefold(c, plan)
}

// threefold first offers a tenth of the surge, to compare the memory.
func (s *surgeCluster) threefold(c surgeCase, plan surge.Plan) []row {
	short := plan
	short.Lasts /= 10
	small, smallMB := s.offer(short)
	if s.behind || !small.Check.Clean() {
		return append(s.report(c, small), row{"  the full surge", "not measured, because a tenth of it failed", ""})
	}
	res, mb := s.offer(plan)
	memory := fmt.Sprintf("%.2f (%.0f and %.0f MB), with %.1f times the backlog", mb/smallMB, mb, smallMB, res.PeakBacklog/small.PeakBacklog)
	return append(s.report(c, res), row{"  peak memory, relative to a tenth of the surge", memory, "<= 1.5"})
}

// withoutLeader kills the log's leader in the middle of the surge.
func (s *surgeCluster) withoutLeader(c surgeCase, plan surge.Plan) []row {
	plan.Faulty = true
	leader := s.nodes[trio(s.nodes).leader()]
	var res *surge.Result
	s.Together(func() { res, _ = s.offer(plan) }, func() {
		s.Sleep(plan.Lasts / 2)
		leader.Kill()
		s.Sleep(leaderAway)
		must.Do(leader.Launch())
	})
	if !s.behind {
		leader.await()
	}
	return s.report(c, res)
}

// offer runs a surge. Unless a node is killed, it also returns the peak memory of the largest node.
func (s *surgeCluster) offer(plan surge.Plan) (res *surge.Result, mb float64) {
	plan.Progress = func(sample surge.Sample) {
		if int(sample.At)%5 == 0 {
			fmt.Fprintln(os.Stderr, " ", sample)
		}
		if plan.Faulty {
			return
		}
		for _, n := range s.nodes {
			s.Try(func() { mb = max(mb, n.rss()) })
		}
	}
	res = s.load.Run(s.Ctx, plan)
	must.Do(s.Ctx.Err())
	s.behind = !res.Recovered || res.Arrived < res.Due
	return res, mb
}

// report prints a surge's findings, saves its plot, and returns its rows.
func (s *surgeCluster) report(c surgeCase, res *surge.Result) []row {
	found := res.Check
	for _, finding := range found.Findings[:min(3, len(found.Findings))] {
		fmt.Fprintln(os.Stderr, " ", finding)
	}
	if s.surge.plots != "" {
		f := must.Get(os.Create(filepath.Join(s.surge.plots, "surge-"+strings.Join(c.parts(), "-")+".svg")))
		defer func() { must.Do(f.Close()) }()
		must.Do(res.WriteSVG(f))
	}
	delivered, urgent := ">= 0.6", "99 %"
	switch c.kind {
	case kindThreefold:
		delivered = ">= 0.8"
	case kindKill:
		urgent = ""
	}
	return []row{
		{fmt.Sprintf("%v for %g s: delivered", c, res.Lasts), fmt.Sprintf("%.2f of %.0f changes/s", res.Delivered, res.Capacity), delivered},
		{"  relative to the capacity afterward", s.relativeToNow(res), ""},
		{"  backlog", fmt.Sprintf("up to %.0f changes; %s", res.PeakBacklog, res.RecoveryText()), "recovers"},
		{"  publishes", res.PublishText(), ""},
		{"  urgent changes", res.Urgent.String(), urgent},
		{"  lost, pending, reordered, wrong", fmt.Sprintf("%d, %d, %d, %d", found.Lost, found.Pending, found.Reordered, found.Wrong), "0, 0, 0, 0"},
		{"  calls repeated after a fault, corrections", fmt.Sprintf("%d, %d", found.Duplicates, res.OtherCalls), ""},
	}
}

// relativeToNow measures the capacity again, which shows whether the machine's speed has changed during a surge.
func (s *surgeCluster) relativeToNow(res *surge.Result) string {
	if s.behind {
		return "not measured, because there is still a backlog"
	}
	now := s.load.Capacity(s.Ctx, s.length(capacityLasts))
	return fmt.Sprintf("%.2f of %.0f changes/s", res.Delivered*res.Capacity/now, now)
}
