package email

import (
	"bytes"
	"cmp"
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/subtle"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

var (
	_ contract.RawReceiver = (*emailConn)(nil)
	_ contract.Reporter    = (*emailConn)(nil)
)

// Mail providers retry for hours or days, and do not say whether they sign a retry again. A signature is therefore
// accepted for nearly as long as duplicates are detected.
const (
	emailSignatureAge = 7 * 24 * time.Hour
	emailReplayWindow = 8 * 24 * time.Hour
)

// The headers of SendGrid's signed event webhook.
const (
	sendGridSignature = "X-Twilio-Email-Event-Webhook-Signature"
	sendGridTimestamp = "X-Twilio-Email-Event-Webhook-Timestamp"
)

// mailHooks holds what verifies the webhooks about an integration's mail.
type mailHooks struct {
	passwords, mailgun, sendGrid []event.Secret
	receiver                     string // the authserv-id of the server that receives replies
}

func readMailHooks(f *settings.Form) mailHooks {
	return mailHooks{
		passwords: f.Secret("webhook_password", settings.CheckToken),
		mailgun:   f.Secret("mailgun_signing_key", settings.CheckToken),
		sendGrid:  f.Secret("sendgrid_verification_key", checkSendGridKey),
		receiver:  f.Matching("inbound_server", `^[A-Za-z0-9._-]{1,253}$`, "a host name"),
	}
}

func checkSendGridKey(s string) string {
	if sendGridKey(s) == nil {
		return "is not an ECDSA public key in base64; copy it from the settings of SendGrid's signed event webhook"
	}
	return ""
}

func sendGridKey(s string) *ecdsa.PublicKey {
	der, err := base64.StdEncoding.DecodeString(s)
	if err != nil {
		return nil
	}
	parsed, _ := x509.ParsePKIXPublicKey(der) // nil after an error
	key, _ := parsed.(*ecdsa.PublicKey)
	return key
}

// ReceivesRaw implements RawReceiver.
func (c *emailConn) ReceivesRaw() {}

// ReplayWindow is long because basic authentication has no timestamp.
func (c *emailConn) ReplayWindow() time.Duration { return emailReplayWindow }

// Verify accepts basic authentication with any user name, SendGrid's signature or Mailgun's. It returns no ID, because
// each message has its own.
func (c *emailConn) Verify(r *contract.Inbound, now time.Time) (string, error) {
	if _, password, given := (&http.Request{Header: r.Header}).BasicAuth(); given {
		return "", c.hooks.verifyPassword(password)
	}
	if r.Header.Get(sendGridSignature) != "" {
		return "", c.hooks.verifySendGrid(r, now)
	}
	return "", c.hooks.verifyMailgun(r.Body, now)
}

func (h *mailHooks) verifyPassword(password string) error {
	given := sha256.Sum256([]byte(password))
	for _, secret := range h.passwords {
		if want := sha256.Sum256([]byte(secret.Reveal())); subtle.ConstantTimeCompare(given[:], want[:]) == 1 {
			return nil
		}
	}
	return &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "the password is not this integration's webhook_password"}
}

// verifySendGrid checks the ECDSA signature of the timestamp followed by the body.
func (h *mailHooks) verifySendGrid(r *contract.Inbound, now time.Time) error {
	stamp := r.Header.Get(sendGridTimestamp)
	if err := checkMailStamp(stamp, now); err != nil {
		return err
	}
	signature, _ := base64.StdEncoding.DecodeString(r.Header.Get(sendGridSignature)) // what is left does not verify
	sum := sha256.Sum256(slices.Concat([]byte(stamp), r.Body))
	for _, secret := range h.sendGrid {
		if key := sendGridKey(secret.Reveal()); key != nil && ecdsa.VerifyASN1(key, sum[:], signature) {
			return nil
		}
	}
	return &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: sendGridSignature + " does not match the body and this integration's sendgrid_verification_key"}
}

// verifyMailgun checks the hex HMAC-SHA256 of the timestamp followed by the token. It does not cover the event.
func (h *mailHooks) verifyMailgun(body []byte, now time.Time) error {
	var hook struct {
		Signature struct {
			Timestamp        payload.LooseText
			Token, Signature string
		}
	}
	s := &hook.Signature
	if json.Unmarshal(body, &hook) != nil || s.Signature == "" {
		return &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: "basic authentication, SendGrid's signature or Mailgun's signature is required"}
	}
	if err := checkMailStamp(string(s.Timestamp), now); err != nil {
		return err
	}
	if protocol.SignedBy(h.mailgun, sha256.New, protocol.ReadSignatures([]string{s.Signature}, "", hex.DecodeString), []byte(s.Timestamp), []byte(s.Token)) == nil {
		return &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "the signature does not match this integration's mailgun_signing_key"}
	}
	return nil
}

func checkMailStamp(stamp string, now time.Time) error {
	seconds, err := strconv.ParseInt(stamp, 10, 64)
	switch {
	case err != nil:
		return &contract.VerifyError{Code: contract.CodeTimestampInvalid, Reason: "the signature's timestamp is not a whole number of seconds"}
	case seconds < now.Add(-emailSignatureAge).Unix() || seconds > now.Add(protocol.SignatureTolerance).Unix():
		return &contract.VerifyError{Code: contract.CodeTimestampOld, Reason: "the signature's timestamp is in the future or more than seven days old"}
	}
	return nil
}

