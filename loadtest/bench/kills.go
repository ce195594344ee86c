package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

const (
	killCount = 50
	killRate  = 1000 // events a second while the node is up
	// The node is killed between killAfter and twice killAfter after it becomes ready.
	killAfter = time.Second
	// killPatience is how long the last deliveries may take before they count as lost.
	killPatience = time.Minute
)

// kills repeatedly kills a node while it delivers, and counts lost, reordered and duplicate events at the
// vendor.
func kills(ctx context.Context, b *bench) ([]row, error) {
	v, err := startVendor(ctx, true)
	if err != nil {
		return nil, err
	}
	defer v.close()
	n, err := b.start(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	if err := n.connectWebhooks(ctx, v, 1); err != nil {
		return nil, err
	}
	addr, key := n.address(), n.api.Key
	g, running := errgroup.WithContext(ctx)
	killed := make(chan struct{})
	accepted := make([][]int64, windowConnections)
	for c := range accepted {
		g.Go(func() (err error) {
			accepted[c], err = publishThroughKills(running, addr, key, v, int64(c), killed)
			return err
		})
	}
	var up time.Duration
	g.Go(func() (err error) {
		defer close(killed)
		up, err = n.killRepeatedly(running, b)
		return err
	})
	if err := g.Wait(); err != nil {
		return nil, err
	}
	events := 0
	for _, some := range accepted {
		events += len(some)
	}
	waiting, cancel := context.WithTimeout(ctx, killPatience)
	defer cancel()
	_ = v.wait(waiting, int64(events)) // missing events are counted as lost below
	lost, reordered := v.judge(accepted)
	return []row{
		{fmt.Sprintf("%d kills at %d/s: events accepted", killCount, killRate), fmt.Sprintf("%d; the node was ready for %v", events, up.Round(time.Second)), ""},
		{"lost, reordered", fmt.Sprintf("%d, %d", lost, reordered), "0, 0"},
		{"sent twice", fmt.Sprintf("%.1f %%", 100*float64(v.repeated.Load())/float64(events)), ""},
	}, ctx.Err()
}

// killRepeatedly kills and restarts the node killCount times, and returns the total time that it was ready.
func (n *node) killRepeatedly(ctx context.Context, b *bench) (up time.Duration, err error) {
	moments := rand.New(rand.NewPCG(1, 0)) // a fixed seed keeps runs comparable
	for range killCount {
		while := killAfter + time.Duration(moments.Int64N(int64(killAfter)))
		if err := nodeproc.Sleep(ctx, while); err != nil {
			return 0, err
		}
		up += while
		n.Kill()
		if err := n.restart(ctx, b); err != nil {
			return 0, err
		}
	}
	return up, nil
}

// publishThroughKills publishes one connection's share of the events until killed is closed, and returns their
// numbers. It retries each event until it is accepted. All events of a channel use the same connection.
func publishThroughKills(ctx context.Context, addr, key string, v *vendor, first int64, killed <-chan struct{}) (accepted []int64, err error) {
	if err := nodeproc.Sleep(ctx, time.Duration(first)*time.Second/killRate); err != nil {
		return nil, err
	}
	tick := time.NewTicker(windowConnections * time.Second / killRate)
	defer tick.Stop()
	var p *publisher
	defer func() {
		if p != nil {
			_ = p.conn.Close()
		}
	}()
	for i := first; ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if p == nil {
			if p, err = dialPublisher(addr, key); err != nil {
				continue
			}
		}
		supplier, lane := v.channel(i)
		if p.publish(supplier, lane, strconv.FormatInt(i, 10)) != nil {
			_ = p.conn.Close()
			p = nil
			continue
		}
		accepted, i = append(accepted, i), i+windowConnections
		select {
		case <-killed:
			return accepted, nil
		default:
		}
	}
}

// judge counts the events that never arrived, and those that first arrived before their predecessor on the
// channel.
func (v *vendor) judge(accepted [][]int64) (lost, reordered int) {
	var previous [windowChannels]time.Time
	for _, some := range accepted {
		for _, i := range some {
			at, ok := v.at(strconv.FormatInt(i, 10))
			if !ok {
				lost++
				continue
			}
			if at.Before(previous[i%windowChannels]) {
				reordered++
			}
			previous[i%windowChannels] = at
		}
	}
	return lost, reordered
}
