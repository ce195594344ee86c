package eventtypes

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// FromOpenAPI converts the webhooks of an OpenAPI document to event types. It also reads x-webhooks, which
// versions before 3.1 use. A webhook's JSON request body becomes the payload. If a webhook cannot be
// converted, the error names it.
func FromOpenAPI(document []byte) ([]Type, error) {
	doc := openAPI{}
	if err := json.Unmarshal(document, &doc); err != nil {
		return nil, errors.New("an OpenAPI document must be an object")
	}
	var all []Type
	for _, section := range []string{"webhooks", "x-webhooks"} {
		hooks := doc.at(doc, section)
		for _, name := range slices.Sorted(maps.Keys(hooks)) {
			t := doc.webhook(name, doc.at(hooks, name, "post"))
			if err := t.Validate(); err != nil {
				return nil, fmt.Errorf("%s.%s: %w", section, name, err)
			}
			all = append(all, t)
		}
	}
	if len(all) == 0 {
		return nil, errors.New("the document has no webhooks")
	}
	return all, nil
}

// openAPI is a decoded OpenAPI document.
type openAPI map[string]any

// at returns the object at a path, following references, or nil if there is none.
func (doc openAPI) at(in map[string]any, path ...string) map[string]any {
	for _, name := range path {
		in, _ = in[name].(map[string]any)
		for range maxReferences {
			ref, ok := in["$ref"].(string)
			if !ok {
				break
			}
			in = doc
			for part := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
				in, _ = in[part].(map[string]any)
			}
		}
	}
	return in
}

func (doc openAPI) webhook(name string, operation map[string]any) Type {
	t := Type{Name: name}
	t.Title, _ = operation["summary"].(string)
	t.Description, _ = operation["description"].(string)
	media := doc.at(operation, "requestBody", "content", "application/json")
	if schema, ok := media["schema"].(map[string]any); ok {
		defs := map[string]any{}
		if schema, _ = doc.inline(schema, defs).(map[string]any); len(defs) > 0 {
			schema["$defs"] = defs
		}
		t.Schema, _ = json.Marshal(schema) // cannot fail: it was decoded from JSON
	}
	example := media["example"]
	for _, other := range slices.Sorted(maps.Keys(doc.at(media, "examples"))) {
		if example == nil {
			example = doc.at(media, "examples", other)["value"]
		}
	}
	if example != nil {
		t.Example, _ = json.Marshal(example) // cannot fail either
	}
	return t
}

const schemasPath = "#/components/schemas/"

// inline returns a self-contained copy of a schema. It copies the schemas that it refers to into defs.
func (doc openAPI) inline(schema any, defs map[string]any) any {
	switch v := schema.(type) {
	case []any:
		all := make([]any, len(v))
		for i := range v {
			all[i] = doc.inline(v[i], defs)
		}
		return all
	case map[string]any:
		own := map[string]any{}
		for key, inner := range v {
			own[key] = doc.inline(inner, defs)
		}
		if kind, ok := own["type"].(string); ok && own["nullable"] == true { // OpenAPI 3.0 syntax
			own["type"] = []any{kind, "null"}
		}
		if ref, ok := own["$ref"].(string); ok && strings.HasPrefix(ref, schemasPath) {
			name := strings.TrimPrefix(ref, schemasPath)
			own["$ref"] = "#/$defs/" + name
			if _, known := defs[name]; !known {
				defs[name] = true // a placeholder, in case the schema is recursive
				defs[name] = doc.inline(doc.at(doc, "components", "schemas")[name], defs)
			}
		}
		return own
	}
	return schema
}
