package clock

import "slices"

// These functions access the lists of a manual clock under its lock. Callbacks run without that lock, on a snapshot.

func add[T any](c *Clock, list *[]*T, item *T) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*list = append(*list, item)
}

func remove[T any](c *Clock, list *[]*T, item *T) (found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.Index(*list, item)
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}

func snapshot[T any](c *Clock, list *[]*T) []*T {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(*list)
}
