package input

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
)

// Repeated is the reason for refusing a field or a parameter that has two values.
const Repeated = "is given twice; remove one of the values"

var (
	// standard accepts what encoding/json accepts. Its way of reporting errors would cost a second pass over the input.
	standard = jsonv2.JoinOptions(json.DefaultOptionsV1(), json.ReportErrorsWithLegacySemantics(false))

	knownFields  = jsonv2.JoinOptions(standard, jsonv2.RejectUnknownMembers(true))
	uniqueFields = jsonv2.JoinOptions(standard, jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(refuseRepeatedFields)))
)

// Strict decodes JSON into v, and refuses unknown fields. It stops at the first error, which [Reason] describes.
func Strict(text []byte, v any) error {
	return standardError(jsonv2.Unmarshal(text, v, knownFields))
}

// Unmarshal decodes a request's body into v. Its errors are of type [*Error], and refer to the JSON, not to Go types.
// It refuses a field that is given twice, in any capitalization, because a schema would then validate one value and the
// handler would get the other.
func Unmarshal(raw []byte, v any) error {
	text, err := Body(raw)
	if err != nil {
		return err
	}
	err = standardError(jsonv2.Unmarshal(text, v, uniqueFields))
	if err == nil {
		return nil
	}
	if malformed := CheckJSON(text); malformed != nil {
		return malformed
	}
	if repeat, ok := errors.AsType[*jsontext.SyntacticError](err); ok { // the only kind that well-formed JSON can have
		return newError(0, repeat.JSONPointer.LastToken(), Repeated)
	}
	if kind, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return newError(lineAt(text, int(kind.Offset)), kind.Field, "must be %s, not %s", wanted(kind.Type), kind.Value)
	}
	return newError(0, "", "%s", Reason(err))
}

// refuseRepeatedFields has the decoder refuse repeated names in structs only. In a map, the last value counts.
func refuseRepeatedFields(d *jsontext.Decoder, v any) error {
	if next := d.PeekKind(); next != '{' && next != '[' {
		return errors.ErrUnsupported
	}
	allow := reflect.TypeOf(v).Elem().Kind() != reflect.Struct
	if allowed, _ := jsonv2.GetOption(d.Options(), jsontext.AllowDuplicateNames); allowed == allow {
		return errors.ErrUnsupported
	}
	return jsonv2.UnmarshalDecode(d, v, jsontext.AllowDuplicateNames(allow))
}

// kindNames has the words of encoding/json for the kinds of values. It is read-only.
var kindNames = map[jsontext.Kind]string{'"': "string", '0': "number", 't': "bool", 'f': "bool", '[': "array", '{': "object"}

// standardError converts an error about a value to the error that encoding/json returns.
func standardError(err error) error {
	wrong, ok := errors.AsType[*jsonv2.SemanticError](err)
	switch {
	case !ok:
		return err
	case errors.Is(err, jsonv2.ErrUnknownName):
		return fmt.Errorf("unknown field %q", wrong.JSONPointer.LastToken())
	case wrong.JSONKind == '"' && wrong.Err != nil: // the type's parser has refused the text
		return wrong.Err
	}
	value := kindNames[wrong.JSONKind]
	if len(wrong.JSONValue) > 0 {
		value += " " + string(wrong.JSONValue)
	}
	return &json.UnmarshalTypeError{Value: value, Type: wrong.GoType, Offset: wrong.ByteOffset, Field: fieldOf(wrong.JSONPointer)}
}
