package registry

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/team"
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
		if !event.SeesInternalTypes(in.Owner) || in.Category == event.SupplierDashboards || publishesToOwner(in) {
			return true
		}
		return len(in.Owner) == 0 && x.isForOneOwner(m.route) && !m.route.names(eventType)
	})
}

// publishesToOwner reports whether an integration forwards its events to a supplier's dashboard or to a couple's updates.
func publishesToOwner(in *event.Integration) bool {
	var settings struct {
		Channel string `json:"channel"`
	}
	vendor, err := adapter.Lookup(in.Vendor)
	if err != nil || !vendor.Describe().Internal || event.Decode(in.Settings, &settings) != nil {
		return false
	}
	return isOwnersChannel(strings.TrimSpace(settings.Channel))
}

// isForOneOwner reports whether a mapping is for the channel of one supplier or couple. A target without an owner then counts as theirs.
func (x *index) isForOneOwner(r *route) bool {
	return isOwnersChannel(r.mapping.Pattern) && len(literalOwnerSegments(r.segments())) > 0 && !x.shares(r)
}

// isOwnersChannel reports whether a pattern or a template stands for suppliers' dashboards or couples' updates.
func isOwnersChannel(name string) bool {
	return strings.HasPrefix(name, team.DashboardPrefix) || strings.HasPrefix(name, "couple:updates:") || strings.HasPrefix(name, "wedding:updates:")
}
