package api

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// untold says what of a mapping leads nowhere: targets that do not exist, and event types that none of its targets
// understands. Such a mapping is stored all the same, since what is missing may come later.
func (a *API) untold(m *event.Mapping) (all []problem.Field) {
	missing := make([]bool, len(m.Targets))
	for i, t := range m.Targets {
		if _, there := a.cfg.Integrations.Lookup(t.Integration); t.Integration != "" && !there {
			missing[i] = true
			all = append(all, problem.Field{
				Field: fmt.Sprintf("targets[%d].integration", i), Reason: fmt.Sprintf("there is no integration %s; nothing is sent to this target until it is created", t.Integration),
			})
		}
	}
	if !slices.Contains(missing, false) {
		return all
	}
	for i, name := range m.Types {
		understood := false
		var taken []string
		for j, t := range m.Targets {
			if missing[j] || !t.Takes(name) {
				continue
			}
			takes, types := a.understands(&t, name)
			understood, taken = understood || takes, append(taken, types...)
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

// understands reports whether any integration that a target means, or may mean, takes events of a type, and which they take.
func (a *API) understands(t *event.Target, name string) (takes bool, types []string) {
	of := func(vendor string) bool {
		v, err := adapter.Lookup(vendor)
		if err != nil {
			return true // it is not for us to say
		}
		sends := v.Describe().Sends
		types = append(types, sends...)
		return sends == nil || slices.Contains(sends, name)
	}
	if t.Category == "" {
		e, there := a.cfg.Integrations.Lookup(t.Integration)
		return !there || of(e.Integration.Vendor), types
	}
	for _, vendor := range adapter.Vendors() {
		if v, err := adapter.Lookup(vendor); err == nil && v.Describe().Category == t.Category && of(vendor) {
			return true, nil
		}
	}
	return slices.ContainsFunc(a.meant(*t), func(in event.Integration) bool { return of(in.Vendor) }), types
}
