package node

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input"
)

// eachSetting calls visit for each setting of c, in the order of the fields. The tags named koanf give the parts of
// the key. visit may set the value.
func (c *Config) eachSetting(visit func(key string, f reflect.StructField, value reflect.Value)) {
	var walk func(prefix string, section reflect.Value)
	walk = func(prefix string, section reflect.Value) {
		for f, value := range section.Fields() {
			switch name := f.Tag.Get("koanf"); {
			case name == "-":
			case f.Type.Kind() == reflect.Struct && f.Type != reflect.TypeFor[event.Secret]():
				walk(prefix+name+".", value)
			default:
				visit(prefix+name, f, value)
			}
		}
	}
	walk("", reflect.ValueOf(c).Elem())
}

// byKey returns the settings of c by key. Setting a value changes c.
func (c *Config) byKey() map[string]reflect.Value {
	all := map[string]reflect.Value{}
	c.eachSetting(func(key string, _ reflect.StructField, value reflect.Value) { all[key] = value })
	return all
}

// configKeys returns the zero value of each configuration key.
func configKeys() map[string]reflect.Value { return new(Config).byKey() }

// wordBreak matches where a key's variable has an underscore: at a dot, and before a capital.
var wordBreak = regexp.MustCompile(`\.|([A-Z])`)

// envName returns the environment variable of a key: http.allowPublic is WEDSYNC_HTTP_ALLOW_PUBLIC.
func envName(key string) string {
	return "WEDSYNC_" + strings.ToUpper(wordBreak.ReplaceAllString(key, "_$1"))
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
		return event.SecretOf(text), nil
	}
	return input.Scalar(text, t)
}

// tagValue parses a value in the tag of a setting.
func tagValue(f reflect.StructField, text string) reflect.Value {
	value, err := convert(f.Type, text)
	if err != nil {
		panic(fmt.Sprintf("node: %q in the tag of %s %v", text, f.Name, err))
	}
	return reflect.ValueOf(value)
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
	list := reflect.MakeSlice(t, 0, len(items))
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
	var beside, sections []string
	for _, k := range keys {
		s, _, _ := strings.Cut(k, ".")
		sections = append(sections, s)
		if nested && s == section {
			beside = append(beside, k)
		}
	}
	if len(beside) == 0 {
		beside = slices.Compact(sections)
	}
	return fmt.Errorf("unknown key %s; valid keys are %s", key, strings.Join(beside, ", "))
}
