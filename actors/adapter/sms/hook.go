package sms

import (
	"cmp"
	"crypto/sha1" // #nosec G505 -- Twilio signs with HMAC-SHA1
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// smsReplayWindow is how long duplicates are detected by message ID and status. Twilio does not sign a timestamp.
const smsReplayWindow = 8 * 24 * time.Hour

// readCallback reads webhook_url. Its fragment, such as "#rc=3&rp=all", sets Twilio's timeouts and retries
// (twilio.com/docs/usage/webhooks/webhooks-connection-overrides), and is neither requested nor signed.
func readCallback(f *settings.Form) (address, overrides string) {
	given := f.Text("webhook_url")
	if given == "" {
		return "", ""
	}
	address, _, _ = strings.Cut(given, "#")
	reason := settings.CheckURL(address)
	if reason == "" && strings.Contains(address, "?") {
		reason = "must not contain a query string, because wedsync adds its own"
	}
	if overrides = given[len(address):]; reason == "" && !smsOverrides.MatchString(overrides) {
		reason = "has a fragment that is not a list of Twilio's connection overrides, such as #rc=3&rp=all"
	}
	if reason != "" {
		f.Problem("settings.webhook_url", fmt.Sprintf("%.200q %s", given, reason))
	}
	return address, overrides
}

var smsOverrides = regexp.MustCompile(`^(#([a-z]+=[A-Za-z0-9,-]+(&|$))*)?$`)

// Verify checks X-Twilio-Signature: the base64 HMAC-SHA1, keyed with the auth token, of the requested URL
// followed by the form fields sorted by name (twilio.com/docs/usage/webhooks/webhooks-security).
func (c *smsConn) Verify(r *contract.Inbound, _ time.Time) (string, error) {
	if len(c.tokens) == 0 {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "this integration has no auth_token, so no webhook can be verified"}
	}
	given := r.Header.Get("X-Twilio-Signature")
	if given == "" {
		return "", &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: "X-Twilio-Signature is required"}
	}
	signatures := protocol.ReadSignatures([]string{given}, "", base64.StdEncoding.DecodeString)
	if form, err := url.ParseQuery(string(r.Body)); err == nil {
		var fields strings.Builder
		for _, name := range slices.Sorted(maps.Keys(form)) {
			fields.WriteString(name + form.Get(name))
		}
		for _, address := range c.addresses(r.URL) {
			if protocol.SignedBy(c.tokens, sha1.New, signatures, []byte(address+fields.String())) != nil {
				return "", nil
			}
		}
	}
	return "", &contract.VerifyError{
		Code:   contract.CodeSignatureInvalid,
		Reason: "X-Twilio-Signature does not match the body, the requested URL and this integration's auth_token; behind a proxy, set webhook_url to the public URL",
	}
}

// addresses returns the URLs that Twilio may have signed for a request. A proxy may have changed the scheme and
// the host, and Twilio may add the default port or leave out any port.
func (c *smsConn) addresses(called string) []string {
	all := []string{"https://" + called, "http://" + called}
	if _, query, _ := strings.Cut(called, "?"); c.callback != "" {
		all = append(all, plain.Join("?", c.callback, query))
	}
	for _, address := range all {
		u, err := url.Parse(address)
		if err != nil {
			continue
		}
		port := map[string]string{"https": "443", "http": "80"}[u.Scheme]
		before := u.Scheme + "://" + u.Host
		rest := strings.TrimPrefix(address, before)
		if u.Port() == "" {
			all = append(all, before+":"+port+rest)
		} else {
			all = append(all, strings.TrimSuffix(before, ":"+u.Port())+rest)
		}
	}
	return all
}

// ReplayWindow is long because Twilio does not sign a timestamp.
func (c *smsConn) ReplayWindow() time.Duration { return smsReplayWindow }

// smsMessagePayload is the payload of message.received.
type smsMessagePayload struct {
	Vendor    string `json:"vendor"`
	MessageID string `json:"messageId"`
	From      string `json:"from"`
	Kind      string `json:"kind"` // text or media
	Text      string `json:"text,omitempty"`

	Attachments []protocol.Attachment `json:"attachments,omitempty"`
	ButtonID    string                `json:"buttonId,omitempty"`
	OptOutType  string                `json:"optOutType,omitempty"` // STOP, START or HELP
}

