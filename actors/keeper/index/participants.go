package index

import (
	"slices"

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
		if !slices.Contains(after, person) {
			unlist(x.byOwner, person, key)
		}
	}
	for i, person := range after {
		if !slices.Contains(before, person) && !slices.Contains(after[:i], person) {
			x.byOwner[person] = append(x.byOwner[person], key)
		}
	}
}
