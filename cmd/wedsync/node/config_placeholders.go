package node

import (
	"reflect"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/placeholder"
)

// placeholders rejects each secret and URL in a section that contains a placeholder. That error replaces the
// key's other errors, which would only distract from the cause. prefix is the section's key with a dot, or "".
func (v *validator) placeholders(prefix string, section reflect.Value) {
	for f, value := range section.Fields() {
		if f.Tag.Get("koanf") == "-" {
			continue
		}
		key, found := prefix+f.Tag.Get("koanf"), false
		switch setting := value.Interface().(type) {
		case event.Secret:
			found = placeholder.In(setting.Reveal())
		case Credential:
			found = placeholder.In(string(setting))
		case []event.Secret:
			found = slices.ContainsFunc(setting, func(s event.Secret) bool { return placeholder.In(s.Reveal()) })
		case string: // a URL can contain a password or a token
			found = (strings.Contains(setting, "://") || f.Name == "URL" || strings.HasSuffix(f.Name, "DSN")) && placeholder.In(setting)
		default:
			if value.Kind() == reflect.Struct {
				v.placeholders(key+".", value)
			}
		}
		if found {
			v.problems = slices.DeleteFunc(v.problems, func(e *ValueError) bool { return e.Key == key })
			v.wrong(key, event.SecretOf(""), placeholder.Reason+"; put the real value in the environment variable "+envName(key))
		}
	}
}
