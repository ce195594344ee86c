// Package webhook implements the vendors that exchange signed JSON: the generic webhook, and the photography CRMs and
// venue systems that have no public API.
package webhook

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wording"
)

func init() {
	contract.Register(&genericWebhook{Description: describe(), Read: connect})
}

// Values of the format setting.
const (
	formatStandard    = "standard"    // {type, timestamp, data} as in Standard Webhooks 1.0, plus more event fields
	formatCloudEvents = "cloudevents" // CloudEvents 1.0, structured mode
)

// genericWebhook connects a system that has no adapter of its own. It sends and receives signed webhooks (see
// signed.go) for every event type, with wedsync's field names.
//
// It can also authenticate with custom headers instead of a signature, and verify a sender's own signature scheme.
type genericWebhook struct {
	settings.Vendor
	handshaker
}

func describe() contract.Description {
	return contract.Description{
		Vendor: "webhook",
		Name:   "Signed webhook",
		Icon:   contract.Icon{Color: "#66758a", Picture: "M9 3v5M15 3v5M6 8h12v3a6 6 0 01-12 0zM12 17v4"},
		Documented: "Everything: Standard Webhooks 1.0 (standardwebhooks.com) with the body {type, timestamp, data}, " +
			"or CloudEvents 1.0 (cloudevents.io) in JSON.",
		Receives: []string{contract.AnyType},
		Settings: slices.Concat(signedSettings("https://example.com/webhooks/wedsync"), settings.Advanced(slices.Concat([]contract.Field{
			{Name: "method", Label: "Method", Default: http.MethodPost, Help: "the HTTP method of outgoing webhooks: POST, PUT or PATCH; the path of the url setting may contain {weddingId}"},
			{Name: "redirect", Label: "Redirect", Default: redirectFailure, Help: "what a response with 302 or 303 means: failure, or success for Google Apps Script; a redirect is never followed"},
			{Name: "removal", Label: "Removal", Default: removalSend, Help: "what happens when the owner leaves a wedding: send the body, or delete the wedding's record"},
			{Name: "format", Label: "Format", Default: formatStandard, Help: "the format of outgoing webhooks: standard, or cloudevents for CloudEvents 1.0"},
			{
				Name: "body", Label: "Body", Lines: true, Example: `{"text": message.text}`,
				Help: "an expression that builds the request body from the event, the current wedding and the message that a person would get, replacing the format; an object or array is sent as JSON, and a string as plain text",
			},
		}, messageSettings(), createdSettings(), oauthSettings(), conditionSettings(), []contract.Field{
			{Name: "signature", Label: "Signature", Default: signatureStandard, Help: "how outgoing webhooks are signed: standard or none"},
			{Name: "event_type", Label: "Event type", Example: "form.submitted", Help: "the event type of incoming webhooks, for senders that include none; the whole body then becomes the payload"},
			{
				Name: "headers", Label: "Headers", Example: `{"X-Api-Key": "{secret}"}`,
				Help: "extra headers to send with each webhook, as a JSON object of strings; {secret} is replaced by header_secret",
			},
			{Name: "verify_header", Label: "Signature header", Example: "X-Hub-Signature-256", Help: "the header with the signature, for senders that do not follow Standard Webhooks. The webhook secret is then used as the key without decoding. Without a message ID, a body that equals the previous one counts as a duplicate"},
			{Name: "verify_id", Label: "Message id", Example: "X-GitHub-Delivery", Help: "the header or body field (such as body.event.id) with the message ID, which distinguishes messages that have identical bodies"},
			{Name: "verify_algorithm", Label: "Signature algorithm", Default: "sha256", Help: "the HMAC hash function: sha256, sha1 or sha512"},
			{Name: "verify_encoding", Label: "Signature encoding", Default: "hex", Help: "how the signature is encoded: hex or base64"},
			{Name: "verify_prefix", Label: "Signature prefix", Example: "sha256=", Help: "the text that precedes the signature in the header"},
			{Name: "verify_timestamp", Label: "Timestamp header", Help: "the header with the send time, such as Unix seconds or milliseconds; if this is the signature header, its t= or ts= value is used"},
			{Name: "verify_signed", Label: "Signed text", Example: "v0:{timestamp}:{body}", Help: "the template of the signed text; the default is {body}, or {timestamp}.{body} if a timestamp header is set"},
		})...)),
		Secrets: append(signedSecrets(false), settings.Advanced(append([]contract.Field{
			{Name: "url_secret", Label: "Secret for the address", Help: "replaces {secret} in the url setting; use it if the URL contains a token"},
			{Name: "header_secret", Label: "Secret for headers", Help: "replaces {secret} in the headers setting"},
			{Name: "bearer_token", Label: "Bearer token", Help: "sent as Authorization: Bearer"},
			{Name: "basic_auth", Label: "Basic authentication", Example: "user:password", Help: "sent as Authorization: Basic"},
		}, oauthSecrets()...)...)...),
		Samples: sample.Events(sample.Types()...),
	}
}

