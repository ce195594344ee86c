package webhook

import (
	"bytes"
	"cmp"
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
		m, err := c.read(r, "")
		if err != nil {
			return contract.Reception{}, err
		}
		return receptionOf(m), nil
	}
	var elements []json.RawMessage
	if err := json.Unmarshal(r.Body, &elements); err != nil {
		return contract.Reception{}, &contract.DecodeError{Reason: "the body is not a JSON array: " + payload.JSONReason(err)}
	}
	all := make([]reading, len(elements))
	for i, element := range elements {
		m, err := c.read(&contract.Inbound{Header: r.Header, Body: element, URL: r.URL}, "/"+strconv.Itoa(i))
		m.Err = cmp.Or(err, m.Err)
		all[i] = m
	}
	return receptionOf(all...), nil
}

// read decodes one object, which is the payload itself if the event_type setting is set. The message has an ID only if
// the incoming expression or the sender's own scheme defines one. position follows an ID from a header, which a whole array shares.
func (c *genericConn) read(r *contract.Inbound, position string) (m reading, err error) {
	var fields map[string]json.RawMessage
	switch {
	case json.Unmarshal(r.Body, &fields) != nil || fields == nil:
		return m, &contract.DecodeError{Reason: "the body must be a JSON object or an array of objects"}
	case c.incoming != nil:
		m, err = c.message(r, func([]byte) (reading, error) { return unmatched(fields), nil })
	case c.eventType == "":
		m, err = c.message(r, c.decodeBody)
	default:
		m.Message = event.Message{Type: c.eventType, Payload: bytes.Clone(r.Body)}
	}
	if c.scheme != nil && m.ID == "" {
		m.ID, m.Body = c.scheme.messageID(r), bytes.Clone(r.Body)
		if m.ID != "" && len(c.DecodedHeaders()) > 0 {
			m.ID += position
		}
	}
	return m, err
}

// DecodedHeaders returns the header with the message ID, if the sender's own scheme has one.
func (c *genericConn) DecodedHeaders() []string {
	if c.scheme == nil || c.scheme.id == "" || strings.HasPrefix(c.scheme.id, bodyPrefix) {
		return nil
	}
	return []string{c.scheme.id}
}
