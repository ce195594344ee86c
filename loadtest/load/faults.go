package load

import (
	"context"
	"fmt"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Death describes the effect of an edge node's crash.
type Death struct {
	About   string  `json:"about"`
	Node    string  `json:"node"`
	At      float64 `json:"at"`      // seconds since the start of the run
	Clients int     `json:"clients"` // the number of disconnected clients
	Back    float64 `json:"back"`    // seconds until all subscriptions were active again; -1 if that never happened
}

// p99Deviations is the z-score of the 99th percentile of a normal distribution.
const p99Deviations = 2.326

// draw returns a vendor's latency for one call. The result is determined by the seed and the call's name.
func (l Latency) draw(seed uint64, call string) time.Duration {
	if l.P50 == 0 {
		return 0
	}
	sum := fnv.New64a()
	_, _ = sum.Write([]byte(call))
	deviation := math.Log(float64(l.P99)/float64(l.P50)) / p99Deviations
	normal := rand.New(rand.NewPCG(seed, sum.Sum64())).NormFloat64()
	return time.Duration(float64(l.P50) * math.Exp(deviation*min(normal, 4)))
}

// applyLatencies gives the simulated vendors their latencies.
func applyLatencies(sims *vendors.Set, t *ledger) {
	for name, v := range t.plan.profile.Vendors {
		sims.Lookup(name).Faults().Add(vendors.Fault{Delay: t.delays(v.Latency)})
	}
}

// delays returns a function that picks the latency of each call. A given attempt of a given delivery has the
// same latency in every run of a plan. Each retry draws a new latency, because a call that timed out once would
// otherwise time out forever. A simulator never calls the function concurrently.
func (t *ledger) delays(l Latency) func(*vendors.Receipt) time.Duration {
	tries := map[string]int{}
	return func(r *vendors.Receipt) time.Duration {
		tries[r.ID]++
		d := t.byDelivery[r.ID]
		return l.draw(t.plan.seed, fmt.Sprint(d.arrival, strings.TrimPrefix(d.integration, t.plan.people.run), tries[r.ID]))
	}
}

// script injects the profile's faults at their scheduled times.
type script struct {
	plan   *plan
	ledger *ledger
	sims   *vendors.Set
	crowd  *crowd
	nodes  []*node
	say    func(format string, args ...any)
}

// run returns when all faults are over or ctx is done. When story is done, faults that have not started are
// skipped and active ones are removed.
func (s *script) run(ctx, story context.Context) error {
	g, story := errgroup.WithContext(story)
	p := s.plan.profile
	for name, v := range p.Vendors {
		for _, f := range v.Faults {
			g.Go(func() error { return s.vendor(story, name, f) })
		}
	}
	for _, e := range p.Edges {
		g.Go(func() error { return s.edge(ctx, story, e) })
	}
	return g.Wait()
}

func (s *script) until(ctx context.Context, m Moment) error {
	return nodeproc.Sleep(ctx, time.Until(s.ledger.begun.Add(s.plan.profile.When(m))))
}

func (s *script) vendor(story context.Context, name string, f VendorFault) error {
	if err := s.until(story, f.From); err != nil {
		return err
	}
	fault := vendors.Fault{
		Status: f.Status, RetryAfter: event.Duration(f.RetryAfter), Hang: f.Hang, Reset: f.Reset, LoseAnswer: f.LoseAnswer, Latency: event.Duration(f.Slower),
	}
	if f.Share > 0 && f.Share < 1 {
		var calls atomic.Uint64
		fault.Match = func(*vendors.Receipt) bool { // spread evenly, from the first call on
			n := float64(calls.Add(1))
			return math.Ceil(n*f.Share) > math.Ceil((n-1)*f.Share)
		}
	}
	w := checker.Window{Fault: name + " " + f.About, From: time.Now()}
	s.say("fault started: %s", w.Fault)
	remove := s.sims.Lookup(name).Faults().Add(fault)
	err := s.until(story, f.To)
	remove()
	w.To = time.Now()
	s.say("fault ended: %s", w.Fault)
	s.ledger.broken(w)
	return err
}

// victim chooses the node to fail. It prefers an edge node that this run started and that has clients. Otherwise
// it chooses the node with the most clients, whose connections are then reset.
func (s *script) victim() (most int) {
	for i, n := range s.nodes {
		with := s.crowd.with(i)
		if n.edge && with > 0 {
			return i
		}
		if with > s.crowd.with(most) {
			most = i
		}
	}
	return most
}

func (s *script) edge(ctx, story context.Context, e EdgeDeath) error {
	if err := s.until(story, e.At); err != nil {
		return err
	}
	at := s.victim()
	n := s.nodes[at]
	d := &Death{About: e.About, Node: n.name, Clients: s.crowd.with(at), Back: -1}
	s.say("%s: %s, with %d clients", e.About, n.name, d.Clients)
	w := checker.Window{Fault: e.About, Nodes: []string{n.name}, From: time.Now()}
	dead := -1
	if n.edge {
		n.proc.Kill()
		dead = at
	} else {
		d.Clients = s.crowd.cut(at)
	}
	d.At = w.From.Sub(s.ledger.begun).Seconds()
	s.ledger.mu.Lock()
	s.ledger.deaths = append(s.ledger.deaths, d)
	s.ledger.mu.Unlock()
	err := s.crowd.awaitReconnect(ctx, dead)
	if err == nil {
		d.Back = time.Since(w.From).Seconds()
		s.say("all clients reconnected after %.1f s", d.Back)
	}
	if n.edge && err == nil {
		_ = s.until(story, e.Back) // restart early if the run is interrupted
		if n.proc, err = nodeproc.Start(n.cfg); err == nil {
			err = n.await(ctx)
		}
	}
	w.To = time.Now()
	s.ledger.broken(w)
	if err != nil {
		return fmt.Errorf("%s: %w", e.About, err)
	}
	return nil
}
