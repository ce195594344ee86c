package webhook

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
)

// The generic signed webhook: Standard Webhooks 1.0 (github.com/standard-webhooks/standard-webhooks,
// spec/standard-webhooks.md), in both directions.
const (
	headerID        = "Webhook-Id"        // the same across retries: the receiver's idempotency key
	headerTimestamp = "Webhook-Timestamp" // Unix seconds of this attempt
	headerSignature = "Webhook-Signature" // "v1,<base64>", several separated by spaces

	minSecretBytes = 24
	maxSecretBytes = 64

	// A sender that follows the specification's example schedule retries for about 76 hours. Each retry has a new
	// signature but the same ID.
	signedReplayWindow = 96 * time.Hour
)

var _ contract.Receiver = (*signedConn)(nil)

func signedSettings(example string) []contract.Field {
	return []contract.Field{{
		Name: "url", Label: "Webhook address", Required: true, Example: example,
		Help: "the https URL that receives webhooks, at the vendor or at a service that connects to it; an integration that only receives webhooks needs a channel instead",
	}, incomingSetting()}
}

// signedSecrets returns the two secrets. Unless alwaysSigns is set, connect decides whether the signing secret is required.
func signedSecrets(alwaysSigns bool) []contract.Field {
	const format = "paste an existing secret or generate one (whsec_ followed by 24 to 64 bytes in base64)"
	return []contract.Field{
		{Name: "signing", Label: "Signing secret", Required: alwaysSigns, Help: "the key that signs outgoing webhooks; " + format, Example: "whsec_...", Makeable: true},
		{Name: "webhook", Label: "Webhook secret", Help: "the key that verifies incoming webhooks, which are rejected without it; " + format, Example: "whsec_...", Makeable: true},
	}
}

// checkSecret returns the reason why s is not a valid Standard Webhooks secret, or "".
func checkSecret(s string) string {
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(s, protocol.SecretPrefix))
	if !strings.HasPrefix(s, protocol.SecretPrefix) || err != nil {
		return "must be written as whsec_ followed by base64"
	}
	if len(key) < minSecretBytes || len(key) > maxSecretBytes {
		return "has " + strconv.Itoa(len(key)) + " bytes; 24 to 64 are allowed"
	}
	return ""
}

// keys decodes secrets that checkSecret has accepted.
func keys(secrets []event.Secret) []event.Secret {
	all := make([]event.Secret, len(secrets))
	for i, s := range secrets {
		key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(s.Reveal(), protocol.SecretPrefix))
		all[i] = event.SecretOf(string(key))
	}
	return all
}

// signedConn exchanges signed webhooks for one integration.
type signedConn struct {
	rules      map[string][]convert.Rule // for incoming webhooks; nil accepts any type and keeps the data unchanged
	sentFields []string                  // the fields of outgoing webhooks, which the vendor may return
	incoming   *expression.Expression    // may be nil
	url        string                    // empty if the integration only receives
	signing    []event.Secret            // the current key first; during a rotation, requests are signed with every key
	webhook    []event.Secret
}

var errNoURL = fmt.Errorf("%w: the integration has no url, so it only receives webhooks", contract.ErrUnsupported)

// Call signs the body with the time now. The content type is derived from the body, which may have been encoded
// before the integration's format setting changed.
func (c *signedConn) Call(d *event.Delivery, now time.Time) (*event.Call, error) {
	if c.url == "" {
		return nil, errNoURL
	}
	stamp := strconv.FormatInt(now.Unix(), 10)
	media := "application/json"
	if bytes.HasPrefix(d.Body, []byte(cloudEventStart)) {
		media = cloudEventType
	}
	h := http.Header{
		"Content-Type":           {media},
		headerID:                 {d.ID},
		headerTimestamp:          {stamp},
		headerSignature:          {signAll(c.signing, d.ID, stamp, d.Body)},
		protocol.HeaderEventID:   {d.EventID},
		protocol.HeaderEventType: {d.EventType},
	}
	if d.TraceParent != "" {
		h["Traceparent"] = []string{d.TraceParent}
	}
	return &event.Call{HTTP: &event.HTTPCall{Method: http.MethodPost, URL: c.url, Header: h, Body: d.Body}}, nil
}