// Values of the signature setting.
const (
	signatureStandard = "standard"
	signatureNone     = "none"
)

// genericConn is genericWebhook bound to one integration.
type genericConn struct {
	*signedConn
	handshaker
	encode        encoder
	body          *expression.Expression // nil if there is none
	format        *record.Format         // nil unless the requests need the wedding
	upserts       bool                   // the body has the key of a record
	builder       *rendering.Builder     // nil unless the body uses the message
	answers       bool                   // the body uses the message's link, so the chat may answer for its owner
	calendarWords *wording.Catalog       // nil unless the body uses the calendar
	conditions    conditions
	created       *createdRecords // nil unless the system chooses IDs
	tokens        *oauth.Tokens   // nil without OAuth
	endpoint      endpoint
	credentials   credentials
	scheme        *scheme // nil means Standard Webhooks
	eventType     string  // the type of incoming events; if empty, the body names it
}

// encoder returns what a delivery stores of its event.
type encoder func(*event.Event) (json.RawMessage, error)

var (
	_ contract.RecordExchanger = (*genericConn)(nil)
	_ contract.Exchanger       = (*genericConn)(nil)
	_ contract.Handshaker      = (*genericConn)(nil)
	_ contract.Receiver        = (*genericConn)(nil)
)

func connect(f *settings.Form, _ *event.Integration) contract.Connection {
	c := &genericConn{scheme: readScheme(f), credentials: readCredentials(f), eventType: f.Checked("event_type", event.CheckType)}
	c.signedConn = &signedConn{url: f.Address("url"), incoming: readIncoming(f), signing: keys(f.Secret("signing", checkSecret))}
	c.endpoint, c.created, c.tokens = readEndpoint(f, c.url), readCreated(f), readTokens(f, &c.credentials)
	c.body, c.format = readBody(f, c.created != nil)
	c.upserts = c.format != nil && readsKey(lines(f, "body"))
	c.readMessage(f)
	c.conditions = readConditions(f)
	if strings.Contains(c.url, secretMark) != f.Given("url_secret") {
		f.Problem("secrets.url_secret", "must be set if the url setting contains "+secretMark+", and must be empty otherwise")
	}
	if c.incoming != nil && c.eventType != "" {
		f.Problem("settings.event_type", "cannot be combined with incoming; remove one of them")
	}
	if c.scheme != nil {
		c.webhook = f.Secret("webhook", settings.AnyText)
	} else {
		c.webhook = keys(f.Secret("webhook", checkSecret))
	}
	cloudEvents := f.OneOf("format", formatStandard, formatCloudEvents) == formatCloudEvents
	switch {
	case cloudEvents && c.body != nil:
		f.Problem("settings.format", "cannot be combined with body; remove one of them")
	case cloudEvents:
		c.encode = encodeCloudEvent
	case c.builder != nil:
		c.encode = c.storeMessage
	case c.format != nil:
		c.encode = storeEvent
	case c.body != nil:
		c.encode = func(ev *event.Event) (json.RawMessage, error) { return evaluate(c.body, ev, nil) }
	default:
		c.encode = encodeStandard
	}
	switch f.OneOf("signature", signatureStandard, signatureNone) {
	case signatureNone:
		c.signing = nil
	case signatureStandard:
		if !f.Given("signing") && !f.ReceivesOnly {
			f.Problem("secrets.signing", "is required, unless the signature setting is none: "+settings.Find(signedSecrets(false), "signing").Help)
		}
	}
	readsResponse := c.created != nil || c.conditions.success != nil
	strict := c.builder != nil || readsResponse || c.tokens != nil // 1.6 lacked these settings, and accepted any braces
	for _, mark := range urlPlaceholder.FindAllString(c.url, -1) {
		if strict && mark != weddingMark && strings.EqualFold(mark, weddingMark) {
			f.Problem("settings.url", "contains "+mark+", which is no placeholder; write "+weddingMark)
		}
	}
	c.describeRecords(f)
	if c.builder != nil {
		return chatConn{c}
	}
	return c
}

