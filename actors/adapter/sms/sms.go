// Package sms sends text messages with Twilio Programmable Messaging, and reads replies and status reports
// (twilio.com/docs/messaging/api/message-resource).
package sms

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
)

func init() {
	contract.Register(&settings.Addresser{Description: describe(), Read: connect, Check: checkRecipient})
}

var (
	_ contract.Digester = (*smsConn)(nil)
	_ contract.Prober   = (*smsConn)(nil)
	_ contract.Receiver = (*smsConn)(nil)
	_ contract.Reporter = (*smsConn)(nil)
)

// smsMaxText is the maximum length that Twilio recommends, although it accepts 1600 characters. Twilio bills
// one message per 153 characters, or per 67 if any character is outside GSM-7.
const smsMaxText = 320

// smsFullText is the length of a message whose news does not fit in smsMaxText. In GSM-7, both are three segments.
const smsFullText = 3 * 153

// smsLimit is the length up to which a link, cancellations or notes may extend a message.
const smsLimit = 1600

func describe() contract.Description {
	return contract.Description{
		Vendor:     "sms",
		Name:       "SMS (Twilio)",
		Icon:       contract.Icon{Color: "#7d7a1c", Picture: "M7.500 3h9v18h-9zM11 18h2"},
		Category:   event.SMSNotifications,
		Reach:      contract.Reach{Kind: "sms", Name: "SMS", Address: event.AddressPhone, Setting: "to", Rank: 30, Weddings: 4, Resumes: true},
		Documented: "Everything, at twilio.com/docs: the Messages resource, error codes, webhooks and how they are signed.",
		Receives:   []string{event.TypeDeliveryStatus, event.TypeMessageReceived},
		Settings: []contract.Field{
			{Name: "account_sid", Label: "Account SID", Required: true, Example: "AC0123456789abcdef0123456789abcdef", Help: "shown on the home page of the Twilio Console"},
			{Name: "from", Label: "Sender", Example: "+15557122661", Help: "one of the account's phone numbers, a short code or a sender name; enter either this or a messaging service"},
			{Name: "messaging_service_sid", Label: "Messaging Service SID", Example: "MG0123456789abcdef0123456789abcdef", Help: "the messaging service that chooses the sender; enter either this or a sender"},
			{Name: "to", Label: "Recipient", Required: true, Example: "+33612345678", Help: "the phone number that receives the messages, starting with + and the country code"},
			rendering.LanguageField(),
			rendering.TimeZoneField(),
			rendering.PlannerField("signs each message; set it unless the sender is a name"),
			{Name: "stop_hint", Label: "STOP hint", Default: stopFirst, Seldom: true, Help: "which messages say how to opt out: first (codes and the first notice of a wedding), always or never"},
			{Name: "api_key_sid", Label: "API key SID", Example: "SK0123456789abcdef0123456789abcdef", Help: "set this and api_key_secret to authenticate with an API key instead of the auth token"},
			{Name: "webhook_url", Label: "Webhook address", Uncalled: true, Example: "https://weddings.example.com/api/webhooks/sms/ID", Help: "this integration's public webhook URL; without it, Twilio does not report delivery status"},
			{Name: "base_url", Label: "API address", Default: "https://api.twilio.com", Help: "change this only to use a test server"},
		},
		Secrets: []contract.Field{
			{Name: "auth_token", Label: "Auth token", Help: "the account's auth token; it authenticates requests and verifies webhooks, which are rejected without it"},
			{Name: "api_key_secret", Label: "API key secret", Help: "the secret that belongs to the API key SID"},
		},
		// Twilio queues messages that it cannot send immediately. Each message can cause three webhooks: sent,
		// delivered and a reply.
		Limits:  event.Limits{PerSecond: 10, Burst: 10, ParkLimit: event.Duration(48 * time.Hour), WebhooksPerHour: 3 * 10 * 3600},
		Samples: sample.Events(sample.NoticeTypes()...),
	}
}

// checkRecipient accepts a phone number with a country code.
func checkRecipient(to string) error {
	_, err := address.ParsePhone(to, "")
	return err
}

