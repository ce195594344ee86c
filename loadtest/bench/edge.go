package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
)

// audience is a group of subscribers that count their messages and check that each arrives once and in order.
type audience struct {
	all      []*subscriber
	each     int64 // subscribers per channel
	received atomic.Int64
	more     chan struct{} // signaled after every each messages, that is, per fully delivered event
	wrong    atomic.Pointer[error]
}

// newAudience creates size subscribers. If seen is not nil, it is called with every push.
func newAudience(addr string, size, channels int, channel func(int) string, seen func(i int, push []byte)) *audience {
	a := &audience{each: int64(size / channels), more: make(chan struct{}, 1)}
	for i := range size {
		last := uint64(0)
		a.all = append(a.all, &subscriber{addr: addr, channel: channel(i), take: func(reply []byte) {
			if !bytes.HasPrefix(reply, pushKey) {
				return
			}
			offset := offsetOf(reply)
			if offset <= last {
				err := fmt.Errorf("after offset %d, received %.300s", last, reply)
				a.wrong.Store(&err)
			}
			last = offset
			if seen != nil {
				seen(i, reply)
			}
			a.count()
		}})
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

func (a *audience) count() {
	if a.received.Add(1)%a.each != 0 {
		return
	}
	select {
	case a.more <- struct{}{}:
	default:
	}
}

// await waits until the subscribers have received as many messages as the given number of events produces.
func (a *audience) await(ctx context.Context, events int64) error {
	for a.received.Load() < events*a.each {
		select {
		case <-a.more:
		case <-ctx.Done():
			return fmt.Errorf("received %d of %d messages: %w", a.received.Load(), events*a.each, ctx.Err())
		}
	}
	return nil
}

// fanOut returns how many messages a second the audience receives.
func (a *audience) fanOut(ctx context.Context, addr string, links int, events, window int64, channel func(int64) string) (float64, error) {
	p, err := newWSPublishers(ctx, addr, links)
	if err != nil {
		return 0, err
	}
	defer p.close()
	if err := p.flood(ctx, events/10, window, channel, a); err != nil { // to warm up
		return 0, err
	}
	a.received.Store(0)
	begun := time.Now()
	if err := p.flood(ctx, events, window, channel, a); err != nil {
		return 0, err
	}
	took := time.Since(begun)
	if err := a.wrong.Load(); err != nil {
		return 0, *err
	}
	return float64(events*a.each) / took.Seconds(), nil
}

func oneChannel(int) string { return "bench:edge" }

func fewLarge(ctx context.Context, n *node) ([]row, error) {
	const size = 1000
	a := newAudience(n.address(), size, 1, oneChannel, nil)
	defer closeAll(a.all)
	if err := connectAll(ctx, a.all); err != nil {
		return nil, err
	}
	rate, err := a.fanOut(ctx, n.address(), 16, 6000, 128, func(int64) string { return oneChannel(0) })
	return []row{{"edge: 1 channel x 1,000 subscribers, 256 bytes", fmt.Sprintf("%.0f messages/s", rate), ">= 300,000/s"}}, err
}

func manySmall(ctx context.Context, n *node) ([]row, error) {
	const channels, each = 1000, 10
	name := func(i int) string { return "bench:edge:" + strconv.Itoa(i%channels) }
	a := newAudience(n.address(), channels*each, channels, name, nil)
	defer closeAll(a.all)
	if err := connectAll(ctx, a.all); err != nil {
		return nil, err
	}
	rate, err := a.fanOut(ctx, n.address(), 64, 60_000, 2000, func(i int64) string { return name(int(i)) })
	return []row{{"edge: 1,000 channels x 10 subscribers, 256 bytes", fmt.Sprintf("%.0f messages/s", rate), ">= 45,000/s"}}, err
}

// room measures the memory that 10,000 clients use. By default the node lets garbage grow to 300 MB before
// collecting, which would hide the result, so this node runs with a lower GOGC.
func room(ctx context.Context, b *bench) ([]row, error) {
	tidy := *b
	tidy.env = []string{"GOGC=50"}
	return onNode(func(ctx context.Context, n *node) ([]row, error) {
		empty, err := n.stableRSS(ctx)
		if err != nil {
			return nil, err
		}
		a := newAudience(n.address(), crowded, 1, oneChannel, nil)
		defer closeAll(a.all)
		if err := connectAll(ctx, a.all); err != nil {
			return nil, err
		}
		full, err := n.stableRSS(ctx)
		kb := (full - empty) * 1024 / crowded
		return []row{{"edge: memory of a subscribed client, at 10,000, GOGC=50", fmt.Sprintf("%.1f KB", kb), "<= 9 KB"}}, err
	})(ctx, &tidy)
}

const crowded = 10_000

// crowd measures how fast 10,000 clients connect, and the fan-out rate to them.
func crowd(ctx context.Context, n *node) ([]row, error) {
	a := newAudience(n.address(), crowded, 1, oneChannel, nil)
	defer closeAll(a.all)
	begun := time.Now()
	if err := connectAll(ctx, a.all); err != nil {
		return nil, err
	}
	took := time.Since(begun)
	rate, err := a.fanOut(ctx, n.address(), 16, 500, 16, func(int64) string { return oneChannel(0) })
	return []row{
		{"edge: 1 channel x 10,000 subscribers, 256 bytes", fmt.Sprintf("%.0f messages/s", rate), ">= 250,000/s"},
		{"edge: 10,000 clients connect and subscribe", fmt.Sprintf("%.1f s", took.Seconds()), "< 4 s"},
	}, err
}

// stableRSS returns the node's resident memory after it has had time to stabilize.
func (n *node) stableRSS(ctx context.Context) (float64, error) {
	select {
	case <-time.After(10 * time.Second):
		return n.rss()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// steady publishes 50 events a second to 1,000 subscribers, and measures latency from each event's scheduled
// time.
func steady(ctx context.Context, n *node) ([]row, error) {
	const size, events, gap = 1000, 500, 20 * time.Millisecond
	start := time.Now()
	var took [size][]time.Duration
	a := newAudience(n.address(), size, 1, oneChannel, func(i int, push []byte) {
		took[i] = append(took[i], time.Since(start)-sentAt(push))
	})
	e := &poller{}
	defer e.close()
	for _, s := range a.all {
		s.poller = e
	}
	if err := connectAll(ctx, a.all); err != nil {
		return nil, err
	}
	p, err := newWSPublishers(ctx, n.address(), 4)
	if err != nil {
		return nil, err
	}
	defer p.close()
	g, gctx := errgroup.WithContext(ctx)
	begun := time.Now().Add(gap)
	for link := range p.links {
		g.Go(func() error {
			for i := link; i < events; i += len(p.links) {
				at := begun.Add(time.Duration(i) * gap)
				wait(time.Until(at))
				if err := p.publish(gctx, link, oneChannel(0), fmt.Sprintf(`"at":%d,%s`, at.Sub(start), frame256)); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	if err := a.await(ctx, events); err != nil {
		return nil, err
	}
	all := slices.Concat(took[:]...)
	slices.Sort(all)
	at := func(q float64) float64 { return float64(all[int(float64(len(all)-1)*q)].Microseconds()) / 1000 }
	return []row{{"edge: published to received, 1,000 subscribers, 50 events/s", fmt.Sprintf("p50 %.1f ms, p99 %.1f ms", at(.5), at(.99)), "p50 < 7, p99 < 15 ms"}}, nil
}

// wait sleeps with a precision of about 0.1 ms. Go's timers can be 1 ms late, which would distort the result.
func wait(d time.Duration) {
	if d > 0 {
		left := unix.NsecToTimeval(d.Nanoseconds())
		_, _ = unix.Select(0, nil, nil, nil, &left)
	}
}

// follower is a subscriber that checks that it receives every event in order.
type follower struct {
	subscriber
	mu     sync.Mutex
	offset uint64
	epoch  string
	next   int // the number of the next expected event
	wrong  error
	notify chan<- struct{}
}

func (f *follower) took(reply []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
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
	if err := json.Unmarshal(reply, &r); err != nil {
		f.wrong = err
		return
	}
	if s := r.Subscribe; s != nil {
		if s.WasRecovering && !s.Recovered {
			f.wrong = fmt.Errorf("not recovered: %.200s", reply)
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

type numberedEvent struct {
	Offset uint64
	Data   struct{ Payload struct{ N int } }
}

func (f *follower) got(p *numberedEvent) {
	if n := p.Data.Payload.N; n != f.next {
		f.wrong = fmt.Errorf("received event %d, want %d", n, f.next)
	}
	f.next++
	f.offset = p.Offset
	f.notify <- struct{}{}
}

// storm kills a node that has 10,000 clients. They all reconnect at the same time and recover the events they
// missed.
func storm(ctx context.Context, b *bench) ([]row, error) {
	const size, before, missed, after = 10_000, 5, 20, 5
	n, err := b.start(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	addr := n.address()
	came := make(chan struct{}, 1<<20)
	all := make([]*follower, size)
	var subscribers []*subscriber
	for i := range all {
		f := &follower{subscriber: subscriber{addr: addr, channel: oneChannel(0)}, notify: came}
		f.take = f.took
		all[i], subscribers = f, append(subscribers, &f.subscriber)
	}
	defer func() { closeAll(subscribers) }()
	published := 0
	publish := func(count int) error {
		p, err := newWSPublishers(ctx, addr, 1)
		if err != nil {
			return err
		}
		defer p.close()
		for range count {
			if err := p.publish(ctx, 0, oneChannel(0), fmt.Sprintf(`"n":%d,%s`, published, frame256)); err != nil {
				return err
			}
			published++
		}
		return nil
	}
	await := func(messages int) error {
		for range messages {
			select {
			case <-came:
			case <-ctx.Done():
				return fmt.Errorf("not all events arrived: %w", ctx.Err())
			}
		}
		return nil
	}
	if err := connectAll(ctx, subscribers); err != nil {
		return nil, err
	}
	if err := publish(before); err != nil {
		return nil, err
	}
	if err := await(before * size); err != nil {
		return nil, err
	}
	n.Kill()
	closeAll(subscribers)
	if err := n.restart(ctx, b); err != nil {
		return nil, err
	}
	if err := publish(missed); err != nil {
		return nil, err
	}
	begun := time.Now()
	g, gctx := errgroup.WithContext(ctx)
	g.SetLimit(dials)
	g.Go(func() error { return publish(after) })
	for _, f := range all {
		g.Go(func() error {
			return f.connect(gctx, fmt.Sprintf(`,"recover":true,"offset":%d,"epoch":%q`, f.offset, f.epoch))
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	if err := await((missed + after) * size); err != nil {
		return nil, err
	}
	took := time.Since(begun)
	for _, f := range all {
		f.mu.Lock()
		if f.wrong != nil || f.next != published {
			err = fmt.Errorf("a client got %d of %d events: %w", f.next, published, f.wrong)
		}
		f.mu.Unlock()
	}
	return []row{{"edge: 10,000 clients reconnect and catch up after a kill", fmt.Sprintf("%.1f s, nothing lost or duplicated", took.Seconds()), "<= 10 s"}}, err
}
