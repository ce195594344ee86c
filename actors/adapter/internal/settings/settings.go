// Package settings reads and validates an integration's settings and secrets.
package settings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Advanced marks fields that are rarely needed.
func Advanced(fields ...contract.Field) []contract.Field {
	for i := range fields {
		fields[i].Seldom = true
	}
	return fields
}

// Form reads and validates one integration's settings and secrets against a Description, and collects every
// problem. Reading a missing or invalid field returns the zero value.
type Form struct {
	desc     *contract.Description
	values   map[string]json.RawMessage
	secrets  event.Secrets
	problems []contract.Problem

	// ReceivesOnly is the result of contract.ReceivesOnly. No field is required then.
	ReceivesOnly bool
}

// Open starts to read an integration's settings and secrets. It ignores the retired settings.
func Open(desc *contract.Description, in event.Integration, secrets event.Secrets, retired ...string) *Form {
	f := &Form{desc: desc, values: map[string]json.RawMessage{}, secrets: secrets, ReceivesOnly: contract.ReceivesOnly(&in)}
	f.readObject(in.Settings)
	for _, name := range retired {
		delete(f.values, name)
	}
	f.rejectUnknown("settings.", maps.Keys(f.values), desc.Settings)
	f.rejectUnknown("secrets.", maps.Keys(secrets), desc.Secrets)
	return f
}

func (f *Form) rejectUnknown(prefix string, given iter.Seq[string], fields []contract.Field) {
	known := collect.Map(fields, func(f contract.Field) string { return f.Name })
	for _, name := range slices.Sorted(given) {
		if !slices.Contains(known, name) {
			f.Problem(prefix+plain.Clip(name, 64), "is not known; use one of "+strings.Join(known, ", "))
		}
	}
}

