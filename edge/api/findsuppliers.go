package api

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api/internal/roster"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/resource"
)

// FindSuppliers returns one page of the suppliers who match a search, by name, and the number of all who match. Pages start at 1.
// The caller's scopes decide whether it covers the weddings (get-preflight), the contacts (list-contacts) and the integrations
// (list-integrations).
func (l Local) FindSuppliers(ctx context.Context, search string, page, size int) (shown []*Supplier, found int, err error) {
	return l.findSuppliers(ctx, "", search, page, size)
}

// FindSupplier returns one of the suppliers of [Local.FindSuppliers], or nil.
func (l Local) FindSupplier(ctx context.Context, owner facts.Owner) (*Supplier, error) {
	shown, _, err := l.findSuppliers(ctx, owner.String(), "", 1, 1)
	if len(shown) == 0 || len(owner) == 0 {
		return nil, err
	}
	return shown[0], err
}

// findSuppliers considers only one owner, unless only is empty.
func (l Local) findSuppliers(ctx context.Context, only, search string, page, size int) (shown []*Supplier, found int, err error) {
	c := l.who.Caller
	view := roster.View{Caller: c, Contacts: c.Has(access.ContactsRead), Integrations: c.Has(access.IntegrationsRead)}
	if c.Has(access.WeddingsRead) && c.Plans() {
		if ctx, view.Workloads, err = l.workloads(ctx); err != nil {
			return nil, 0, err
		}
	}
	all := roster.New(view, l.api.registeredSuppliers())
	if only != "" {
		all.Keep(only)
	} else if err := all.Complete(ctx, &l.api.supplierDetails, supplierSource{l}, address.ResemblesPhone(search)); err != nil {
		return nil, 0, err
	}
	matches, found := all.Page(search, page, max(size, 1))
	for _, m := range matches {
		s := l.indexedSupplier(m.Owner, view.Workloads != nil)
		s.Integrations = m.Integrations
		if m.Named {
			s.Name, s.Role = l.api.nameAndRole(s.Owner)
		}
		shown = append(shown, s)
	}
	if view.Workloads != nil {
		err = l.CompleteSuppliers(ctx, shown)
	}
	return shown, found, err
}

// SuggestSuppliers returns up to limit suppliers of [Local.Directory] whose name, role or addresses have the words of a search.
func (l Local) SuggestSuppliers(ctx context.Context, search string, limit int) ([]resource.Participant, error) {
	return l.fromDirectory(ctx, func(all *roster.Roster) []string { return all.Suggest(search, max(limit, 1)) })
}

// SimilarSuppliers returns the suppliers of [Local.Directory] whom [Local.Recognize] may take a participant for.
func (l Local) SimilarSuppliers(ctx context.Context, p resource.Participant) ([]resource.Participant, error) {
	mobile, _ := address.ParsePhone(p.Mobile, l.settings().Country) // put-participant reports a mistake
	return l.fromDirectory(ctx, func(all *roster.Roster) []string { return all.Resembling(p.Name, p.Email, mobile.Value) })
}

// fromDirectory describes the owners that choose returns. It has the same requirements as get-preflight.
func (l Local) fromDirectory(ctx context.Context, choose func(*roster.Roster) []string) ([]resource.Participant, error) {
	ctx, workloads, err := l.workloads(ctx)
	if err != nil {
		return nil, err
	}
	all := roster.New(roster.View{Caller: l.who.Caller, Contacts: true, Integrations: true, Workloads: workloads}, l.api.registeredSuppliers())
	if err := all.Complete(ctx, &l.api.supplierDetails, supplierSource{l}, false); err != nil {
		return nil, err
	}
	chosen := lists.Map(choose(all), func(owner string) *Supplier { return l.indexedSupplier(owner, workloads != nil) })
	err = l.nameSuppliers(ctx, chosen)
	return lists.Map(chosen, func(s *Supplier) resource.Participant {
		by := l.editor(ctx)
		if s.works {
			by = contacts.Editor{} // an agency does not manage the product's suppliers
		}
		return directoryEntry(s, l.api.cfg.Contacts.Of(by, s.Owner))
	}), err
}

// directoryEntry describes a supplier, whose contact may be zero.
func directoryEntry(s *Supplier, c contacts.Contact) resource.Participant {
	return resource.Participant{
		Owner: s.Owner, Name: cmp.Or(c.Name, s.Name), Role: cmp.Or(c.Role, s.Role), Email: c.First(event.AddressEmail), Mobile: c.First(event.AddressPhone),
	}
}

// workloads returns who works on the caller's weddings, or nil if the node keeps none. In the returned context, each wedding
// is read only once. It has the same requirements as get-preflight.
func (l Local) workloads(ctx context.Context) (_ context.Context, all map[string]int, err error) {
	err = l.asPlanner(ctx, func(ctx context.Context) (err error) {
		all, err = l.api.weddings(ctx).Workloads(ctx)
		return err
	})
	if all == nil {
		return ctx, nil, err
	}
	return l.api.cfg.Weddings.WithReadCache(ctx), all, nil
}

func (a *API) registeredSuppliers() []*registry.Supplier {
	if a.registry == nil {
		return nil
	}
	return a.registry.Suppliers()
}

// editor describes the caller to the contacts, for reading.
func (l Local) editor(ctx context.Context) contacts.Editor {
	return l.api.editor(context.WithValue(ctx, callerKey{}, l.who), "")
}

// indexedSupplier returns a supplier with, if weddings is set, what the index says about them.
func (l Local) indexedSupplier(owner string, weddings bool) *Supplier {
	s := &Supplier{Owner: event.OwnerOfTenant(owner)}
	if weddings {
		s.setWeddings(l.api.cfg.Weddings.For(l.who.Agency()).WorkedBy(owner), l.api.cfg.Now())
	}
	return s
}

// supplierSource implements [roster.Source] for a planner.
type supplierSource struct{ Local }

func (src supplierSource) Read(ctx context.Context, owners []string, reading func(int, string)) ([]roster.Details, error) {
	all := lists.Map(owners, func(owner string) *Supplier { return src.indexedSupplier(owner, true) })
	for i, s := range all {
		for _, e := range s.unread {
			reading(i, e.Key)
		}
	}
	err := src.CompleteSuppliers(ctx, all)
	return lists.Map(all, func(s *Supplier) roster.Details { return roster.Details{Name: s.Name, Role: s.Role, Phone: s.Phone} }), err
}

func (src supplierSource) WatchKey(key string, changed func()) (stop func()) {
	return src.api.cfg.Weddings.WatchKey(key, changed)
}
