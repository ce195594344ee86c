// Package roster sorts and searches the suppliers without decoding their records.
//
// A supplier works on a wedding, or has a contact or an integration. The registry summarizes the contacts and integrations,
// and the index of weddings knows who works. Only the weddings have the name of a supplier without a contact, and the phone
// number of a participant, so a [Cache] keeps those.
//
// The package starts no goroutines.
package roster

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// View says which suppliers a caller sees.
type View struct {
	Caller *access.Caller
	// Contacts and Integrations include the owners of the records of that kind that the caller manages.
	Contacts, Integrations bool
	// Workloads has the suppliers of the caller's weddings; see weddings.Client.Workloads. [New] consumes it.
	Workloads map[string]int
}

// Roster is the suppliers in a view, for one request.
type Roster struct {
	view      View
	suppliers []supplier
}

// supplier is a supplier as the caller sees them.
type supplier struct {
	*registry.Supplier
	name, role string // without case and accents
	phone      string // a participant's, if the weddings have been read
	workload   int
}

// New returns the suppliers in a view. registered is the result of [registry.Registry.Suppliers].
func New(view View, registered []*registry.Supplier) *Roster {
	r := &Roster{view: view, suppliers: make([]supplier, 0, max(len(registered), len(view.Workloads)))}
	for _, summary := range registered {
		s := supplier{Supplier: summary, workload: view.Workloads[summary.Owner]}
		delete(view.Workloads, s.Owner)
		switch {
		case r.seesName(&s):
			s.name, s.role = s.Name, s.Role
		case !r.hasRecord(&s, func(*registry.SupplierRecord) bool { return true }):
			continue
		}
		r.suppliers = append(r.suppliers, s)
	}
	for owner, workload := range view.Workloads {
		r.suppliers = append(r.suppliers, supplier{Supplier: &registry.Supplier{Owner: owner, OwnerText: facts.Fold(owner)}, workload: workload})
	}
	return r
}

// seesName reports whether the caller may see the name and the role in a supplier's contact.
func (r *Roster) seesName(s *supplier) bool {
	return s.workload > 0 || r.hasRecord(s, func(record *registry.SupplierRecord) bool { return record.IsContact })
}

// hasRecord reports whether a supplier has a wanted record that the caller sees.
func (r *Roster) hasRecord(s *supplier, wanted func(*registry.SupplierRecord) bool) bool {
	for i := range s.Records {
		if wanted(&s.Records[i]) && r.sees(&s.Records[i]) {
			return true
		}
	}
	return false
}

func (r *Roster) sees(record *registry.SupplierRecord) bool {
	c, included := r.view.Caller, r.view.Integrations
	if record.IsContact {
		included = r.view.Contacts
	}
	switch {
	case !included:
		return false
	case !c.Limited():
		return true
	case !strings.Contains(record.Owner, c.Agency()): // saves parsing the owners of other agencies
		return false
	}
	return c.Manages(event.OwnerOfTenant(record.Owner), record.ChargedTo)
}

// Complete adds what only the weddings know: the names and roles that no contact has and, if phones is set, the phone numbers.
func (r *Roster) Complete(ctx context.Context, cache *Cache, source Source, phones bool) error {
	var lacking []*supplier
	for i := range r.suppliers {
		s := &r.suppliers[i]
		incomplete := phones || s.name == "" || s.role == ""
		if s.workload > 0 && incomplete {
			lacking = append(lacking, s)
		}
	}
	if len(lacking) == 0 {
		return nil
	}
	return cache.of(r.view.Caller.Agency()).complete(ctx, source, lacking)
}

// Keep removes the suppliers other than one.
func (r *Roster) Keep(owner string) {
	r.suppliers = slices.DeleteFunc(r.suppliers, func(s supplier) bool { return s.Owner != owner })
}

// Match is a supplier who was found.
type Match struct {
	Owner        string
	Named        bool     // the caller may see the name and the role in the contact
	Integrations []string // the IDs of those that the caller sees, in order
}

