package index

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// FindCurrent returns the entries that match a query, once the index has every entry that was stored before the call.
func (x *Index) FindCurrent(ctx context.Context, q wedding.Query) ([]*wedding.Entry, error) {
	if err := x.Await(ctx); err != nil {
		return nil, err
	}
	return x.Find(q), nil
}

// datesOf returns the dates on which the suppliers of a wedding may work. A private copy has none.
func datesOf(e *wedding.Entry) []string {
	if e.Day() == "" || e.Private != "" {
		return nil
	}
	return append([]string{e.Day()}, e.Days...)
}

// SharingDates returns the other entries that have one of e's dates and for which match returns true, in the order of Find.
func (x *Index) SharingDates(e *wedding.Entry, match func(*wedding.Entry) bool) []*wedding.Entry {
	x.mu.RLock()
	defer x.mu.RUnlock()
	var found []indexed
	for _, date := range append([]string{e.Day()}, e.Days...) {
		for other := range x.dated[date] {
			if other.Key != e.Key && match(other) {
				found = append(found, x.entries[x.at[other.Key]])
			}
		}
	}
	slices.SortFunc(found, indexed.compare)
	return slices.Compact(collect.Map(found, func(e indexed) *wedding.Entry { return e.Entry }))
}

// Find returns the entries that match a query.
func (x *Index) Find(q wedding.Query) []*wedding.Entry {
	limit := cmp.Or(q.Limit, math.MaxInt/4)
	found := x.search(q, limit)
	slices.SortFunc(found, indexed.compare)
	return collect.Map(found[:min(len(found), limit)], func(e indexed) *wedding.Entry { return e.Entry })
}

// search returns matches in any order. They include the first limit matches.
func (x *Index) search(q wedding.Query, limit int) []indexed {
	words := strings.Fields(facts.Fold(q.Name))
	first, last := dayNumber(q.From), math.MaxInt
	if q.To != "" {
		first, last = max(first, 1), dayNumber(q.To)
	}
	var found []indexed
	var after, cutoff indexed
	if q.After != nil {
		after = newIndexed(q.After)
	}
	x.mu.RLock()
	defer x.mu.RUnlock() // q.Match may panic
	for _, e := range x.candidates(&q) {
		if e.day < first || e.day > last {
			continue
		}
		beforePage := after.Entry != nil && e.compare(after) <= 0
		afterPage := cutoff.Entry != nil && e.compare(cutoff) >= 0
		if beforePage || afterPage || !x.matches(e, &q, words) {
			continue
		}
		found = append(found, e)
		if len(found) > 2*limit {
			slices.SortFunc(found, indexed.compare)
			found, cutoff = found[:limit], found[limit]
		}
	}
	return found
}

// candidates returns the entries that a query must look at. The caller must hold mu.
func (x *Index) candidates(q *wedding.Query) []indexed {
	var keys []string
	switch {
	case q.Agency != "":
		keys = x.byAgency[q.Agency]
	case len(q.Owner) == 1 || len(q.Owner) == 2:
		keys = x.keysAdmitting(q.Owner)
	default:
		return x.entries
	}
	return collect.Map(keys, func(key string) indexed { return x.entries[x.at[key]] })
}

func (x *Index) matches(e indexed, q *wedding.Query, words []string) bool {
	if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(e.name, word) }) {
		return false
	}
	if e.Private != "" && !q.AllPrivate {
		if public := x.lookup(facts.PublicID(e.ID)); len(q.Owner) == 0 || public != nil && public.Admits(q.Owner) {
			return false
		}
	}
	return e.Admits(q.Owner) && (q.Match == nil || q.Match(e.Entry))
}
