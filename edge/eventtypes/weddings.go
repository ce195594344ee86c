package eventtypes

import (
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/edge/internal/present"
)

// hasFactFields reports whether products use an event type to state a wedding's facts.
func hasFactFields(name string) bool {
	return slices.Contains([]string{
		event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeGuestCountChanged, event.TypeCapacityChanged,
		event.TypeSetupChanged, event.TypeEventDetails, event.TypeBookingConfirmed, event.TypeBookingUpdated,
	}, name)
}

// isUpdate reports whether a built-in type changes a wedding.
func isUpdate(name string) bool {
	return hasFactFields(name) || name == event.TypeWeddingCancelled || name == event.TypeBookingCancelled
}

// StatesFacts reports whether a type is a built-in update of a wedding, or has been declared to state facts.
func (c *Catalogue) StatesFacts(name string) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.own[name].StatesFacts || c.builtIn[name].StatesFacts
}

// Declared reports whether the product has declared a type.
func (c *Catalogue) Declared(name string) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	_, ok := c.own[name]
	return ok
}

// addFacts adds the fields that a wedding reads from an event to the properties of a schema.
func addFacts(properties map[string]any) {
	var fields []string
	for _, d := range fact.All() {
		fields = append(fields, d.Field)
		sample, _ := properties[d.Field].(map[string]any)
		if d.Type != fact.List || sample["type"] != "string" { // a booking describes its schedule in words
			properties[d.Field] = factSchema(d.Type)
		}
	}
	properties["weddingId"] = map[string]any{"type": []string{"string", "integer"}}
	properties["cleared"] = map[string]any{
		"type": "array", "items": map[string]any{"enum": fields}, "description": "The fields whose facts no longer have a value.",
	}
}

func factSchema(t fact.Type) map[string]any {
	switch t {
	case fact.Count:
		return map[string]any{"type": "number"}
	case fact.Time:
		return map[string]any{"type": "string", "description": "A time with its UTC offset, or a date."}
	case fact.List:
		entry := map[string]any{"id": "", "title": "", "time": "", "date": "", "duration": 0.0, "place": "", "note": "", "participants": []any{""}}
		return schemaOf([]any{entry})
	}
	return map[string]any{"type": "string"}
}

// states returns an example payload for each type of event that presents a wedding's current state.
func states() map[string]any {
	return map[string]any{
		event.WeddingChanged: wedding.View{
			ID: "cpl_7Qm2x", Version: 4, ChangedAt: exampleTime(), Couple: "Amélie & Jonas", Start: "2027-06-19T16:00:00+02:00", Status: "planned",
		},
		event.RecipientsChanged: present.Recipients{Version: 4, Items: []messaging.Row{}},
	}
}

// schemaOfType derives a self-contained schema from a Go type.
func schemaOfType(t reflect.Type) map[string]any {
	const prefix = "#/$defs/"
	registry := huma.NewMapRegistry(prefix, huma.DefaultSchemaNamer)
	root := registry.Schema(t, true, "")
	for _, s := range registry.Map() {
		s.AdditionalProperties = nil // later releases may add fields
		for name, property := range s.Properties {
			property.Nullable = property.Nullable && slices.Contains(s.Required, name)
		}
	}
	return map[string]any{"$ref": root.Ref, "$defs": registry.Map()}
}
