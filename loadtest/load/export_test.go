package load

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Planned is an arrival, as tests see it.
type Planned struct {
	At                time.Duration
	Kind, Channel, ID string
	To                []string
	Payload           string
}

// Plan draws a plan.
func Plan(p *Profile, seed uint64, run string) (all []Planned) {
	pl := newPlan(p, seed, run)
	for i, a := range pl.arrivals {
		all = append(all, Planned{a.at, a.kind, a.channel, a.id, a.to, string(pl.payload(i))})
	}
	return all
}

// Seats are the channels of each client.
func Seats(p *Profile, seed uint64) [][]string { return newPlan(p, seed, "r").people.channels }

// Draw returns the latencies of n calls.
func (l Latency) Draw(seed uint64, n int) (all []time.Duration) {
	for i := range n {
		all = append(all, l.draw(seed, fmt.Sprint("dlv_", i)))
	}
	return all
}

// Delays returns the latency of each attempt of a plan's first deliveries.
func (l Latency) Delays(p *Profile, seed uint64, run string, deliveries, tries int) (all [][]time.Duration) {
	t := newLedger(newPlan(p, seed, run))
	draw := t.delays(l)
	for _, a := range t.plan.arrivals {
		for _, id := range a.to {
			var own []time.Duration
			for range tries {
				own = append(own, draw(&vendors.Receipt{ID: event.DeliveryID(a.channel, a.id, id)}))
			}
			if all = append(all, own); len(all) == deliveries {
				return all
			}
		}
	}
	return all
}

// Missing accepts every event of a plan and returns the missing deliveries. became gives each delivery's
// outcome: "" for pending, "lost", "taken" for delivered, or else its dead letter reason.
func (p *Profile) Missing(seed uint64, became func(n int) string) []Missing {
	t := newLedger(newPlan(p, seed, "r"))
	for i := range t.publishes {
		t.published(&t.publishes[i], checker.Op{Outcome: checker.Accepted})
	}
	for n, d := range t.deliveries {
		switch how := became(n); how {
		case "":
			t.received(vendors.Receipt{ID: d.id}) // a failed attempt
			d.pending = true
		case "lost":
		case "taken":
			t.received(vendors.Receipt{ID: d.id, Taken: true})
		default:
			t.died(&event.DeadLetter{Delivery: event.Delivery{ID: d.id}, Reason: how, DiedAt: time.Now()})
		}
	}
	return t.missing()
}

// Unseen returns how many client messages are still expected after every client has seen every event the given
// number of times, before or after the event was accepted.
func (p *Profile) Unseen(seed uint64, sightings int, before bool) int {
	t := newLedger(newPlan(p, seed, "r"))
	see := func(a *arrival) {
		for range sightings {
			for _, client := range t.plan.people.watchers[a.channel] {
				t.saw(client, a.channel, a.id, 1)
			}
		}
	}
	for i := range t.plan.arrivals {
		a := &t.plan.arrivals[i]
		if before {
			see(a)
		}
		t.published(&t.publishes[i], checker.Op{Channel: a.channel, ID: a.id, Outcome: checker.Accepted})
		if !before {
			see(a)
		}
	}
	return t.counts().unseen
}

// Victim returns the node to kill, given which nodes are edges and their client counts.
func Victim(edges []bool, clients []int) int {
	c := &crowd{}
	s := &run{crowd: c}
	for i, edge := range edges {
		s.nodes = append(s.nodes, &node{edge: edge})
		for range clients[i] {
			c.current = append(c.current, atomic.Pointer[clientConn]{})
			c.current[len(c.current)-1].Store(&clientConn{node: i})
		}
	}
	return s.victim()
}

// Fits returns an error if the open file limit is too low.
func (p *Profile) Fits(files uint64) error { return p.fits(files) }

// Evenly resamples a series into n steps of one second.
func Evenly(seconds, samples []float64, n int) []float64 {
	var all []sample
	for i, at := range seconds {
		all = append(all, sample{at: at, cpu: samples[i]})
	}
	c := &chart{step: time.Second, n: n}
	c.resample(all)
	return c.CPU
}

// BusyIn parses the machine's busy CPU time.
var BusyIn = busyIn

// ParseMetrics parses a node's metrics.
var ParseMetrics = parseMetrics

// Judge compares a report with thresholds.
func (rep *Report) Judge(t Thresholds) { rep.judge(t) }

// OnlyEdits marks the report as that of a run without events.
func (rep *Report) OnlyEdits() { rep.onlyEdits = true }

// Compare compares ClickHouse's counts with the observed ones.
func (c *Compared) Compare(d *Deliveries, pending int) { c.compare(d, pending) }
