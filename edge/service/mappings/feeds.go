package mappings

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/internal/vendors"
)

// Feeds reports whether a mapping can send events to an integration. It assumes that the mapping's condition can be true.
func (svc *Service) Feeds(m *event.Mapping, in *event.Integration) bool {
	return slices.ContainsFunc(m.Targets, func(t event.Target) bool {
		switch {
		case t.Integration == in.ID:
			return len(svc.cfg.Registry.Unreachable(&event.Mapping{Pattern: m.Pattern, Targets: []event.Target{t}})) == 0 && sharesType(m, &t, in.Vendor)
		case t.Category != "" && t.Category == in.Category:
			return capturesOwner(m.Pattern, in.Owner) && sharesType(m, &t, in.Vendor)
		}
		return false
	})
}

// capturesOwner reports whether a pattern has a variable for each of the owner's, as a category target requires.
func capturesOwner(pattern string, owner map[string]string) bool {
	for name := range owner {
		if !strings.Contains(pattern, "{"+name+"}") {
			return false
		}
	}
	return true
}

// sharesType reports whether a vendor supports one of the event types of a mapping's target.
func sharesType(m *event.Mapping, t *event.Target, vendor string) bool {
	if len(m.Types)+len(t.Types) == 0 {
		return true
	}
	sends := vendors.Describe(vendor).Sends // nil for an unknown vendor, which the integration's problems report
	return sends == nil || slices.ContainsFunc(sends, func(name string) bool {
		return t.Takes(name) && (len(m.Types) == 0 || slices.Contains(m.Types, name))
	})
}
