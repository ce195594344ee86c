// Package contract declares the interfaces that vendors implement, and holds the registry of vendors. Callers use the same
// names through package adapter, which also links the vendors.
package contract

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Adapter implements one vendor's protocol. It is stateless and safe for concurrent use.
type Adapter interface {
	// Describe returns the vendor's name, its settings and secrets, and the event types it supports.
	Describe() Description
	// Connect binds the adapter to one integration, without any network request. It returns a *SettingsError
	// that lists every missing or invalid setting and secret.
	Connect(in event.Integration, secrets event.Secrets) (Connection, error)
}

// Addresser is an Adapter that lets a mapping choose the recipient of a delivery.
type Addresser interface {
	// CheckRecipient returns an error if address is not a valid recipient for this vendor.
	CheckRecipient(address string) error
}

// Connection is an adapter bound to the settings of one integration. It is safe for concurrent use, and
// immutable except for a cached access token. It may also be a [Receiver], a [Handshaker], a [Prober],
// a [Reporter] or an [Exchanger].
type Connection interface {
	// Encode converts an event to the vendor's request body. It returns ErrUnsupported if the vendor does not
	// accept the event type, and an *EncodeError if a payload field is missing or invalid.
	Encode(ev *event.Event) (json.RawMessage, error)
	// Call builds the request for one attempt and signs it with the time now. An error is permanent: the
	// delivery is not retried.
	Call(d *event.Delivery, now time.Time) (*event.Call, error)
	// Classify decides from the vendor's response what happens to the delivery next.
	Classify(d *event.Delivery, a *event.Answer) Verdict
}

// ProfileKeeper is a Connection whose vendor stores client profiles, so that profiles can be synced to it.
type ProfileKeeper interface {
	// EncodeProfile converts a profile to the request body of an event.TypeClientProfile delivery. Equal
	// profiles produce equal bodies. It returns an *EncodeError if the vendor cannot accept the profile.
	EncodeProfile(p *event.Profile) (json.RawMessage, error)
}

// Reporter is a Connection whose vendor can accept a message and report later, in a delivery.status event,
// that it did not arrive.
type Reporter interface {
	// ClassifyLater is like Classify, for a failure that the vendor reported after accepting the message.
	ClassifyLater(d *event.Delivery, f *event.Failure) Verdict
}

// Multicaster is a Connection that sends each delivery to several recipients, unless the mapping names one.
type Multicaster interface {
	// Recipients returns the default recipients, in the format of Verdict.Left and event.Delivery.Recipient.
	Recipients() []string
}

// Warner is a Connection that can warn about settings that are valid but may not work as expected.
type Warner interface {
	Warnings() []Problem
}

// Receiver verifies and decodes the vendor's webhooks.
type Receiver interface {
	// Verify checks the signature over the raw bytes, in constant time, and fails closed with a
	// *VerifyError. It returns the sender's message ID, or "" if the protocol has none.
	Verify(r *Inbound, now time.Time) (id string, err error)
	// Decode reads a verified webhook. It fails with a *DecodeError and never panics.
	Decode(r *Inbound) (Reception, error)
	// ReplayWindow returns how long the caller must remember message IDs to detect duplicates.
	ReplayWindow() time.Duration
}

// HeaderReader is a Receiver that needs some headers to decode a webhook. A replay has no others, and takes the time from the
// webhook's arrival.
type HeaderReader interface {
	DecodedHeaders() []string
}

// Handshaker responds to the GET request with which a vendor verifies the webhook URL. An Adapter
// implements it if that request carries no credentials; it then responds for every integration ID, known or not.
type Handshaker interface {
	// Handshake returns the response body, or a *VerifyError.
	Handshake(query url.Values) (string, error)
}

// Prober builds a read-only request that tests the connection to the vendor.
type Prober interface {
	Probe(now time.Time) (*event.Call, error)
}

// Inbound is a webhook as it arrived.
type Inbound struct {
	Header http.Header
	Body   []byte // the raw bytes, except that Decode gets a form as a JSON object; do not retain or modify
	URL    string // the URL that the vendor requested, without the scheme: "example.com/api/webhooks/sms/1?x=y"
}

// Reception is a decoded webhook.
type Reception struct {
	Reply    []byte // the body of a 200 response, such as a challenge; if nil, the server sends its usual 202
	Messages []event.Message
	Signals  []Signal
	// Ignored says why a valid webhook has no messages, if its type is unknown. Values from the webhook are quoted.
	Ignored string
	// Unknown has the types and fields that were not read; see [event.UnknownName].
	Unknown []string
}

// AnyType in Description.Receives matches every event type.
const AnyType = "*"

// Description describes a vendor. It is shown to admins and drives forms, validation and tests.
type Description struct {
	Vendor     string         `json:"vendor"`             // the ID, such as "studiocloud"
	Name       string         `json:"name"`               // such as "Studio Cloud"
	Category   event.Category `json:"category"`           // empty if each integration sets its own
	Documented string         `json:"documented"`         // which parts of the protocol the vendor documents, and where
	Internal   bool           `json:"internal,omitempty"` // deliveries become events on a channel instead of going to an external system
	Sends      []string       `json:"sends"`              // event types that Encode accepts; nil means all
	Receives   []string       `json:"receives"`           // event types that Decode produces, or AnyType; nil means none
	Profiles   bool           `json:"profiles,omitempty"` // the vendor stores client profiles, and its connections are ProfileKeepers
	Reach      Reach          `json:"-"`                  // how the vendor reaches people; zero for a system
	Icon       Icon           `json:"-"`
	Settings   []Field        `json:"settings"`
	Secrets    []Field        `json:"secrets"`
	Limits     event.Limits   `json:"limits"`
	Samples    []event.Event  `json:"samples"` // one valid sample for each event type that it sends
}

