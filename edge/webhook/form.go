package webhook

import (
	"encoding/json"
	"mime"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/edge/problem"
)

// formType is the content type of HTML forms, which some systems also use for webhooks.
const formType = "application/x-www-form-urlencoded"

// fromForm converts a form to the JSON object that adapters expect. Each field becomes a string, or an array of
// strings if it is repeated. If the form has a single field that contains a JSON object, as Slack and others
// send, fromForm returns that object. Bodies that are not forms are returned unchanged.
func fromForm(contentType string, body []byte) ([]byte, error) {
	start := strings.TrimSpace(string(body[:min(len(body), 16)]))
	if media, _, _ := mime.ParseMediaType(contentType); media != formType {
		return body, nil
	}
	if strings.HasPrefix(start, "{") || strings.HasPrefix(start, "[") && json.Valid(body) {
		return body, nil // some clients send JSON with the form content type
	}
	form, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, problem.New(problem.BodyUnreadable, "the Content-Type is a form, but the body is not a valid form: %.200s", err)
	}
	fields := make(map[string]any, len(form))
	for name, values := range form {
		if !utf8.ValidString(name) || !utf8.ValidString(strings.Join(values, "")) {
			return nil, problem.New(problem.BodyUnreadable, "the form field %.80q is not valid UTF-8", name)
		}
		if len(values) > 1 {
			fields[name] = values
			continue
		}
		if text := strings.TrimSpace(values[0]); len(form) == 1 && strings.HasPrefix(text, "{") {
			return []byte(text), nil
		}
		fields[name] = values[0]
	}
	return json.Marshal(fields)
}
