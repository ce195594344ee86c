package registry

import (
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Concerns returns a function that reports whether an event belongs to a couple, or mentions a person or an agency.
func (r *Registry) Concerns(who *event.DataSubject) func(*event.Event) bool {
	if who.Wedding != "" {
		return func(ev *event.Event) bool { return r.Owners.belongsTo(who, ev) }
	}
	return func(ev *event.Event) bool {
		texts := slices.AppendSeq([]string{ev.Channel, ev.Source, ev.ID, ev.CorrelationID}, maps.Values(ev.OwnIntent().Proposes))
		return who.In(strings.Join(texts, "\n")) || who.Is(event.ParseWeddingName(ev.WeddingID)) || mentions(ev, who)
	}
}

// belongsTo reports whether an event names a couple's wedding, or is on their channel. The rest of its payload counts only
// if it names no wedding.
func (o *Owners) belongsTo(couple *event.DataSubject, ev *event.Event) bool {
	_, vars := o.Of(ev.Channel)
	names := allNames(ev, vars)
	// An ID without a kind is a copy of one that has a kind, if there is one.
	others := slices.ContainsFunc(names, func(n event.WeddingName) bool { return n.ID == couple.Name && !couple.Is(n) })
	if slices.ContainsFunc(names, func(n event.WeddingName) bool { return couple.Is(n) && (n.Kind != event.BareID || !others) }) {
		return true
	}
	settled := vars != nil || slices.ContainsFunc(names, func(n event.WeddingName) bool { return event.MayName(ev.Channel, n) })
	if !settled && couple.In(ev.Channel) && !o.mayBeOthers(couple, ev.Channel) {
		return true
	}
	return len(names) == 0 && mentions(ev, couple)
}

// mentions reports whether an event's payload mentions the subject, or did so before it was sanitized.
func mentions(ev *event.Event, who *event.DataSubject) bool {
	for _, original := range ev.Originals {
		if who.InJSON(original) {
			return true
		}
	}
	return who.InJSON(ev.Payload)
}

// mayBeOthers reports whether one of a channel's [event.CoupleSegments] is the ID of another couple's stored wedding.
func (o *Owners) mayBeOthers(couple *event.DataSubject, channel string) bool {
	return slices.ContainsFunc(event.CoupleSegments(channel), func(id string) bool {
		return id != couple.Name && o.hasWedding(event.KindOfChannel(channel), id)
	})
}

// allNames returns the names of an event's wedding, and those of its channel's wedding, which may be another.
func allNames(ev *event.Event, vars map[string]string) (names []event.WeddingName) {
	if ev.WeddingID != "" {
		names = append(names, event.ParseWeddingName(ev.WeddingID))
	}
	if ev.Source == event.SystemSource && len(names) > 0 { // its coupleId may be the wedding's ID
		return names
	}
	return slices.Concat(names, ev.WeddingNames(vars), (&event.Event{Channel: ev.Channel}).WeddingNames(vars))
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
