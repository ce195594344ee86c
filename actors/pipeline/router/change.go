package router

import (
	"slices"
	"sync"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// Change is an event that several of this node's channels carry. The first channel that reaches its copy claims the
// change, and routes and merges all copies. Each channel then takes its own result. The methods may be called concurrently.
type Change struct {
	mu      sync.Mutex
	seqs    []uint64           // of its copies
	copies  []*event.Event     // nil once it is claimed
	results map[uint64]*Result // by the event's sequence; nil until Finish
	waiting []func()
}

// changesKept is the number of recent changes that a node remembers at least. It covers what its shards read in advance.
const changesKept = 4096

// changes brings together the copies that different shards read from a backlog. The zero value is empty.
type changes struct {
	mu     sync.Mutex
	recent collect.Recent[changeKey, *Change]
}

type changeKey struct {
	id       string
	accepted int64
}

// ChangeOf returns the change that an event is a copy of, or nil if the event must be routed alone.
func (rt *Router) ChangeOf(ev *shards.RoutedEvent) *Change {
	if ev.Event.Copies < 2 || ev.Begun() {
		return nil
	}
	all, key := &rt.changes, changeKey{ev.Event.ID, ev.Event.AcceptedAt.UnixNano()}
	all.mu.Lock()
	defer all.mu.Unlock()
	known := all.recent.Get(key)
	if known != nil && known.join(ev) {
		return known
	}
	c := &Change{copies: []*event.Event{ev.Event}}
	ev.Shared(func(copies []*event.Event) any { // new copies are known before their shards have read them
		if known == nil {
			c.copies = slices.Clone(copies)
		}
		return true
	})
	c.seqs = collect.Map(c.copies, func(ev *event.Event) uint64 { return ev.Seq })
	all.recent.RotateAt(changesKept)
	all.recent.Put(key, c)
	return c
}

// join adds a copy if it is missing, and reports whether the change has it.
func (c *Change) join(ev *shards.RoutedEvent) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	has := slices.Contains(c.seqs, ev.Event.Seq)
	if c.copies == nil {
		return has && ev.Fresh // otherwise another node may have routed the copy since
	}
	if !has {
		c.seqs = append(c.seqs, ev.Event.Seq)
		c.copies = append(c.copies, ev.Event)
	}
	return true
}

// Unclaimed returns the copies so far, or nil if the change is claimed.
func (c *Change) Unclaimed() []*event.Event {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.copies
}

// Claim reports whether the caller is the first. If so, it must route what Unclaimed has returned, and call Finish.
func (c *Change) Claim() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	first := c.copies != nil
	c.copies = nil
	return first
}

// Finish passes the merged results to their channels. If there are none, each channel routes its own copy.
func (c *Change) Finish(results []*Result) {
	c.mu.Lock()
	c.results = make(map[uint64]*Result, len(results))
	for _, res := range results {
		c.results[res.Event.Seq] = res
	}
	waiting := c.waiting
	c.waiting = nil
	c.mu.Unlock()
	for _, wake := range waiting {
		wake()
	}
}

// Take removes and returns the result of a copy, or nil if there is none. If the change is not finished, Finish calls wake.
func (c *Change) Take(ev *event.Event, wake func()) (res *Result, finished bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.results == nil {
		c.waiting = append(c.waiting, wake)
		return nil, false
	}
	res = c.results[ev.Seq]
	delete(c.results, ev.Seq)
	return res, true
}
