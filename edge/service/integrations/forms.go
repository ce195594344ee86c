package integrations

import (
	"encoding/json"
	"net/url"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input"
)

// Prefixes of the form fields for a vendor's settings and secrets. Problems use the same field names.
const (
	SettingField = "settings."
	SecretField  = "secrets."
)

// SettingTexts converts an integration's settings to form values, by name.
func SettingTexts(settings json.RawMessage) map[string]string {
	var values map[string]json.RawMessage
	texts := map[string]string{}
	_ = json.Unmarshal(settings, &values) // anything but an object has no values
	for name, raw := range values {
		texts[name] = input.PlainValue(raw)
	}
	return texts
}

// SettingsOf reads an integration's settings from a form. Empty fields are omitted, so that their defaults
// apply. A value that is a JSON object is stored as an object.
func SettingsOf(form url.Values, fields []contract.Field) json.RawMessage {
	values := map[string]any{}
	for _, f := range fields {
		text := strings.TrimSpace(form.Get(SettingField + f.Name))
		switch {
		case text == "":
		case f.Lines:
			values[f.Name] = strings.ReplaceAll(text, "\r\n", "\n") // browsers send CRLF
		case text[0] == '{' && json.Valid([]byte(text)):
			values[f.Name] = json.RawMessage(text)
		default:
			values[f.Name] = text
		}
	}
	settings, _ := json.Marshal(values) // cannot fail: only strings and valid JSON
	return settings
}

// SecretsOf reads the non-empty secrets from a form.
func SecretsOf(form url.Values, fields []contract.Field) map[string]event.Secret {
	values := map[string]event.Secret{}
	for _, f := range fields {
		if text := strings.TrimSpace(form.Get(SecretField + f.Name)); text != "" {
			values[f.Name] = event.SecretOf(text)
		}
	}
	return values
}
