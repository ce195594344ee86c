package registry

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// A mapping without types takes every event on its channels, except those that wedsync publishes only on request. A mapping
// that was stored before such a type existed therefore gets no new traffic.

// isOptIn reports whether only the mappings that name its type take an event.
func isOptIn(channel, eventType string) bool {
	return eventType == event.ParticipantChanged && event.IsPlannerChannel(channel)
}

// names reports whether a route lists an event type.
func (r *route) names(eventType string) bool { return slices.Contains(r.mapping.Types, eventType) }

// FiltersTypes reports whether the recipients of a channel's built-in events can depend on their types.
func (r *Registry) FiltersTypes(channel string) bool {
	var segmentBuf [event.MaxChannelSegments]string
	var routeBuf [16]*route
	r.mu.RLock()
	defer r.mu.RUnlock()
	routes := r.index.match(split(channel, segmentBuf[:0]), everyType, routeBuf[:0])
	return event.IsPlannerChannel(channel) || slices.ContainsFunc(routes, (*route).listsTypes)
}

// listsTypes reports whether a route or any of its targets takes only some event types.
func (r *route) listsTypes() bool {
	return len(r.mapping.Types) > 0 || slices.ContainsFunc(r.mapping.Targets, func(t event.Target) bool { return len(t.Types) > 0 })
}

// Asks reports whether a mapping for a channel names an event type.
func (r *Registry) Asks(channel, eventType string) bool {
	var segmentBuf [event.MaxChannelSegments]string
	var routeBuf [16]*route
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.ContainsFunc(r.index.match(split(channel, segmentBuf[:0]), eventType, routeBuf[:0]), func(route *route) bool {
		return route.names(eventType) && route.takes(channel, subject{})
	})
}