// connect validates the SIDs, the sender and the credentials.
func connect(f *settings.Form, _ *event.Integration) contract.Connection {
	c := &smsConn{
		builder:  rendering.NewBuilder(inGSM()[rendering.ReadLanguage(f).Code()], f.TimeZone("time_zone")),
		planner:  rendering.ReadPlanner(f),
		stopHint: f.OneOf("stop_hint", stopFirst, stopAlways, "never"),
		account:  f.Matching("account_sid", `^AC[0-9a-fA-F]{32}$`, "an Account SID (AC followed by 32 hexadecimal digits)"),
		service:  f.Matching("messaging_service_sid", `^MG[0-9a-fA-F]{32}$`, "a Messaging Service SID (MG followed by 32 hexadecimal digits)"),
		key:      f.Matching("api_key_sid", `^SK[0-9a-fA-F]{32}$`, "an API key SID (SK followed by 32 hexadecimal digits)"),
		to:       protocol.PhoneNumber(f.Checked("to", checkRecipient)),
		base:     strings.TrimSuffix(f.Address("base_url"), "/"),
		tokens:   f.Secret("auth_token", settings.CheckToken),
		secret:   settings.First(f.Secret("api_key_secret", settings.CheckToken)),
	}
	from := f.Checked("from", checkSender)
	c.from = cmp.Or(protocol.PhoneNumber(from), from)
	switch sender, service := from != "", c.service != ""; {
	case !sender && !service:
		f.Problem("settings.from", "is required, unless a messaging_service_sid is given")
	case sender && service:
		f.Problem("settings.from", "set either this or a messaging_service_sid, not both")
	}
	switch key, secret := c.key != "", f.Given("api_key_secret"); {
	case key && !secret:
		f.Problem("secrets.api_key_secret", "is required with an api_key_sid")
	case secret && !key:
		f.Problem("settings.api_key_sid", "is required with an api_key_secret")
	case !key && !f.Given("auth_token"):
		f.Problem("secrets.auth_token", "is required, unless an api_key_sid is given")
	}
	c.callback, c.overrides = readCallback(f)
	return c
}

// checkSender accepts a phone number, a short code or an alphanumeric sender ID
// (docs/glossary/what-alphanumeric-sender-id).
func checkSender(s string) error {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	const allowed = letters + "0123456789 +-_&"
	isCode := len(s) >= 3 && len(s) <= 8 && strings.Trim(s, "0123456789") == ""
	isName := len(s) <= 11 && strings.Trim(s, allowed) == "" && strings.ContainsAny(s, letters)
	if protocol.PhoneNumber(s) != "" || isCode || isName {
		return nil
	}
	return fmt.Errorf("%.80q is not a number such as +15557122661, a short code, or a name of up to 11 letters and digits", s)
}

// smsConn is Twilio bound to one integration.
type smsConn struct {
	builder *rendering.Builder
	protocol.Referrer
	planner   string
	stopHint  string
	account   string
	from      string // empty if the messaging service chooses the sender
	service   string
	to        string
	key       string // the API key SID; if empty, the auth token is used
	callback  string
	overrides string // the fragment of webhook_url, with its "#"
	base      string
	tokens    []event.Secret // auth tokens, the current one first
	secret    event.Secret   // the API key's secret
}

// Call addresses the message to the number that the mapping names, or else to the current "to" setting. Twilio
// has no idempotency key. The status callback URL carries a reference to the delivery.
func (c *smsConn) Call(d *event.Delivery, _ time.Time) (*event.Call, error) {
	var b smsBody
	if err := json.Unmarshal(d.Body, &b); err != nil || b.Text == "" {
		return nil, errors.New("the stored body has no text; it was not written by this adapter")
	}
	to := cmp.Or(protocol.PhoneNumber(d.Recipient), d.Recipient, c.to)
	form := url.Values{"To": {to}, "Body": {b.Text}}
	if c.service != "" {
		form.Set("MessagingServiceSid", c.service)
	} else {
		form.Set("From", c.from)
	}
	if c.callback != "" {
		form.Set("StatusCallback", c.callback+"?"+smsReference+"="+c.ReferenceOf(d)+c.overrides)
	}
	header := c.header()
	header.Set("Content-Type", "application/x-www-form-urlencoded")
	return &event.Call{Recipient: to, HTTP: &event.HTTPCall{
		Method: http.MethodPost, URL: c.resource() + "/Messages.json", Body: []byte(form.Encode()), Header: header,
	}}, nil
}

// smsReference is the query parameter of the status callback URL that carries the reference.
const smsReference = "delivery"

// Probe fetches the account's latest message, which even an API key restricted to messages can do.
func (c *smsConn) Probe(time.Time) (*event.Call, error) {
	return &event.Call{HTTP: &event.HTTPCall{Method: http.MethodGet, URL: c.resource() + "/Messages.json?PageSize=1", Header: c.header()}}, nil
}

func (c *smsConn) resource() string { return c.base + "/2010-04-01/Accounts/" + c.account }

