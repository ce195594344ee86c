package contacts

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// The lookups in this file return integrations and mappings as they will be once a stored contact is reconciled. A transaction thus
// sees its own changes, and a reader never sees half of a change.

// integrationsOf returns the integrations with exactly the contact's owner, in the contact's order.
func (s *Service) integrationsOf(record *registry.Contact) []event.Integration {
	all := s.registry.OwnedBy(record.Owner)
	for _, in := range record.Pending.Integrations {
		if at := slices.IndexFunc(all, withID(in.ID)); at >= 0 {
			all[at].Settings = in.Settings
		} else {
			all = append(all, in)
		}
	}
	all = slices.DeleteFunc(all, func(in event.Integration) bool {
		return !maps.Equal(in.Owner, record.Owner) || slices.Contains(record.Pending.DeleteIntegrations, in.ID)
	})
	slices.SortStableFunc(all, func(a, b event.Integration) int {
		return cmp.Or(record.Position(a.ID)-record.Position(b.ID), contract.ReachOf(a.Category).Rank-contract.ReachOf(b.Category).Rank)
	})
	return all
}

func withID(id string) func(event.Integration) bool {
	return func(in event.Integration) bool { return in.ID == id }
}

func (s *Service) hasIntegration(record *registry.Contact, id string) bool {
	if slices.Contains(record.Pending.DeleteIntegrations, id) {
		return false
	}
	_, stored := s.registry.Lookup(id)
	return stored || slices.ContainsFunc(record.Pending.Integrations, withID(id))
}

func (s *Service) mapping(record *registry.Contact, id string) (event.Mapping, bool) {
	for _, m := range record.Pending.Mappings {
		if m.ID == id {
			m.Targets = slices.Clone(m.Targets)
			return m, true
		}
	}
	if slices.Contains(record.Pending.DeleteMappings, id) {
		return event.Mapping{}, false
	}
	return s.registry.Mapping(id)
}

// mappingsOf returns the contact's mappings that still have an integration as their only target.
func (s *Service) mappingsOf(record *registry.Contact, integration string) (all []event.Mapping) {
	for _, id := range linkOf(record, integration).Mappings {
		if m, ok := s.mapping(record, id); ok && len(m.Targets) == 1 && m.Targets[0].Integration == integration {
			all = append(all, m)
		}
	}
	return all
}

// Reconcile completes the stored changes of all contacts. Call it before searching the integrations or mappings for
// something that must not be missed.
func (s *Service) Reconcile(ctx context.Context) error {
	for id := range s.registry.Contacts.Pending() {
		if err := s.registry.Contacts.Reconcile(ctx, id); err != nil {
			return err
		}
	}
	return nil
}
