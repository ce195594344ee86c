package suppliers

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/roster"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// Find returns one page of the suppliers who match a search, by name, and the number of all who match. Pages start at 1.
// The caller's scopes decide whether it covers the weddings (get-preflight), the contacts (list-contacts) and the integrations
// (list-integrations).
func (svc *Service) Find(ctx context.Context, search string, page, size int) (shown []*Supplier, found int, err error) {
	return svc.findSuppliers(ctx, "", search, page, size)
}

// Get returns one of the suppliers of [Local.FindSuppliers], or nil.
func (svc *Service) Get(ctx context.Context, owner facts.Owner) (*Supplier, error) {
	shown, _, err := svc.findSuppliers(ctx, owner.String(), "", 1, 1)
	if len(shown) == 0 || len(owner) == 0 {
		return nil, err
	}
	return shown[0], err
}

// findSuppliers considers only one owner, unless only is empty.
func (svc *Service) findSuppliers(ctx context.Context, only, search string, page, size int) (shown []*Supplier, found int, err error) {
	c := op.CallerOf(ctx).Caller
	view := roster.View{Caller: c, Contacts: c.Has(access.ContactsRead), Integrations: c.Has(access.IntegrationsRead)}
	if c.Has(access.WeddingsRead) && c.Plans() {
		if ctx, view.Workloads, err = svc.workloads(ctx); err != nil {
			return nil, 0, err
		}
	}
	all := roster.New(view, svc.cfg.Registry.Suppliers())
	if only != "" {
		all.Keep(only)
	} else if err := all.Complete(ctx, &svc.details, supplierSource{svc}, address.ResemblesPhone(search)); err != nil {
		return nil, 0, err
	}
	matches, found := all.Page(search, page, max(size, 1))
	for _, m := range matches {
		s := svc.indexedSupplier(ctx, m.Owner, view.Workloads != nil)
		s.Integrations = m.Integrations
		if m.Named {
			s.Name, s.Role = svc.nameAndRole(s.Owner)
		}
		shown = append(shown, s)
	}
	if view.Workloads != nil {
		err = svc.complete(ctx, shown)
	}
	return shown, found, err
}

// Suggest returns up to limit suppliers of [Local.Directory] whose name, role or addresses have the words of a search.
func (svc *Service) Suggest(ctx context.Context, search string, limit int) ([]participants.Participant, error) {
	return svc.fromDirectory(ctx, func(all *roster.Roster) []string { return all.Suggest(search, max(limit, 1)) })
}

// Similar returns the suppliers of [Local.Directory] whom [Local.Recognize] may take a participant for.
func (svc *Service) Similar(ctx context.Context, p participants.Participant) ([]participants.Participant, error) {
	mobile, _ := address.ParsePhone(p.Mobile, svc.cfg.Settings.Of(op.CallerOf(ctx).Agency()).Country) // put-participant reports a mistake
	return svc.fromDirectory(ctx, func(all *roster.Roster) []string { return all.Resembling(p.Name, p.Email, mobile.Value) })
}

// fromDirectory describes the owners that choose returns. It has the same requirements as get-preflight.
func (svc *Service) fromDirectory(ctx context.Context, choose func(*roster.Roster) []string) ([]participants.Participant, error) {
	ctx, workloads, err := svc.workloads(ctx)
	if err != nil {
		return nil, err
	}
	all := roster.New(roster.View{Caller: op.CallerOf(ctx).Caller, Contacts: true, Integrations: true, Workloads: workloads}, svc.cfg.Registry.Suppliers())
	if err := all.Complete(ctx, &svc.details, supplierSource{svc}, false); err != nil {
		return nil, err
	}
	chosen := lists.Map(choose(all), func(owner string) *Supplier { return svc.indexedSupplier(ctx, owner, true) })
	err = svc.nameSuppliers(ctx, chosen)
	return lists.Map(chosen, func(s *Supplier) participants.Participant {
		by := svc.cfg.Directory.Editor(ctx, "")
		if s.works {
			by = contacts.Editor{} // an agency does not manage the product's suppliers
		}
		return directoryEntry(s, svc.cfg.Contacts.Of(by, s.Owner))
	}), err
}

// directoryEntry describes a supplier, whose contact may be zero.
func directoryEntry(s *Supplier, c contacts.Contact) participants.Participant {
	return participants.Participant{
		Owner: s.Owner, Name: cmp.Or(c.Name, s.Name), Role: cmp.Or(c.Role, s.Role), Email: c.First(event.AddressEmail), Mobile: c.First(event.AddressPhone),
	}
}

// workloads returns who works on the caller's weddings. In the returned context, each wedding
// is read only once. It has the same requirements as get-preflight.
func (svc *Service) workloads(ctx context.Context) (_ context.Context, all map[string]int, err error) {
	err = op.Plan(ctx, svc.cfg.Audit, func(ctx context.Context) (err error) {
		all, err = visible.Weddings(ctx, svc.cfg.Weddings).Workloads(ctx)
		return err
	})
	if err != nil {
		return ctx, nil, err
	}
	return svc.cfg.Weddings.WithReadCache(ctx), all, nil
}

// indexedSupplier returns a supplier with, if weddings is set, what the index says about them.
func (svc *Service) indexedSupplier(ctx context.Context, owner string, weddings bool) *Supplier {
	s := &Supplier{Owner: event.OwnerOfTenant(owner)}
	if weddings {
		s.setWeddings(svc.cfg.Weddings.For(op.CallerOf(ctx).Agency()).WorkedBy(owner), svc.cfg.Now())
	}
	return s
}

// supplierSource implements [roster.Source] for a planner.
type supplierSource struct{ svc *Service }

func (src supplierSource) Read(ctx context.Context, owners []string, reading func(int, string)) ([]roster.Details, error) {
	all := lists.Map(owners, func(owner string) *Supplier { return src.svc.indexedSupplier(ctx, owner, true) })
	for i, s := range all {
		for _, e := range s.unread {
			reading(i, e.Key)
		}
	}
	err := src.svc.complete(ctx, all)
	return lists.Map(all, func(s *Supplier) roster.Details { return roster.Details{Name: s.Name, Role: s.Role, Phone: s.Phone} }), err
}

func (src supplierSource) WatchKey(key string, changed func()) (stop func()) {
	return src.svc.cfg.Weddings.WatchKey(key, changed)
}