// Page returns one page of the suppliers who have all words of a search, by name, and the number of all who do. Pages start
// at 1, and one beyond the end is the last.
func (r *Roster) Page(search string, page, size int) (shown []Match, found int) {
	all := r.matching(search, func(s *supplier, word string) bool {
		identifies := strings.Contains(s.OwnerText, word) || strings.Contains(s.phone, word)
		return identifies || s.isNamed(word) || r.hasRecord(s, func(record *registry.SupplierRecord) bool { return strings.Contains(record.Text, word) })
	})
	found = len(all)
	from := min(max(page, 1)-1, max(found-1, 0)/size) * size
	for _, s := range first(all, from+size, byName)[from:] {
		m := Match{Owner: s.Owner, Named: r.seesName(s)}
		for i, record := range s.Records {
			if !record.IsContact && r.sees(&s.Records[i]) {
				m.Integrations = append(m.Integrations, record.ID)
			}
		}
		slices.Sort(m.Integrations)
		shown = append(shown, m)
	}
	return shown, found
}

// Suggest returns up to limit owners with a name, whose name, role or addresses have all words of a search. Those whose
// name begins with the search come first.
func (r *Roster) Suggest(search string, limit int) []string {
	all := r.matching(search, func(s *supplier, word string) bool {
		hasWord := func(record *registry.SupplierRecord) bool {
			return record.Owner == s.Owner && strings.Contains(addressOf(record), word)
		}
		return s.name != "" && (s.isNamed(word) || r.hasRecord(s, hasWord))
	})
	search = facts.Fold(search)
	rank := func(s *supplier) int {
		if strings.HasPrefix(s.name, search) {
			return 0
		}
		return 1
	}
	return owners(first(all, limit, func(a, b *supplier) int { return cmp.Or(rank(a)-rank(b), byName(a, b)) }))
}

// addressOf returns a record's address as it is written, without case and accents, or "".
func addressOf(record *registry.SupplierRecord) string {
	if record.AddressKey == "" {
		return ""
	}
	return record.Text[strings.LastIndexByte(record.Text, ' ')+1:]
}

// Resembling returns the owners with a name who have the given name or one of some addresses, by name. Unlike a search,
// it compares addresses that the caller does not manage, so that an agency does not duplicate a supplier of its weddings.
func (r *Roster) Resembling(name string, addresses ...string) []string {
	addressed := map[string]bool{}
	for _, to := range addresses {
		key := address.Key(to)
		for _, s := range r.suppliers {
			for _, record := range s.Records {
				if key != "" && record.AddressKey == key {
					addressed[record.Owner] = true
				}
			}
		}
	}
	name = facts.Fold(name)
	var all []*supplier
	for i, s := range r.suppliers {
		if s.name != "" && (s.name == name || addressed[s.Owner]) {
			all = append(all, &r.suppliers[i])
		}
	}
	slices.SortFunc(all, byName)
	return owners(all)
}

// matching returns the suppliers who have every word of a search.
func (r *Roster) matching(search string, has func(s *supplier, word string) bool) (all []*supplier) {
	words := strings.Fields(facts.Fold(search))
	for i := range r.suppliers {
		if s := &r.suppliers[i]; !slices.ContainsFunc(words, func(word string) bool { return !has(s, word) }) {
			all = append(all, s)
		}
	}
	return all
}

// isNamed reports whether the supplier's name or role has a word.
func (s *supplier) isNamed(word string) bool {
	return strings.Contains(s.name, word) || strings.Contains(s.role, word)
}

func byName(a, b *supplier) int {
	if order := strings.Compare(cmp.Or(a.name, a.OwnerText), cmp.Or(b.name, b.OwnerText)); order != 0 {
		return order
	}
	return strings.Compare(a.Owner, b.Owner)
}

// first returns the first n suppliers in an order, without sorting the others.
func first(all []*supplier, n int, order func(a, b *supplier) int) (some []*supplier) {
	var cutoff *supplier
	for _, s := range all {
		if cutoff != nil && order(s, cutoff) >= 0 {
			continue
		}
		if some = append(some, s); len(some) > 2*n {
			slices.SortFunc(some, order)
			some, cutoff = some[:n], some[n]
		}
	}
	slices.SortFunc(some, order)
	return some[:min(len(some), n)]
}

func owners(all []*supplier) []string {
	return lists.Map(all, func(s *supplier) string { return s.Owner })
}
