package main

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// audience is a group of subscribers that count their messages and check that each arrives once and in order.
type audience struct {
	node       *node
	channel    func(i int) string // of subscriber i, and of event i
	received   *counter           // its step is the number of subscribers per channel
	publishers []func(channel, fields string)

	start     time.Time         // the origin of the times in events
	timing    atomic.Bool       // the subscribers record latencies
	latencies []latency.Samples // by subscriber
}

// numbered returns a function that cycles through the names of count channels.
func numbered(prefix string, count int) func(int) string {
	return func(i int) string { return prefix + strconv.Itoa(i%count) }
}

// subscribe connects each subscribers to every channel, and returns when all are subscribed. The poller may be nil.
func (n *node) subscribe(channels, each int, channel func(int) string, poller *poller) *audience {
	a := &audience{node: n, channel: channel, received: newCounter(each), start: time.Now(), latencies: make([]latency.Samples, channels*each)}
	ctx := n.sectionContext()
	n.Parallel(dials, channels*each, func(i int) {
		last := uint64(0)
		n.dial(ctx, channel(i), "", poller, func(reply []byte) {
			if !bytes.HasPrefix(reply, pushKey) {
				return
			}
			offset := offsetOf(reply)
			if offset <= last {
				must.Failf("after offset %d, received %.300s", last, reply)
			}
			if last = offset; a.timing.Load() {
				a.latencies[i] = append(a.latencies[i], time.Since(a.start)-sentAt(reply))
			}
			a.received.increment()
		})
	})
	return a
}

// withPublishers connects the clients that publish the audience's events.
func (a *audience) withPublishers(count int) *audience {
	ctx := a.node.sectionContext()
	for range count {
		a.publishers = append(a.publishers, a.node.wsPublisher(ctx))
	}
	return a
}

var pushKey = []byte(`{"push"`)

// offsetOf returns a publication's offset, which is the last field of its push, or 0 if there is none.
func offsetOf(push []byte) (offset uint64) {
	end := bytes.TrimRight(push, "}")
	n, _ := strconv.ParseUint(string(end[bytes.LastIndexByte(end, ':')+1:]), 10, 64)
	return n
}

// sentAt returns the time in the "at" field of a push's payload.
func sentAt(push []byte) time.Duration {
	_, text, _ := bytes.Cut(push, []byte(`"payload":{"at":`))
	text, _, _ = bytes.Cut(text, []byte(","))
	at, _ := strconv.ParseInt(string(text), 10, 64)
	return time.Duration(at)
}

// await waits until the subscribers have received the given number of events.
func (a *audience) await(ctx context.Context, events int) {
	must.Do(a.received.await(ctx, int64(events)*a.received.step))
}

// fanOut returns how many messages a second the audience receives from the given number of publishers.
func (a *audience) fanOut(publishers, events, window int) float64 {
	a.withPublishers(publishers).flood(events/10, window) // to warm up
	took := timed(func() { a.flood(events, window) })
	return float64(int64(events)*a.received.step) / took.Seconds()
}

// flood publishes events from all publishers, cycling through the channels. At most window events are undelivered at
// any time. It returns when every subscriber has received all of them.
func (a *audience) flood(events, window int) {
	ctx := a.node.Ctx
	a.received.Store(0)
	var gate sync.Mutex // only one goroutine at a time may call await
	sent := 0
	next := func() int {
		gate.Lock()
		defer gate.Unlock()
		sent++
		a.await(ctx, min(sent-window, events))
		return sent
	}
	a.node.Parallel(len(a.publishers), len(a.publishers), func(link int) {
		for i := next(); i <= events; i = next() {
			a.publishers[link](a.channel(i), frame256)
		}
	})
	a.await(ctx, events)
}

// pace publishes events with the given gap between them. The subscribers record latencies from each event's scheduled time.
func (a *audience) pace(events int, gap time.Duration) {
	a.received.Store(0)
	a.timing.Store(true)
	defer a.timing.Store(false)
	begun := time.Now().Add(gap)
	a.node.Parallel(len(a.publishers), len(a.publishers), func(link int) {
		for i := link; i < events; i += len(a.publishers) {
			at := begun.Add(time.Duration(i) * gap)
			wait(time.Until(at))
			a.publishers[link](a.channel(i), fmt.Sprintf(`"at":%d,%s`, at.Sub(a.start), frame256))
		}
	})
	a.await(a.node.Ctx, events)
}

// wait sleeps with a precision of about 0.1 ms. Go's timers can be 1 ms late, which would distort the result.
func wait(d time.Duration) {
	if d > 0 {
		left := unix.NsecToTimeval(d.Nanoseconds())
		_, _ = unix.Select(0, nil, nil, nil, &left)
	}
}

// latency returns a percentile of the recorded latencies, in milliseconds.
func (a *audience) latency(p float64) float64 { return slices.Concat(a.latencies...).Milliseconds(p) }
