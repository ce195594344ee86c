package webhook

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/event"
)

var _ contract.ListReceiver = (*genericConn)(nil)

// ReceivesLists implements ListReceiver.
func (c *genericConn) ReceivesLists() {}

// Decode returns one message for an object, and one for each element of an array. An unreadable element does not affect
// the others.
func (c *genericConn) Decode(r *contract.Inbound) (contract.Reception, error) {
	if !bytes.HasPrefix(bytes.TrimSpace(r.Body), []byte("[")) {
		m, err := c.read(r)
		if err != nil {
			return contract.Reception{}, err
		}
		return contract.Reception{Messages: []event.Message{m}}, nil
	}
	var elements []json.RawMessage
	if err := json.Unmarshal(r.Body, &elements); err != nil {
		return contract.Reception{}, &contract.DecodeError{Reason: "the body is not a JSON array: " + payload.JSONReason(err)}
	}
	got := contract.Reception{Messages: make([]event.Message, len(elements))}
	for i, element := range elements {
		m, err := c.read(&contract.Inbound{Header: r.Header, Body: element, URL: r.URL})
		if m.ID != "" && !strings.HasPrefix(c.scheme.id, bodyPrefix) { // a header identifies the whole array
			m.ID += "/" + strconv.Itoa(i)
		}
		m.Err = err
		got.Messages[i] = m
	}
	return got, nil
}

// read decodes one object, which is the payload itself if the event_type setting is set. The message has an ID only if
// the sender's own scheme defines one.
func (c *genericConn) read(r *contract.Inbound) (m event.Message, err error) {
	var fields map[string]json.RawMessage
	switch {
	case json.Unmarshal(r.Body, &fields) != nil || fields == nil:
		return m, &contract.DecodeError{Reason: "the body must be a JSON object or an array of objects"}
	case c.eventType == "":
		m, err = c.message(r)
	default:
		m = event.Message{Type: c.eventType, Payload: bytes.Clone(r.Body)}
	}
	if c.scheme != nil {
		m.ID, m.Body = c.scheme.messageID(r), bytes.Clone(r.Body)
	}
	return m, err
}
