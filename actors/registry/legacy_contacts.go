package registry

import (
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// UnlinkedMappings returns a copy of each mapping that has one integration as its only target, unless the contact of that
// integration's owner links it. The result is sorted by ID. It decodes no integration.
func (cs *Contacts) UnlinkedMappings() []event.Mapping {
	cs.r.mu.RLock()
	contacts := slices.Collect(maps.Values(cs.r.index.contacts))
	unlinked := make(map[*route]struct{}, len(cs.r.index.mappings))
	for _, routes := range cs.r.index.mappingsTo {
		for _, route := range routes {
			unlinked[route] = struct{}{}
		}
	}
	cs.r.mu.RUnlock()
	for _, c := range contacts {
		for _, route := range cs.linkedRoutes(c) {
			delete(unlinked, route)
		}
	}
	return appendMappings(nil, maps.Keys(unlinked))
}

// linkedRoutes returns the routes that a contact links, and that lead to integrations of its owner.
func (cs *Contacts) linkedRoutes(c *Contact) (linked []*route) {
	if c.Pending.DeleteContact {
		return nil
	}
	owner := strings.TrimPrefix(groupKey("", c.Owner), ";")
	cs.r.mu.RLock()
	defer cs.r.mu.RUnlock()
	for _, link := range c.Links {
		s := cs.r.index.integrations[link.Integration]
		if s == nil || s.data == nil {
			continue
		}
		if _, vars, _ := strings.Cut(s.group, ";"); vars != owner {
			continue
		}
		for _, route := range cs.r.index.mappingsTo[link.Integration] {
			if slices.Contains(link.Mappings, route.mapping.ID) {
				linked = append(linked, route)
			}
		}
	}
	return linked
}
