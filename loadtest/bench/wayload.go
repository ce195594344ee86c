package main

import (
	"fmt"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	suppliersPerRole = 10

	wayTurn     = 3 * time.Second // how long a turn starts new changes
	changeLimit = time.Minute     // for one change to reach all suppliers

	idleTurn  = 1500 * time.Millisecond
	idlePause = 100 * time.Millisecond // between the changes of an idle node

	// A node can look idle while it waits to save a wedding, or to compare its recipients.
	deferredWithin = 3 * time.Second
	restLimit      = 30 * time.Second
	restInterval   = 500 * time.Millisecond
	restingShare   = 0.1 // of a processor, for each node
)

// product sends changes to one build's nodes, and sees them arrive at its suppliers' systems.
type product struct {
	*bench
	side     *side
	nodes    []*node
	requests atomic.Int64
	arrivals arrivals
	today    time.Time
	loads    int
}

func (b *bench) startProduct(nodes int) *product {
	cluster := b.startCluster(nodes)
	p := &product{bench: b, nodes: cluster, today: time.Now().UTC().Truncate(24 * time.Hour)}
	p.side = b.spread(suppliersPerRole*changeSuppliers, 20, cluster...)
	p.side.vendor.arrivals.Store(&p.arrivals)
	// A wedding publishes on its participants' own channels, which the pattern of mapAll does not match.
	all := event.Mapping{ID: "all", Pattern: "supplier:dashboard:{supplierId}", Targets: []event.Target{{Category: event.PhotographyCRM}}}
	for _, n := range cluster {
		must.Do(n.API.Map(b.Ctx, all)) // a node knows its own writes
	}
	return p
}

// send sends a request to the next node.
func (p *product) send(method, path, body string) {
	n := p.nodes[int(p.requests.Add(1))%len(p.nodes)]
	must.Get(n.API.Send(p.Ctx, method, path, []byte(body)))
}

// deliver sends a change, and waits until all its suppliers have it.
func (p *product) deliver(c weddingChange, request func(weddingChange) (method, path, body string)) {
	complete := p.arrivals.expect(c)
	p.send(request(c))
	select {
	case <-complete:
	case <-p.Ctx.Done():
		must.Do(p.Ctx.Err())
	case <-time.After(changeLimit):
		must.Failf("%s has not brought change %d of %s to %v within %v", p.binary, c.version, c.wedding, p.arrivals.missing(c), changeLimit)
	}
}

// rest waits until the nodes have finished the work that they have deferred.
func (p *product) rest() {
	p.Sleep(deferredWithin - restInterval)
	end := time.Now().Add(restLimit)
	for useOf(p.side.targets, func() { p.Sleep(restInterval) }).processors() > restingShare*float64(len(p.nodes)) {
		if time.Now().After(end) {
			must.Failf("%s is still busy %v after the last change, so its CPU time cannot be measured", p.binary, restLimit)
		}
	}
}

// wayLoad changes its own weddings in one way. A wedding has at most one change in flight, so that none is skipped as superseded.
type wayLoad struct {
	*product
	way      way
	weddings int
	free     chan *plannedWedding
}

// plannedWedding is a wedding whose ceremony keeps moving within the two hours after earliest.
type plannedWedding struct {
	weddingChange // the latest
	earliest      time.Time
}

func (w *plannedWedding) move() weddingChange {
	w.version++
	w.start = w.earliest.Add(time.Duration(w.version%120) * time.Minute)
	return w.weddingChange
}

// newLoad creates a way's weddings. They are on different days, and each load has its own hours.
func (p *product) newLoad(w way) *wayLoad {
	count := min(p.scaled(changeWeddings), changeWeddings)
	l := &wayLoad{product: p, way: w, weddings: count, free: make(chan *plannedWedding, count)}
	first := p.today.Add(time.Duration(10+2*p.loads) * time.Hour)
	p.loads++
	p.Parallel(changesInFlight, count, func(n int) {
		wedding := &plannedWedding{earliest: first.AddDate(0, 0, 1+n)}
		wedding.wedding = w.name + strconv.Itoa(n)
		for role := range changeSuppliers {
			wedding.suppliers = append(wedding.suppliers, "s"+strconv.Itoa(supplierOf(n, role, suppliersPerRole)))
		}
		if w.booked {
			p.book(wedding.weddingChange)
		}
		p.deliver(wedding.move(), weddingChange.onSuppliersChannels)
		l.free <- wedding
	})
	return l
}

func (p *product) book(c weddingChange) {
	p.send(http.MethodPatch, "/api/weddings/"+c.wedding, fmt.Sprintf(`{"couple":%q}`, c.couple()))
	for _, supplier := range c.suppliers {
		p.send(http.MethodPut, "/api/weddings/"+c.wedding+"/participants/"+supplier, `{"role":"photographer"}`)
	}
}

// change changes the wedding that has waited longest.
func (l *wayLoad) change() {
	wedding := receive(l.Ctx, l.free)
	l.deliver(wedding.move(), l.way.request)
	l.free <- wedding
}

// warmUp changes each wedding once.
func (l *wayLoad) warmUp() { l.Parallel(changesInFlight, l.weddings, func(int) { l.change() }) }

// busyTurn sends changes as fast as they arrive, and returns the values of changeFigures. The turn has a fixed length, because one way can
// be many times slower than another.
func (l *wayLoad) busyTurn() []float64 {
	var count atomic.Int64
	var took time.Duration
	u := useOf(l.side.targets, func() {
		begun, senders := time.Now(), min(changesInFlight, l.weddings)
		l.Parallel(senders, senders, func(int) {
			for more := true; more; more = time.Since(begun).Seconds() < wayTurn.Seconds()*l.size {
				l.change()
				count.Add(1)
			}
		})
		took = time.Since(begun)
		l.rest()
	})
	u.took = took
	run := per(int(count.Load()), u)[0]
	return []float64{run.rate, run.cpu}
}

// idleTurn sends one change at a time, and returns the median time until its last supplier has it.
func (l *wayLoad) idleTurn() []float64 {
	var took latency.Samples
	begun := time.Now()
	for len(took) == 0 || time.Since(begun).Seconds() < idleTurn.Seconds()*l.size {
		l.Sleep(idlePause)
		took = append(took, timed(l.change))
	}
	return []float64{took.Milliseconds(50)}
}
