package mappings

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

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
