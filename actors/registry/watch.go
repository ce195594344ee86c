package registry

import (
	"strings"

	"github.com/wedsync/wedsync/cluster/journal"
)

// Remapped returns a channel that is closed when a mapping or the settings next change.
func (r *Registry) Remapped() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.remapped == nil {
		r.remapped = make(chan struct{})
	}
	return r.remapped
}

// applyChange applies one change to the index, wakes the goroutines that are waiting for it and notifies subscribers.
func (r *Registry) applyChange(bucket string, c journal.Change) {
	apply, id, err := r.decodeChange(bucket, c)
	charge := chargeOf(bucket, c)
	r.changing.Lock()
	defer r.changing.Unlock()

	key := recordKey{bucket, c.Key}
	r.mu.Lock()
	r.index.book(r.index.integrations[id].charge(), -1)
	r.noteProblem(key, c.Revision, err)
	changed := err == nil && apply()
	r.index.book(r.index.integrations[id].charge(), 1)
	r.index.setCharge(key, charge)
	var affected []string
	if changed && id != "" {
		affected = append([]string{id}, r.index.invalidateAccountUsers(id)...)
	}
	r.applied[bucket] = max(r.applied[bucket], c.Revision)
	for _, key := range []recordKey{key, {bucket: bucket}} {
		for _, waiting := range r.waiters[key] {
			close(waiting)
		}
		delete(r.waiters, key)
	}
	if r.remapped != nil && (strings.HasPrefix(c.Key, mappingPrefix) || c.Key == settingsKey) {
		close(r.remapped)
		r.remapped = nil
	}
	r.mu.Unlock()

	for _, id := range affected {
		r.notify(id)
	}
}
