package stream

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/internal/signal"
)

const (
	// maxUnderway limits the writes that are not yet acknowledged; if exceeded: the others wait, and then get log_unavailable. A higher limit
	// would not be faster, and on a slow disk messages would exceed AckTimeout.
	maxUnderway = 1024
	// AckTimeout is the recommended time to wait for an acknowledgement, regardless of the caller's context. A
	// Publisher may wait up to one second longer. A leader that has stopped or is cut off never responds, and
	// electing a new one takes at least this long, so writers retry after the timeout.
	AckTimeout   = 4 * time.Second
	overdueEvery = time.Second
)

// Publisher publishes messages concurrently and returns each acknowledgement to the caller that waits for it. It
// is much cheaper than PublishMsgAsync in nats.go. When too many messages are in flight, a caller blocks until
// its context is done or the timeout passes, instead of failing after 200 ms.
type Publisher struct {
	nc     *nats.Conn
	prefix string        // reply subjects are this prefix followed by the call number
	within time.Duration // acknowledgement timeout
	slots  chan struct{} // semaphore with one slot for each call in flight
	closed chan struct{}
	calls  sync.Pool

	mu       sync.Mutex
	last     uint64
	free     []uint64            // call numbers available for reuse
	waiting  map[uint64]*Call    // calls in flight, by number
	batchers map[string]*batcher // by stream; nil disables batching
	streamOf func(subject string) string
	stored   func(*nats.Msg, Ack)
}

// Call is a message in flight. A Call returns to the pool only after its response has been received or it has
// been removed from Publisher.waiting, so a response never reaches the wrong call.
type Call struct {
	number  uint64
	msg     *nats.Msg
	done    chan answer // buffered
	sent    time.Time
	batcher *batcher // nil unless the log is replicated
	out     bool     // the batcher has sent it
}

type answer struct {
	ack Ack
	err error
}

// NewPublisher returns a Publisher that uses nc and waits up to within for each acknowledgement.
//
// If streamOf is not nil, it maps a subject to its stream, and the messages of each stream are batched. Use this
// for replicated streams.
//
// If stored is not nil, it is called for each acknowledged message, in acknowledgement order. Its message is nil
// if the acknowledgement arrived after the call timed out. stored must not block.
func NewPublisher(nc *nats.Conn, within time.Duration, streamOf func(subject string) string, stored func(*nats.Msg, Ack)) (*Publisher, error) {
	p := &Publisher{
		nc:      nc,
		prefix:  nc.NewInbox() + ".",
		within:  within,
		slots:   make(chan struct{}, maxUnderway),
		closed:  make(chan struct{}),
		waiting: make(map[uint64]*Call),
		stored:  stored,
	}
	if streamOf != nil {
		p.batchers, p.streamOf = make(map[string]*batcher), streamOf
	}
	p.calls.New = func() any { return &Call{done: make(chan answer, 1)} }
	lost := nc.DisconnectErrHandler()
	nc.SetDisconnectErrHandler(func(nc *nats.Conn, err error) {
		p.drop(fmt.Errorf("%w: %w", ErrUnavailable, cmp.Or(err, nats.ErrConnectionClosed)), everyCall) // no response will arrive
		lost(nc, err)
	})
	sub, err := nc.Subscribe(p.prefix+"*", p.receive)
	if err != nil {
		return nil, err
	}
	go p.expireLoop()
	// At most maxUnderway responses are outstanding, so the subscription needs no limit of its own.
	return p, sub.SetPendingLimits(-1, -1)
}

// Close makes all calls in flight and all later calls fail with ErrClosed.
func (p *Publisher) Close() {
	close(p.closed)
	p.drop(ErrClosed, everyCall)
}

// expireLoop fails overdue calls until Close. A timer per call would cost more than the rest of the call.
func (p *Publisher) expireLoop() {
	for now := range signal.Ticks(p.closed, overdueEvery) {
		p.expire(now.Add(-p.within))
	}
}

// expire fails the calls that were sent before the given time.
func (p *Publisher) expire(before time.Time) {
	p.drop(fmt.Errorf("%w: no acknowledgement in %v", ErrUnavailable, p.within), func(c *Call) bool { return c.sent.Before(before) })
}

// Moved fails the calls in flight to a stream. Call it when the stream has a new leader, which may never have
// received them.
func (p *Publisher) Moved(stream string) {
	p.drop(fmt.Errorf("%w: stream %s has a new leader", ErrUnavailable, stream), func(c *Call) bool {
		return c.out && c.batcher == p.batchers[stream]
	})
}

// drop fails the calls in flight that which selects.
func (p *Publisher) drop(why error, which func(*Call) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.waiting {
		if which(c) {
			p.release(c)
			c.done <- answer{err: why}
		}
	}
}

func everyCall(*Call) bool { return true }

// Publish stores one message and waits until it is durable.
func (p *Publisher) Publish(ctx context.Context, subject, id string, data []byte) (Ack, error) {
	return p.send(ctx, NewMessage(subject, id, data))
}

