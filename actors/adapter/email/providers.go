package email

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

func decodeProvider(name string, body []byte, into any) error {
	if err := json.Unmarshal(body, into); err != nil {
		return &contract.DecodeError{Reason: "the body is not a webhook from " + name + ": " + payload.JSONReason(err)}
	}
	return nil
}

// hardBounce returns the outcome of what a provider calls a hard bounce.
func hardBounce(reason string) string {
	if protocol.BusyMailbox.MatchString(reason) {
		return reasonRejected
	}
	return event.ReasonBounced
}

// object reads a JSON object from any provider.
func (in *mailReception) object(body []byte) error {
	var fields struct {
		Event                          json.RawMessage `json:"event-data"`
		RecordType, RawEmail, TopicArn string
		NotificationType, EventType    string
	}
	switch err := decodeProvider("a mail provider", body, &fields); {
	case err != nil: // a large mail from Postmark has lost its middle
		_, rest, _ := bytes.Cut(body, []byte(`"RawEmail":`))
		if json.NewDecoder(bytes.NewReader(rest)).Decode(&fields.RawEmail) != nil {
			return err
		}
		return in.mail([]byte(fields.RawEmail), providerPostmark, nil)
	case fields.Event != nil:
		return in.mailgun(body)
	case fields.TopicArn != "":
		return in.sns(body)
	case fields.NotificationType != "" || fields.EventType != "": // SNS with raw delivery
		return in.ses(body)
	case fields.RawEmail != "":
		return in.mail([]byte(fields.RawEmail), providerPostmark, nil)
	case fields.RecordType != "":
		return in.postmark(body)
	}
	return &contract.DecodeError{Reason: "the body has none of the fields event-data, TopicArn, RecordType and RawEmail; for Postmark's inbound mail, include the raw content"}
}

// sendGrid reads a batch of the event webhook (twilio.com/docs/sendgrid/for-developers/tracking-events/event).
func (in *mailReception) sendGrid(body []byte) error {
	var batch []json.RawMessage
	if err := decodeProvider("SendGrid", body, &batch); err != nil {
		return err
	}
	for _, raw := range batch {
		var e struct {
			Event, Type, Email, Reason, Wedsync string
			MessageID                           string `json:"sg_message_id"`
			EventID                             string `json:"sg_event_id"`
		}
		if json.Unmarshal(raw, &e) != nil {
			continue // other senders' arguments may have the same names
		}
		r := mailReport{reference: e.Wedsync, recipient: e.Email, detail: e.Reason}
		bounced := e.Event == "bounce" && cmp.Or(e.Type, "bounce") == "bounce"
		badAddress := e.Reason == "Bounced Address" || e.Reason == "Invalid"
		switch {
		case e.Event == "delivered":
			r.outcome = outcomeDelivered
		case e.Event == "spamreport":
			r.outcome = event.ReasonComplained
		case bounced, e.Event == "dropped" && badAddress:
			r.outcome = hardBounce(r.detail)
		case e.Event == "bounce", e.Event == "dropped":
			r.outcome = reasonRejected
		}
		// A bounce that comes after the server has accepted the mail has neither its ID nor its arguments.
		switch late := e.Event == "bounce" && e.MessageID == ""; {
		case e.Wedsync != "" || r.outcome == "":
		case late && r.outcome == event.ReasonBounced:
			in.Signals = append(in.Signals, contract.Signal{ID: e.EventID, Kind: contract.SignalBounce, Address: e.Email})
		case late:
			in.ignore("SendGrid has reported a late failure without saying of which mail; find the address in its list of blocks")
		case len(in.conn.hooks.sendGrid) == 0:
			in.ignore("SendGrid's events have no reference to the mail; set the secret sendgrid_verification_key, so that mails carry one")
		}
		in.add(r)
	}
	return nil
}

// mailgun reads one event (documentation.mailgun.com/docs/mailgun/user-manual/events).
func (in *mailReception) mailgun(body []byte) error {
	var hook struct {
		Data *struct {
			Event, Severity, Reason, Recipient string
			Variables                          json.RawMessage                       `json:"user-variables"` // an empty one may be a list
			Status                             struct{ Message, Description string } `json:"delivery-status"`
		} `json:"event-data"`
	}
	if err := decodeProvider("Mailgun", body, &hook); err != nil {
		return err
	}
	e := hook.Data
	if e == nil {
		return &contract.DecodeError{Field: "event-data", Reason: "is missing"}
	}
	var variables struct{ Wedsync string }
	_ = json.Unmarshal(e.Variables, &variables) // then the mail is not ours
	r := mailReport{reference: variables.Wedsync, recipient: e.Recipient, detail: cmp.Or(e.Status.Message, e.Status.Description, e.Reason)}
	switch failed := e.Event == "failed" && e.Severity == "permanent"; {
	case e.Event == "delivered":
		r.outcome = outcomeDelivered
	case e.Event == "complained":
		r.outcome = event.ReasonComplained
	case failed && (e.Reason == "bounce" || e.Reason == "suppress-bounce"):
		r.outcome = hardBounce(r.detail)
	case failed:
		r.outcome = failure(r.detail)
	}
	if r.reference == "" && r.outcome != "" && len(in.conn.hooks.mailgun) == 0 {
		in.ignore("Mailgun's events have no reference to the mail; set the secret mailgun_signing_key, so that mails carry one")
	}
	in.add(r)
	return nil
}

