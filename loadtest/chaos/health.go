package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// returnWithin is how long a node may take after a repair to be current and to have shards again. A node whose
// fault keeps recurring stays aside for up to four minutes.
const returnWithin = 270 * time.Second

// holdFault keeps an injected fault for -hold, and checks that an incident then names a node in hit. It repairs the
// fault, waits until the nodes have recovered without help, and returns hit.
func (s *stage) holdFault(hit []int, repair func()) []int {
	err := must.Catch(func() {
		s.Sleep(s.hold)
		s.checkIncident(hit)
	})
	repair()
	must.Do(err)
	repaired := time.Now()
	s.awaitHealthy(returnWithin)
	s.logf("  healthy %.0f s after the repair", time.Since(repaired).Seconds())
	return hit
}

// checkIncident fails the round unless an unaffected node reports an incident about a node in hit.
func (s *stage) checkIncident(hit []int) {
	witness, names := s.nodes[without(s.all(), hit...)[0]].API, nodeNames(hit)
	var list struct{ Items []struct{ Kind, Text string } }
	err := must.Poll(s.Ctx, 5*time.Second, time.Second, func(ctx context.Context) (bool, error) {
		err := witness.Call(ctx, http.MethodGet, "/api/incidents", nil, &list)
		for _, incident := range list.Items {
			if incident.Kind == "node" && slices.ContainsFunc(names, func(name string) bool { return strings.Contains(incident.Text, name) }) {
				s.logf("  incident: %s", incident.Text)
				return true, nil
			}
		}
		return false, err
	})
	if err != nil {
		s.problemf("no incident of the kind node names %s: %v; the incidents are %v", strings.Join(names, " or "), err, list.Items)
	}
}

// awaitHealthy waits until every node is ready, and considers all members healthy.
func (s *stage) awaitHealthy(limit time.Duration) {
	var last error
	s.await("the cluster is healthy", limit, func(ctx context.Context) (bool, error) {
		s.checkRunning()
		if err := s.checkHealth(ctx); ctx.Err() == nil { // the final timeout would hide the reason
			last = err
		}
		return ctx.Err() == nil, last
	})
}

// checkRunning fails if a node has exited. No fault allows that.
func (s *stage) checkRunning() {
	for i, n := range s.nodes {
		select {
		case <-n.Process.Done():
			must.Failf("%s has exited with code %d", nodeName(i), n.Process.ExitCode())
		default:
		}
	}
}

func (s *stage) checkHealth(ctx context.Context) error {
	for i, n := range s.nodes {
		if err := n.Process.CheckReady(ctx); err != nil {
			return fmt.Errorf("%s: %w", nodeName(i), err)
		}
	}
	if s.alone() {
		return nil
	}
	for i := range s.nodes {
		list, err := s.nodes[i].Members(ctx)
		if err != nil {
			return err
		}
		if !s.healthy(list) {
			return fmt.Errorf("%s lists the members %v", nodeName(i), list)
		}
	}
	return nil
}

// healthy reports whether all nodes are up, all replicas are current, and all nodes that should have shards have some.
func (t topology) healthy(members []rig.Member) bool {
	for i := range t.size() {
		core := i < t.cores
		found := slices.ContainsFunc(members, func(m rig.Member) bool {
			current := !core || isCurrent(m)
			working := len(m.Shards) > 0 || core && t.workers > 0
			healthy := m.State == "up" && current && working
			return m.Name == nodeName(i) && healthy
		})
		if !found {
			return false
		}
	}
	return true
}

// restore prepares the cluster for the next round after a fault has failed. It restarts all nodes if necessary.
func (s *stage) restore() {
	if must.Catch(func() { s.awaitHealthy(10 * time.Second) }) != nil {
		s.logf("  restarting all nodes")
		s.start(s.kill(s.all())...)
		s.awaitHealthy(returnWithin)
	}
}

// undisturbed makes a fault fail its round if a node steps aside or restarts, or a shard moves, during it or just after it.
func undisturbed(run faultFunc) faultFunc {
	return func(s *stage) []int {
		s.awaitHealthy(returnWithin)
		before := must.Get(s.nodes[0].Members(s.Ctx))
		asked, reported := 0, false
		defer s.repeat(func(ctx context.Context) {
			asked = (asked + 1) % s.size()
			if list, err := s.nodes[asked].Members(ctx); err == nil && !reported && disturbed(before, list) {
				reported = true
				s.problemf("the members were %v, but %s now lists %v", before, nodeName(asked), list)
			}
		})()
		hit := run(s)
		s.Sleep(waitLimit)
		return hit
	}
}

// disturbed reports whether a member that was up has another state, start time or set of shards.
func disturbed(before, now []rig.Member) bool {
	return slices.ContainsFunc(before, func(was rig.Member) bool {
		return was.State == "up" && !slices.ContainsFunc(now, func(m rig.Member) bool {
			sameProcess := m.Name == was.Name && m.StartedAt == was.StartedAt
			return sameProcess && m.State == was.State && slices.Equal(m.Shards, was.Shards)
		})
	})
}

// repeat calls do twice a second in another goroutine, until stop is called.
func (s *stage) repeat(do func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(s.Ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for range ticks(ctx, 500*time.Millisecond) {
			s.Try(func() { do(ctx) })
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}
