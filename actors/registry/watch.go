package registry

import "github.com/wedsync/wedsync/cluster/journal"

// take applies one change to the index, wakes the goroutines that are waiting for it and notifies subscribers.
func (r *Registry) take(bucket string, c journal.Change) {
	apply, id := r.read(bucket, c)
	r.changing.Lock()
	defer r.changing.Unlock()

	key := recordKey{bucket, c.Key}
	r.mu.Lock()
	changed := apply != nil && apply()
	var borrowers []string
	if changed && id != "" {
		borrowers = r.index.renew(id)
	}
	r.applied[bucket] = max(r.applied[bucket], c.Revision)
	for _, key := range []recordKey{key, {bucket: bucket}} {
		for _, waiting := range r.waiters[key] {
			close(waiting)
		}
		delete(r.waiters, key)
	}
	r.mu.Unlock()

	if changed && id != "" {
		r.subscribers.tell(id)
		for _, id := range borrowers {
			r.subscribers.tell(id)
		}
	}
}
