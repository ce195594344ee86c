package api

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/wedsync/wedsync/edge/input"
)

// unmarshalBody decodes the body of a request. It refuses a field that is given twice, in any capitalization, because the
// schema would then validate one value and the handler would get the other.
func unmarshalBody(raw []byte, v any) error {
	if err := input.Unmarshal(raw, v); err != nil {
		return err
	}
	text, err := input.Body(raw)
	if err != nil {
		return err
	}
	d := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	return checkRepeats(d, reflect.TypeOf(v))
}

// checkRepeats reads one value of type t, and returns an error if it repeats a field of a struct.
func checkRepeats(d *jsontext.Decoder, t reflect.Type) error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	isList := d.PeekKind() == '[' && t.Kind() == reflect.Slice
	isObject := d.PeekKind() == '{' && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map)
	if !isList && !isObject {
		return d.SkipValue()
	}
	if _, err := d.ReadToken(); err != nil {
		return err
	}
	seen := map[string]bool{}
	for d.PeekKind() != '}' && d.PeekKind() != ']' {
		member, err := nextMember(d, t, seen)
		if err == nil {
			err = checkRepeats(d, member)
		}
		if err != nil {
			return err
		}
	}
	_, err := d.ReadToken()
	return err
}

// nextMember returns the type of the next value in a slice, map or struct. seen holds the struct's earlier fields.
func nextMember(d *jsontext.Decoder, t reflect.Type, seen map[string]bool) (reflect.Type, error) {
	if t.Kind() == reflect.Slice {
		return t.Elem(), nil
	}
	given, err := d.ReadToken()
	if err != nil {
		return nil, err
	}
	if t.Kind() == reflect.Map {
		return t.Elem(), nil
	}
	name, member := decodedField(t, given.String())
	if name == "" {
		return reflect.TypeFor[any](), nil
	}
	if seen[name] {
		return nil, fmt.Errorf("%s: %s", name, repeatedReason)
	}
	seen[name] = true
	return member, nil
}

const repeatedReason = "is given twice; remove one of the values"

// decodedField returns the JSON name and the type of the field into which package json decodes a name, or "" if the struct
// has none.
func decodedField(t reflect.Type, given string) (string, reflect.Type) {
	for _, f := range reflect.VisibleFields(t) {
		tagged, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		inlined := f.Anonymous && tagged == ""
		if name := cmp.Or(tagged, f.Name); f.IsExported() && !inlined && strings.EqualFold(name, given) {
			return name, f.Type
		}
	}
	return "", nil
}
