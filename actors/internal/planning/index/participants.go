package index

import (
	"slices"

	"github.com/wedsync/wedsync/actors/internal/base/collect"
	"github.com/wedsync/wedsync/actors/wedding"
)

// SendingAway returns the weddings that have sent some people away, once for each of them.
func (x *Index) SendingAway(people []string) (all []*wedding.Entry) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, person := range people {
		all = append(all, x.misleading[person]...)
	}
	return all
}

// addMisleading lists an entry under each person whom it has sent away. The caller must hold mu.
func (x *Index) addMisleading(e *wedding.Entry) {
	for person := range e.SentAway {
		collect.Put(&x.misleading, person, append(x.misleading[person], e))
	}
}

// removeMisleading undoes addMisleading.
func (x *Index) removeMisleading(e *wedding.Entry) {
	for person := range e.SentAway {
		x.misleading[person] = slices.DeleteFunc(x.misleading[person], func(other *wedding.Entry) bool { return other == e })
		if len(x.misleading[person]) == 0 {
			delete(x.misleading, person)
		}
	}
}

// HasSeveralFrom reports whether a person works on more than one wedding from a date on. Cancelled weddings and private
// copies do not count.
func (x *Index) HasSeveralFrom(person, from string) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	first, found := dayNumber(from), 0
	for _, key := range slices.Backward(x.byOwner[person]) { // the latest bookings are the most likely to count
		if e := x.entries[x.at[key]]; e.day >= first && e.Private == "" && !e.Cancelled {
			found++
		}
		if found > 1 {
			return true
		}
	}
	return false
}

func ownersOf(e *wedding.Entry) []string {
	if e == nil {
		return nil
	}
	return e.Owners
}

// moveOwners lists a wedding once under each of its new owners, and under no other. The caller must hold mu.
func (x *Index) moveOwners(key string, before, after []string) {
	if slices.Equal(before, after) {
		return
	}
	for _, person := range before {
		if slices.Contains(after, person) {
			continue
		}
		x.byOwner[person] = slices.DeleteFunc(x.byOwner[person], func(other string) bool { return other == key })
		if len(x.byOwner[person]) == 0 {
			delete(x.byOwner, person)
		}
	}
	for i, person := range after {
		if !slices.Contains(before, person) && !slices.Contains(after[:i], person) {
			x.byOwner[person] = append(x.byOwner[person], key)
		}
	}
}
