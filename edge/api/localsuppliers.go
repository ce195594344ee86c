package api

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/job"
)

// Supplier is what the weddings say about an owner who works on them.
type Supplier struct {
	Owner             facts.Owner
	Name, Role, Phone string
	Channels          []string
	Upcoming          int              // the number of weddings from today on, without cancelled ones
	Next              []*wedding.Entry // the first of them
	Integrations      []string         // the IDs of those that the caller manages; set by [Local.FindSuppliers]

	works  bool             // on one of the caller's weddings
	unread []*wedding.Entry // the weddings that may still be read for the details, in that order
}

const (
	supplierWeddings = 10 // the length of Supplier.Next
	supplierRecords  = 3  // records to read before a supplier counts as unnamed
)

// asPlanner runs f with the scopes and restrictions of get-preflight. It does nothing if the node keeps no weddings.
func (l Local) asPlanner(ctx context.Context, f func(context.Context) error) error {
	return errOf(run(ctx, l, "get-preflight", func(ctx context.Context) (*struct{}, error) {
		if err := requirePlanner(ctx, plannersOnly); err != nil || l.api.cfg.Weddings == nil {
			return nil, err
		}
		return nil, f(ctx)
	}))
}

// SupplierNames returns the participants of all weddings, by [wedding.Owner.String]. It reads no wedding of a supplier whose contact
// has a name and a role, so Phone and Channels need [Local.CompleteSuppliers]. It has the same requirements as get-preflight.
func (l Local) SupplierNames(ctx context.Context) (map[string]*Supplier, error) {
	all, err := l.indexedSuppliers(ctx)
	if err != nil {
		return all, err
	}
	return all, l.nameSuppliers(ctx, slices.Collect(maps.Values(all)))
}

// nameSuppliers sets the names and roles of some suppliers from their contacts, or else from their weddings.
func (l Local) nameSuppliers(ctx context.Context, all []*Supplier) error {
	var unknown []*Supplier
	for _, s := range all {
		s.Name, s.Role = l.api.nameAndRole(s.Owner)
		if s.Name == "" || s.Role == "" {
			unknown = append(unknown, s)
		}
	}
	return l.CompleteSuppliers(ctx, unknown)
}

// nameAndRole returns what an owner's contact says, without decoding its addresses.
func (a *API) nameAndRole(owner facts.Owner) (name, role string) {
	if a.registry == nil {
		return "", ""
	}
	c := cmp.Or(a.registry.Contacts.Get(registry.ContactID(owner)), &registry.Contact{})
	return c.Name, c.Role
}

// indexedSuppliers returns what the index says about the suppliers.
func (l Local) indexedSuppliers(ctx context.Context) (map[string]*Supplier, error) {
	_, workloads, err := l.workloads(ctx)
	all := map[string]*Supplier{}
	for owner := range workloads {
		all[owner] = l.indexedSupplier(owner, true)
	}
	return all, err
}

// setWeddings notes the supplier's weddings, which must be in the order of the index. The details come from the next weddings,
// or else from the latest.
func (s *Supplier) setWeddings(entries []*wedding.Entry, now time.Time) {
	today := now.UTC().Format(time.DateOnly)
	past := 0
	for past < len(entries) && entries[past].Start != "" && entries[past].Day() < today {
		past++
	}
	slices.Reverse(entries[:past])
	entries = slices.Concat(entries[past:], entries[:past])
	s.works, s.unread = len(entries) > 0, entries[:min(len(entries), supplierRecords)]
	for _, e := range entries {
		if e.Day() < today || e.Cancelled {
			continue
		}
		if s.Upcoming++; len(s.Next) < supplierWeddings {
			s.Next = append(s.Next, e)
		}
	}
}

