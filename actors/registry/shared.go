package registry

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// IsShared reports whether a mapping declares that several owners share a channel.
func (o *Owners) IsShared(channel string) bool {
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	return slices.ContainsFunc(o.r.index.match(strings.Split(channel, ":"), everyType, nil), o.r.index.shares)
}

// shares reports whether a route declares its channel as shared. It cannot do so for the channel of an owner who has an integration.
func (x *index) shares(r *route) bool { return r.mapping.Shared && !x.namesKnownOwner(r) }

// namesKnownOwner reports whether a route's pattern has an ID that owns an integration.
func (x *index) namesKnownOwner(r *route) bool {
	segments := r.segments()
	return slices.ContainsFunc(literalOwnerSegments(segments), func(id string) bool { return x.owns(varOfChannel(segments), id) })
}

// Unshared returns the sorted IDs of the mappings that lead to an owner's integration from a channel such as
// supplier:dashboard:all, which seems to be shared but is not declared so. That integration receives nothing from them.
func (o *Owners) Unshared() (ids []string) {
	for _, m := range o.mappingsOfUnknownOwners() {
		if slices.ContainsFunc(m.Targets, func(t event.Target) bool { return o.foreignTarget(m.Pattern, t) != "" }) {
			ids = append(ids, m.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// mappingsOfUnknownOwners returns the mappings whose patterns have an ID that owns no integration. They must not be modified.
func (o *Owners) mappingsOfUnknownOwners() (all []*event.Mapping) {
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	for _, route := range o.r.index.mappings {
		if len(literalOwnerSegments(route.segments())) > 0 && !o.r.index.namesKnownOwner(route) {
			all = append(all, &route.mapping)
		}
	}
	return all
}
