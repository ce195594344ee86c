package standalone

import (
	"bytes"
	"sync"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
)

// QueueBytes limits the cached events of one shard. A JetStream consumer sends about as much ahead.
const QueueBytes = 2 << 20

// Cache keeps each shard's newest events for the shard's owner. It is safe for concurrent use.
type Cache struct {
	mu       sync.Mutex
	last     uint64                 // sequence of the newest event, or unknown
	queues   map[int]*Queue         // by shard; only for shards that have had an owner
	expected map[*byte]*event.Event // events in flight, by the address of their JSON
}

func newCache() *Cache {
	return &Cache{last: unknown, queues: map[int]*Queue{}, expected: map[*byte]*event.Event{}}
}

// Queue contains the cached events of one shard. When it is full, it drops the oldest events, and the owner must
// read those from the log.
type Queue struct {
	cache  *Cache // its mutex guards the queue
	floor  uint64 // every event of the shard above this one is in the queue, unless the owner is past it
	events []Event
	bytes  int
	added  chan struct{}
}

// Event is a cached event.
type Event struct {
	Seq     uint64
	Subject string
	Data    []byte
	Decoded *event.Event // nil unless the event was passed to Expect
}

// Expect announces that ev is about to be appended as data, so that the shard's owner need not decode it. Call
// done when the append has returned.
func (c *Cache) Expect(ev *event.Event, data []byte) (done func()) {
	if len(ev.Payload) == 0 {
		return func() {} // it is stored as null, so the decoded event would differ
	}
	own := *ev
	own.Payload = bytes.Clone(ev.Payload) // the caller may reuse its buffer
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expected[&data[0]] = &own
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.expected, &data[0])
	}
}

// Open starts caching a shard's events for a new owner. The previous owner's queue receives no more events.
func (c *Cache) Open(shard int) *Queue {
	c.mu.Lock()
	defer c.mu.Unlock()
	q := &Queue{cache: c, floor: c.last, added: make(chan struct{}, 1)}
	c.queues[shard] = q
	return q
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
	shard, ok := evsubject.Shard(subject)
	q := c.queues[shard]
	if !ok || q == nil {
		return
	}
	e := Event{Seq: seq, Subject: subject, Data: data}
	if len(data) > 0 {
		e.Decoded = c.expected[&data[0]]
	}
	q.events, q.bytes = append(q.events, e), q.bytes+len(data)
	for q.bytes > QueueBytes {
		q.floor = max(q.floor, q.events[0].Seq)
		q.dropOldest()
	}
	select {
	case q.added <- struct{}{}:
	default:
	}
}

func (q *Queue) dropOldest() {
	q.bytes -= len(q.events[0].Data)
	q.events[0] = Event{}
	q.events = q.events[1:]
}

// Added returns a channel that receives a value after events were added.
func (q *Queue) Added() <-chan struct{} { return q.added }

// Read drops the events below seq and calls fn for up to limit of the others. fn must not use the cache. If the
// queue may lack an event at or above seq, Read does nothing and returns false.
func (q *Queue) Read(seq uint64, limit int, fn func(Event)) bool {
	q.cache.mu.Lock()
	defer q.cache.mu.Unlock()
	if seq <= q.floor {
		return false
	}
	for len(q.events) > 0 && q.events[0].Seq < seq {
		q.dropOldest()
	}
	for _, e := range q.events[:min(limit, len(q.events))] {
		fn(e)
	}
	return true
}
