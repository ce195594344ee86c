package registry

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// What the product declares about an event type decides whether suppliers and couples get it.

// laterTypes indexes the routes whose mappings match the types that are offered later. It is not a valid event type itself.
const laterTypes = "+"

func (x *index) declared(eventType string) custom.Type {
	if x.config.EventTypes == nil {
		return custom.Type{}
	}
	return x.config.EventTypes(eventType)
}

// appendUndecided appends the routes of the contacts who chose their types before the portal offered this one.
func (x *index) appendUndecided(routes []*route, segments []string, eventType string) []*route {
	if eventType == everyType || !x.declared(eventType).Offered() {
		return routes
	}
	for _, r := range x.patterns.match(segments, laterTypes, nil) {
		if len(r.mapping.Offered) > 0 && !slices.Contains(r.mapping.Offered, eventType) && !slices.Contains(routes, r) {
			routes = append(routes, r)
		}
	}
	return routes
}

// withoutHidden removes the matches that lead to suppliers or couples if an event type is internal.
func (x *index) withoutHidden(found []Match, eventType string) []Match {
	if custom.IsBuiltIn(eventType) || !x.declared(eventType).Internal {
		return found
	}
	return slices.DeleteFunc(found, func(m Match) bool {
		in := &m.Entry.Integration
		return !event.SeesInternalTypes(in.Owner) || in.Category == event.SupplierDashboards
	})
}
