package mappings

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/problem"
)

// mappingWarnings lists a mapping's targets that do not exist, and its event types that never arrive or that no target supports.
// These are not errors, because the missing integration may be created later.
func (svc *Service) mappingWarnings(m *event.Mapping) (all []problem.Field) {
	all = systemChannelWarnings(m)
	var present []event.Target
	for i, t := range m.Targets {
		if _, there := svc.cfg.Registry.Lookup(t.Integration); t.Integration == "" || there {
			present = append(present, t)
		} else {
			all = append(all, problem.Field{
				Field: fmt.Sprintf("targets[%d].integration", i), Reason: fmt.Sprintf("there is no integration %s; nothing is sent to this target until it is created", t.Integration),
			})
		}
	}
	if len(present) == 0 {
		return all
	}
	for i, name := range m.Types {
		understood := false
		var taken []string
		for _, t := range present {
			if t.Takes(name) {
				takes, types := svc.supports(&t, name)
				understood, taken = understood || takes, append(taken, types...)
			}
		}
		if !understood {
			slices.Sort(taken)
			all = append(all, problem.Field{
				Field: fmt.Sprintf("types[%d]", i), Reason: fmt.Sprintf("no target supports %s, so those events are skipped; the supported types are %v", name, slices.Compact(taken)),
			})
		}
	}
	return all
}

// supports reports whether any integration that the target selects, now or later, supports the event type. It
// also returns the types that they support.
func (svc *Service) supports(t *event.Target, name string) (takes bool, types []string) {
	of := func(vendor string) bool {
		sends := vendors.Describe(vendor).Sends // nil for an unknown vendor, so there is no warning
		types = append(types, sends...)
		return sends == nil || slices.Contains(sends, name)
	}
	if t.Category == "" {
		e, there := svc.cfg.Registry.Lookup(t.Integration)
		return !there || of(e.Integration.Vendor), types
	}
	category := t.Category
	if category.Custom() {
		category = "" // only vendors without a category of their own can be in it
	}
	if slices.ContainsFunc(vendors.All(), func(d contract.Description) bool { return d.Category == category && of(d.Vendor) }) {
		return true, nil
	}
	return slices.ContainsFunc(svc.targetIntegrations(*t), func(in event.Integration) bool { return of(in.Vendor) }), types
}
