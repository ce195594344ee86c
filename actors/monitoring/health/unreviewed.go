package health

import (
	"context"
	"maps"
	"sync"
)

// reviewCache is a copy of the IDs in the review queue.
type reviewCache struct {
	mu     sync.Mutex
	counts map[string]uint64 // by group, when the IDs were read
	ids    map[string]map[string]bool
}

// Unreviewed returns, by integration, the IDs of the deliveries that wait for their weddings' reviews after a restore. If the log fails,
// the result may be outdated. The caller must not modify it.
func (s *Service) Unreviewed(ctx context.Context) map[string]map[string]bool {
	if !s.wasRestored(ctx) {
		return nil
	}
	c, queue := &s.review, s.Journal.Work.ReviewQueue()
	counts, err := queue.Counts(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || maps.Equal(counts, c.counts) {
		return c.ids
	}
	ids := map[string]map[string]bool{}
	for group := range counts {
		entries, err := queue.Read(ctx, group)
		if err != nil {
			return c.ids
		}
		for _, e := range entries {
			d := e.Delivery
			if ids[d.Integration] == nil {
				ids[d.Integration] = map[string]bool{}
			}
			ids[d.Integration][d.ID] = true
		}
	}
	c.counts, c.ids = counts, ids
	return ids
}
