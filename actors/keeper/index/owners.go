package index

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Workloads returns, for each owner who works on a wedding, a number that changes when the owner joins or leaves one.
// Private copies do not count, and neither do the weddings of others if agency is set.
func (x *Index) Workloads(agency string) map[string]int {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if agency != "" {
		all := map[string]int{}
		for _, key := range x.byAgency[agency] {
			if e := x.entryAt(key); e.Private == "" {
				for _, owner := range e.Owners {
					all[owner]++
				}
			}
		}
		return all
	}
	all := make(map[string]int, len(x.byOwner))
	public := func(key string) bool { return len(x.private) == 0 || x.entryAt(key).Private == "" }
	for owner, keys := range x.byOwner {
		if slices.ContainsFunc(keys, public) {
			all[owner] = len(keys)
		}
	}
	return all
}

// WorkedBy returns the weddings on which an owner works, in the order of Find. See [Index.Workloads] for those that count.
func (x *Index) WorkedBy(agency, owner string) []*wedding.Entry {
	x.mu.RLock()
	defer x.mu.RUnlock()
	var found []indexed
	for _, key := range x.byOwner[owner] {
		if e := x.entries[x.at[key]]; e.Private == "" && (agency == "" || e.Agency == agency) {
			found = append(found, e)
		}
	}
	slices.SortFunc(found, indexed.compare)
	return collect.Map(found, func(e indexed) *wedding.Entry { return e.Entry })
}

// OfCouple returns the shared weddings that a couple's ID can mean, beginning with the one to which it leads. If that one has no ID
// of its own, the couple's ID means no other.
func (x *Index) OfCouple(id string) []*wedding.Entry {
	x.mu.RLock()
	defer x.mu.RUnlock()
	first := x.lookup(facts.CoupleName(id).String())
	if first == nil {
		return nil
	}
	all := []*wedding.Entry{first}
	if first.WeddingID == "" {
		return all
	}
	for _, e := range append(collect.Map(x.byKindID[id], x.entryAt), x.lookup(id)) {
		if e != nil && e.Private == "" && slices.Contains(e.CoupleIDs, id) {
			all = collect.AppendNew(all, e)
		}
	}
	return all
}

// keysAdmitting returns the keys of the entries that may admit an owner with one or two variables. The caller must hold mu.
func (x *Index) keysAdmitting(owner facts.Owner) []string {
	keys := slices.Concat(x.byOwner[owner.String()], x.byAgency[owner[event.AgencyVar]])
	for name, id := range owner {
		keys = append(keys, x.byOwner[name+"="+id]...)
		if !event.IsCoupleVar(name) {
			continue
		}
		keys = append(keys, x.byKindID[id]...)
		for _, form := range []string{id, facts.CoupleName(id).String(), facts.WeddingName(id).String()} {
			if _, ok := x.at[form]; ok {
				keys = append(keys, form)
			}
			if key, ok := x.aliases[form]; ok {
				keys = append(keys, key)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// kindIDs returns the IDs in an entry's Kinds that are neither its key nor an alias, such as a couple's ID at their
// second wedding.
func kindIDs(e *wedding.Entry) []string {
	return collect.Filter(append([]string{e.WeddingID}, e.CoupleIDs...), func(id string) bool {
		return id != "" && id != e.Key && !slices.Contains(e.Aliases, id)
	})
}
