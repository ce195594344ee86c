package registry

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Following is like Resolve, but ignores which updates the mappings take, and their conditions. Their fields still apply. It is for a
// person or a system that has been told about the event's wedding, and must be kept true while any mapping sends it updates.
func (r *Registry) Following(ev *event.Event) (all []Match) {
	var preferred, rest []Match
	other := *ev
	for _, other.Type = range facts.UpdateTypes() {
		chosen, passed := r.Explain(&other)
		preferred, rest = append(preferred, chosen...), append(rest, passed...)
	}
	for _, m := range slices.Concat(preferred, rest) {
		if !slices.ContainsFunc(all, func(listed Match) bool { return listed.same(&m) }) {
			all = append(all, m.Reapply(ev))
		}
	}
	return all
}