// Classify uses the status, and the response body as the detail. All events go to one URL, so a 404 or 405
// indicates a problem with the endpoint (during a deployment, for example) and is retried.
func (c *signedConn) Classify(_ *event.Delivery, a *event.Answer) contract.Verdict {
	v := protocol.ByStatus(a)
	if a.Status == http.StatusNotFound || a.Status == http.StatusMethodNotAllowed {
		v.Kind, v.Fault = contract.KindRetry, true
	}
	if v.Kind != contract.KindDelivered && v.Detail == "" {
		v.Detail = protocol.Detail(string(a.Body))
	}
	return v
}

// Verify checks the three Standard Webhooks headers and returns the webhook ID. It accepts a webhook if any v1
// signature matches any key.
func (c *signedConn) Verify(r *contract.Inbound, now time.Time) (string, error) {
	if len(c.webhook) == 0 {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "this integration has no webhook secret, so no webhook can be verified"}
	}
	id, stamp, given := signedHeader(r, headerID), signedHeader(r, headerTimestamp), signedHeader(r, headerSignature)
	if id == "" || stamp == "" || given == "" {
		return "", &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: "webhook-id, webhook-timestamp and webhook-signature are all required"}
	}
	if len(id) > event.MaxIDBytes {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "webhook-id is longer than 128 bytes"}
	}
	if err := protocol.CheckStamp(stamp, "webhook-timestamp", now); err != nil {
		return "", err
	}
	candidates := strings.SplitN(given, " ", protocol.MaxSignatures+1)
	signatures := protocol.ReadSignatures(candidates[:min(len(candidates), protocol.MaxSignatures)], "v1,", base64.StdEncoding.DecodeString)
	if protocol.SignedBy(c.webhook, sha256.New, signatures, []byte(id+"."+stamp+"."), r.Body) != nil {
		return id, nil
	}
	return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "no v1 signature matches the body and this integration's secret"}
}

// Decode decodes a bridge's webhook. The vendor's rules read what the incoming expression does not.
func (c *signedConn) Decode(r *contract.Inbound) (contract.Reception, error) {
	m, err := c.message(r, c.decodeBody)
	if err != nil {
		return contract.Reception{}, err
	}
	return receptionOf(m), nil
}

// message decodes one object with the incoming expression, or with otherwise if that has no result. If the message has no time, it
// gets the timestamp header's.
func (c *signedConn) message(r *contract.Inbound, otherwise func(body []byte) (reading, error)) (m reading, err error) {
	var reshaped *reading
	if c.incoming != nil {
		reshaped, err = reshape(c.incoming, r.Body)
	}
	if reshaped != nil {
		m = *reshaped
	} else if err == nil {
		m, err = otherwise(r.Body)
	}
	if m.OccurredAt.IsZero() {
		m.OccurredAt = protocol.SecondsText(signedHeader(r, headerTimestamp))
	}
	return m, err
}

// ReplayWindow covers the retry schedule that Standard Webhooks suggests.
func (c *signedConn) ReplayWindow() time.Duration { return signedReplayWindow }

// signAll returns the signature header: one HMAC-SHA256 of "{id}.{timestamp}.{body}" per key.
func signAll(keys []event.Secret, id, stamp string, body []byte) string {
	all := make([]string, len(keys))
	for i, key := range keys {
		all[i] = "v1," + base64.StdEncoding.EncodeToString(protocol.MAC(key, sha256.New, []byte(id+"."+stamp+"."), body))
	}
	return strings.Join(all, " ")
}

// signedHeader returns a Standard Webhooks header, falling back to its older Svix name.
func signedHeader(r *contract.Inbound, name string) string {
	return cmp.Or(r.Header.Get(name), r.Header.Get("Svix-"+strings.TrimPrefix(name, "Webhook-")))
}

var _ contract.Keyholder = (*signedConn)(nil)

// SignedBy uses the decoded bytes of the webhook secrets as keys, as Standard Webhooks does.
func (c *signedConn) SignedBy(mac []byte, parts ...[]byte) bool {
	return protocol.SignedBy(c.webhook, sha256.New, [][]byte{mac}, parts...) != nil
}
