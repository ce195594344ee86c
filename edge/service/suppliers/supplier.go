package suppliers

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/op"
)

// Supplier is what the weddings say about an owner who works on them.
type Supplier struct {
	Owner             facts.Owner
	Name, Role, Phone string
	Channels          []string
	Upcoming          int              // the number of weddings from today on, without cancelled ones
	Next              []*wedding.Entry // the first of them
	Integrations      []string         // the IDs of those that the caller manages; set by [Service.Find]

	works  bool             // on one of the caller's weddings
	unread []*wedding.Entry // the weddings that may still be read for the details, in that order
}

const (
	supplierWeddings = 10 // the length of Supplier.Next
	supplierRecords  = 3  // records to read before a supplier counts as unnamed
)

// named returns the participants of all weddings, by [facts.Owner.String]. It reads no wedding of a supplier whose contact
// has a name and a role, so Phone and Channels may be missing. The caller must be a planner who may read weddings.
func (svc *Service) named(ctx context.Context) (map[string]*Supplier, error) {
	_, workloads, err := svc.workloads(ctx)
	if err != nil {
		return nil, err
	}
	all := map[string]*Supplier{}
	for owner := range workloads {
		all[owner] = svc.indexedSupplier(ctx, owner, true)
	}
	return all, svc.nameSuppliers(ctx, slices.Collect(maps.Values(all)))
}

// nameSuppliers sets the names and roles of some suppliers from their contacts, or else from their weddings.
func (svc *Service) nameSuppliers(ctx context.Context, all []*Supplier) error {
	var unknown []*Supplier
	for _, s := range all {
		s.Name, s.Role = svc.nameAndRole(s.Owner)
		if s.Name == "" || s.Role == "" {
			unknown = append(unknown, s)
		}
	}
	return svc.complete(ctx, unknown)
}

// nameAndRole returns what an owner's contact says, without decoding its addresses.
func (svc *Service) nameAndRole(owner facts.Owner) (name, role string) {
	c := cmp.Or(svc.cfg.Registry.Contacts.Get(registry.ContactID(owner)), &registry.Contact{})
	return c.Name, c.Role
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

// complete adds the details from their weddings to some suppliers.
// The caller must be a planner who may read weddings.
func (svc *Service) complete(ctx context.Context, suppliers []*Supplier) error {
	return op.Plan(ctx, svc.cfg.Audit, "find-suppliers", func(ctx context.Context) error {
		for range supplierRecords {
			waiting := map[*wedding.Entry][]*Supplier{}
			for _, s := range suppliers {
				if len(s.unread) > 0 {
					waiting[s.unread[0]] = append(waiting[s.unread[0]], s)
					s.unread = s.unread[1:]
				}
			}
			entries := slices.Collect(maps.Keys(waiting))
			if err := svc.cfg.Weddings.ReadIntact(ctx, entries, func(i int, w *wedding.Wedding) {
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

// Methods returns the ways in which mappings reach a supplier. The caller must be a planner who may read weddings.
func (svc *Service) Methods(ctx context.Context, s *Supplier) (methods []tracking.Method, err error) {
	err = op.Plan(ctx, svc.cfg.Audit, "find-suppliers", func(context.Context) error {
		methods = svc.cfg.Weddings.Directory().Methods(&wedding.Wedding{}, &team.Participant{Owner: s.Owner, Channels: s.Channels})
		return nil
	})
	return methods, err
}
