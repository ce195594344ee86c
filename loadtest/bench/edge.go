package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

func oneChannel(int) string { return "bench:edge" }

func fewLarge(n *node) []row {
	rate := n.subscribe(1, 1000, oneChannel, nil).fanOut(16, 6000, 128)
	return []row{{"edge: 1 channel x 1,000 subscribers, 256 bytes", fmt.Sprintf("%.0f messages/s", rate), ">= 300,000/s"}}
}

func manySmall(n *node) []row {
	const channels = 1000
	rate := n.subscribe(channels, 10, numbered("bench:edge:", channels), nil).fanOut(64, 60_000, 2000)
	return []row{{"edge: 1,000 channels x 10 subscribers, 256 bytes", fmt.Sprintf("%.0f messages/s", rate), ">= 45,000/s"}}
}

// room measures the memory that 10,000 clients use.
func room(b *bench) []row {
	kb := b.clientMemory(1, crowded, oneChannel, 10*time.Second)
	return []row{{"edge: memory of a subscribed client, at 10,000, GOGC=50", fmt.Sprintf("%.1f KB", kb), "<= 9 KB"}}
}

const crowded = 10_000

// clientMemory returns the resident memory per client in KB, read after the given time for stabilizing. By default the
// node lets garbage grow to 300 MB before collecting, which would hide the result, so this node runs with a lower GOGC.
func (b *bench) clientMemory(channels, each int, channel func(int) string, stabilize time.Duration) float64 {
	defer b.Section()()
	n := b.withEnv("GOGC=50").start()
	b.Sleep(stabilize)
	empty := n.rss()
	n.subscribe(channels, each, channel, nil)
	b.Sleep(stabilize)
	return (n.rss() - empty) * 1024 / float64(channels*each)
}

// crowd measures how fast 10,000 clients connect, and the fan-out rate to them.
func crowd(n *node) []row {
	var a *audience
	took := timed(func() { a = n.subscribe(1, crowded, oneChannel, nil) })
	return []row{
		{"edge: 1 channel x 10,000 subscribers, 256 bytes", fmt.Sprintf("%.0f messages/s", a.fanOut(16, 500, 16)), ">= 250,000/s"},
		{"edge: 10,000 clients connect and subscribe", fmt.Sprintf("%.1f s", took.Seconds()), "< 4 s"},
	}
}

// steady publishes 50 events a second to 1,000 subscribers, and measures latency from each event's scheduled
// time.
func steady(n *node) []row {
	a := n.subscribe(1, 1000, oneChannel, n.startPoller())
	a.withPublishers(4).pace(500, 20*time.Millisecond)
	return []row{{"edge: published to received, 1,000 subscribers, 50 events/s", fmt.Sprintf("p50 %.1f ms, p99 %.1f ms", a.latency(50), a.latency(99)), "p50 < 7, p99 < 15 ms"}}
}

// follower is the state of a subscriber that must receive every event once and in order, across its connections.
type follower struct {
	offset uint64
	epoch  string
	next   int      // the number of the next expected event
	came   *counter // of all followers' events
}

type numberedEvent struct {
	Offset uint64
	Data   struct{ Payload struct{ N int } }
}

func (f *follower) take(reply []byte) {
	var r struct {
		Push      struct{ Pub *numberedEvent }
		Subscribe *struct {
			Offset        uint64
			Epoch         string
			Recovered     bool
			WasRecovering bool `json:"was_recovering"`
			Publications  []*numberedEvent
		}
	}
	must.Do(json.Unmarshal(reply, &r))
	if s := r.Subscribe; s != nil {
		if s.WasRecovering && !s.Recovered {
			must.Failf("not recovered: %.200s", reply)
		}
		f.offset, f.epoch = s.Offset, s.Epoch
		for _, p := range s.Publications {
			f.got(p)
		}
	}
	if r.Push.Pub != nil {
		f.got(r.Push.Pub)
	}
}

func (f *follower) got(p *numberedEvent) {
	if n := p.Data.Payload.N; n != f.next {
		must.Failf("a client received event %d, want %d", n, f.next)
	}
	f.next, f.offset = f.next+1, p.Offset
	f.came.increment()
}

// storm kills a node that has 10,000 clients. They all reconnect at the same time and recover the events they
// missed. No client can count an event twice, so the total shows that each has them all.
func storm(n *node) []row {
	const before, missed, after = 5, 20, 5
	came, published := newCounter(crowded), 0
	all := slices.Repeat([]follower{{came: came}}, crowded)
	publish := func(count int) {
		send := n.wsPublisher(n.Ctx)
		for range count {
			send(oneChannel(0), fmt.Sprintf(`"n":%d,%s`, published, frame256))
			published++
		}
	}
	end := n.Section()
	ctx := n.sectionContext()
	n.Parallel(dials, crowded, func(i int) { n.dial(ctx, oneChannel(0), "", nil, all[i].take) })
	publish(before)
	must.Do(came.await(n.Ctx, before*crowded))
	n.Kill()
	end()
	n.restart()
	publish(missed)
	ctx = n.sectionContext()
	took := timed(func() {
		n.Together(func() { publish(after) }, func() {
			n.Parallel(dials, crowded, func(i int) {
				n.dial(ctx, oneChannel(0), fmt.Sprintf(`,"recover":true,"offset":%d,"epoch":%q`, all[i].offset, all[i].epoch), nil, all[i].take)
			})
		})
		must.Do(came.await(n.Ctx, (before+missed+after)*crowded))
	})
	return []row{{"edge: 10,000 clients reconnect and catch up after a kill", fmt.Sprintf("%.1f s, nothing lost or duplicated", took.Seconds()), "<= 10 s"}}
}
