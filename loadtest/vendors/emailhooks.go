package vendors

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/mail"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

var _ Sender = (*Email)(nil)

// emailServer is the name under which the simulator authenticates the mail that it receives.
const emailServer = "mail.sim.test"

// mailKeys holds the credentials of the providers' webhooks.
type mailKeys struct {
	password, mailgun string
	sendGrid          *ecdsa.PrivateKey
	sendGridPublic    string
}

// newMailKeys returns the same keys in every process, like the other simulators' secrets.
func newMailKeys() mailKeys {
	seed := sha256.Sum256([]byte(secret("email", "sendgrid")))
	key := must.Get(ecdsa.ParseRawPrivateKey(elliptic.P256(), seed[:])) // the seed is a valid key
	public := base64.StdEncoding.EncodeToString(must.Get(x509.MarshalPKIXPublicKey(&key.PublicKey)))
	return mailKeys{secret("email", "webhook_password"), secret("email", "mailgun_signing_key"), key, public}
}

// Webhooks returns a realistic webhook of each type that the vendor sends.
func (v *Email) Webhooks() []Webhook {
	return []Webhook{{Type: "sendgrid", Data: map[string]any{
		"event": "bounce", "type": "bounce", "email": "amelie@couple.test", "status": "5.1.1", "reason": unknownUser,
		"wedsync": "dlv_0123456789abcdef0123456789abcdef@sim-email",
	}}}
}

// Send posts a provider's webhook. For the types "sendgrid", "mailgun", "postmark" and "ses", w.Data is the provider's
// event; see [MailReport]. For the type "sns", it is the whole message, and for "mail", w.Data["raw"] is a mail.
func (v *Email) Send(ctx context.Context, to string, w Webhook) ([]Sent, error) {
	w.ID = cmp.Or(w.ID, uuid.New().String())
	body, err := v.hookBody(w)
	if err != nil {
		return nil, fmt.Errorf("email: encode the webhook: %w", err)
	}
	header := http.Header{}
	if w.Type == "ses" || w.Type == "sns" { // SNS sends the password only after a challenge
		header = http.Header{"Content-Type": {"text/plain; charset=UTF-8"}, "X-Amz-Sns-Message-Type": {fmt.Sprint(cmp.Or(w.Data["Type"], "Notification"))}}
		if first, err := v.request(ctx, http.MethodPost, to, header.Clone(), body); err != nil || !strings.HasPrefix(first.Header.Get("WWW-Authenticate"), "Basic ") {
			return []Sent{first}, err
		}
	}
	return v.sendSigned(ctx, to, w.ID, body, func(at time.Time, wrong string) http.Header {
		h := header.Clone()
		switch w.Type {
		case "mailgun": // the signature is in the body
		case "sendgrid":
			stamp := strconv.FormatInt(at.Unix(), 10)
			sum := sha256.Sum256(slices.Concat([]byte(stamp+wrong), body))
			signature, _ := ecdsa.SignASN1(rand.Reader, v.keys.sendGrid, sum[:]) // it cannot fail with a valid key
			h.Set("X-Twilio-Email-Event-Webhook-Timestamp", stamp)
			h.Set("X-Twilio-Email-Event-Webhook-Signature", base64.StdEncoding.EncodeToString(signature))
		case "mail":
			h.Set("Content-Type", "message/rfc822")
			fallthrough
		default:
			(&http.Request{Header: h}).SetBasicAuth("wedsync", v.keys.password+wrong)
		}
		return h
	})
}

func (v *Email) hookBody(w Webhook) ([]byte, error) {
	switch w.Type {
	case "sendgrid":
		e := map[string]any{"sg_event_id": w.ID, "timestamp": v.cfg.Now().Unix()}
		maps.Copy(e, w.Data)
		return json.Marshal([]any{e})
	case "mailgun":
		key, fault := v.keys.mailgun, v.faults.webhooks()
		if fault.WrongSignature {
			key += "x"
		}
		stamp := strconv.FormatInt(v.cfg.Now().Add(-time.Duration(fault.Age)).Unix(), 10)
		return json.Marshal(map[string]any{
			"signature": map[string]string{"timestamp": stamp, "token": w.ID, "signature": hexMAC(key, stamp+w.ID)}, "event-data": w.Data,
		})
	case "postmark", "sns":
		return json.Marshal(w.Data)
	case "ses":
		message, err := json.Marshal(w.Data)
		if err != nil {
			return nil, err
		}
		return json.Marshal(map[string]string{
			"Type": "Notification", "MessageId": w.ID, "TopicArn": "arn:aws:sns:eu-west-1:123456789012:mail", "Message": string(message),
		})
	case "mail":
		if raw, ok := w.Data["raw"].(string); ok {
			return []byte(raw), nil
		}
		return nil, errors.New("raw must be a string")
	}
	return nil, fmt.Errorf("the type %q is not one of sendgrid, mailgun, postmark, ses, sns, mail", w.Type)
}

// MailOutcome is what a provider reports about a mail.
type MailOutcome int

// The outcomes of a mail.
const (
	MailBounced MailOutcome = iota
	MailDelayed
	MailDelivered
	MailComplained // a delivery report cannot say this
)

const unknownUser = "550 5.1.1 The account does not exist"

