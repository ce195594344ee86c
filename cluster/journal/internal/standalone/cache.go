package standalone

import (
	"bytes"
	"sync"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/shardbuffer"
)

// QueueBytes limits the cached events of one shard. A JetStream consumer sends about as much ahead.
const QueueBytes = 2 << 20

// Cache keeps each shard's newest events for the shard's leaseholder. It is safe for concurrent use.
type Cache struct {
	mu       sync.Mutex
	last     uint64                     // sequence of the newest event, or unknown
	queues   map[int]*shardbuffer.Queue // by shard; only for shards that have had an owner
	expected map[*byte]expected         // events in flight, by the address of their JSON
}

// expected is an event that is being appended.
type expected struct {
	event       *event.Event
	publication *shardbuffer.Publication
}

func newCache() *Cache {
	return &Cache{last: unknown, queues: map[int]*shardbuffer.Queue{}, expected: map[*byte]expected{}}
}

// Expect announces that ev is about to be appended as data, so that the shard's leaseholder need not decode it. Call
// done when the append has returned. p is nil unless the event has copies.
func (c *Cache) Expect(ev *event.Event, data []byte, p *shardbuffer.Publication) (done func()) {
	if len(ev.Payload) == 0 {
		return func() {} // it is stored as null, so the decoded event would differ
	}
	own := *ev
	own.UniqueID = false                  // it is not stored
	own.Payload = bytes.Clone(ev.Payload) // the caller may reuse its buffer
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expected[&data[0]] = expected{&own, p}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.expected, &data[0])
	}
}

// Open starts caching a shard's events for a new leaseholder. The previous leaseholder's queue receives no more events.
func (c *Cache) Open(shard int) *shardbuffer.Queue {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queues[shard] = shardbuffer.New(c.last, QueueBytes)
	return c.queues[shard]
}

// Last returns the sequence of the newest event, or 0 if that is not known yet.
func (c *Cache) Last() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == unknown {
		return 0
	}
	return c.last
}

// startAfter tells the cache that it will receive every event above seq.
func (c *Cache) startAfter(seq uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = seq
}

func (c *Cache) add(seq uint64, subject string, data []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = seq
	q := c.queues[evsubject.Shard(subject)]
	if q == nil {
		return
	}
	var known expected
	if len(data) > 0 {
		known = c.expected[&data[0]]
		delete(c.expected, &data[0])
	}
	if known.event != nil {
		known.event.Seq = seq
	}
	known.publication.Add(q, shardbuffer.Message{Seq: seq, Subject: subject, Data: data, Event: known.event})
}
