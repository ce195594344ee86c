package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	vendorDelay = 100 * time.Millisecond
	workerSlots = 5 // calls at a time, for each node
	// workerSuppliers each have one integration and one lane. There are enough of them for every worker to fill its slots.
	workerSuppliers = 256
	workerWatch     = 6 * time.Second
)

// workers measures how the delivery rate grows with the number of workers. The vendor is slow and the workers have few
// call slots, so the slots limit the rate and the CPU does not. The workers join a running cluster with a backlog.
func workers(b *bench) (rows []row) {
	b = b.with("delivery.maxConcurrentWebhooks=" + strconv.Itoa(workerSlots))
	slow, cores := b.startVendor(), b.startTrio()
	slow.delay.Store(int64(vendorDelay))
	cores[0].connectAll(slow, workerSuppliers)
	var running []*node
	var published int
	var one float64
	for _, count := range []int{1, 2, 4} {
		for len(running) < count {
			running = append(running, cores.join("w"+strconv.Itoa(len(running)+1), "worker"))
		}
		for _, n := range running {
			n.await() // until it owns its shards
		}
		most := float64(count*workerSlots) / vendorDelay.Seconds()
		// The backlog is twice what the workers can deliver, so that none of them runs out of work.
		for ; published-int(slow.taken.Load()) < int(2*most*workerWatch.Seconds()); published += workerSuppliers {
			b.Parallel(32, workerSuppliers, func(i int) { cores[0].publish("s"+strconv.Itoa(i), "lane", "e"+strconv.Itoa(published+i)) })
		}
		before := slow.taken.Load()
		took := timed(func() { b.Sleep(workerWatch) })
		rate := float64(slow.taken.Load()-before) / took.Seconds()
		if count == 1 {
			one = rate
		}
		rows = append(rows, row{
			fmt.Sprintf("deliveries to a vendor that takes %v, with %d x %d call slots on workers", vendorDelay, count, workerSlots),
			fmt.Sprintf("%.0f/s of at most %.0f/s: %.2f times one worker", rate, most, rate/one), fmt.Sprintf(">= %.1f times", 0.9*float64(count)),
		})
	}
	for _, n := range slices.Concat(running, cores) {
		must.Do(n.stop())
	}
	return rows
}
