package registry

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// After yields the wanted contacts whose IDs follow after, in the order of their IDs. expected is how many the caller
// will probably take. wanted must not call the registry. The contacts are shared and must not be modified.
func (cs *Contacts) After(after string, expected int, wanted func(*Contact) bool) iter.Seq[*Contact] {
	return func(yield func(*Contact) bool) {
		for id := range ascending(cs.r, maps.All(cs.r.index.contacts), after, expected, wanted) {
			if c := cs.Get(id); c != nil && !yield(c) {
				return
			}
		}
	}
}

// IntegrationsAfter yields the integrations whose IDs follow like.ID, in the order of their IDs, and decodes only those that
// the caller takes. They have like's vendor, category and owner variables, if those are set. expected is how many the caller
// will probably take.
func (r *Registry) IntegrationsAfter(like event.Integration, expected int) iter.Seq[*Entry] {
	slots := maps.All(r.index.integrations)
	if len(like.Owner) > 0 {
		slots = r.index.slotsWith(like.Owner)
	}
	wanted := func(s *slot) bool {
		if s.data == nil || like.Vendor != "" && s.vendor != like.Vendor {
			return false
		}
		category, _, _ := strings.Cut(s.group, ";")
		return like.Category == "" || category == string(like.Category)
	}
	return func(yield func(*Entry) bool) {
		for id := range ascending(r, slots, like.ID, expected, wanted) {
			if e, ok := r.Lookup(id); ok && !yield(e) {
				return
			}
		}
	}
}

// MappingsAfter yields a copy of each mapping whose ID follows after, in the order of their IDs. expected is how many the caller
// will probably take.
func (r *Registry) MappingsAfter(after string, expected int) iter.Seq[event.Mapping] {
	return func(yield func(event.Mapping) bool) {
		for id := range ascending(r, maps.All(r.index.mappings), after, expected, func(*route) bool { return true }) {
			if m, ok := r.Mapping(id); ok && !yield(m) {
				return
			}
		}
	}
}

// slotsWith yields the slots whose owner has all of the given variables, by ID. vars must not be empty.
func (x *index) slotsWith(vars map[string]string) iter.Seq2[string, *slot] {
	return func(yield func(string, *slot) bool) {
		for _, group := range x.groupsWith(vars) {
			for _, s := range x.groups[group] {
				if !yield(s.id, s) {
					return
				}
			}
		}
	}
}

// ascending yields the keys of a part of the index that follow after and whose values are wanted, in order. It finds them in
// batches of growing size, so that a page does not sort the whole index. It does not hold r.mu while it yields.
func ascending[V any](r *Registry, part iter.Seq2[string, V], after string, batch int, wanted func(V) bool) iter.Seq[string] {
	const growth = 8
	return func(yield func(string) bool) {
		for batch = max(batch, 1); ; batch *= growth {
			keys, more := smallestKeys(r, part, after, batch, wanted)
			slices.Sort(keys)
			for _, after = range keys {
				if !yield(after) {
					return
				}
			}
			if !more {
				return
			}
		}
	}
}

// smallestKeys returns the first n or more wanted keys that follow after, in no particular order, and whether there may be others.
func smallestKeys[V any](r *Registry, part iter.Seq2[string, V], after string, n int, wanted func(V) bool) (keys []string, more bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	var cutoff string
	for key, value := range part {
		beyond := more && key >= cutoff
		if beyond || key <= after || !wanted(value) {
			continue
		}
		if keys = append(keys, key); len(keys)/2 > n {
			slices.Sort(keys)
			keys, cutoff, more = keys[:n], keys[n], true
		}
	}
	return keys, more
}
