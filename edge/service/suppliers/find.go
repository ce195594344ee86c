package suppliers

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/suppliers/roster"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Find returns one page of the suppliers who match a search, by name, and the number of all who match. Pages start at 1.
// The caller's scopes decide whether it covers the weddings, the contacts and the integrations.
func (svc *Service) Find(ctx context.Context, search string, page, size int) (shown []*Supplier, found int, err error) {
	return svc.findSuppliers(ctx, "", search, page, size)
}

// Get returns one of the suppliers of [Service.Find], or nil.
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

// Suggest returns up to limit suppliers of [Service.All] whose name, role or addresses have the words of a search.
func (svc *Service) Suggest(ctx context.Context, search string, limit int) ([]participants.Participant, error) {
	return svc.fromDirectory(ctx, func(all *roster.Roster) []string { return all.Suggest(search, max(limit, 1)) })
}

// Similar returns the suppliers of [Service.All] whom [Service.Recognize] may take a participant for.
func (svc *Service) Similar(ctx context.Context, p participants.Participant) ([]participants.Participant, error) {
	mobile, _ := address.ParsePhone(p.Mobile, svc.cfg.Settings.OfCaller(ctx).Country) // storing the participant reports a mistake
	return svc.fromDirectory(ctx, func(all *roster.Roster) []string { return all.Resembling(p.Name, p.Email, mobile.Value) })
}

// fromDirectory describes the owners that choose returns. The caller must be a planner who may read weddings.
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
// is read only once. The caller must be a planner who may read weddings.
func (svc *Service) workloads(ctx context.Context) (_ context.Context, all map[string]int, err error) {
	err = op.Plan(ctx, svc.cfg.Audit, "find-suppliers", func(ctx context.Context) (err error) {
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

// All returns the named suppliers who have a contact or work on a wedding, by name. They have no ids.
// The caller must be a planner who may read weddings.
func (svc *Service) All(ctx context.Context) (all []participants.Participant, err error) {
	suppliers, err := svc.named(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range svc.cfg.Contacts.List(svc.cfg.Directory.Editor(ctx, ""), contacts.Query{NoCouples: true}) {
		if c.Name != "" {
			all = append(all, directoryEntry(&Supplier{Owner: c.Owner}, c))
			delete(suppliers, facts.Owner(c.Owner).String())
		}
	}
	for _, s := range suppliers {
		c := svc.cfg.Contacts.Of(contacts.Editor{}, s.Owner) // an agency's list lacks the product's suppliers
		if p := directoryEntry(s, c); p.Name != "" {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b participants.Participant) int {
		return cmp.Or(strings.Compare(facts.Fold(a.Name), facts.Fold(b.Name)), strings.Compare(facts.Owner(a.Owner).String(), facts.Owner(b.Owner).String()))
	})
	return all, nil
}

// Recognize gives a supplier who was entered by name and address an owner: that of the known supplier with the same
// address, or with the same name and no other address, or else a new one. It drops a mobile number that no account can reach.
func (svc *Service) Recognize(ctx context.Context, p participants.Participant, known []participants.Participant) participants.Participant {
	mobile, _ := address.ParsePhone(p.Mobile, svc.cfg.Settings.OfCaller(ctx).Country) // storing the participant reports a mistake
	at := slices.IndexFunc(known, func(k participants.Participant) bool {
		if p.Email != "" {
			return address.Same(k.Email, p.Email)
		}
		return mobile.Value != "" && address.Same(k.Mobile, mobile.Value)
	})
	if at < 0 {
		at = slices.IndexFunc(known, func(k participants.Participant) bool {
			return facts.Fold(k.Name) == facts.Fold(p.Name) && (p.Email == "" || k.Email == "")
		})
	}
	if at >= 0 {
		p.Owner, p.Role = known[at].Owner, cmp.Or(p.Role, known[at].Role)
	} else {
		sum := sha256.Sum256([]byte(facts.Fold(p.Name + "\n" + p.Email))) // entering her twice makes no second supplier
		p.Owner = facts.Owner{facts.SupplierVar: event.AgencyID(op.CallerOf(ctx).Agency(), "s-"+hex.EncodeToString(sum[:6]))}
	}
	if !svc.cfg.Directory.Reaches(ctx, event.AddressPhone) {
		p.Mobile = ""
	}
	return p
}
