package api

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// correctSchemas makes the schemas that huma has derived say what the API accepts and returns. The clients are generated
// from them.
func correctSchemas(doc *huma.OpenAPI) {
	r := doc.Components.Schemas
	for name, s := range maps.Clone(r.Map()) {
		documentEmbedded(r, s, r.TypeFromRef(schemaPrefix+name))
	}
	for name, s := range r.Map() {
		documentFields(s, r.TypeFromRef(schemaPrefix+name), strings.HasSuffix(name, "InputBody"))
	}
	for _, name := range []string{"Publication", "NewEvent"} {
		fields := r.Map()[name].Properties
		text := &huma.Schema{Type: huma.TypeString, MaxLength: fields["weddingId"].MaxLength}
		fields["weddingId"] = &huma.Schema{Description: fields["weddingId"].Description, AnyOf: []*huma.Schema{text, {Type: huma.TypeInteger}}}
	}
	documentPatches(doc)
}

// documentFields notes that a list in a response is never null, and that the zero value of an optional pointer has a meaning.
// It also lists the reasons of a hold.
func documentFields(s *huma.Schema, t reflect.Type, isRequest bool) {
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		property, optional := s.Properties[name], !slices.Contains(s.Required, name)
		if property == nil {
			continue
		}
		if property.Type == huma.TypeArray && (optional || !isRequest) {
			property.Nullable = false // huma still accepts null for an optional field
		}
		if f.Type.Kind() == reflect.Pointer && optional {
			keepZero(property)
		}
		if f.Type == reflect.TypeFor[event.HoldReason]() {
			for _, reason := range event.HoldReasons() {
				property.Enum = append(property.Enum, string(reason))
			}
		}
	}
}

// keepZero tells oapi-codegen that a property's zero value differs from a missing value, so that it needs a pointer.
func keepZero(property *huma.Schema) {
	property.Extensions = map[string]any{"x-go-type-skip-optional-pointer": false}
}

// documentPatches names the bodies that are decoded into maps, which huma repeats in each operation.
func documentPatches(doc *huma.OpenAPI) {
	r := doc.Components.Schemas
	named := func(name string, s *huma.Schema, operations ...*huma.Operation) *huma.Schema {
		r.Map()[name] = s
		ref := &huma.Schema{Ref: schemaPrefix + name}
		for _, operation := range operations {
			operation.RequestBody.Content["application/json"].Schema = ref // huma keeps the schema that it validates with
		}
		return ref
	}
	itemPath := doc.Paths["/api/weddings/{id}/schedule/{item}"]
	item := named("ItemPatch", weddings.ItemFields{}.Schema(r), itemPath.Put, itemPath.Patch)
	itemOrNull := &huma.Schema{AnyOf: []*huma.Schema{item, {Type: "null"}}}

	schedule := weddings.ScheduleChanges{}.Schema(r)
	schedule.Properties[weddings.ItemsField].AdditionalProperties = itemOrNull
	named("SchedulePatch", schedule, doc.Paths["/api/weddings/{id}/schedule"].Patch)

	changes := weddings.Changes{}.Schema(r)
	changes.Properties[weddings.ItemsField].AdditionalProperties = itemOrNull
	changes.Properties[facts.Status].Enum = []any{facts.Planned, facts.Cancelled, facts.Postponed}
	named("WeddingPatch", changes, doc.Paths["/api/weddings/{id}"].Patch)

	settings := settings.Change{}.Schema(r)
	for _, property := range settings.Properties {
		// Decoding null leaves text and numbers as they are. An empty value clears those.
		property.Nullable = property.Type != huma.TypeString && property.Type != huma.TypeInteger
		if !property.Nullable {
			keepZero(property)
		}
	}
	named("SettingsPatch", settings, doc.Paths["/api/settings"].Patch, doc.Paths["/api/agencies/{id}"].Patch)
}

// documentEmbedded corrects a struct's schema where huma differs from the encoder. The fields of an embedded
// pointer are optional, and those of an unexported embedded struct are included.
func documentEmbedded(r huma.Registry, s *huma.Schema, t reflect.Type) {
	for f := range t.Fields() {
		inner, optional := f.Type, f.Type.Kind() == reflect.Pointer
		if optional {
			inner = inner.Elem()
		}
		if !f.Anonymous || f.Tag.Get("json") != "" || inner.Kind() != reflect.Struct {
			continue
		}
		if !f.IsExported() {
			missing := huma.SchemaFromType(r, inner)
			maps.Copy(s.Properties, missing.Properties)
			s.Required = append(s.Required, missing.Required...)
		}
		if optional {
			fields := huma.SchemaFromType(r, inner).Properties
			s.Required = slices.DeleteFunc(s.Required, func(name string) bool { return fields[name] != nil })
		}
		documentEmbedded(r, s, inner)
	}
}
