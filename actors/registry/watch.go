package registry

import "github.com/wedsync/wedsync/cluster/journal"

// applyChange applies one change to the index, wakes the goroutines that are waiting for it and notifies subscribers.
func (r *Registry) applyChange(bucket string, c journal.Change) {
	apply, id := r.decodeChange(bucket, c)
	charge := chargeOf(bucket, c)
	r.changing.Lock()
	defer r.changing.Unlock()

	key := recordKey{bucket, c.Key}
	r.mu.Lock()
	r.index.book(r.index.integrations[id].charge(), -1)
	changed := apply != nil && apply()
	r.index.book(r.index.integrations[id].charge(), 1)
	r.index.setCharge(key, charge)
	var borrowers []string
	if changed && id != "" {
		borrowers = r.index.invalidateAccountUsers(id)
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
		r.subscribers.notify(id)
		for _, id := range borrowers {
			r.subscribers.notify(id)
		}
	}
}
