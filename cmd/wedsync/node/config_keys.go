package node

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input"
)

// Size is a number of bytes, written like 512KiB, 10MiB or 2GiB. Zero is written "auto".
type Size int64

const sizeAuto = "auto"

var sizeUnits = []struct {
	name  string
	bytes int64
}{{"TiB", 1 << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}

func (s Size) String() string {
	if s == 0 {
		return sizeAuto
	}
	for _, u := range sizeUnits {
		if int64(s) >= u.bytes && int64(s)%u.bytes == 0 {
			return strconv.FormatInt(int64(s)/u.bytes, 10) + u.name
		}
	}
	return strconv.FormatInt(int64(s), 10) + "B"
}

func parseSize(text string) (Size, error) {
	if text == sizeAuto {
		return 0, nil
	}
	for _, u := range sizeUnits {
		number, ok := strings.CutSuffix(text, u.name)
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
		if err != nil || n < 0 || n > (1<<62)/u.bytes {
			break
		}
		return Size(n * u.bytes), nil
	}
	return 0, fmt.Errorf("use a value such as 512KiB, 10MiB, 2GiB or auto")
}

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
	case reflect.TypeFor[time.Duration]():
		d, err := time.ParseDuration(text)
		if err != nil || d < 0 {
			return nil, fmt.Errorf("is not a valid duration; use a value such as 500ms, 30s or 24h")
		}
		return d, nil
	case reflect.TypeFor[Size]():
		size, err := parseSize(text)
		if err != nil {
			return nil, fmt.Errorf("is not a valid size; %w", err)
		}
		return size, nil
	}
	switch t.Kind() {
	case reflect.Bool:
		if text = strings.ToLower(text); text != "true" && text != "false" {
			return nil, fmt.Errorf("must be true or false")
		}
		return text == "true", nil
	case reflect.Int:
		number, _ := input.Number(text)
		n, err := strconv.Atoi(number)
		if err != nil {
			return nil, fmt.Errorf("must be a whole number")
		}
		return n, nil
	default:
		return text, nil
	}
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
