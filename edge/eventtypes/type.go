package eventtypes

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// maxBytes limits the size of an event type's schema or example; if exceeded: field_invalid.
const maxBytes = 64 << 10

// Type describes an event type.
type Type struct {
	Name        string                  `json:"name,omitempty" doc:"Such as invoice.paid. In a request, it must match the name in the path."`
	Title       string                  `json:"title,omitempty" maxLength:"200" doc:"A display name, and the default heading of messages to people."`
	Description string                  `json:"description,omitempty" maxLength:"4000" doc:"Describes when the event is published."`
	Schema      json.RawMessage         `json:"schema,omitempty" doc:"The JSON Schema (2020-12) of the payload, at most 64 KiB. External references are not allowed. Events from clients and the API are rejected unless they match it. Vendor webhooks are not validated."`
	Example     json.RawMessage         `json:"example,omitempty" doc:"A payload that matches the schema."`
	Message     *custom.MessageTemplate `json:"message,omitempty" doc:"What people read by email, in Slack and other chats, by SMS and on WhatsApp. It is checked against the example."`
	Check       *bool                   `json:"check,omitempty" deprecated:"true" doc:"Has no effect, and must not be false. Omitted in responses."`
	StatesFacts bool                    `json:"statesFacts,omitempty" doc:"Lets events of this type change a wedding's facts. The built-in updates, such as timeline.updated, always do."`
	Internal    bool                    `json:"internal,omitempty" doc:"Hides the type from suppliers and couples. The portal does not offer it, and no mapping sends it to their integrations or forwards it to suppliers' dashboards."`
	BuiltIn     bool                    `json:"builtIn,omitempty" doc:"True if the type is built in and has not been overridden. Ignored in requests."`
}

// Validate returns an [*event.FieldError] if the type is invalid.
func (t *Type) Validate() error {
	if t.Check != nil && (!*t.Check || len(t.Schema) == 0) {
		return &event.FieldError{Field: "check", Reason: "payloads are validated if and only if the type has a schema; remove check, and add or remove the schema"}
	}
	if t.Internal && custom.IsBuiltIn(t.Name) {
		return &event.FieldError{Field: "internal", Reason: t.Name + " is built in and cannot be hidden; remove internal, and leave the type out of the mappings"}
	}
	// Only new types are checked for large numbers, so that stored types keep working.
	for field, raw := range map[string]json.RawMessage{"schema": t.Schema, "example": t.Example} {
		if v, err := jsonschema.UnmarshalJSON(bytes.NewReader(raw)); err == nil { // compile reports syntax errors
			if err := checkNumbers(v); err != nil {
				return &event.FieldError{Field: field, Reason: err.Error()}
			}
		}
	}
	if _, err := t.compile(); err != nil {
		return err
	}
	return t.checkMessage()
}

// checkMessage compiles the message, and evaluates it for the example if there is one.
func (t *Type) checkMessage() error {
	if t.Message != nil && custom.IsBuiltIn(t.Name) {
		return &event.FieldError{Field: "message", Reason: t.Name + " is built in and has its own wording; remove the message, or declare a type with another name"}
	}
	template, err := t.Message.Compile()
	if err != nil || len(t.Example) == 0 {
		return err
	}
	err = template.Check(&event.Event{Type: t.Name, Channel: "supplier:dashboard:42", Source: "api", OccurredAt: exampleTime(), Payload: t.Example})
	if failed, ok := errors.AsType[*event.FieldError](err); ok {
		failed.Reason = "fails for the example: " + failed.Reason
	}
	return err
}

// compile validates the type and returns its compiled schema, or nil if it has none.
func (t *Type) compile() (*jsonschema.Schema, error) {
	wrong := func(field, format string, args ...any) error {
		return &event.FieldError{Field: field, Reason: fmt.Sprintf(format, args...)}
	}
	if err := event.CheckType(t.Name); err != nil {
		return nil, wrong("name", "%v", err)
	}
	for field, raw := range map[string]json.RawMessage{"schema": t.Schema, "example": t.Example} {
		if len(raw) > maxBytes {
			return nil, wrong(field, "is %d bytes; the limit is %d", len(raw), maxBytes)
		}
	}
	if len(t.Schema) == 0 {
		return nil, nil
	}
	schema, err := compile(t.Schema)
	if err != nil {
		return nil, wrong("schema", "%v", err)
	}
	if len(t.Example) > 0 {
		example, err := jsonschema.UnmarshalJSON(bytes.NewReader(t.Example))
		if err == nil {
			err = validate(schema, example)
		}
		if err != nil {
			return nil, wrong("example", "%v", err)
		}
	}
	return schema, nil
}

// noLoader keeps schemas from reading files or calling servers.
type noLoader struct{}

func (noLoader) Load(url string) (any, error) {
	return nil, fmt.Errorf("the external reference %s is not allowed; put it under $defs", url)
}

const schemaURL = "https://wedsync.invalid/schema"

func compile(text json.RawMessage) (*jsonschema.Schema, error) {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft2020)
	c.UseLoader(noLoader{})
	c.AssertFormat()
	if err := c.AddResource(schemaURL, doc); err != nil {
		return nil, err
	}
	return c.Compile(schemaURL)
}

// validate returns an error that lists where a decoded payload violates the schema.
func validate(schema *jsonschema.Schema, payload any) error {
	var invalid *jsonschema.ValidationError
	if err := schema.Validate(payload); !errors.As(err, &invalid) {
		return err
	}
	return errors.New(strings.Join(reasons(invalid, nil), "; "))
}

// maxReasons limits the schema violations that one error lists; if exceeded: the others are left out.
const maxReasons = 5

// reasons appends each violation in e, with its location, to all.
func reasons(e *jsonschema.ValidationError, all []string) []string {
	for _, cause := range e.Causes {
		all = reasons(cause, all)
	}
	if len(e.Causes) > 0 || len(all) >= maxReasons {
		return all
	}
	place := "the payload"
	if len(e.InstanceLocation) > 0 {
		place = strings.Join(e.InstanceLocation, ".")
	}
	return append(all, fmt.Sprintf("%.200s: %.300s", place, e.ErrorKind.LocalizedString(message.NewPrinter(language.English))))
}
