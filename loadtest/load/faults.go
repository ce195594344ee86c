package load

import (
	"cmp"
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

// delays returns a function that picks the latency of each call. A given attempt of a given delivery has the
// same latency in every run of a plan. Each retry draws a new latency, because a call that timed out once would
// otherwise time out forever. A simulator never calls the function concurrently.
func (t *ledger) delays(l Latency) func(*vendors.Receipt) time.Duration {
	tries := map[string]int{}
	return func(r *vendors.Receipt) time.Duration {
		d := cmp.Or(t.byDelivery[r.ID], &delivery{of: &publish{}}) // corrections and messages to contacts are numbered as they arrive
		tries[d.id]++
		return l.draw(t.plan.seed, fmt.Sprint(d.of.index, strings.TrimPrefix(d.integration, t.plan.people.run+"-"), tries[d.id]))
	}
}

// inject injects the profile's faults at their scheduled times. It returns when all are over or ctx is done. When story is
// done, faults that have not started are skipped and active ones are removed.
func (r *run) inject(ctx, story context.Context) error {
	g, story := errgroup.WithContext(story)
	p := r.cfg.Profile
	for name, v := range p.Vendors {
		for _, f := range v.Faults {
			g.Go(func() error { return r.failVendor(story, name, f) })
		}
	}
	for _, e := range p.Edges {
		g.Go(func() error { return r.killEdge(ctx, story, e) })
	}
	return g.Wait()
}

func (r *run) until(ctx context.Context, m Moment) error {
	return nodeproc.Sleep(ctx, time.Until(r.ledger.begun.Add(r.cfg.Profile.When(m))))
}

func (r *run) failVendor(story context.Context, name string, f VendorFault) error {
	if err := r.until(story, f.From); err != nil {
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
	r.announce("fault started: %s", w.Fault)
	remove := r.sims.Lookup(name).Faults().Add(fault)
	err := r.until(story, f.To)
	remove()
	w.To = time.Now()
	r.announce("fault ended: %s", w.Fault)
	r.ledger.broken(w)
	return err
}

// victim chooses the node to fail. It prefers an edge node that this run started and that has clients. Otherwise
// it chooses the node with the most clients, whose connections are then reset.
func (r *run) victim() (most int) {
	for i, n := range r.nodes {
		with := r.crowd.with(i)
		if n.edge && with > 0 {
			return i
		}
		if with > r.crowd.with(most) {
			most = i
		}
	}
	return most
}

func (r *run) killEdge(ctx, story context.Context, e EdgeDeath) error {
	if err := r.until(story, e.At); err != nil {
		return err
	}
	at := r.victim()
	n := r.nodes[at]
	d := &Death{About: e.About, Node: n.name, Clients: r.crowd.with(at), Back: -1}
	r.announce("%s: %s, with %d clients", e.About, n.name, d.Clients)
	w := checker.Window{Fault: e.About, Nodes: []string{n.name}, From: time.Now()}
	dead := -1
	if n.edge {
		n.proc.Kill()
		dead = at
	} else {
		d.Clients = r.crowd.cut(at)
	}
	d.At = w.From.Sub(r.ledger.begun).Seconds()
	r.ledger.record(func() { r.ledger.deaths = append(r.ledger.deaths, d) })
	err := r.crowd.awaitReconnect(ctx, dead)
	if err == nil {
		d.Back = time.Since(w.From).Seconds()
		r.announce("all clients reconnected after %.1f s", d.Back)
	}
	if n.edge && err == nil {
		_ = r.until(story, e.Back) // restart early if the run is interrupted
		if err = n.proc.Launch(); err == nil {
			err = n.await(ctx)
		}
	}
	w.To = time.Now()
	r.ledger.broken(w)
	if err != nil {
		return fmt.Errorf("%s: %w", e.About, err)
	}
	return nil
}
