package registry

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// IsShared reports whether a mapping declares that several owners share a channel.
func (r *Registry) IsShared(channel string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.ContainsFunc(r.index.match(strings.Split(channel, ":"), everyType, nil), (*route).isShared)
}

func (r *route) isShared() bool { return r.mapping.Shared }

// Unshared returns the sorted IDs of the mappings that lead to an owner's integration from a channel such as
// supplier:dashboard:all, which seems to be shared but is not declared so. That integration receives nothing from them.
func (r *Registry) Unshared() (ids []string) {
	for _, m := range r.mappingsOfUnknownOwners() {
		if slices.ContainsFunc(m.Targets, func(t event.Target) bool { return r.foreignTarget(m.Pattern, t) != "" }) {
			ids = append(ids, m.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// mappingsOfUnknownOwners returns the mappings whose patterns have an ID that owns no integration. They must not be modified.
func (r *Registry) mappingsOfUnknownOwners() (all []*event.Mapping) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, route := range r.index.mappings {
		segments := route.segments()
		ids := literalOwnerSegments(segments)
		known := func(id string) bool { return r.index.owns(varOfChannel(segments), id) }
		if len(ids) > 0 && !slices.ContainsFunc(ids, known) {
			all = append(all, &route.mapping)
		}
	}
	return all
}
