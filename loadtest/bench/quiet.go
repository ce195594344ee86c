package main

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// quietSize is the size of the measurement of quiet channels.
type quietSize struct {
	mb       int // of events in the log before the measurement
	channels int
}

// quietPadding keeps the text of an event that fills the log below the limit for one string.
const quietPadding = 50_000

// quiet compares events that are scattered over many quiet channels with events on a few busy ones. Both go to the same
// three nodes, in turns. Each quiet channel gets at most one event, so its previous event is always an old one.
func quiet(b *bench) []row {
	if b.quiet.channels < 100 || b.quiet.mb < 1 {
		must.Failf("-quiet-channels is %d and -quiet-mb is %d; they must be at least 100 and 1", b.quiet.channels, b.quiet.mb)
	}
	rows := b.measureQuiet("")
	if b.before != "" {
		rows = append(rows, b.earlier().measureQuiet("the earlier build, ")...)
	}
	return rows
}

func (b *bench) measureQuiet(title string) []row {
	defer b.Section()()
	t, size := b.startTrio(), b.quiet
	b.fillQuiet(t)
	at := t.leader()
	leader, follower := t[at], t[(at+1)%len(t)]
	filled := leader.rss()
	const busySide, quietSide = 0, 1
	each, order := size.channels/(1+turns), rand.Perm(size.channels)
	var read [2]int64
	var memory float64
	both := sideOf(nil, t...)
	uses := takeTurns([]*side{both, both}, func(side, turn int) {
		before := bytesRead(leader.PID())
		b.flood(windowConnections, both.targets, prefixOf(turn), each, func(i int) (supplier, lane string) {
			if side == busySide {
				return "busy", strconv.Itoa(i % windowChannels)
			}
			return "quiet", strconv.Itoa(order[turn*each+i-1])
		})
		if turn > 0 {
			read[side] += bytesRead(leader.PID()) - before
		}
		memory = max(memory, leader.rss())
	})
	runs := per(each*turns, uses...)
	result := func(side int) string {
		return fmt.Sprintf("%.0f/s, %.2f s, %.1f KB", runs[side].rate, runs[side].cpu, float64(read[side])/1024/float64(each*turns))
	}
	return []row{
		{fmt.Sprintf("%sthree nodes, %d MB log, busy channels: rate, CPU time per 1,000, the leader's reads per event", title, size.mb), result(busySide), ""},
		{fmt.Sprintf("  %d quiet channels", size.channels), result(quietSide), ""},
		{"  the rate of quiet channels relative to busy ones", fmt.Sprintf("%.2f", uses[busySide].took.Seconds()/uses[quietSide].took.Seconds()), ">= 0.9"},
		{"  the leader's memory: before the turns, and the most after any turn", fmt.Sprintf("%.0f MB, %.0f MB", filled, memory), ""},
		{"  published to received by a client of a follower: p50, p99", medianAndTail(follower.liveLatency()), ""},
	}
}

// fillQuiet spreads one or more large events for each quiet channel over the whole log, and waits until the nodes are idle.
// They create the channels' weddings, which would otherwise be most of the cost of the measured events.
func (b *bench) fillQuiet(t trio) {
	count := max(b.quiet.channels, b.quiet.mb<<20/quietPadding)
	text := strings.Repeat("x", b.quiet.mb<<20/count)
	padded := sideOf(nil, t...).targets
	for i := range padded {
		padded[i].body = func(channel, id string) string { return strings.Replace(eventBody(channel, id), notes, text, 1) }
	}
	b.flood(windowConnections, padded, "fill-", count, func(i int) (supplier, lane string) { return "quiet", strconv.Itoa(i % b.quiet.channels) })
	for _, n := range t { // takes a minute, which is longer than NATS keeps an unused block in memory
		n.awaitIdleWeddings(longest)
	}
}

// liveLatency publishes events one at a time, and reports how long they take to reach a client of the same node.
func (n *node) liveLatency() (took latency.Samples) {
	const events = 300
	client := must.Get(wsclient.Config{URL: n.WebSocketURL()}.Dial(n.Ctx))
	defer func() { _ = client.Close() }()
	arrived := make(chan time.Time, events)
	must.Do(client.Subscribe(n.Ctx, wsclient.Subscribe{Channel: "supplier:dashboard:live:1", Publication: func(wsclient.Publication) { arrived <- time.Now() }}))
	for i := range events {
		begun := time.Now()
		n.publish("live", "1", strconv.Itoa(i))
		took = append(took, receive(n.Ctx, arrived).Sub(begun))
	}
	return took
}
