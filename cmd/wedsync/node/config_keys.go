package node

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input"
)

// configKeys returns the Go type of each configuration key.
func configKeys() map[string]reflect.Type {
	keys := map[string]reflect.Type{}
	var walk func(prefix string, t reflect.Type)
	walk = func(prefix string, t reflect.Type) {
		for f := range t.Fields() {
			if f.Tag.Get("koanf") == "-" {
				continue
			}
			key := prefix + f.Tag.Get("koanf")
			if f.Type.Kind() == reflect.Struct && f.Type != reflect.TypeFor[event.Secret]() {
				walk(key+".", f.Type)
			} else {
				keys[key] = f.Type
			}
		}
	}
	walk("", reflect.TypeFor[Config]())
	return keys
}

// envName returns the environment variable of a key: http.allowPublic is WEDSYNC_HTTP_ALLOW_PUBLIC.
func envName(key string) string {
	var b strings.Builder
	b.WriteString("WEDSYNC_")
	for _, r := range key {
		switch {
		case r == '.':
			b.WriteByte('_')
		case unicode.IsUpper(r):
			b.WriteByte('_')
			b.WriteRune(r)
		default:
			b.WriteRune(unicode.ToUpper(r))
		}
	}
	return b.String()
}

// convert parses a string, or a list of strings, as a value of type t. Its errors describe the allowed values.
func convert(t reflect.Type, value any) (any, error) {
	if t.Kind() == reflect.Slice {
		return convertList(t, value)
	}
	text, ok := scalarText(value)
	if !ok {
		return nil, fmt.Errorf("must be a single value, not a list or a section")
	}
	switch t {
	case reflect.TypeFor[Size]():
		return parseSize(text)
	case reflect.TypeFor[event.Secret]():
		return text, nil
	}
	return input.Scalar(text, t)
}

// convertList parses a YAML list or a comma-separated string.
func convertList(t reflect.Type, value any) (any, error) {
	items, ok := value.([]any)
	if !ok {
		text, ok := scalarText(value)
		if !ok {
			return nil, fmt.Errorf("must be a list, not a section")
		}
		for item := range strings.SplitSeq(text, ",") {
			if item = strings.TrimSpace(item); item != "" {
				items = append(items, item)
			}
		}
	}
	kept := t
	if t == reflect.TypeFor[[]event.Secret]() {
		kept = reflect.TypeFor[[]string]() // koanf's deep copy drops the contents of a Secret, so convert to secrets last
	}
	list := reflect.MakeSlice(kept, 0, len(items))
	for _, item := range items {
		v, err := convert(t.Elem(), item)
		if err != nil {
			return nil, fmt.Errorf("has an item, %s, that %w", show(t.Elem(), item), err)
		}
		list = reflect.Append(list, reflect.ValueOf(v))
	}
	return list.Interface(), nil
}

// scalarText returns the text of a single value. It treats nil as the empty string.
func scalarText(value any) (string, bool) {
	text, ok := value.(string)
	return text, ok || value == nil
}

// unknownKey returns an error that suggests the closest key, or lists the valid ones.
func unknownKey(key string) error {
	keys := slices.Sorted(maps.Keys(configKeys()))
	if best := input.Nearest(key, keys); best != "" {
		return fmt.Errorf("unknown key %s; did you mean %s?", key, best)
	}
	section, _, nested := strings.Cut(key, ".")
	var beside []string
	for _, k := range keys {
		if s, _, _ := strings.Cut(k, "."); nested && s == section {
			beside = append(beside, k)
		}
	}
	if len(beside) == 0 {
		for _, k := range keys {
			s, _, _ := strings.Cut(k, ".")
			beside = append(beside, s)
		}
		beside = slices.Compact(beside)
	}
	return fmt.Errorf("unknown key %s; valid keys are %s", key, strings.Join(beside, ", "))
}
