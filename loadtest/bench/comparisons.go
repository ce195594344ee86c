package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/internal/surge"
)

var (
	changeFigures = []figure{{"changes/s", false}, {"CPU time for a change, ms", true}}
	surgeFigures  = []figure{{"changes/s in a fourfold surge", false}, {"their share of the capacity", false}}
)

// comparisons lists the cases of "make compare" besides the ways. Unless a name says otherwise, the nodes have the default settings.
var comparisons = []comparison{
	{"300ms", 2, slices.Concat(changeFigures, []figure{{"from publish to the last supplier, p99, ms", true}}), slowVendors},
	{"burst", 3, []figure{{"CPU time for a delivery, µs", true}}, burst},
	{"surge", 2, surgeFigures, fourfoldSurge},
	{"surge-100-slots", 2, surgeFigures, func(b *bench) func(string) []float64 {
		return fourfoldSurge(b.with("delivery.maxConcurrentWebhooks=100"))
	}},
	{"hanging", 2, []figure{{"a bystander's wait, ms", true}}, hangingHosts},
	{"fan-out", 5, []figure{{"thousands of messages/s to 1,000 subscribers", false}}, fanOut},
}

func slowVendors(b *bench) func(string) []float64 {
	const count = 500
	s := b.spread(1500, 200, b.start())
	b.warmUp(s, count)
	s.vendor.delay.Store(int64(300 * time.Millisecond))
	return func(prefix string) []float64 {
		var took latency.Samples
		run := per(count, b.useUntilQuiet(s, func() { took = b.timeChanges(s, prefix, count) }))[0]
		return []float64{run.rate, run.cpu, took.Milliseconds(99)}
	}
}

// warmUp creates a side's weddings with at least count changes. A node's first changes are slower, because the heap grows and
// connections open.
func (b *bench) warmUp(s *side, count int) {
	b.flow(broadcasting(s, timelineBody), prefixOf(0), max(changeWeddings, count), changesInFlight, changeSuppliers)
}

// useUntilQuiet times a load. Its CPU time includes the work that follows the last call, such as saving the results.
func (b *bench) useUntilQuiet(s *side, load func()) use {
	var took time.Duration
	u := useOf(s.targets, func() {
		took = timed(load)
		b.Sleep(1200 * time.Millisecond)
	})
	u.took = took
	return u
}

// burst publishes notes as fast as they are accepted, for suppliers whose systems take 20 ms.
func burst(b *bench) func(string) []float64 {
	const count = 1500
	s := broadcasting(b.spread(45, 8, b.start()), noteBody)
	s.vendor.delay.Store(int64(20 * time.Millisecond))
	b.flow(s, prefixOf(0), changesInFlight, changesInFlight, changeSuppliers)
	return func(prefix string) []float64 {
		u := b.useUntilQuiet(s, func() { b.flow(s, prefix, count, count, changeSuppliers) })
		return []float64{float64(u.cpu.Microseconds()) / (count * changeSuppliers)}
	}
}

// fourfoldSurge starts a new node for each turn, because it does not wait for the backlog. The vendors take 60 ms.
func fourfoldSurge(b *bench) func(string) []float64 {
	return func(string) []float64 {
		defer b.Section()()
		load := b.startSurgeCluster(1).load
		load.SetLatency(60 * time.Millisecond)
		res := load.Run(b.Ctx, surge.Plan{Capacity: load.Capacity(b.Ctx, 3*time.Second), Times: 4, Lasts: 8 * time.Second, RecoverWithin: 7 * time.Second})
		return []float64{res.Delivered * res.Capacity, res.Delivered}
	}
}

// hangingHosts measures how long a healthy supplier waits while the calls to 300 other hosts last until their timeout of 5 s.
func hangingHosts(b *bench) func(string) []float64 {
	const hosts = 300
	return func(prefix string) []float64 {
		defer b.Section()()
		n, hanging := b.start(), b.startVendor()
		healthy := b.spread(1, 1, n).vendor
		hanging.delay.Store(int64(longest))
		for i := range hosts {
			id := "h" + strconv.Itoa(i)
			n.connectCRM(id, hanging.addHost(), event.Limits{Timeout: event.Duration(5 * time.Second)})
			n.publish(id, "x", prefix+id)
		}
		n.awaitRouted(hosts)
		waited := timed(func() {
			n.publish("s0", "x", prefix)
			must.Do(healthy.taken.await(b.Ctx, 1))
		})
		return []float64{waited.Seconds() * 1000}
	}
}

func fanOut(b *bench) func(string) []float64 {
	const events, window = 2000, 128
	a := b.start().subscribe(1, 1000, oneChannel, nil).withPublishers(16)
	a.flood(events/10, window)
	return func(string) []float64 {
		return []float64{events / timed(func() { a.flood(events, window) }).Seconds()}
	}
}

// spread connects the nodes to suppliers whose webhooks share the given number of hosts. A webhook's path is its supplier's ID.
func (b *bench) spread(count, hosts int, nodes ...*node) *side {
	v := b.startVendor()
	v.integrations = count
	urls := []string{v.url}
	for len(urls) < hosts {
		urls = append(urls, v.addHost())
	}
	b.Parallel(32, count, func(i int) {
		id := fmt.Sprint("s", i)
		nodes[0].connectCRM(id, urls[i%hosts]+"/"+id, unlimited)
	})
	for _, n := range nodes {
		n.mapAll() // a node knows its own writes
	}
	return sideOf(v, nodes...)
}

// connectCRM adds a supplier's generic webhook, which mapAll includes.
func (n *node) connectCRM(id, address string, limits event.Limits) {
	in := integration(id, "webhook", id, address)
	in.Category, in.Limits = event.PhotographyCRM, limits
	must.Do(n.API.Connect(n.Ctx, in, event.Secrets{"signing": {event.SecretOf(signing)}}))
}