// Field is one setting or secret to enter.
type Field struct {
	Name     string `json:"name"`
	Label    string `json:"label"` // the name that the vendor uses for it
	Help     string `json:"help"`
	Required bool   `json:"required"`
	Default  string `json:"default,omitempty"`
	Example  string `json:"example,omitempty"`
	Makeable bool   `json:"makeable,omitempty"` // NewSecret can generate this secret
	Lines    bool   `json:"lines,omitempty"`    // the value can have several lines
	Seldom   bool   `json:"seldom,omitempty"`   // rarely needed, so forms collapse it
	Uncalled bool   `json:"-"`                  // a URL that is passed to the vendor but never requested, so no secret is sent to it
}

// Kind is the action to take on a delivery after an attempt.
type Kind uint8

// The kinds of verdict.
const (
	KindRetry     Kind = iota // retry later; a failure that the delivery did not cause does not count as an attempt
	KindDelivered             // the vendor accepted the delivery
	KindPause                 // the vendor rejects every request: pause all deliveries and probe periodically
	KindDead                  // dead-letter the delivery
	KindInstead               // immediately send Verdict.Instead in place of the original body
)

func (k Kind) String() string {
	names := [...]string{KindRetry: "retry", KindDelivered: "delivered", KindPause: "pause", KindDead: "dead", KindInstead: "instead"}
	if int(k) < len(names) {
		return names[k]
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

// Verdict is the classification of a vendor's response.
type Verdict struct {
	Kind       Kind
	Reason     string          // the vendor's error code, or a reason from package event; empty when delivered
	Detail     string          // the vendor's error message, at most 1 KiB, with secrets redacted
	RetryAfter time.Duration   // the minimum delay before a retry; zero leaves it to the retry policy
	Growth     int             // the factor by which RetryAfter grows with each further attempt; zero means no growth
	Fault      bool            // the vendor is at fault, so the failure counts toward its circuit breaker
	Throttled  bool            // the vendor is rate limiting: send it no request at all until RetryAfter has passed
	Instead    json.RawMessage // the replacement body, for KindInstead; with KindRetry, it may restore the original
	Left       []string        // recipients that a delivered message did not reach; each gets a separate delivery
	// Kept reports whether a delivered profile created or updated the client at the vendor. It is empty if the
	// response does not say.
	Kept event.ProfileOutcome
}

// After returns the minimum delay after the given number of failed attempts, counting from 1. Zero leaves
// the delay to the retry policy.
func (v Verdict) After(failed int) time.Duration {
	wait := v.RetryAfter
	for i := 1; i < failed && v.Growth > 1 && wait < event.MaxRetryAfter; i++ {
		wait *= time.Duration(v.Growth)
	}
	return wait
}

// ErrUnsupported is returned by Encode for event types that the vendor does not accept.
var ErrUnsupported = errors.New("the vendor does not accept events of this type")

// ErrIgnored is the Err of a message that is left out of a batch. Its sender gets no error.
var ErrIgnored = errors.New("ignored")

// EncodeError reports a missing or invalid payload field.
type EncodeError struct{ Field, Reason string }

// ReasonMissing is the Reason of an EncodeError for a field that has no value.
const ReasonMissing = "is missing"

func (e *EncodeError) Error() string { return fmt.Sprintf("payload field %q: %s", e.Field, e.Reason) }

// VerifyError reports why a webhook failed verification. Code is one of the Code constants.
type VerifyError struct{ Code, Reason string }

func (e *VerifyError) Error() string { return e.Reason }

// The codes of VerifyError.
const (
	CodeSignatureMissing = "signature_missing"
	CodeSignatureInvalid = "signature_invalid"
	CodeTimestampInvalid = "timestamp_invalid"
	CodeTimestampOld     = "timestamp_outside_tolerance"
)

// DecodeError reports which part of a verified webhook could not be decoded.
type DecodeError struct{ Field, Reason string }

func (e *DecodeError) Error() string {
	if e.Field == "" {
		return e.Reason
	}
	return fmt.Sprintf("field %q: %s", e.Field, e.Reason)
}

// SettingsError lists every problem with an integration's settings and secrets.
type SettingsError struct {
	Vendor   string
	Problems []Problem
}

// Problem describes one invalid field.
type Problem struct {
	Field  string `json:"field"` // "settings.url", "secrets.signing"
	Reason string `json:"reason"`
}

func (e *SettingsError) Error() string {
	all := collect.Map(e.Problems, func(p Problem) string { return " " + p.Field + ": " + p.Reason })
	return e.Vendor + ":" + strings.Join(all, ";")
}

// Digester is a Connection that can combine several events into one message.
type Digester interface {
	// EncodeDigest is like Encode, for several events ordered oldest first.
	EncodeDigest(events []*event.Event) (json.RawMessage, error)
}

// Keyholder is a Connection whose webhook secret can also verify vendor-neutral channel events, which carry
// their signature in the body.
type Keyholder interface {
	// SignedBy reports, in constant time, whether mac is the HMAC-SHA256 of the concatenated parts under any
	// active webhook secret. It returns false if there is no secret.
	SignedBy(mac []byte, parts ...[]byte) bool
}

// ListReceiver is a Receiver whose webhooks may also be JSON arrays.
type ListReceiver interface {
	Receiver
	// ReceivesLists only marks the type.
	ReceivesLists()
}
