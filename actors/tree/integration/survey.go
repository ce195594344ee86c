package integration

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Survey returns the health of this node's integration actors: those with the given IDs, or all if ids is nil. An
// actor that does not reply within a second is reported as Unknown.
func (c *Client) Survey(ctx context.Context, ids []string) map[string]event.Health {
	byShard := map[int][]string{}
	for _, id := range ids {
		shard := c.Directory.ShardOf(id)
		byShard[shard] = append(byShard[shard], id)
	}
	collector := &Collector{missing: 1, found: map[string]event.Health{}, full: make(chan struct{})}
	for i := range c.Directory.Shards() {
		if shard := c.Directory.Entry(i).Commands.Load(); shard != nil && (ids == nil || byShard[i] != nil) {
			collector.Expect("")
			c.Runtime.Send(shard.PID, Survey{To: collector, IDs: byShard[i]})
		}
	}
	collector.Done()
	found := collector.wait(ctx, time.Second)
	for id, h := range found {
		if h.Vendor == "" {
			if entry, ok := c.Registry.Lookup(id); ok {
				h.Vendor = entry.Integration.Vendor
				found[id] = h
			}
		}
	}
	return found
}

// Collector gathers health reports from actors. The number of reports is not known in advance, because each shard
// adds its own children.
type Collector struct {
	mu      sync.Mutex
	missing int
	found   map[string]event.Health // an integration that was asked is Unknown until it replies
	full    chan struct{}
}

// Expect registers one more expected reply, from an integration's actor or, if integration is empty, from a shard.
func (c *Collector) Expect(integration string) {
	c.mu.Lock()
	c.missing++
	if integration != "" {
		c.found[integration] = event.Health{Integration: integration, State: event.Unknown, Reason: "not known yet: the integration's actor is not responding", SuccessRate: 1}
	}
	c.mu.Unlock()
}

func (c *Collector) add(h event.Health) {
	c.mu.Lock()
	c.found[h.Integration] = h
	c.mu.Unlock()
	c.Done()
}

// Done counts one reply. A shard calls it when it has passed the Survey on.
func (c *Collector) Done() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.missing--
	if c.missing == 0 {
		close(c.full)
	}
}

// wait returns the reports when all actors have replied, limit has passed or ctx is done.
func (c *Collector) wait(ctx context.Context, limit time.Duration) map[string]event.Health {
	select {
	case <-c.full:
	case <-time.After(limit):
	case <-ctx.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.found)
}
