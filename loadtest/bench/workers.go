package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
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
func workers(ctx context.Context, b *bench) (rows []row, err error) {
	b = &bench{binary: b.binary, env: b.env, flags: []string{"--set", "delivery.maxConcurrentWebhooks=" + strconv.Itoa(workerSlots)}}
	var delivered atomic.Int64
	slow := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if nodeproc.Sleep(r.Context(), vendorDelay) == nil {
			delivered.Add(1)
		}
	}))
	defer slow.Close()
	cores, err := b.startTrio(ctx)
	if err != nil {
		return nil, err
	}
	var running []*node
	defer func() { err = errors.Join(err, slices.Concat(running, cores).stop(context.WithoutCancel(ctx))) }()
	if err := errors.Join(cores[0].connectMany(ctx, workerSuppliers, slow.URL), cores[0].mapAll(ctx)); err != nil {
		return nil, err
	}
	var published int64
	var one float64
	for _, count := range []int{1, 2, 4} {
		if running, err = b.addWorkers(ctx, cores[0], running, count); err != nil {
			return nil, err
		}
		most := float64(count*workerSlots) / vendorDelay.Seconds()
		// The backlog is twice what the workers can deliver, so that none of them runs out of work.
		for published-delivered.Load() < int64(2*most*workerWatch.Seconds()) {
			if err := cores[0].publishToAll(ctx, workerSuppliers, published); err != nil {
				return nil, err
			}
			published += workerSuppliers
		}
		before, began := delivered.Load(), time.Now()
		if err := nodeproc.Sleep(ctx, workerWatch); err != nil {
			return nil, err
		}
		rate := float64(delivered.Load()-before) / time.Since(began).Seconds()
		if count == 1 {
			one = rate
		}
		rows = append(rows, row{
			fmt.Sprintf("deliveries to a vendor that takes %v, with %d x %d call slots on workers", vendorDelay, count, workerSlots),
			fmt.Sprintf("%.0f/s of at most %.0f/s: %.2f times one worker", rate, most, rate/one), fmt.Sprintf(">= %.1f times", 0.9*float64(count)),
		})
	}
	return rows, nil
}

// addWorkers starts workers in core's cluster until there are count, and waits until each owns its shards. It returns
// the running workers even if it fails.
func (b *bench) addWorkers(ctx context.Context, core *node, running []*node, count int) ([]*node, error) {
	for len(running) < count {
		n, err := b.join(ctx, core, "w"+strconv.Itoa(len(running)+1), "worker")
		if err != nil {
			return running, err
		}
		running = append(running, n)
	}
	for _, n := range running {
		if err := n.await(ctx); err != nil {
			return running, err
		}
	}
	return running, nil
}

// publishToAll publishes one event for each supplier. The events' IDs count up from first.
func (n *node) publishToAll(ctx context.Context, suppliers int, first int64) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(32)
	for i := range suppliers {
		g.Go(func() error {
			return n.publish(ctx, "s"+strconv.Itoa(i), "lane", "e"+strconv.FormatInt(first+int64(i), 10))
		})
	}
	return g.Wait()
}
