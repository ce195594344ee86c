package adapter

import (
	"bytes"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
)

// payload is an event's payload, decoded once.
type payload map[string]json.RawMessage

var errNoObject = &EncodeError{Field: "", Reason: "the payload is not a JSON object"}

func readPayload(ev *event.Event) (payload, error) {
	var p payload
	if err := event.Decode(ev.Payload, &p); err != nil || p == nil {
		return nil, errNoObject
	}
	return p, nil
}

// has reports whether the field has a value.
func (p payload) has(name string) bool { return hasValue(p[name]) }

// hasValue reports whether raw is present and is neither null nor an empty string.
func hasValue(raw json.RawMessage) bool {
	text := string(raw)
	return text != "" && text != "null" && text != `""`
}

// raw returns the field's JSON, or nil if the field has no value.
func (p payload) raw(name string) json.RawMessage {
	if !p.has(name) {
		return nil
	}
	return p[name]
}

// scalar returns a field as a string, or "" if it is not a scalar.
func (p payload) scalar(name string) string {
	s, _ := scalar(p[name])
	return s
}

// text returns a scalar field as a string, or "" if it is missing.
func (p payload) text(name string) (string, error) {
	if !p.has(name) {
		return "", nil
	}
	if s, ok := scalar(p[name]); ok {
		return s, nil
	}
	return "", &EncodeError{Field: name, Reason: "must be a string"}
}

// need is like text, but the field is required.
func (p payload) need(name string) (string, error) {
	s, err := p.text(name)
	if err == nil && s == "" {
		err = &EncodeError{Field: name, Reason: "is missing"}
	}
	return s, err
}

// needMoment returns a required field that is a time or a date.
func (p payload) needMoment(name string) (event.Moment, error) {
	s, err := p.need(name)
	if err != nil {
		return event.Moment{}, err
	}
	m, bad := event.ReadMoment(s)
	if bad != nil {
		return m, &EncodeError{Field: name, Reason: bad.Reason}
	}
	return m, nil
}

// needTime returns a required field that must include a time of day. The error names the vendor who.
func (p payload) needTime(name, who string) (time.Time, error) {
	m, err := p.needMoment(name)
	if err == nil && m.AllDay {
		err = &EncodeError{Field: name, Reason: "is only a date, but " + who + " needs a date and time, such as 2026-06-20T16:00:00+02:00"}
	}
	return m.Time, err
}

// needInt returns a required field that is a non-negative integer.
func (p payload) needInt(name string) (int, error) {
	n, given, err := p.int(name)
	if err == nil && !given {
		err = &EncodeError{Field: name, Reason: "is missing"}
	}
	return n, err
}

func (p payload) int(name string) (n int, given bool, err error) {
	if !p.has(name) {
		return 0, false, nil
	}
	n, ok := wholeNumber(p[name])
	if !ok {
		return 0, true, &EncodeError{Field: name, Reason: "must be a whole number of at least 0"}
	}
	return n, true, nil
}

// wholeNumber reads a non-negative integer from a JSON number or string. It accepts 110.0 and 110.00, but not 1.000,
// which may mean a thousand.
func wholeNumber(raw json.RawMessage) (int, bool) {
	text, _ := scalar(raw)
	whole, fraction, found := strings.Cut(strings.TrimSpace(text), ".")
	n, err := strconv.ParseInt(whole, 10, 32)
	return int(n), err == nil && n >= 0 && (!found || fraction == "0" || fraction == "00")
}

// scalar converts a JSON string, number or boolean to a Go string.
func scalar(raw json.RawMessage) (string, bool) {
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

// looseText is a string that vendors may also send as a JSON number.
type looseText string

// UnmarshalJSON accepts any scalar.
func (t *looseText) UnmarshalJSON(raw []byte) error {
	s, _ := scalar(raw)
	*t = looseText(s)
	return nil
}

// joinObjects merges two JSON objects, with the fields of a first. It does not validate them, because this
// package wrote both.
func joinObjects(a, b json.RawMessage) (json.RawMessage, error) {
	a, b = bytes.TrimSpace(a), bytes.TrimSpace(b)
	if len(a) < 2 || len(b) < 2 || a[0] != '{' || b[0] != '{' {
		return nil, errors.New("the stored body is not a JSON object; it was not written by this adapter")
	}
	if len(a) == 2 || len(b) == 2 {
		return append(append(json.RawMessage{}, a[:len(a)-1]...), b[1:]...), nil
	}
	out := make(json.RawMessage, 0, len(a)+len(b))
	out = append(out, a[:len(a)-1]...)
	out = append(out, ',')
	return append(out, b[1:]...), nil
}
