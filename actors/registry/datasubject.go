package registry

import (
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Concerns returns a function that reports whether an event is about a couple or a person. The function examines
// the event's payload, IDs, channel and source. It uses the mappings' patterns to find a couple's ID in a channel.
func (r *Registry) Concerns(who *event.DataSubject) func(*event.Event) bool {
	var patterns []event.Pattern
	if who.Wedding != "" {
		patterns = r.patternsOf((*route).capturesCouple)
	}
	return func(ev *event.Event) bool {
		names := ev.WeddingNames(nil)
		for _, p := range patterns {
			if vars, ok := p.Match(ev.Channel); ok {
				names = append(names, event.WeddingName{Kind: event.WeddingID, ID: vars["weddingId"]}, event.WeddingName{Kind: event.CoupleID, ID: vars["coupleId"]})
			}
		}
		if ev.Source == event.SystemSource && ev.WeddingID != "" { // its coupleId may be the wedding's ID
			names = []event.WeddingName{event.ParseWeddingName(ev.WeddingID)}
		}
		// An ID without a kind is a copy of one that has a kind, if there is one.
		others := slices.ContainsFunc(names, func(n event.WeddingName) bool { return n.ID == who.Name && !who.Is(n) })
		if slices.ContainsFunc(names, func(n event.WeddingName) bool { return who.Is(n) && (n.Kind != event.BareID || !others) }) {
			return true
		}
		texts := slices.AppendSeq([]string{ev.Channel, ev.Source, ev.ID, ev.CorrelationID}, maps.Values(ev.OwnIntent().Proposes))
		if who.In(strings.Join(texts, "\n")) {
			return true
		}
		unambiguous := !others || who.Person != ""
		return unambiguous && (who.Is(event.ParseWeddingName(ev.WeddingID)) || who.InJSON(ev.Payload))
	}
}

// capturesCouple reports whether a mapping's pattern captures a wedding's or a couple's ID.
func (r *route) capturesCouple() bool {
	return slices.ContainsFunc(r.captures, func(c capture) bool { return event.IsCoupleVar(c.name) })
}

// IntegrationsWith returns the integrations whose stored JSON, or that of their account, passes a filter. It decodes no others.
func (r *Registry) IntegrationsWith(filter func(data []byte) bool) []event.Integration {
	passed := map[string]bool{}
	for _, s := range r.stored(func(*slot) bool { return true }) {
		if filter(s.data) {
			passed[s.id] = true
		}
	}
	return decodeSorted(r.stored(func(s *slot) bool { return passed[s.id] || passed[s.account] }))
}