// PublishAll sends the messages without waiting in between, and then waits until all are durable. On error it
// returns the indexes of the messages that may not have been stored.
func (p *Publisher) PublishAll(ctx context.Context, all []*nats.Msg) (left []int, failed error) {
	calls := make([]*Call, 0, len(all))
	for _, m := range all {
		c, err := p.Start(ctx, m)
		if err != nil {
			failed = err
			break
		}
		calls = append(calls, c)
	}
	for i, c := range calls { // every started call must be waited for
		if _, err := p.Wait(ctx, c); err != nil {
			left, failed = append(left, i), cmp.Or(failed, err)
		}
	}
	for i := len(calls); i < len(all); i++ {
		left = append(left, i)
	}
	return left, failed
}

// send is like Publish, for a prepared message.
func (p *Publisher) send(ctx context.Context, m *nats.Msg) (Ack, error) {
	c, err := p.Start(ctx, m)
	if err != nil {
		return Ack{}, err
	}
	return p.Wait(ctx, c)
}

// NewMessage returns a message with the given deduplication id. An empty id disables deduplication.
func NewMessage(subject, id string, data []byte) *nats.Msg {
	m := &nats.Msg{Subject: subject, Data: data}
	if id != "" {
		m.Header = nats.Header{jetstream.MsgIDHeader: []string{id}}
	}
	return m
}

// Start sends a message. If it succeeds, the caller must call Wait.
func (p *Publisher) Start(ctx context.Context, m *nats.Msg) (*Call, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	select {
	case p.slots <- struct{}{}:
	default:
		if err := p.acquireSlot(ctx); err != nil {
			return nil, err
		}
	}
	c, _ := p.calls.Get().(*Call)
	c.msg, c.sent, c.batcher, c.out = m, time.Now(), nil, false
	if !p.register(c) {
		<-p.slots
		return nil, ErrClosed
	}
	m.Reply = p.prefix + strconv.FormatUint(c.number, 36)
	if p.batchers != nil {
		p.enter(c, m)
		return c, nil
	}
	if err := p.nc.PublishMsg(m); err != nil {
		p.abandon(c, err, false)
		return nil, err
	}
	return c, nil
}

// register assigns the call a number and adds it to the calls in flight. It returns false after Close.
func (p *Publisher) register(c *Call) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	select {
	case <-p.closed:
		return false
	default:
	}
	if n := len(p.free); n > 0 {
		c.number, p.free = p.free[n-1], p.free[:n-1]
	} else {
		p.last++
		c.number = p.last
	}
	p.waiting[c.number] = c
	return true
}

func (p *Publisher) acquireSlot(ctx context.Context) error {
	select {
	case p.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-p.closed:
		return ErrClosed
	case <-time.After(p.within):
		return fmt.Errorf("%w: %d messages are waiting for acknowledgement", ErrUnavailable, maxUnderway)
	}
}

// Wait blocks until the log has acknowledged or rejected the call.
func (p *Publisher) Wait(ctx context.Context, c *Call) (Ack, error) {
	var a answer
	select {
	case a = <-c.done:
		p.calls.Put(c)
	case <-ctx.Done():
		a = p.abandon(c, ctx.Err(), p.stored != nil)
	}
	return a.ack, a.err
}

// abandon fails a call with err, unless its response has already arrived. If keep is true, the call stays
// registered so that a late acknowledgement still reaches the stored callback.
func (p *Publisher) abandon(c *Call, err error, keep bool) answer {
	a := answer{err: err}
	p.mu.Lock()
	waits := p.waiting[c.number] == c // the number may already belong to another call
	if waits && !keep {
		p.release(c)
	}
	p.mu.Unlock()
	switch {
	case !waits:
		a = <-c.done
	case keep:
		return a
	}
	p.calls.Put(c)
	return a
}

// receive runs in the subscription's goroutine.
func (p *Publisher) receive(m *nats.Msg) {
	number, err := strconv.ParseUint(m.Subject[len(p.prefix):], 36, 64)
	if err != nil {
		return
	}
	c := p.take(number)
	if c == nil {
		if p.stored != nil {
			p.stored(nil, Ack{})
		}
		return
	}
	p.reuse(number)
	var a answer
	if len(m.Data) == 0 && m.Header.Get("Status") == "503" {
		a.err = nats.ErrNoResponders
	} else {
		a.ack, a.err = parseAck(m.Data)
	}
	if a.err == nil && p.stored != nil {
		p.stored(c.msg, a.ack)
	}
	c.msg = nil
	c.done <- a
}

// reuse makes the number of an answered call available again. The server caches subject lookups, so a reused
// reply subject is faster. Numbers are never reused on a replicated log, where an election can cause a message
// to be acknowledged twice.
func (p *Publisher) reuse(number uint64) {
	if p.batchers != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.free = append(p.free, number)
}

// take unregisters a call and returns it. It returns nil if the call has already finished.
func (p *Publisher) take(number uint64) *Call {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.waiting[number]
	if c != nil {
		p.release(c)
	}
	return c
}

// release unregisters a call and frees its slot immediately, because the caller may start more calls before it
// reads this response. The caller must hold p.mu.
func (p *Publisher) release(c *Call) {
	delete(p.waiting, c.number)
	<-p.slots
	if b := c.batcher; b != nil && b.leave(c) { // the next batch was waiting for the call
		go p.flush(b)
	}
}