func (c *smsConn) header() http.Header {
	user, password := c.account, settings.First(c.tokens)
	if c.key != "" {
		user, password = c.key, c.secret
	}
	return http.Header{"Authorization": {"Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password.Reveal()))}}
}

// Classify uses Twilio's error code, or the HTTP status if there is no code.
func (c *smsConn) Classify(_ *event.Delivery, a *event.Answer) contract.Verdict {
	if a.Err != nil || a.Status == 0 {
		return protocol.NoAnswer()
	}
	v := protocol.ByStatus(a)
	var answer struct {
		SID      string            `json:"sid"`
		Messages []json.RawMessage `json:"messages"` // in the response to a probe
		Code     int               `json:"code"`
		Message  string            `json:"message"`
	}
	err := json.Unmarshal(a.Body, &answer)
	recognized := err == nil && (answer.SID != "" || answer.Messages != nil)
	switch {
	case v.Kind == contract.KindDelivered && recognized:
		v.Detail = protocol.Detail(answer.SID)
	case v.Kind == contract.KindDelivered:
		v = contract.Verdict{Kind: contract.KindRetry, Reason: "unexpected_answer", Detail: c.redact(string(a.Body)), Fault: true}
	case err == nil && answer.Code != 0:
		v = smsVerdict(answer.Code, v)
		v.Detail = c.redact(answer.Message)
		if v.RetryAfter == 0 && v.Kind == contract.KindRetry {
			v.RetryAfter = protocol.RetryAfter(a)
		}
	case v.Detail == "":
		v.Detail = c.redact(string(a.Body))
	}
	return v
}

// ClassifyLater uses the error code of an undelivered or failed message.
func (c *smsConn) ClassifyLater(_ *event.Delivery, f *event.Failure) contract.Verdict {
	code, err := strconv.Atoi(f.Code)
	if err != nil {
		return contract.Verdict{Kind: contract.KindDead, Reason: "failed", Detail: f.Detail}
	}
	v := smsVerdict(code, contract.Verdict{Kind: contract.KindDead})
	v.Detail = c.redact(f.Detail)
	return v
}

// BlamesAccount reports whether a pause is certain to concern the account. That is unknown for an unlisted error code.
func (*smsConn) BlamesAccount(v contract.Verdict) bool {
	if code, err := strconv.Atoi(v.Reason); err == nil {
		v = smsVerdict(code, contract.Verdict{})
	}
	return v.Kind == contract.KindPause
}

// BlamesAddress reports whether a refusal says that the number is invalid, or cannot be reached from this sender.
func (*smsConn) BlamesAddress(v contract.Verdict) bool {
	return slices.Contains([]string{"21211", "21408", "21608", "21612", "21614", "30003", "30004", "30005", "30006"}, v.Reason)
}

func (c *smsConn) redact(text string) string {
	secrets := []string{c.secret.Reveal()}
	for _, t := range c.tokens {
		secrets = append(secrets, t.Reveal())
	}
	return protocol.Detail(text, secrets...)
}

// smsVerdict classifies Twilio's error codes (twilio.com/docs/api/errors). Unlisted codes keep the verdict for
// the HTTP status.
func smsVerdict(code int, byStatus contract.Verdict) contract.Verdict {
	v := contract.Verdict{Reason: strconv.Itoa(code)}
	switch code {
	case 20429, 14107, 21611, 30001, 30022: // rate limited, or the sender's queue is full
		v.Kind, v.Throttled = contract.KindRetry, true
	case 20500, 20503, 30017: // an outage at Twilio or a carrier
		v.Kind, v.Fault = contract.KindRetry, true
	case 30003, 30008: // the phone is off or unreachable, or the carrier gave no reason
		v.Kind, v.RetryAfter = contract.KindRetry, 15*time.Minute
	case 10001, 20003, 20005, 20008, 20404, 30002, 30037, 63038, // a problem with the account, its credentials or its daily limit
		21212, 21603, 21609, 21659, 21660, 21661, 21701, 21704, 21705: // a problem with the sender or the status callback URL
		v.Kind = contract.KindPause
	case 21610:
		v.Kind, v.Reason = contract.KindDead, event.ReasonOptedOut
	case 21408, 21606, 21612, 21703, 30032, 30034, // the sender cannot reach this country, but may reach others
		21211, 21602, 21604, 21608, 21614, 21617, 30004, 30005, 30006, 30007: // a problem with this number or this text
		v.Kind = contract.KindDead
	default:
		byStatus.Reason = v.Reason
		return byStatus
	}
	return v
}