// describeRecords completes the format, and checks the settings that need one.
func (c *genericConn) describeRecords(f *settings.Form) {
	ownURL := c.endpoint.perWedding
	if c.created != nil {
		ownURL = strings.Contains(c.created.url, recordMark)
		if c.endpoint.redirectSucceeds {
			f.Problem("settings.redirect", "cannot be success with record_url, because a redirect has no ID")
		}
		if c.format == nil {
			f.Problem("settings.record_url", "needs a body that uses wedding")
		}
		_, usesID := expression.Reads(lines(f, "body"), recordVariable)
		if postsID := usesID && c.created.method == http.MethodPost; !ownURL && !postsID {
			f.Problem("settings.record_url", "must contain "+recordMark+", unless record_method is POST and the body uses "+recordVariable)
		}
	}
	if c.endpoint.deletes && (!ownURL || c.format == nil) {
		f.Problem("settings.removal", "delete needs "+weddingMark+" in the url setting or "+recordMark+" in record_url, and a body that uses wedding")
	}
	if c.format == nil {
		return
	}
	c.format.OneURL = !ownURL
	if c.created != nil {
		c.format.Link = &record.Link{Label: "Record ID", Pattern: recordID.String(), Example: "59833787-2cf9", Created: true}
	}
}

// Encode accepts every event type.
func (c *genericConn) Encode(ev *event.Event) (json.RawMessage, error) { return c.encode(ev) }

// Verbatim reports whether the receiver gets the product's payloads unsanitized. Records and messages are for people to read.
func (c *genericConn) Verbatim() bool { return c.format == nil && c.builder == nil }

// Call builds a request without a stored wedding.
func (c *genericConn) Call(d *event.Delivery, now time.Time) (*event.Call, error) {
	return c.CallFor(d, nil, now)
}

// request is like signedConn.Call, and adds the configured headers and credentials. It sends a body that is stored as a
// JSON string as plain text.
func (c *genericConn) request(method, address string, d *event.Delivery, now time.Time) (*event.Call, error) {
	sent, text := *d, ""
	isText := bytes.HasPrefix(d.Body, []byte(`"`)) && json.Unmarshal(d.Body, &text) == nil
	if isText {
		if strings.HasPrefix(c.credentials.headers["Content-Type"], calendarType) {
			text = foldLines(text)
		}
		sent.Body = []byte(text)
	}
	call, err := c.signedConn.Call(&sent, now)
	if err != nil {
		return nil, err
	}
	if isText {
		call.HTTP.Header.Set("Content-Type", "text/plain; charset=utf-8")
	}
	if len(c.signing) == 0 {
		delete(call.HTTP.Header, headerSignature)
	}
	call.HTTP.Method, call.HTTP.URL = method, address
	c.credentials.addTo(call.HTTP)
	return call, nil
}

