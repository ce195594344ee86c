package mappings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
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
	all = append(all, svc.introductionWarnings(m, present)...)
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

// introductionWarnings warns if a mapping sends a supplier's webhook some updates, but none that could introduce a wedding to it.
func (svc *Service) introductionWarnings(m *event.Mapping, targets []event.Target) []problem.Field {
	introduces := func(name string) bool {
		return facts.IsUpdate(name) && name != event.TypeWeddingCancelled && !strings.HasPrefix(name, "booking.")
	}
	hasWebhook := func(t event.Target) bool {
		return slices.ContainsFunc(svc.targetIntegrations(t), func(in event.Integration) bool { return in.Vendor == "webhook" && !in.Chat })
	}
	tooNarrow := slices.ContainsFunc(m.Types, facts.IsUpdate) && !slices.ContainsFunc(m.Types, introduces)
	if !tooNarrow || !strings.HasPrefix(m.Pattern, "supplier:") || !slices.ContainsFunc(targets, hasWebhook) {
		return nil
	}
	return []problem.Field{{
		Field:  "types",
		Reason: "none of these can introduce a wedding, so a webhook gets nothing when its supplier is added to one; add " + event.TypeTimelineUpdated,
	}}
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

// Users choose the names of event types and categories, so an unknown name is valid. But one that is a typo away
// from a known name is refused, unless something else in the installation has that name.

// checkMappingNames returns a problem if a mapping misspells a type or a category, or waits on a system channel for events that
// never arrive. beside holds integrations that are about to be stored.
func (svc *Service) checkMappingNames(m *event.Mapping, beside []event.Integration) error {
	wrong := slices.Concat(svc.misspelledTypes(m), svc.misspelledCategories(m, beside))
	if event.CheckNotSystem(m.Pattern) != nil {
		wrong = append(wrong, systemChannelWarnings(m)...)
	}
	if len(wrong) == 0 {
		return nil
	}
	return op.WithFields(problem.New(problem.MappingInvalid, "a part of the mapping would have no effect"), wrong...)
}

func (svc *Service) misspelledTypes(m *event.Mapping) (wrong []problem.Field) {
	var known []string
	for field, name := range eventtypes.NamedBy(m) {
		if _, err := svc.cfg.EventTypes.Get(name); err == nil {
			continue
		}
		if known == nil {
			known = lists.Map(svc.cfg.EventTypes.All(), func(t eventtypes.Type) string { return t.Name })
		}
		// A product's wedding.updated is no misspelling of a notice that only wedsync sends.
		if meant := input.Misspelled(name, known); meant != "" && !event.IsSystemType(meant) {
			wrong = append(wrong, problem.Field{
				Field: field, Reason: fmt.Sprintf("there is no event type %s; did you mean %s? If not, define it as an event type", name, meant),
			})
		}
	}
	return wrong
}

func (svc *Service) misspelledCategories(m *event.Mapping, beside []event.Integration) (wrong []problem.Field) {
	builtIn := lists.Map(event.Categories(), func(c event.Category) string { return string(c) })
	for i, t := range m.Targets {
		meant := input.Misspelled(string(t.Category), builtIn)
		hasIt := func(in event.Integration) bool { return in.Category == t.Category }
		if meant != "" && !slices.ContainsFunc(beside, hasIt) && len(svc.targetIntegrations(t)) == 0 {
			wrong = append(wrong, problem.Field{
				Field: fmt.Sprintf("targets[%d].category", i), Reason: fmt.Sprintf("no integration has the category %s; did you mean %s?", t.Category, meant),
			})
		}
	}
	return wrong
}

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
