package stream

import (
	"time"

	"github.com/nats-io/nats.go"
)

// batchLimit is the longest time that a message waits for its batch.
const batchLimit = 30 * time.Millisecond

// batcher groups the messages of one stream. If nothing is in flight, a message is sent immediately. Otherwise
// it is queued, and the queue is sent once all messages in flight are acknowledged. A replicated log stores a
// batch at about the cost of one message, because each replica writes and syncs only once.
//
// Callers tend to publish again right after an acknowledgement. The batch waits for those callers too, for at
// most as long as the previous batch took. Otherwise two groups of callers would alternate, and batches would be
// half the size.
type batcher struct {
	queue   []queuedMessage
	sending bool
	timer   *time.Timer // calls flush

	out    int // messages in flight
	sent   int // messages sent since out was last zero
	begun  time.Time
	ended  time.Time // when out last dropped to zero
	expect int       // expected size of the next batch
}

type queuedMessage struct {
	number uint64
	since  time.Time
	msg    *nats.Msg
}

// wait returns how much longer the queue should wait for more messages.
func (b *batcher) wait(now time.Time) time.Duration {
	switch {
	case b.out > 0:
		return batchLimit - now.Sub(b.queue[0].since)
	case len(b.queue) >= b.expect:
		return 0
	default:
		return min(b.ended.Sub(b.begun), batchLimit) - now.Sub(b.ended)
	}
}

// enter queues the call's message and flushes the queue if it is due.
func (p *Publisher) enter(c *Call, m *nats.Msg) {
	stream := p.streamOf(m.Subject)
	p.mu.Lock()
	b := p.batchers[stream]
	if b == nil {
		b = &batcher{}
		b.timer = time.AfterFunc(batchLimit, func() { p.flush(b) })
		p.batchers[stream] = b
	}
	c.batcher = b
	b.queue = append(b.queue, queuedMessage{c.number, c.sent, m})
	wait := b.wait(c.sent)
	if wait > 0 && len(b.queue) == 1 {
		b.timer.Reset(wait)
	}
	p.mu.Unlock()
	if wait <= 0 {
		p.flush(b)
	}
}

// leave records that a call has finished and reports whether the queue should be flushed. The caller must hold
// the publisher's mutex.
func (b *batcher) leave(c *Call) (next bool) {
	if !c.out {
		return false
	}
	c.out = false
	if b.out--; b.out > 0 {
		return false
	}
	b.ended, b.expect, b.sent = time.Now(), b.sent+len(b.queue), 0
	return len(b.queue) > 0
}

// flush sends the queued messages if they are due, and otherwise sets the timer.
func (p *Publisher) flush(b *batcher) {
	for {
		p.mu.Lock()
		if b.sending || len(b.queue) == 0 {
			p.mu.Unlock()
			return
		}
		now := time.Now()
		if wait := b.wait(now); wait > 0 {
			b.timer.Reset(wait)
			p.mu.Unlock()
			return
		}
		batch := b.queue
		if b.out == 0 {
			b.begun = now
		}
		b.queue, b.sending = nil, true
		live := batch[:0]
		for _, m := range batch {
			if c := p.waiting[m.number]; c != nil { // nil if the call was abandoned
				c.out = true
				live = append(live, m)
			}
		}
		b.out += len(live)
		b.sent += len(live)
		p.mu.Unlock()
		for _, m := range live {
			if err := p.nc.PublishMsg(m.msg); err != nil {
				if c := p.take(m.number); c != nil {
					c.done <- answer{err: err}
				}
			}
		}
		p.mu.Lock()
		b.sending = false
		p.mu.Unlock()
	}
}