// postmark reads one record (postmarkapp.com/developer/webhooks/bounce-webhook).
func (in *mailReception) postmark(body []byte) error {
	var e struct {
		RecordType, Type, Email, Recipient, Details, Description string
		Metadata                                                 map[string]json.RawMessage
	}
	if err := decodeProvider("Postmark", body, &e); err != nil {
		return err
	}
	r := mailReport{recipient: cmp.Or(e.Email, e.Recipient), detail: cmp.Or(e.Details, e.Description)}
	parts := map[string]string{}
	for name, value := range e.Metadata { // the names come from headers, whose case may have changed
		parts[strings.ToLower(name)], _ = payload.Scalar(value)
	}
	for i := 0; parts[referenceVariable+strconv.Itoa(i)] != ""; i++ {
		r.reference += parts[referenceVariable+strconv.Itoa(i)]
	}
	switch cmp.Or(e.Type, e.RecordType) {
	case "Delivery":
		r.outcome = outcomeDelivered
	case "SpamComplaint":
		r.outcome = event.ReasonComplained
	case "HardBounce", "BadEmailAddress":
		r.outcome = hardBounce(r.detail)
	case "SoftBounce", "DnsError": // Postmark has stopped trying; a delay is "Transient"
		r.outcome = failure(r.detail)
	case "Blocked", "DMARCPolicy", "ManuallyDeactivated", "SMTPApiError", "SpamNotification", "VirusNotification":
		r.outcome = reasonRejected
	}
	in.add(r)
	return nil
}

// snsEndpoint matches the URLs that confirm a subscription. No other URL from a webhook about mail is requested.
var snsEndpoint = regexp.MustCompile(`^https://sns\.[a-z]{2}(-[a-z]+)+-[0-9]+\.amazonaws\.com(\.cn)?/\?Action=ConfirmSubscription&[[:graph:]]+$`)

// sns reads a message from Amazon SNS (docs.aws.amazon.com/sns/latest/dg/sns-message-and-json-formats.html).
func (in *mailReception) sns(body []byte) error {
	var m struct{ Type, MessageID, Message, SubscribeURL string }
	switch err := decodeProvider("Amazon SNS", body, &m); {
	case err != nil:
		return err
	case m.Type == "SubscriptionConfirmation" && !snsEndpoint.MatchString(m.SubscribeURL):
		return &contract.DecodeError{Field: "SubscribeURL", Reason: "is not a URL of Amazon SNS that confirms a subscription"}
	case m.Type == "SubscriptionConfirmation":
		call := &event.Call{HTTP: &event.HTTPCall{Method: http.MethodGet, URL: m.SubscribeURL, Header: http.Header{}}}
		in.Signals = append(in.Signals, contract.Signal{ID: m.MessageID, Kind: contract.SignalCall, Call: call})
	case m.Type == "Notification" && strings.HasPrefix(m.Message, "{"): // SES also sends a greeting in plain text
		return in.ses([]byte(m.Message))
	}
	return nil
}

type sesRecipient struct{ EmailAddress, Action, Status, DiagnosticCode string }

// outcome returns the outcome of a bounce. SES has stopped trying when it reports a transient one, but it also reports
// out-of-office replies in that way, without an action or a status.
func (r *sesRecipient) outcome(kind, subtype string) string {
	switch {
	case kind == "Permanent":
		return hardBounce(r.DiagnosticCode)
	case strings.EqualFold(r.Action, "failed"), r.Action == "" && strings.HasPrefix(r.Status, "5."),
		r.Action == "" && slices.Contains([]string{"MailboxFull", "MessageTooLarge", "ContentRejected", "AttachmentRejected"}, subtype):
		return failure(r.Status + " " + r.DiagnosticCode)
	}
	return ""
}

// ses reads a notification (docs.aws.amazon.com/ses/latest/dg/notification-contents.html).
func (in *mailReception) ses(message []byte) error {
	var n struct {
		Mail struct {
			Headers []struct{ Name, Value string }
		}
		Bounce struct {
			BounceType, BounceSubType string
			BouncedRecipients         []sesRecipient
		}
		Complaint struct {
			ComplaintFeedbackType string
			ComplainedRecipients  []sesRecipient
		}
		Delivery struct{ Recipients []string }
		Content  string // a mail that SES has received
	}
	if err := decodeProvider("Amazon SES", message, &n); err != nil {
		return err
	}
	if n.Content != "" {
		raw, err := base64.StdEncoding.DecodeString(n.Content)
		if err != nil {
			raw = []byte(n.Content)
		}
		return in.mail(raw, providerSES, nil)
	}
	if len(n.Mail.Headers) == 0 && len(n.Bounce.BouncedRecipients)+len(n.Complaint.ComplainedRecipients)+len(n.Delivery.Recipients) > 0 {
		in.ignore("a notification from Amazon SES has no headers; include the original email headers in the identity's feedback notifications")
	}
	var reference string
	for _, h := range n.Mail.Headers {
		if strings.EqualFold(h.Name, referenceHeader) {
			reference = h.Value
		}
	}
	for _, to := range n.Delivery.Recipients {
		in.add(mailReport{reference: reference, recipient: to, outcome: outcomeDelivered})
	}
	for _, to := range n.Bounce.BouncedRecipients {
		outcome := to.outcome(n.Bounce.BounceType, n.Bounce.BounceSubType)
		in.add(mailReport{reference: reference, recipient: to.EmailAddress, outcome: outcome, detail: cmp.Or(to.DiagnosticCode, to.Status, n.Bounce.BounceSubType)})
	}
	// SES lists everybody at the complainant's domain, so only a single recipient is certain.
	if c := n.Complaint; len(c.ComplainedRecipients) == 1 && c.ComplaintFeedbackType != "not-spam" {
		in.add(mailReport{reference: reference, recipient: c.ComplainedRecipients[0].EmailAddress, outcome: event.ReasonComplained})
	}
	return nil
}