// CompleteSuppliers adds the details from their weddings to some results of [Local.SupplierNames], or to copies of them.
// It has the same requirements as get-preflight.
func (l Local) CompleteSuppliers(ctx context.Context, suppliers []*Supplier) error {
	return l.asPlanner(ctx, func(ctx context.Context) error {
		for range supplierRecords {
			waiting := map[*wedding.Entry][]*Supplier{}
			for _, s := range suppliers {
				if len(s.unread) > 0 {
					waiting[s.unread[0]] = append(waiting[s.unread[0]], s)
					s.unread = s.unread[1:]
				}
			}
			entries := slices.Collect(maps.Keys(waiting))
			if err := l.api.readIntact(ctx, entries, func(i int, w *wedding.Wedding) {
				for _, s := range waiting[entries[i]] {
					s.complete(w)
				}
			}); err != nil {
				return err
			}
		}
		return nil
	})
}

// complete adds the details in one wedding. A supplier with a name needs no further wedding.
func (s *Supplier) complete(w *wedding.Wedding) {
	for _, p := range w.Participants.ParticipantsOf(s.Owner.String()) {
		if s.Channels == nil {
			s.Channels = p.Channels
		}
		s.Name, s.Role, s.Phone = cmp.Or(s.Name, p.Name), cmp.Or(s.Role, p.Role), cmp.Or(s.Phone, p.Phone)
	}
	if s.Name != "" {
		s.unread = nil
	}
}

// SupplierMethods returns the ways in which mappings reach a supplier. It has the same requirements as get-preflight.
func (l Local) SupplierMethods(ctx context.Context, s *Supplier) (methods []tracking.Method, err error) {
	err = l.asPlanner(ctx, func(context.Context) error {
		methods = l.api.cfg.Weddings.Directory().Methods(&wedding.Wedding{}, &team.Participant{Owner: s.Owner, Channels: s.Channels})
		return nil
	})
	return methods, err
}

// Readiness checks some weddings, whatever their dates. Unlike get-preflight, whose requirements it has, it does not ask
// the nodes for the health of integrations. Problems is nil for a wedding that needs no more attention because
// it is over or because everybody knows that it is cancelled.
func (l Local) Readiness(ctx context.Context, weddings []Wedding) (all []*readiness.Readiness, err error) {
	all = make([]*readiness.Readiness, len(weddings))
	err = l.asPlanner(ctx, func(ctx context.Context) error {
		dir := l.api.cfg.Weddings.Directory()
		g, ctx := job.WithContext(ctx)
		g.SetLimit(rowReaders)
		for i := range weddings {
			g.Go(func() (err error) {
				all[i], err = l.api.readinessOf(ctx, dir, &weddings[i])
				return err
			})
		}
		return g.Wait()
	})
	return slices.DeleteFunc(all, func(r *readiness.Readiness) bool { return r == nil }), err
}

// readinessOf returns nil if the wedding is missing or hidden.
func (a *API) readinessOf(ctx context.Context, dir wedding.Directory, found *Wedding) (*readiness.Readiness, error) {
	w, _, err := a.readWedding(ctx, found.ID)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	r := cmp.Or(w.Checker().Readiness(w.Bind(dir), func(string) string { return "" }),
		&readiness.Readiness{ID: found.ID, Couple: found.Couple, Start: found.Start, Place: found.Place, Status: found.Status})
	if w.Snapshot().Over(a.cfg.Now()) {
		r = &readiness.Readiness{ID: r.ID, Couple: r.Couple, Start: r.Start, Place: r.Place, Status: r.Status, People: r.People, Confirmed: r.Confirmed}
	}
	return r, nil
}

// LinkedID returns the ID with which a page can open the wedding with this ID or alias, according to the index in memory. It
// returns "" if the caller may see no such wedding.
func (l Local) LinkedID(id string) string {
	e := l.api.lookupWedding(l.who.Caller, id)
	switch {
	case e == nil || e.Private != "" || !mayReadWeddings(l.who.Caller):
		return ""
	case l.api.requireOneWedding(l.who.Caller, event.ParseWeddingName(id), e) != nil:
		return e.ID
	}
	return id
}

// HasDraft reports whether a wedding has a draft that the caller may see, according to the index in memory.
func (l Local) HasDraft(id string) bool {
	e := l.api.lookupWedding(l.who.Caller, id)
	return e != nil && e.Drafted && l.who.Plans()
}
