package mappings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// systemChannel is a family of channels on which only wedsync publishes.
type systemChannel struct {
	pattern string
	types   []string
}

// systemChannels returns the families whose events mappings can route.
func systemChannels() []systemChannel {
	return []systemChannel{
		{event.PlannerChannel + "**", event.SystemTypes(event.PlannerChannel)},
		{event.HealthChannel + "*", event.SystemTypes(event.HealthChannel)},
		{event.BurnChannel + "*", event.SystemTypes(event.BurnChannel)},
		{event.IncidentsChannel, event.SystemTypes(event.IncidentsChannel)},
		{event.ErasedChannel, event.SystemTypes(event.ErasedChannel)},
	}
}

// contains reports whether a pattern matches only channels of the family.
func (c systemChannel) contains(pattern string) bool {
	prefix := strings.TrimRight(c.pattern, "*")
	return pattern == c.pattern || prefix != c.pattern && strings.HasPrefix(pattern, prefix)
}

// overlaps reports whether a pattern matches any channel of the family.
func (c systemChannel) overlaps(pattern string) bool {
	if event.Hides(pattern, c.pattern) {
		return false
	}
	own, other := strings.Split(c.pattern, ":"), strings.Split(pattern, ":")
	for i := range min(len(own), len(other)) {
		if own[i] == "**" || other[i] == "**" {
			return true
		}
		if own[i] != other[i] && event.ValidSegment(own[i]) && event.ValidSegment(other[i]) {
			return false
		}
	}
	return len(own) == len(other)
}

const onlyLive = "only WebSocket clients get a wedding's current state; to mirror its participants, map " +
	event.PlannerChannel + "** with the type " + event.ParticipantChanged

// systemChannelWarnings lists the parts of a mapping that wait for a system event where it is never published.
func systemChannelWarnings(m *event.Mapping) (all []problem.Field) {
	if event.IsStateChannel(m.Pattern) {
		return []problem.Field{{Field: "pattern", Reason: "this mapping never sends anything, because " + onlyLive}}
	}
	for i, name := range m.Types {
		if reason := neverPublished(m.Pattern, name); reason != "" {
			all = append(all, problem.Field{Field: fmt.Sprintf("types[%d]", i), Reason: reason})
		}
	}
	return all
}

// neverPublished explains why wedsync publishes no event of a type on the channels of a pattern, where the mapping seems to expect one.
func neverPublished(pattern, eventType string) string {
	if eventType == event.WeddingChanged || eventType == event.RecipientsChanged {
		return "wedsync sends no " + eventType + " to integrations, because " + onlyLive
	}
	for _, c := range systemChannels() {
		switch published := slices.Contains(c.types, eventType); {
		case published && !c.overlaps(pattern):
			return fmt.Sprintf("wedsync publishes %s on %s, which this pattern does not include; use that pattern", eventType, c.pattern)
		case !published && c.contains(pattern):
			return fmt.Sprintf("%s is never published on these channels; their types are %v", eventType, c.types)
		}
	}
	return ""
}