// attachments returns the files of a multimedia message.
func attachments(f payload.Object) (all []protocol.Attachment) {
	for i := 0; f.Scalar("MediaUrl"+strconv.Itoa(i)) != ""; i++ {
		all = append(all, protocol.Attachment{URL: f.Scalar("MediaUrl" + strconv.Itoa(i)), MediaType: f.Scalar("MediaContentType" + strconv.Itoa(i))})
	}
	return all
}

// Decode decodes an incoming message or the status of a sent message. The reply is empty, because Twilio would
// send any text in it back to the author.
func (c *smsConn) Decode(r *contract.Inbound) (contract.Reception, error) {
	var form payload.Object
	if err := json.Unmarshal(r.Body, &form); err != nil {
		return contract.Reception{}, &contract.DecodeError{Reason: "the body is not the form that Twilio sends: " + payload.JSONReason(err)}
	}
	id := cmp.Or(form.Scalar("MessageSid"), form.Scalar("SmsSid"))
	got := contract.Reception{Reply: []byte{}}
	switch {
	case id == "" && form.Scalar("AccountSid") != "": // such as a call or a usage alert
		got.Ignored = "the webhook is not about a message"
		return got, nil
	case id == "":
		return contract.Reception{}, &contract.DecodeError{Field: "MessageSid", Reason: "is missing"}
	}
	if status := form.Scalar("MessageStatus"); status != "" && status != "received" {
		got.Messages = smsStatus(id, status, form, r.URL)
		return got, nil
	}
	if form.Scalar("From") == "" {
		return contract.Reception{}, &contract.DecodeError{Field: "From", Reason: "is missing"}
	}
	p := smsMessagePayload{
		Vendor: "sms", MessageID: id, From: form.Scalar("From"), Kind: "text", Text: form.Scalar("Body"),
		Attachments: attachments(form), ButtonID: form.Scalar("ButtonPayload"), OptOutType: form.Scalar("OptOutType"),
	}
	if media := form.Scalar("NumMedia"); media != "" && media != "0" {
		p.Kind = "media"
	}
	got.Signals = p.signals(form)
	got.Messages = []event.Message{{ID: id, Type: event.TypeMessageReceived, Payload: protocol.WithoutTokens(payload.MustJSON(p))}}
	return got, nil
}

// smsConsent returns whether a message opts out or in, or 0. Twilio sets OptOutType for the account's own keywords.
// The standard ones count only as the whole message (twilio.com/docs/messaging/tutorials/advanced-opt-out).
func smsConsent(form payload.Object) contract.SignalKind {
	switch strings.ToUpper(cmp.Or(form.Scalar("OptOutType"), strings.TrimSpace(form.Scalar("Body")))) {
	case "STOP", "STOPALL", "UNSUBSCRIBE", "CANCEL", "END", "QUIT", "REVOKE", "OPTOUT":
		return contract.SignalOptOut
	case "START", "UNSTOP", "YES":
		return contract.SignalOptIn
	}
	return 0
}

// smsStatus returns a delivery.status message, or nothing for an intermediate status such as "queued".
func smsStatus(id, status string, form payload.Object, called string) []event.Message {
	receipt := event.ReceiptStatus(status)
	switch receipt {
	case event.ReceiptSent, event.ReceiptDelivered, event.ReceiptRead, event.ReceiptFailed:
	case "undelivered", "canceled":
		receipt = event.ReceiptFailed
	default:
		return nil
	}
	p := protocol.StatusPayload{Vendor: "sms", Status: string(receipt), MessageID: id, Recipient: form.Scalar("To")}
	if code, err := strconv.Atoi(form.Scalar("ErrorCode")); err == nil && code != 0 {
		p.Errors = []protocol.StatusError{{Code: code, Detail: cmp.Or(form.Scalar("ErrorMessage"), status)}}
	}
	_, query, _ := strings.Cut(called, "?")
	if values, err := url.ParseQuery(query); err == nil {
		p.Refer(values.Get(smsReference))
	}
	return []event.Message{{ID: id + ":" + status, Type: event.TypeDeliveryStatus, Payload: payload.MustJSON(p)}}
}
