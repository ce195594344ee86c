package webhook

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

// IntegrationHeader names the integration that sends a channel event. The query parameter "integration" is an
// alternative.
const IntegrationHeader = "X-Integration-Id"

// tolerance is how far the timestamp of a signature in the body may differ from now, as in Standard Webhooks.
const tolerance = 5 * time.Minute

// channelEvent is the body of POST /api/webhooks/channel-events.
type channelEvent struct {
	Channel   string          `json:"channelName"`
	Type      string          `json:"eventType"`
	Payload   json.RawMessage `json:"payload"` // the exact bytes from the body
	Timestamp json.RawMessage `json:"timestamp"`
	Signature string          `json:"signature"`

	stamp string    // the timestamp exactly as it was signed
	at    time.Time // zero if there is no timestamp
}

// channelEvent handles POST /api/webhooks/channel-events.
func (h *Handler) channelEvent(ctx context.Context, c *call) (*response, error) {
	c.action = "webhook.channel_event"
	in, conn, err := h.channelParty(c)
	body, err := receive(c, h.channel.Bytes, err)
	if err != nil {
		return nil, err
	}
	if body, err = unpack(body, c.r.Header.Get("Content-Encoding"), h.channel.Bytes); err != nil {
		return nil, err
	}
	ev, err := decodeChannelEvent(bytes.TrimPrefix(body, byteOrderMark), h.channel)
	if err != nil {
		return nil, err
	}
	id, window, err := ev.verify(conn, &contract.Inbound{Header: c.r.Header, Body: body}, c.now)
	if err != nil {
		return nil, err
	}
	if err := h.admit(c, in); err != nil {
		return nil, err
	}
	return h.process(ctx, c, &verified{in: in, conn: conn, id: id, window: window, channelEvent: true, parsed: ev, Body: body})
}

// channelMessage decodes a verified channel event.
func (h *Handler) channelMessage(v *verified) (_ decoded, err error) {
	ev := v.parsed
	if ev == nil {
		if ev, err = decodeChannelEvent(bytes.TrimPrefix(v.Body, byteOrderMark), h.channel); err != nil {
			return decoded{}, err
		}
	}
	if err := event.CheckChannel(ev.Channel); err == nil { // ingest rejects invalid names
		if err := mayPublish(v.in, ev.Channel); err != nil {
			return decoded{}, err
		}
	}
	m := event.Message{Type: ev.Type, Payload: ev.Payload, OccurredAt: ev.at}
	if strings.HasPrefix(v.id, signatureID) { // it is used once, whatever the rest of the body says
		m.ID = v.id
	}
	return decoded{id: v.id, body: v.Body, channel: ev.Channel, Messages: []event.Message{m}}, nil
}

// signatureID begins the ID of an event that is signed only in its body.
const signatureID = "signature:"

func (h *Handler) channelParty(c *call) (event.Integration, contract.Connection, error) {
	id := cmp.Or(c.r.Header.Get(IntegrationHeader), c.r.URL.Query().Get("integration"))
	if id == "" {
		return event.Integration{}, nil, problem.New(problem.IntegrationUnnamed,
			"name the integration in the header %s or the query parameter integration", IntegrationHeader)
	}
	return h.party(c, id)
}

// decodeChannelEvent parses a body. It validates only the fields that the signature covers, because other errors
// are reported only to a verified sender.
func decodeChannelEvent(body []byte, limits ingest.Limits) (*channelEvent, error) {
	if err := ingest.CheckObject(body, limits); err != nil {
		return nil, err
	}
	ev := &channelEvent{}
	if err := json.Unmarshal(body, ev); err != nil {
		if kind, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			return nil, problem.New(problem.FieldInvalid, "%s is a %s; it must be a string", kind.Field, kind.Value)
		}
		return nil, problem.New(problem.JSONMalformed, "%v", err)
	}
	switch {
	case ev.Channel == "":
		return nil, problem.New(problem.FieldInvalid, "channelName is missing")
	case ev.Type == "":
		return nil, problem.New(problem.FieldInvalid, "eventType is missing")
	case len(ev.Payload) == 0:
		return nil, problem.New(problem.FieldInvalid, "payload is missing")
	}
	err := ev.readTime()
	return ev, err
}

// readTime parses the timestamp: RFC 3339, or Unix seconds as a number or a string.
func (ev *channelEvent) readTime() error {
	if len(ev.Timestamp) == 0 || string(ev.Timestamp) == "null" {
		return nil
	}
	var ok bool
	if ev.stamp, ok = scalar(ev.Timestamp); !ok {
		return problem.New(problem.TimestampInvalid, "timestamp must be an RFC 3339 time or Unix seconds")
	}
	if seconds, err := strconv.ParseInt(ev.stamp, 10, 64); err == nil {
		ev.at = time.Unix(seconds, 0)
	} else if ev.at, err = time.Parse(time.RFC3339, ev.stamp); err != nil {
		return problem.New(problem.TimestampInvalid, "timestamp %.40q is neither an RFC 3339 time nor Unix seconds", ev.stamp)
	}
	return nil
}

// verify checks the signature in the headers, in the body, or both if both are present. It returns the ID by
// which to deduplicate the event, and how long duplicates can arrive.
func (ev *channelEvent) verify(conn contract.Connection, in *contract.Inbound, now time.Time) (id string, window time.Duration, err error) {
	if ev.Signature != "" {
		if err := ev.verifyBody(conn, now); err != nil {
			return "", 0, err
		}
		if in.Header.Get("Webhook-Signature") == "" {
			// The signed fields can contain the separator, so one signature may match two different splits. Using the
			// signature as the ID ensures that it produces only one event.
			return signatureID + strings.ToLower(ev.Signature), tolerance, nil
		}
	}
	receiver, ok := conn.(contract.Receiver)
	if _, raw := conn.(contract.RawReceiver); !ok || raw {
		return "", 0, problem.New(problem.SignatureMissing, "the body has no signature, and this integration does not support signatures in headers")
	}
	if id, err = receiver.Verify(in, now); err != nil {
		return "", 0, verifyFailed(err)
	}
	return id, receiver.ReplayWindow(), nil
}

func (ev *channelEvent) verifyBody(conn contract.Connection, now time.Time) error {
	if ev.at.IsZero() {
		return problem.New(problem.TimestampInvalid, "timestamp is missing; a signature in the body requires a timestamp")
	}
	if off := now.Sub(ev.at).Abs(); off > tolerance {
		return problem.New(problem.TimestampOld, "timestamp %.40s is %v from now; the limit is %v", ev.stamp, off.Round(time.Second), tolerance)
	}
	keys, ok := conn.(contract.Keyholder)
	if !ok {
		return problem.New(problem.SignatureInvalid, "this integration does not support signatures in the body")
	}
	mac, err := hex.DecodeString(ev.Signature)
	if err != nil || !keys.SignedBy(mac, []byte(ev.Channel+"."+ev.Type+"."+ev.stamp+"."), ev.Payload) {
		return problem.New(problem.SignatureInvalid,
			"signature is not the hex HMAC-SHA256 of {channelName}.{eventType}.{timestamp}.{payload} with this integration's webhook secret")
	}
	return nil
}
