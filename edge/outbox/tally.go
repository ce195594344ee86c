package outbox

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// Removals of one category are many if they concern this number of upcoming weddings, or of their suppliers' contacts.
const (
	manyInTransaction = 3
	manyInWindow      = 5
	manyPercent       = 2 // of the upcoming weddings; it replaces manyInWindow if that is less
	manyWindow        = 5 * time.Minute
)

// sighting says that a transaction has made removals of one category from a subject.
type sighting struct {
	Category    string `json:"category"`
	Subject     string `json:"subject"` // its hash
	Transaction string `json:"transaction"`
	At          int64  `json:"at"` // in Unix microseconds by the database's clock, so that a backlog does not look like a burst
	// Unstaffed is set for a wedding without suppliers. Those are counted separately, so that a purge of sign-ups delays no booked wedding.
	Unstaffed bool `json:"unstaffed,omitempty"`

	saved bool // items were deleted and inserted together, as a planner's form does; that counts only within its transaction
	// replaced is set if there are at least as many new items. It is a removal only if they turn out to be invalid, and so it counts only
	// against others of its kind.
	replaced bool
}

// categoryOf returns what the removals of one accident have in common. Lost bookings thus do not delay a real cancellation.
func categoryOf(r mirror.OutboxRemoval) string { return r.Action + " " + r.Kind + " " + r.Field }

func (s sighting) isNear(other sighting) bool {
	return (time.Duration(s.At-other.At) * time.Microsecond).Abs() <= manyWindow
}

// tally has the removals that count toward many. Those that were approved or undone do not.
type tally struct {
	pending  map[string][]sighting // by the key of the change; it has every change that was pending, even without a removal
	waiting  []sighting
	admitted []sighting // recently
	upcoming int        // the number of such weddings
}

func (t *tally) all(yield func(sighting) bool) {
	stops := func(s sighting) bool { return !yield(s) }
	if slices.ContainsFunc(t.admitted, stops) || slices.ContainsFunc(t.waiting, stops) {
		return
	}
	for _, sightings := range t.pending {
		if slices.ContainsFunc(sightings, stops) {
			return
		}
	}
}

// isOneOfMany reports whether a removal's transaction has many, or whether many small transactions are near it. A large transaction waits
// anyway, and says nothing about other people's removals.
func (t *tally) isOneOfMany(s sighting) bool {
	transactions := map[string]map[string]bool{} // their subjects
	var near []sighting
	for other := range t.all {
		if other.Category != s.Category || other.Unstaffed != s.Unstaffed {
			continue
		}
		if other.replaced && !s.replaced {
			continue
		}
		if transactions[other.Transaction] == nil {
			transactions[other.Transaction] = map[string]bool{}
		}
		transactions[other.Transaction][other.Subject] = true
		if len(transactions[s.Transaction]) >= manyInTransaction {
			return true
		}
		if other.isNear(s) && !other.saved {
			near = append(near, other)
		}
	}
	inWindow := map[string]bool{}
	for _, other := range near {
		if len(transactions[other.Transaction]) < manyInTransaction {
			inWindow[other.Subject] = true
		}
	}
	return !s.saved && len(inWindow) >= max(manyInWindow, t.upcoming*manyPercent/100)
}

// admit notes a removal that takes effect, and forgets those that it makes irrelevant.
func (t *tally) admit(s sighting) {
	if s.saved {
		return
	}
	t.admitted = slices.DeleteFunc(t.admitted, func(old sighting) bool {
		repeated := old.Subject == s.Subject && old.Category == s.Category
		return repeated || old.At < s.At && !old.isNear(s)
	})
	t.admitted = append(t.admitted, s)
}

// inherit keeps the sightings of the transactions that are partly done. Their other rows may have returned before they were read.
func (t *tally) inherit(earlier *tally) {
	open := map[string]bool{}
	for _, sightings := range t.pending {
		if len(sightings) > 0 {
			open[sightings[0].Transaction] = true
		}
	}
	for change, sightings := range earlier.pending {
		if len(sightings) > 0 && open[sightings[0].Transaction] {
			t.pending[change] = sightings
		}
	}
}
