package adapter

import (
	"bytes"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

func init() { register(newAnySystem()) }

// The formats of what is sent to a system that is not listed.
const (
	formatStandard    = "standard"    // {type, timestamp, data} of Standard Webhooks 1.0, and more of the event
	formatCloudEvents = "cloudevents" // CloudEvents 1.0, structured mode
)

// anySystem connects a system that has no adapter of its own: generic signed webhooks (see signed.go)
// of every event type in both directions, with our own names of fields.
//
// It can do without signatures, with a system's own headers instead, and verify what a sender signs its own way.
type anySystem struct{ signedVendor }

func newAnySystem() *anySystem {
	return &anySystem{signedVendor{
		desc: Description{
			Vendor: "webhook",
			Name:   "Signed webhook",
			Documented: "All of it: Standard Webhooks 1.0 (standardwebhooks.com) with the body {type, timestamp, data}, " +
				"or CloudEvents 1.0 (cloudevents.io) in JSON.",
			Receives: []string{AnyType},
			Settings: slices.Concat(signedSettings("https://example.com/webhooks/wedsync"), seldom(slices.Concat([]Field{
				{Name: "format", Label: "Format", Default: formatStandard, Help: "of what is sent: standard, or cloudevents for CloudEvents 1.0"},
				bodySetting(),
				{Name: "signature", Label: "Signature", Default: signatureStandard, Help: "of what is sent: standard, or none"},
				{Name: "event_type", Label: "Event type", Example: "form.submitted", Help: "of what comes in, where the sender names none: all of the body becomes the payload"},
			}, credentialSettings(), schemeSettings())...)),
			Secrets: append(optional(signedSecrets()), seldom(credentialSecrets()...)...),
			Samples: samples(sampleTypes()...),
		},
		encode: encodeStandard,
		decode: decodeAny,
	}}
}

// Whether what is sent is signed.
const (
	signatureStandard = "standard"
	signatureNone     = "none"
)

// optional has none of the fields required: the signing secret is, but only where there is a signature.
func optional(fields []Field) []Field {
	for i := range fields {
		fields[i].Required = false
	}
	return fields
}

// anyConn is anySystem bound to one integration.
type anyConn struct {
	*signedConn
	credentials credentials
	scheme      *scheme // nil: Standard Webhooks
	eventType   string  // of what comes in; "": as the body says
}

var (
	_ Handshaker = (*anyConn)(nil)
	_ Receiver   = (*anyConn)(nil)
)

// Connect is signedVendor's, with the settings that only any system has.
func (a *anySystem) Connect(in event.Integration, secrets event.Secrets) (Connection, error) {
	f := openForm(&a.desc, in, secrets)
	c := &anyConn{scheme: readScheme(f), credentials: readCredentials(f), eventType: f.text("event_type")}
	c.signedConn = &signedConn{signedVendor: &a.signedVendor, encode: a.encode, url: f.address("url"), signing: keys(f.secret("signing", checkSecret))}
	if strings.Contains(c.url, secretMark) != f.given("url_secret") {
		f.problem("secrets.url_secret", "must be given exactly where the setting url has "+secretMark)
	}
	if c.scheme != nil {
		c.webhook = f.secret("webhook", anyText)
	} else {
		c.webhook = keys(f.secret("webhook", checkSecret))
	}
	body := readBody(f)
	if f.oneOf("format", formatStandard, formatCloudEvents) == formatCloudEvents {
		c.encode = encodeCloudEvent
		if body != nil {
			f.problem("settings.format", "cannot go with body; remove one of them")
		}
	}
	if body != nil {
		c.encode = encodeBy(body)
	}
	switch f.oneOf("signature", signatureStandard, signatureNone) {
	case signatureNone:
		c.signing = nil
	case signatureStandard:
		if !f.given("signing") {
			f.problem("secrets.signing", "is required, unless the setting signature is none: "+find(a.desc.Secrets, "signing").Help)
		}
	}
	if c.eventType != "" && event.CheckType(c.eventType) != nil {
		f.problem("settings.event_type", event.CheckType(c.eventType).Error())
	}
	if err := f.err(); err != nil {
		return nil, err
	}
	return c, nil
}

// Call is signedConn's, with the system's own headers.
func (c *anyConn) Call(d *event.Delivery, now time.Time) (*event.Call, error) {
	call, err := c.callWith(d, now)
	if err != nil {
		return nil, err
	}
	if len(c.signing) == 0 {
		delete(call.HTTP.Header, headerSignature)
	}
	c.credentials.addTo(call.HTTP)
	return call, nil
}

// Classify is signedConn's, without the secrets that the system may repeat.
func (c *anyConn) Classify(d *event.Delivery, a *event.Answer) Verdict {
	v := c.signedConn.Classify(d, a)
	if v.Detail != "" {
		v.Detail = detail(v.Detail, c.credentials.secrets()...)
	}
	return v
}

// Verify goes by the sender's own scheme, where it has one.
func (c *anyConn) Verify(r *Inbound, now time.Time) (string, error) {
	if c.scheme == nil || len(c.webhook) == 0 {
		return c.signedConn.Verify(r, now)
	}
	return "", c.scheme.verify(c.webhook, r, now)
}

// ReplayWindow is shorter where webhooks may have no id: two that say the same may be two all the same, a day later.
func (c *anyConn) ReplayWindow() time.Duration {
	if c.scheme == nil {
		return c.signedConn.ReplayWindow()
	}
	return 24 * time.Hour
}

// Decode adds the message's id, where the sender's own scheme has one.
func (c *anyConn) Decode(r *Inbound) (Reception, error) {
	got, err := c.read(r)
	if err == nil && c.scheme != nil {
		got.Messages[0].ID = c.scheme.messageID(r)
	}
	return got, err
}

// read takes all of the body where the sender names no type.
func (c *anyConn) read(r *Inbound) (Reception, error) {
	if c.eventType == "" {
		return c.signedConn.Decode(r)
	}
	var body map[string]json.RawMessage
	if err := json.Unmarshal(r.Body, &body); err != nil || body == nil {
		return Reception{}, &DecodeError{Reason: "the body must be a JSON object"}
	}
	return Reception{Messages: []Message{{Type: c.eventType, Payload: slices.Clone(r.Body)}}}, nil
}

// Handshake answers a check of the address: with the challenge, where there is one.
func (c *anyConn) Handshake(query url.Values) (string, error) {
	for _, name := range []string{"challenge", "hub.challenge", "validationToken"} {
		if challenge := query.Get(name); challenge != "" {
			if reason := checkChallenge(challenge); reason != "" {
				return "", &VerifyError{CodeSignatureInvalid, name + " " + reason}
			}
			return challenge, nil
		}
	}
	return "ok", nil
}

// standardEvent is an event as a webhookBody with more beside its three fields, which the
// specification allows. Who sent it stays with us.
type standardEvent struct {
	Type          string          `json:"type"`
	Timestamp     string          `json:"timestamp"` // RFC 3339
	ID            string          `json:"id"`        // the event's, unique on its channel
	Channel       string          `json:"channel"`
	WeddingID     string          `json:"weddingId,omitempty"`
	CorrelationID string          `json:"correlationId,omitempty"`
	Data          json.RawMessage `json:"data"`
}

func encodeStandard(ev *event.Event) (json.RawMessage, error) {
	return encodeWhole(ev, standardEvent{
		Type: ev.Type, Timestamp: ev.OccurredAt.Format(time.RFC3339Nano), ID: ev.ID, Channel: ev.Channel,
		WeddingID: ev.WeddingID, CorrelationID: ev.CorrelationID, Data: ev.Payload,
	})
}

// cloudEvent is an event in the JSON format of CloudEvents 1.0 (cloudevents/formats/json-format.md);
// traceparent is its extension for distributed tracing, weddingid and correlationid are ours. Its first
// field tells a stored body of this format.
type cloudEvent struct {
	SpecVersion     string          `json:"specversion"`
	ID              string          `json:"id"`
	Source          string          `json:"source"` // with id, unique
	Type            string          `json:"type"`
	Time            string          `json:"time"`
	DataContentType string          `json:"datacontenttype"`
	TraceParent     string          `json:"traceparent,omitempty"`
	WeddingID       string          `json:"weddingid,omitempty"`
	CorrelationID   string          `json:"correlationid,omitempty"`
	Data            json.RawMessage `json:"data"`
}

const (
	cloudEventStart = `{"specversion":`
	cloudEventType  = "application/cloudevents+json"
)

func encodeCloudEvent(ev *event.Event) (json.RawMessage, error) {
	return encodeWhole(ev, cloudEvent{
		SpecVersion: "1.0", ID: ev.ID, Source: "/channels/" + ev.Channel, Type: ev.Type,
		Time: ev.OccurredAt.Format(time.RFC3339Nano), DataContentType: "application/json",
		TraceParent: ev.TraceParent, WeddingID: ev.WeddingID, CorrelationID: ev.CorrelationID, Data: ev.Payload,
	})
}

// encodeWhole writes a body that holds the event's payload as it is.
func encodeWhole(ev *event.Event, body any) (json.RawMessage, error) {
	if !bytes.HasPrefix(bytes.TrimLeft(ev.Payload, " \t\r\n"), []byte("{")) {
		return nil, errNoObject
	}
	raw, err := writeJSON(body)
	if err != nil { // nothing but the payload can be wrong
		return nil, errNoObject
	}
	return raw, nil
}

// decodeAny takes a webhookBody as it is, whatever its type.
func decodeAny(body []byte) (Message, error) {
	b, m, err := readWebhookBody(body)
	if err != nil {
		return Message{}, err
	}
	if err := event.CheckType(b.Type); err != nil {
		return Message{}, &DecodeError{Field: "type", Reason: err.Error()}
	}
	if _, err := b.fields(); err != nil {
		return Message{}, err
	}
	m.Payload = b.Data
	return m, nil
}