// Verify uses the sender's own signature scheme if one is configured.
func (c *genericConn) Verify(r *contract.Inbound, now time.Time) (string, error) {
	if c.scheme == nil || len(c.webhook) == 0 {
		return c.signedConn.Verify(r, now)
	}
	return "", c.scheme.verify(c.webhook, r, now)
}

// ReplayWindow is shorter for custom schemes, whose webhooks may have no ID.
func (c *genericConn) ReplayWindow() time.Duration {
	if c.scheme == nil {
		return c.signedConn.ReplayWindow()
	}
	return 24 * time.Hour
}

// handshaker lets both the adapter and its connections respond to a handshake.
type handshaker struct{}

// Handshake responds to a URL verification request with its challenge, or with "ok" if it has none. The request
// carries no credentials, so the response must not depend on an integration.
func (handshaker) Handshake(query url.Values) (string, error) {
	for _, name := range []string{"challenge", "hub.challenge", "validationToken"} {
		if challenge := query.Get(name); challenge != "" {
			if reason := protocol.CheckChallenge(challenge); reason != "" {
				return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: name + " " + reason}
			}
			return challenge, nil
		}
	}
	return "ok", nil
}

// standardEvent is a webhookBody with additional fields, which the specification allows. It deliberately omits
// the event's source, which can identify a user.
type standardEvent struct {
	Type          string          `json:"type"`
	Timestamp     string          `json:"timestamp"` // RFC 3339
	ID            string          `json:"id"`        // the event ID, unique within its channel
	Channel       string          `json:"channel"`
	WeddingID     string          `json:"weddingId,omitempty"`
	CorrelationID string          `json:"correlationId,omitempty"`
	ChangedBy     string          `json:"changedBy,omitempty"`
	Data          json.RawMessage `json:"data"`
}

func encodeStandard(ev *event.Event) (json.RawMessage, error) {
	return encodeWhole(ev, standardEvent{
		Type: ev.Type, Timestamp: ev.OccurredAt.Format(time.RFC3339Nano), ID: ev.ID, Channel: ev.Channel,
		WeddingID: ev.WeddingID, CorrelationID: ev.CorrelationID, ChangedBy: origin.ChangedBy(ev), Data: ev.Payload,
	})
}

// cloudEvent is an event in the JSON format of CloudEvents 1.0 (cloudevents/formats/json-format.md). traceparent
// is the distributed tracing extension; weddingid, correlationid and changedby are wedsync's own. SpecVersion must stay
// first, because Call recognizes a stored body by it.
type cloudEvent struct {
	SpecVersion     string          `json:"specversion"`
	ID              string          `json:"id"`
	Source          string          `json:"source"` // source and id together are unique
	Type            string          `json:"type"`
	Time            string          `json:"time"`
	DataContentType string          `json:"datacontenttype"`
	TraceParent     string          `json:"traceparent,omitempty"`
	WeddingID       string          `json:"weddingid,omitempty"`
	CorrelationID   string          `json:"correlationid,omitempty"`
	ChangedBy       string          `json:"changedby,omitempty"`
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
		TraceParent: ev.TraceParent, WeddingID: ev.WeddingID, CorrelationID: ev.CorrelationID, ChangedBy: origin.ChangedBy(ev), Data: ev.Payload,
	})
}

// encodeWhole encodes a body that contains the event's unchanged payload.
func encodeWhole(ev *event.Event, body any) (json.RawMessage, error) {
	raw, err := payload.WriteJSON(body) // only the payload can be invalid
	if err != nil || !bytes.HasPrefix(bytes.TrimLeft(ev.Payload, " \t\r\n"), []byte("{")) {
		return nil, payload.ErrNoObject
	}
	return raw, nil
}
