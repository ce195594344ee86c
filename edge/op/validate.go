package op

import (
	"encoding/json"
	"errors"
	"reflect"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/problem"
)

// bodyChecker returns the function that validates an input's field Body, if it has one.
func bodyChecker[I any]() func(*I) error {
	field, ok := reflect.TypeFor[I]().FieldByName("Body")
	if !ok {
		return func(*I) error { return nil }
	}
	schemaOf := sync.OnceValues(func() (huma.Registry, *huma.Schema) {
		r := huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer)
		return r, r.Schema(field.Type, true, "Body")
	})
	return func(in *I) error {
		text, err := json.Marshal(reflect.ValueOf(in).Elem().FieldByIndex(field.Index).Interface())
		if err != nil {
			return err
		}
		var value any
		if err := json.Unmarshal(text, &value); err != nil {
			return err
		}
		var result huma.ValidateResult
		r, schema := schemaOf()
		huma.Validate(r, schema, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, value, &result)
		return invalidBody(result.Errors)
	}
}

func invalidBody(wrong []error) error {
	if len(wrong) == 0 {
		return nil
	}
	p := problem.New(problem.FieldInvalid, "some fields are missing or invalid")
	for _, err := range wrong {
		if d, ok := errors.AsType[*huma.ErrorDetail](err); ok {
			p.Errors = append(p.Errors, problem.Field{Field: d.Location, Reason: d.Message})
		}
	}
	return p
}
