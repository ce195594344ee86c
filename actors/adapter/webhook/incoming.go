package webhook

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
)

func incomingSetting() contract.Field {
	return contract.Field{
		Name: "incoming", Label: "Incoming", Lines: true, Seldom: true,
		Example: `{"type": "form.submitted", "payload": {"coupleId": body.hidden.couple}}`,
		Help:    "an expression that turns the body of an incoming webhook into an object with type and payload, and optionally id and occurredAt",
	}
}

func readIncoming(f *settings.Form) *expression.Expression {
	return compile(f, "incoming", lines(f, "incoming"), expression.Compile, expression.RequestNames())
}

// incomingResult is the result of the incoming expression.
type incomingResult struct {
	Type       string                     `json:"type"`
	Payload    map[string]json.RawMessage `json:"payload"`
	ID         payload.LooseText          `json:"id"`
	OccurredAt payload.LooseText          `json:"occurredAt"`
}

// reshape evaluates the incoming expression for one object. It returns no message if the result is nil.
func reshape(incoming *expression.Expression, body []byte) (*reading, error) {
	raw, err := incoming.JSON(expression.RequestValues(body))
	if failed, ok := errors.AsType[*expression.Error](err); ok { // quoted, because the reason may have values from the body
		return nil, incomingError("failed in line %d, column %d: %q", failed.Line, failed.Column, failed.Reason)
	}
	if err != nil || string(raw) == "null" {
		return nil, err
	}
	var result incomingResult
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	if err := d.Decode(&result); err != nil {
		return nil, incomingError("must return nil, or an object with type, payload, id and occurredAt: %s", payload.JSONReason(err))
	}
	if err := event.CheckType(result.Type); err != nil {
		return nil, incomingError("returned an invalid type: %v", err)
	}
	if result.Payload == nil {
		return nil, incomingError("returned no payload")
	}
	m := &reading{Type: result.Type, ID: string(result.ID)}
	if result.OccurredAt != "" {
		if m.OccurredAt, err = readStamp(string(result.OccurredAt)); err != nil {
			return nil, incomingError("returned the occurredAt %.80q, which is neither a time with an offset nor a Unix time", result.OccurredAt)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(result.Payload)) {
		if string(result.Payload[name]) == "null" { // the vendor may have renamed the field, and null would clear a fact
			delete(result.Payload, name)
			m.unknown = append(m.unknown, unknownName("no value for payload.", name))
		}
	}
	m.Payload = payload.MustJSON(result.Payload)
	m.Body = append([]byte(m.Type), m.Payload...) // a sender may use an ID again
	return m, nil
}

func incomingError(format string, args ...any) error {
	return &contract.DecodeError{Reason: "the incoming expression " + fmt.Sprintf(format, args...)}
}

// unmatched returns the message for an object for which the incoming expression has returned nil.
func unmatched(fields map[string]json.RawMessage) reading {
	var kind string
	for _, name := range []string{"type", "event", "event_type", "eventType", "action", "topic"} {
		text, _ := payload.Scalar(fields[name])
		kind = cmp.Or(kind, text)
	}
	return ignored(kind, "the incoming expression returned nil")
}