// Decode reads a provider's events or a mail that has come back. It leaves out everything that is not about a mail from
// wedsync. It sets a reply because Mailgun and Postmark require status 200.
func (c *emailConn) Decode(r *contract.Inbound) (contract.Reception, error) {
	in := &mailReception{conn: c, Reply: []byte{}}
	_, _, byPassword := (&http.Request{Header: r.Header}).BasicAuth()
	var err error
	switch text := bytes.TrimSpace(r.Body); {
	case bytes.HasPrefix(text, []byte("[")) && (byPassword || r.Header.Get(sendGridSignature) != ""):
		err = in.sendGrid(text)
	case !byPassword: // a copy of Mailgun's signature must not vouch for anything else
		err = in.mailgun(text)
	case bytes.HasPrefix(text, []byte("{")):
		err = in.object(text)
	default:
		err = in.posted(r.Header.Get("Content-Type"), r.Body)
	}
	if err != nil {
		return contract.Reception{}, err
	}
	return in.Reception, nil
}

// ClassifyLater never retries, because only permanent failures are reported.
func (c *emailConn) ClassifyLater(_ *event.Delivery, f *event.Failure) contract.Verdict {
	return contract.Verdict{Kind: contract.KindDead, Reason: cmp.Or(f.Code, reasonRejected), Detail: f.Detail}
}

// reasonRejected is the reason of a mail that has failed although its address may work, such as one refused as spam.
const reasonRejected = "rejected"

// The names under which a mail carries its reference.
const (
	referenceHeader   = "X-Wedsync-Reference"
	referenceVariable = "wedsync"
	postmarkValueSize = 80 // the longest value of a metadata field
)

// referenceHeaders returns the headers that make each provider return a reference to the delivery in its reports. The
// reference is followed by "@" and the integration, and its signature covers the recipient.
func (c *emailConn) referenceHeaders(d *event.Delivery) map[string]string {
	if c.Keys == nil {
		return nil
	}
	addressed := *d
	if a, err := readAddress(d.Recipient); err == nil {
		addressed.Integration = addressedTo(d.Integration, a.Address)
	}
	reference := c.ReferenceOf(&addressed) + "@" + d.Integration
	variables := fmt.Sprintf("{%q:%q}", referenceVariable, reference)
	headers := map[string]string{referenceHeader: reference}
	if len(c.hooks.mailgun) > 0 {
		headers["X-Mailgun-Variables"] = variables
	}
	if len(c.hooks.sendGrid) > 0 {
		headers["X-SMTPAPI"] = `{"unique_args":` + variables + "}"
	}
	for i := 0; len(c.hooks.passwords) > 0 && i*postmarkValueSize < len(reference); i++ {
		headers["X-PM-Metadata-"+referenceVariable+strconv.Itoa(i)] = reference[i*postmarkValueSize : min((i+1)*postmarkValueSize, len(reference))]
	}
	return headers
}

func addressedTo(integration, address string) string {
	return integration + "/" + strings.ToLower(address)
}

// ProveReference reports whether the reference in a report about a mail has a valid signature. Anybody can send a
// delivery report, so nothing less will do. addressed is true if the delivery named ref.Recipient, and false if it
// went to the integration's default recipients.
func (c *emailConn) ProveReference(ref *contract.Reference) (unmapped, addressed, ok bool) {
	if unmapped, ok = c.Signed(addressedTo(ref.Integration, ref.Recipient), ref); ok {
		return unmapped, true, true
	}
	unmapped, ok = c.Signed(ref.Integration, ref)
	return unmapped, false, ok
}

// mailReception collects what a webhook says about mail.
type mailReception struct {
	contract.Reception
	conn *emailConn
}

// ignore leaves a trace in the integration's health. The text gives the reason and the remedy, and nothing from the mail.
func (in *mailReception) ignore(text string) {
	if !slices.ContainsFunc(in.Signals, func(s contract.Signal) bool { return s.Kind == contract.SignalIgnored && s.Text == text }) {
		in.Signals = append(in.Signals, contract.Signal{Kind: contract.SignalIgnored, Text: text})
	}
}

// mailReport is what happened to a mail at one recipient.
type mailReport struct {
	reference, recipient, detail string
	// outcome is event.ReasonBounced, event.ReasonComplained, reasonRejected, outcomeDelivered, or "" for anything that is not final.
	outcome string
	claimed bool // only the mail's sender says that it went to recipient
}

const outcomeDelivered = string(event.ReceiptDelivered)

func (r *mailReport) readReference() (ref contract.Reference, ok bool) {
	text, integration, _ := strings.Cut(strings.Join(strings.Fields(r.reference), ""), "@")
	ref, ok = protocol.ReadReference(text)
	ref.Integration, ref.Recipient = integration, r.recipient
	return ref, ok && event.CheckID(integration) == nil
}

// add adds a report. Its ID does not depend on its source, so a bounce that arrives in two ways counts once.
func (in *mailReception) add(r mailReport) {
	ref, ok := r.readReference()
	if !ok || r.outcome == "" || r.recipient == "" {
		return
	}
	text, _, _ := strings.Cut(strings.Join(strings.Fields(r.reference), ""), "@")
	id := text + ":" + strings.ToLower(r.recipient) + ":" + r.outcome
	p := protocol.StatusPayload{Vendor: "email", Status: outcomeDelivered, MessageID: ref.DeliveryID, Recipient: r.recipient, Integration: ref.Integration}
	switch r.outcome {
	case event.ReasonComplained:
		if _, _, proven := in.conn.ProveReference(&ref); proven {
			in.Signals = append(in.Signals, contract.Signal{ID: id, Kind: contract.SignalComplaint, Address: r.recipient, Reference: ref, Unverified: r.claimed})
		}
		return
	case event.ReasonBounced, reasonRejected:
		p.Status, p.Reason, p.Errors = string(event.ReceiptFailed), r.outcome, []protocol.StatusError{{Code: 550, Detail: protocol.Detail(r.detail)}}
	}
	p.Refer(text)
	in.Messages = append(in.Messages, event.Message{ID: id, Type: event.TypeDeliveryStatus, Payload: payload.MustJSON(p)})
}