// readObject parses the settings token by token, to detect duplicate keys.
func (f *Form) readObject(raw json.RawMessage) {
	if text := bytes.TrimSpace(raw); len(text) == 0 || string(text) == "null" {
		return
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	if token, err := dec.Token(); err != nil || token != json.Delim('{') {
		f.Problem("settings", "must be a JSON object")
		return
	}
	for dec.More() {
		key, err := dec.Token()
		var value json.RawMessage
		if err == nil {
			err = dec.Decode(&value)
		}
		if err != nil {
			f.Problem("settings", "is not valid JSON: "+plain.Clip(err.Error(), 200))
			return
		}
		name, _ := key.(string) // object keys are always strings
		if _, twice := f.values[name]; twice {
			f.Problem("settings."+plain.Clip(name, 64), "is given twice")
		}
		f.values[name] = value
	}
	if _, err := dec.Token(); err != nil {
		f.Problem("settings", "is not valid JSON: "+plain.Clip(err.Error(), 200))
	} else if rest := bytes.TrimSpace(raw[dec.InputOffset():]); len(rest) > 0 {
		f.Problem("settings", "has extra data after the JSON object")
	}
}

// Problem records that a field is invalid.
func (f *Form) Problem(field, reason string) {
	f.problems = append(f.problems, contract.Problem{Field: field, Reason: reason})
}

// Done returns the connection that was read from the form, or else a *SettingsError with all problems.
func (f *Form) Done(c contract.Connection) (contract.Connection, error) {
	if len(f.problems) > 0 {
		return nil, &contract.SettingsError{Vendor: f.desc.Vendor, Problems: f.problems}
	}
	return c, nil
}

// Decode unmarshals a setting into the pointer into. kind describes the expected type in error messages.
func (f *Form) Decode(name, kind string, into any) (given bool) {
	raw, ok := f.values[name]
	if !ok || string(raw) == "null" {
		if field := Find(f.desc.Settings, name); field.Required && !f.ReceivesOnly {
			f.Problem("settings."+name, "is required: "+field.Help)
		}
		return false
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	if err := dec.Decode(into); err != nil {
		f.Problem("settings."+name, fmt.Sprintf("%.80s is not %s: %s", raw, kind, payload.JSONReason(err)))
		return false
	}
	return true
}

// Text returns a string setting with spaces trimmed, or its default if it is not set.
func (f *Form) Text(name string) string {
	var s string
	field := Find(f.desc.Settings, name)
	if !f.Decode(name, "a string", &s) {
		return field.Default
	}
	s = strings.TrimSpace(s)
	switch {
	case s == "" && field.Required && !f.ReceivesOnly:
		f.Problem("settings."+name, "is empty: "+field.Help)
	case strings.ContainsFunc(s, plain.IsControl):
		f.Problem("settings."+name, "contains a control character")
		return ""
	}
	return cmp.Or(s, field.Default)
}

// Checked returns a string setting that, if it is set, must pass a check.
func (f *Form) Checked(name string, check func(string) error) string {
	s := f.Text(name)
	if s != "" && check(s) != nil {
		f.Problem("settings."+name, check(s).Error())
	}
	return s
}

// OneOf returns a string setting that must be one of the allowed values.
func (f *Form) OneOf(name string, allowed ...string) string {
	s := f.Text(name)
	if s != "" && !slices.Contains(allowed, s) {
		f.Problem("settings."+name, fmt.Sprintf("%.80q is not one of %s", s, strings.Join(allowed, ", ")))
	}
	return s
}

// Matching returns a string setting that must match the regular expression form. like describes the format in
// error messages.
func (f *Form) Matching(name, form, like string) string {
	s := f.Text(name)
	if s != "" && !compiled(form).MatchString(s) {
		f.Problem("settings."+name, fmt.Sprintf("%.80q is not %s", s, like))
	}
	return s
}

// compiledForms caches the constant patterns of Form.Matching. Compiling one takes most of the time of a Connect.
var compiledForms sync.Map

func compiled(pattern string) *regexp.Regexp {
	cached, _ := compiledForms.Load(pattern)
	re, ok := cached.(*regexp.Regexp)
	if !ok {
		re = regexp.MustCompile(pattern)
		compiledForms.Store(pattern, re)
	}
	return re
}

// TimeZone returns the time zone that a setting names.
func (f *Form) TimeZone(name string) *time.Location {
	s := f.Text(name)
	zone, err := time.LoadLocation(s)
	if err != nil || s == "Local" {
		f.Problem("settings."+name, fmt.Sprintf("%.80q is not a time zone such as Europe/Paris", s))
		return time.UTC
	}
	return zone
}

// Port returns a port number, given as a JSON number or string.
func (f *Form) Port(name string) int {
	text := Find(f.desc.Settings, name).Default
	if raw, ok := f.values[name]; ok {
		text, _ = payload.Scalar(raw)
		text = strings.TrimSpace(text)
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil || n == 0 {
		f.Problem("settings."+name, fmt.Sprintf("%.40q is not a port from 1 to 65535", text))
	}
	return int(n)
}

// Address returns a setting that must be an http or https URL.
func (f *Form) Address(name string) string {
	s := f.Text(name)
	if reason := CheckURL(s); s != "" && reason != "" {
		f.Problem("settings."+name, fmt.Sprintf("%.200q %s", s, reason))
	}
	return s
}

// CheckURL returns the reason why s is not a usable URL, or "". The sender checks the resolved IP address when
// it connects.
func CheckURL(s string) string {
	u, err := url.Parse(s)
	switch {
	case err != nil:
		return "is not a URL"
	case u.Scheme != "https" && u.Scheme != "http":
		return "must begin with https:// (or http:// for a test server)"
	case u.Hostname() == "":
		return "has no host"
	case u.User != nil:
		return "must not contain a user name or password"
	case u.Fragment != "":
		return "must not contain a fragment (#...)"
	}
	return ""
}

// Secret returns all values of a secret, current value first, with spaces trimmed. check returns the reason why
// a value is invalid, or "". It must never quote the value.
func (f *Form) Secret(name string, check func(string) string) []event.Secret {
	var values []event.Secret
	for _, s := range f.secrets[name] {
		v := strings.TrimSpace(s.Reveal())
		if v == "" {
			continue
		}
		if reason := check(v); reason != "" {
			f.Problem("secrets."+name, reason)
			return nil
		}
		values = append(values, event.SecretOf(v))
	}
	if field := Find(f.desc.Secrets, name); len(values) == 0 && field.Required && !f.ReceivesOnly {
		f.Problem("secrets."+name, "is required: "+field.Help)
	}
	return values
}

// Given reports whether a secret was entered, whether or not it is valid.
func (f *Form) Given(name string) bool {
	return strings.TrimSpace(f.secrets.Current(name).Reveal()) != ""
}

// CheckToken accepts strings that are valid in an Authorization header.
func CheckToken(s string) string {
	if strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "contains a space or another character that is not valid in a token; copy it again"
	}
	return ""
}

// AnyText is the check for a secret that may have any form.
func AnyText(string) string { return "" }

// First returns the first value of a secret, or the zero Secret.
func First(values []event.Secret) event.Secret {
	if len(values) == 0 {
		return event.Secret{}
	}
	return values[0]
}

// Find returns the field with a name, or nil.
func Find(fields []contract.Field, name string) *contract.Field {
	for i := range fields {
		if fields[i].Name == name {
			return &fields[i]
		}
	}
	return nil
}
