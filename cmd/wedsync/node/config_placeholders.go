package node

import (
	"reflect"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/placeholder"
)

// placeholder rejects a secret or a URL that contains a placeholder. That error replaces the key's other errors,
// which would only distract from the cause.
func (v *validator) placeholder(key string, f reflect.StructField, value reflect.Value) {
	found := false
	switch setting := value.Interface().(type) {
	case event.Secret:
		found = placeholder.In(setting.Reveal())
	case Credential:
		found = placeholder.In(string(setting))
	case []event.Secret:
		found = slices.ContainsFunc(setting, func(s event.Secret) bool { return placeholder.In(s.Reveal()) })
	case string: // a URL can contain a password or a token
		found = (strings.Contains(setting, "://") || f.Name == "URL" || strings.HasSuffix(f.Name, "DSN")) && placeholder.In(setting)
	}
	if found {
		v.problems = slices.DeleteFunc(v.problems, func(e *ValueError) bool { return e.Key == key })
		v.wrong(key, event.SecretOf(""), placeholder.Reason+"; put the real value in the environment variable "+envName(key))
	}
}