// MailReport returns the webhook in which a provider reports on a received mail. provider is "sendgrid", "mailgun",
// "postmark", "ses", or "mail" for a delivery report (RFC 3464). Each returns only what the real provider takes from
// the mail's header.
func MailReport(provider string, r Receipt, recipient string, outcome MailOutcome) Webhook {
	pick := func(all ...string) string { return all[outcome] }
	var data map[string]any
	switch provider {
	case "sendgrid":
		var api struct {
			Args map[string]any `json:"unique_args"`
		}
		_ = json.Unmarshal([]byte(r.Header.Get("X-SMTPAPI")), &api) // the header is optional
		data = map[string]any{"event": pick("bounce", "deferred", "delivered", "spamreport"), "email": recipient, "reason": pick(unknownUser, "", "", "")}
		maps.Copy(data, api.Args)
	case "mailgun":
		data = map[string]any{
			"event": pick("failed", "failed", "delivered", "complained"), "severity": pick("permanent", "temporary", "", ""), "reason": pick("bounce", "generic", "", ""),
			"recipient": recipient, "user-variables": json.RawMessage(cmp.Or(r.Header.Get("X-Mailgun-Variables"), "[]")),
			"delivery-status": map[string]any{"message": pick(unknownUser, "452 4.2.2 Mailbox full", "OK", "")},
		}
	case "postmark":
		data = postmarkReport(r, recipient, pick("Bounce", "Bounce", "Delivery", "SpamComplaint"), pick("HardBounce", "Transient", "", "SpamComplaint"))
	case "ses":
		data = sesReport(r, recipient, outcome)
	default:
		data = map[string]any{"raw": deliveryReport(r, recipient, pick("failed", "delayed", "delivered", "relayed"), pick("5.1.1", "4.2.2", "2.0.0", "2.0.0"))}
	}
	return Webhook{Type: provider, Data: data}
}

func postmarkReport(r Receipt, recipient, record, kind string) map[string]any {
	metadata := map[string]string{}
	for name := range r.Header {
		if key, ok := strings.CutPrefix(name, "X-Pm-Metadata-"); ok && len(key) <= 20 && len(r.Header.Get(name)) <= 80 {
			metadata[key] = r.Header.Get(name)
		}
	}
	if kind == "" {
		return map[string]any{"RecordType": record, "MessageID": uuid.New().String(), "Recipient": recipient, "Metadata": metadata}
	}
	return map[string]any{"RecordType": record, "Type": kind, "MessageID": uuid.New().String(), "Email": recipient, "Details": unknownUser, "Metadata": metadata}
}

func sesReport(r Receipt, recipient string, outcome MailOutcome) map[string]any {
	var headers []map[string]string
	for name := range r.Header {
		headers = append(headers, map[string]string{"name": name, "value": r.Header.Get(name)})
	}
	data := map[string]any{"mail": map[string]any{"messageId": uuid.New().String(), "headers": headers}}
	who := []map[string]string{{"emailAddress": recipient, "diagnosticCode": "smtp; " + unknownUser}}
	switch outcome {
	case MailBounced:
		data["notificationType"], data["bounce"] = "Bounce", map[string]any{"bounceType": "Permanent", "bouncedRecipients": who}
	case MailDelayed:
		data["notificationType"], data["bounce"] = "Bounce", map[string]any{"bounceType": "Transient", "bouncedRecipients": who}
	case MailDelivered:
		data["notificationType"], data["delivery"] = "Delivery", map[string]any{"recipients": []string{recipient}}
	case MailComplained:
		data["notificationType"], data["complaint"] = "Complaint", map[string]any{"complainedRecipients": who}
	}
	return data
}

func deliveryReport(r Receipt, recipient, action, status string) string {
	header, _, _ := bytes.Cut(r.Body, []byte("\r\n\r\n"))
	return strings.Join([]string{
		"From: MAILER-DAEMON@" + emailServer, "To: " + emailFrom, "Subject: Delivery Status Notification", "MIME-Version: 1.0",
		`Content-Type: multipart/report; report-type=delivery-status; boundary="report"`, "",
		"--report", "Content-Type: text/plain", "", "This is a report about your mail.",
		"--report", "Content-Type: message/delivery-status", "", "Reporting-MTA: dns; " + emailServer, "",
		"Final-Recipient: rfc822; " + recipient, "Action: " + action, "Status: " + status, "",
		"--report", "Content-Type: text/rfc822-headers", "", string(header), "", "--report--", "",
	}, "\r\n")
}

// CalendarReply returns the webhook with an attendee's answer to an invitation, such as ACCEPTED or DECLINED. The
// receiving server has found that the mail passes DMARC.
func CalendarReply(i Invitation, attendee, status string, at time.Time) Webhook {
	_, domain, _ := strings.Cut(attendee, "@")
	return Webhook{Type: "mail", Data: map[string]any{"raw": strings.Join([]string{
		"Authentication-Results: " + emailServer + "; dmarc=pass (p=none) header.from=" + domain,
		"From: " + (&mail.Address{Address: attendee}).String(), "To: " + emailFrom, "Message-ID: <" + uuid.New().String() + "@" + domain + ">",
		"MIME-Version: 1.0", "Content-Type: text/calendar; method=REPLY; charset=UTF-8", "",
		"BEGIN:VCALENDAR", "VERSION:2.0", "METHOD:REPLY", "BEGIN:VEVENT", "UID:" + i.UID, "SEQUENCE:" + strconv.Itoa(i.Sequence),
		"DTSTAMP:" + at.UTC().Format("20060102T150405Z"), "ATTENDEE;PARTSTAT=" + status + ":mailto:" + attendee, "END:VEVENT", "END:VCALENDAR", "",
	}, "\r\n")}}
}

// failLater reports a mail as bounced at each recipient. provider is as in [MailReport], and defaults to "mail".
func (v *Email) failLater(ctx context.Context, to string, r Receipt, provider string) (err error) {
	for _, recipient := range r.Header["Delivered-To"] {
		_, failed := v.Send(ctx, to, MailReport(cmp.Or(provider, "mail"), r, recipient, MailBounced))
		err = errors.Join(err, failed)
	}
	return err
}
