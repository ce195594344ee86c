package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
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
func kills(b *bench) []row {
	n := b.start()
	s := b.webhookSide(1, n)
	v := s.vendor
	v.noting.Store(true)
	var killed atomic.Bool
	var up time.Duration
	accepted := make([][]int, windowConnections)
	b.Together(func() {
		defer killed.Store(true)
		up = n.killRepeatedly()
	}, func() {
		b.Parallel(len(accepted), len(accepted), func(c int) { accepted[c] = b.publishThroughKills(s, c, &killed) })
	})
	events := slices.Concat(accepted...)
	// Missing events are counted as lost below.
	_ = must.Within(b.Ctx, killPatience, func(ctx context.Context) error { return v.taken.await(ctx, int64(len(events))) })
	must.Do(b.Ctx.Err())
	lost, reordered := v.judge(events)
	return []row{
		{fmt.Sprintf("%d kills at %d/s: events accepted", killCount, killRate), fmt.Sprintf("%d; the node was ready for %v", len(events), up.Round(time.Second)), ""},
		{"lost, reordered", fmt.Sprintf("%d, %d", lost, reordered), "0, 0"},
		{"sent twice", fmt.Sprintf("%.1f %%", 100*float64(v.repeated.Load())/float64(len(events))), ""},
	}
}

// killRepeatedly kills and restarts the node killCount times, and returns the total time that it was ready.
func (n *node) killRepeatedly() (up time.Duration) {
	moments := rand.New(rand.NewPCG(1, 0)) // a fixed seed keeps runs comparable
	for range killCount {
		while := killAfter + time.Duration(moments.Int64N(int64(killAfter)))
		n.Sleep(while)
		up += while
		n.Kill()
		n.restart()
	}
	return up
}

// publishThroughKills publishes one connection's share of the events until killed is set, and returns their
// numbers. It retries each event until it is accepted. All events of a channel use the same connection.
func (b *bench) publishThroughKills(s *side, first int, killed *atomic.Bool) (accepted []int) {
	b.Sleep(time.Duration(first) * time.Second / killRate)
	tick := time.Tick(windowConnections * time.Second / killRate)
	p := s.targets[0].newPublisher()
	defer p.Close()
	for i := first; ; {
		receive(b.Ctx, tick)
		supplier, lane := s.vendor.channel(i)
		if p.publish(supplier, lane, strconv.Itoa(i)) != nil {
			continue
		}
		accepted, i = append(accepted, i), i+windowConnections
		if killed.Load() {
			return accepted
		}
	}
}

// judge counts the events that never arrived, and those that first arrived before their predecessor on the
// channel.
func (v *vendor) judge(accepted []int) (lost, reordered int) {
	var previous [windowChannels]time.Time
	for _, i := range accepted {
		at := v.at(strconv.Itoa(i))
		if at.IsZero() {
			lost++
			continue
		}
		if at.Before(previous[i%windowChannels]) {
			reordered++
		}
		previous[i%windowChannels] = at
	}
	return lost, reordered
}
