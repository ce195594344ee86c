package main

import (
	"cmp"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// target is a process that takes events by HTTP and delivers them to a vendor.
type target struct {
	pid       int
	addr, key string
	body      func(channel, id string) string
	path      string // if it is empty, events are published on their supplier's channel
}

// target returns the node's current process as a target.
func (n *node) target() target {
	return target{pid: n.PID(), addr: n.Addr, key: n.API.Key, body: eventBody}
}

// publisher is one HTTP connection to a target. It publishes one event at a time.
type publisher struct {
	target
	rig.Conn
}

// newPublisher returns a publisher that connects when it is first used. The caller must close it.
func (t target) newPublisher() *publisher {
	return &publisher{t, rig.Conn{Addr: t.addr, Key: t.key}}
}

func (p *publisher) publish(supplier, lane, id string) error {
	channel := supplier + ":" + lane
	return p.Post(cmp.Or(p.path, "/api/channels/supplier:dashboard:"+channel+"/publish"), p.body(channel, id))
}

// channelOf chooses the channel of event i.
type channelOf func(i int) (supplier, lane string)

// flood publishes the events 1 to count over the given number of connections, as fast as the targets respond.
func (b *bench) flood(connections int, targets []target, prefix string, count int, to channelOf) {
	var next atomic.Int64
	b.Parallel(connections, connections, func(c int) {
		p := targets[c%len(targets)].newPublisher()
		must.Do(p.Dial())
		defer p.Close()
		for i := int(next.Add(1)); i <= count && b.Ctx.Err() == nil; i = int(next.Add(1)) {
			supplier, lane := to(i)
			must.Do(p.publish(supplier, lane, prefix+strconv.Itoa(i)))
		}
	})
}

// atRate starts count calls at a fixed rate without waiting for earlier calls. It measures each call from its
// scheduled time.
func (b *bench) atRate(rate, count int, call func(i int, due time.Time)) latency.Samples {
	took := make(latency.Samples, count)
	rig.OpenLoop(b.Ctx, rig.Steady(rate, count), func(i int, due time.Time) {
		b.Try(func() {
			call(i, due)
			took[i] = time.Since(due)
		})
	})
	must.Do(b.Ctx.Err())
	return took
}

// schedule publishes count events at a fixed rate. It returns when each was due, and how much later they were accepted.
func (b *bench) schedule(t target, prefix string, rate, count int, to channelOf) (due []time.Time, accept latency.Samples) {
	free := make(chan *publisher, windowConnections)
	defer func() {
		for len(free) > 0 {
			(<-free).Close()
		}
	}()
	for range windowConnections {
		p := t.newPublisher()
		must.Do(p.Dial())
		free <- p
	}
	due = make([]time.Time, count)
	return due, b.atRate(rate, count, func(i int, at time.Time) {
		due[i] = at
		p := receive(b.Ctx, free)
		defer func() { free <- p }()
		supplier, lane := to(i)
		must.Do(p.publish(supplier, lane, prefix+strconv.Itoa(i)))
	})
}

// pace publishes at a fixed rate for the given duration, and waits for the deliveries. It measures each event from its
// scheduled time.
func (b *bench) pace(to *side, prefix string, rate int, length time.Duration) (accept, deliver latency.Samples) {
	v, count := to.vendor, int(length.Seconds()*float64(rate))
	v.noting.Store(true)
	end := v.taken.Load() + int64(count)
	due, accept := b.schedule(to.targets[0], prefix, rate, count, v.channel)
	must.Do(v.taken.await(b.Ctx, end))
	for i := range count {
		at := v.at(prefix + strconv.Itoa(i))
		if at.IsZero() {
			must.Failf("event %s%d was never delivered", prefix, i)
		}
		deliver = append(deliver, at.Sub(due[i]))
	}
	return accept, deliver
}

// medianAndTail returns the 50th and the 99th percentile.
func medianAndTail(s latency.Samples) string {
	return fmt.Sprintf("%v, %v", s.Percentile(50), s.Percentile(99))
}
