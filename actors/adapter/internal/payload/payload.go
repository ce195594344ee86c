// Package payload reads the fields of an event's payload, and writes JSON.
package payload

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/event"
)

// Object is an event's payload, decoded once.
type Object map[string]json.RawMessage

// ErrNoObject is the error for a payload that is not a JSON object.
var ErrNoObject = &contract.EncodeError{Field: "", Reason: "the payload is not a JSON object"}

// Read decodes an event's payload.
func Read(ev *event.Event) (Object, error) {
	var p Object
	if err := event.Decode(ev.Payload, &p); err != nil || p == nil {
		return nil, ErrNoObject
	}
	return p, nil
}

// Has reports whether the field has a value.
func (p Object) Has(name string) bool { return HasValue(p[name]) }

// HasValue reports whether raw is present and is neither null nor an empty string.
func HasValue(raw json.RawMessage) bool {
	text := string(raw)
	return text != "" && text != "null" && text != `""`
}

// Raw returns the field's JSON, or nil if the field has no value.
func (p Object) Raw(name string) json.RawMessage {
	if !p.Has(name) {
		return nil
	}
	return p[name]
}

// Scalar returns a field as a string, or "" if it is not a scalar.
func (p Object) Scalar(name string) string {
	s, _ := Scalar(p[name])
	return s
}

// Text returns a scalar field as a string, or "" if it is missing.
func (p Object) Text(name string) (string, error) {
	if !p.Has(name) {
		return "", nil
	}
	if s, ok := Scalar(p[name]); ok {
		return s, nil
	}
	return "", &contract.EncodeError{Field: name, Reason: "must be a string"}
}

// Need is like text, but the field is required.
func (p Object) Need(name string) (string, error) {
	s, err := p.Text(name)
	if err == nil && s == "" {
		err = &contract.EncodeError{Field: name, Reason: contract.ReasonMissing}
	}
	return s, err
}

// NeedMoment returns a required field that is a time or a date.
func (p Object) NeedMoment(name string) (event.Moment, error) {
	s, err := p.Need(name)
	if err != nil {
		return event.Moment{}, err
	}
	m, bad := event.ReadMoment(s)
	if bad != nil {
		return m, &contract.EncodeError{Field: name, Reason: bad.Reason}
	}
	return m, nil
}

// NeedInt returns a required field that is a non-negative integer.
func (p Object) NeedInt(name string) (int, error) {
	n, given, err := p.Int(name)
	if err == nil && !given {
		err = &contract.EncodeError{Field: name, Reason: contract.ReasonMissing}
	}
	return n, err
}

// Int returns an optional field that must be a whole number.
func (p Object) Int(name string) (n int, given bool, err error) {
	if !p.Has(name) {
		return 0, false, nil
	}
	n, ok := WholeNumber(p[name])
	if !ok {
		return 0, true, &contract.EncodeError{Field: name, Reason: "must be a whole number of at least 0"}
	}
	return n, true, nil
}

// WholeNumber reads a non-negative integer from a JSON number or string. It accepts 110.0 and 110.00, but not 1.000,
// which may mean a thousand.
func WholeNumber(raw json.RawMessage) (int, bool) {
	text, _ := Scalar(raw)
	whole, fraction, found := strings.Cut(strings.TrimSpace(text), ".")
	n, err := strconv.ParseInt(whole, 10, 32)
	integral := !found || fraction == "0" || fraction == "00"
	return int(n), err == nil && n >= 0 && integral
}

// Scalar converts a JSON string, number or boolean to a Go string.
func Scalar(raw json.RawMessage) (string, bool) {
	if len(raw) == 0 {
		return "", false
	}
	switch raw[0] {
	case '"':
		if inner := raw[1 : len(raw)-1]; bytes.IndexByte(inner, '\\') < 0 && utf8.Valid(inner) {
			return string(inner), true
		}
		var s string
		err := json.Unmarshal(raw, &s)
		return s, err == nil
	case '{', '[', 'n':
		return "", false
	}
	return string(raw), true
}

// LooseText is a string that vendors may also send as a JSON number.
type LooseText string

// UnmarshalJSON accepts any scalar.
func (t *LooseText) UnmarshalJSON(raw []byte) error {
	s, _ := Scalar(raw)
	*t = LooseText(s)
	return nil
}

// JoinObjects merges two JSON objects, with the fields of a first. It does not validate them, because this
// package wrote both.
func JoinObjects(a, b json.RawMessage) (json.RawMessage, error) {
	a, b = bytes.TrimSpace(a), bytes.TrimSpace(b)
	tooShort := len(a) < 2 || len(b) < 2
	if tooShort || a[0] != '{' || b[0] != '{' {
		return nil, errors.New("the stored body is not a JSON object; it was not written by this adapter")
	}
	if len(a) == 2 || len(b) == 2 {
		return slices.Concat(a[:len(a)-1], b[1:]), nil
	}
	return slices.Concat(a[:len(a)-1], []byte(","), b[1:]), nil
}

// Complete sets a field to the wedding's value, unless the payload has one, which a mapping may have rewritten.
func (p Object) Complete(name, value string) {
	if !p.Has(name) {
		p.SetText(name, value)
	}
}

// SetText sets a field to a string.
func (p Object) SetText(name, value string) {
	p[name], _ = json.Marshal(value) // a string cannot fail
}

// JSONReason describes a JSON error without mentioning Go types.
func JSONReason(err error) string {
	if kind, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return cmp.Or(plain.Clip(kind.Field, 100), "a value") + " must not be a " + kind.Value
	}
	return plain.Clip(err.Error(), 200)
}

// unescaped matches encoding/json, except that it omits optional escapes, even inside json.RawMessage values.
var unescaped = jsonv2.JoinOptions(
	json.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false), jsontext.PreserveRawStrings(false),
)

// WriteJSON encodes v without escaping '&', '<', '>' or non-ASCII letters, like JSON libraries in other
// languages. A receiver that parses and re-encodes the body before verifying the signature gets the same bytes.
func WriteJSON(v any) (json.RawMessage, error) {
	body, err := jsonv2.Marshal(v, unescaped)
	if err != nil {
		return nil, fmt.Errorf("encode the body: %w", err)
	}
	return body, nil
}

// MustJSON is like WriteJSON, for a value that cannot fail: one without times, floats and unchecked raw JSON.
func MustJSON(v any) json.RawMessage {
	body, err := WriteJSON(v)
	if err != nil {
		panic(err)
	}
	return body
}
