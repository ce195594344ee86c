package whatsapp

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// Meta retries a webhook for up to 7 days and does not sign a timestamp, so duplicates can be detected only by
// message ID and status.
const whatsAppReplayWindow = 8 * 24 * time.Hour

// Handshake responds to Meta's GET request with hub.challenge if hub.verify_token matches.
func (c *whatsAppConn) Handshake(query url.Values) (string, error) {
	if query.Get("hub.mode") != "subscribe" {
		return "", &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: "hub.mode must be subscribe"}
	}
	given, matches := []byte(query.Get("hub.verify_token")), false
	for _, token := range c.verifyToken {
		matches = subtle.ConstantTimeCompare(given, []byte(token.Reveal())) == 1 || matches
	}
	if !matches {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "hub.verify_token is not this integration's verify_token"}
	}
	challenge := query.Get("hub.challenge")
	if reason := protocol.CheckChallenge(challenge); reason != "" {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "hub.challenge " + reason}
	}
	return challenge, nil
}

// Verify checks X-Hub-Signature-256: sha256=hex(HMAC-SHA256(app secret, raw body)). It returns no ID, because
// each message has its own.
func (c *whatsAppConn) Verify(r *contract.Inbound, _ time.Time) (string, error) {
	if len(c.appSecrets) == 0 {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "this integration has no app_secret, so no webhook can be verified"}
	}
	given := r.Header.Get("X-Hub-Signature-256")
	if given == "" {
		return "", &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: "X-Hub-Signature-256 is required"}
	}
	if protocol.SignedBy(c.appSecrets, sha256.New, protocol.ReadSignatures([]string{given}, "sha256=", hex.DecodeString), r.Body) != nil {
		return "", nil
	}
	return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "X-Hub-Signature-256 does not match the body and this integration's app secret"}
}

// ReplayWindow covers the 7 days in which Meta retries.
func (c *whatsAppConn) ReplayWindow() time.Duration { return whatsAppReplayWindow }

// whatsAppHook is what Meta posts (cloud-api/webhooks/components).
type whatsAppHook struct {
	Object string `json:"object"`
	Entry  []struct {
		Changes []struct {
			Field string          `json:"field"`
			Value json.RawMessage `json:"value"` // a whatsAppValue if Field is "messages"
		} `json:"changes"`
	} `json:"entry"`
}

type whatsAppValue struct {
	Metadata struct {
		NumberID string `json:"phone_number_id"`
	} `json:"metadata"`
	Contacts []struct {
		WaID    string `json:"wa_id"`
		UserID  string `json:"user_id"`
		Profile struct {
			Name string `json:"name"`
		} `json:"profile"`
	} `json:"contacts"`
	Statuses []json.RawMessage `json:"statuses"` // whatsAppStatus
	Messages []json.RawMessage `json:"messages"` // whatsAppInbound
}

type whatsAppStatus struct {
	ID            string            `json:"id"`
	Status        string            `json:"status"`
	Timestamp     payload.LooseText `json:"timestamp"` // Unix seconds
	Recipient     string            `json:"recipient_id"`
	RecipientUser string            `json:"recipient_user_id"` // set if the user hides their number
	Callback      string            `json:"biz_opaque_callback_data"`
	Errors        []struct {
		Code  int    `json:"code"`
		Title string `json:"title"`
		Data  struct {
			Details string `json:"details"`
		} `json:"error_data"`
	} `json:"errors"`
}

// Decode returns a message for each status and each incoming message. It warns of a stopped template, and ignores
// other webhook fields and the account's other phone numbers. It sets a reply because Meta treats any status other than 200 as a failure.
func (c *whatsAppConn) Decode(r *contract.Inbound) (contract.Reception, error) {
	var hook whatsAppHook
	err := json.Unmarshal(r.Body, &hook) // it reads the object even if the entries have another shape
	got := contract.Reception{Reply: []byte("EVENT_RECEIVED")}
	switch {
	case hook.Object != "" && hook.Object != "whatsapp_business_account": // another product of the same Meta app
		got.Ignored = fmt.Sprintf("the object %.80q is not whatsapp_business_account", hook.Object)
		return got, nil
	case err != nil:
		return contract.Reception{}, &contract.DecodeError{Reason: "the body is not a Cloud API webhook: " + payload.JSONReason(err)}
	case hook.Object == "":
		return contract.Reception{}, &contract.DecodeError{Field: "object", Reason: "is missing"}
	}
	for _, entry := range hook.Entry {
		for i := range entry.Changes {
			change := &entry.Changes[i]
			if change.Field == "message_template_status_update" {
				got.Signals = append(got.Signals, readTemplateStatus(change.Value)...)
			}
			if change.Field != "messages" {
				continue
			}
			var value whatsAppValue
			if err := json.Unmarshal(change.Value, &value); err != nil {
				got.Messages = append(got.Messages, event.Message{Err: &contract.DecodeError{Field: "value", Reason: payload.JSONReason(err)}})
			} else if id := value.Metadata.NumberID; id == "" || id == c.numberID {
				value.add(&got)
			}
		}
	}
	return got, nil
}

// add decodes each status and message separately, so that an unreadable item does not affect the others.
func (v *whatsAppValue) add(got *contract.Reception) {
	unreadable := func(field string, i int, id string, err error) {
		got.Messages = append(got.Messages, event.Message{ID: id, Err: &contract.DecodeError{Field: fmt.Sprintf("%s[%d]", field, i), Reason: payload.JSONReason(err)}})
	}
	for i, raw := range v.Statuses {
		var s whatsAppStatus
		switch err := json.Unmarshal(raw, &s); {
		case err != nil:
			unreadable("statuses", i, s.ID, err)
		case s.ID == "" || s.Status == "":
			unreadable("statuses", i, s.ID, errors.New("id and status are both required"))
		default:
			got.Messages = append(got.Messages, s.message())
		}
	}
	for i, raw := range v.Messages {
		var m whatsAppInbound
		err := json.Unmarshal(raw, &m)
		s := v.signal(&m) // the planner hears of a message even if a part of it is unreadable
		if s.Kind != 0 {
			got.Signals = append(got.Signals, s)
		}
		switch {
		case s.Kind == contract.SignalButton: // an answer must not become an event
		case err != nil:
			unreadable("messages", i, m.ID, err)
		case m.ID == "" || m.author() == "":
			unreadable("messages", i, m.ID, errors.New("id and either from or from_user_id are required"))
		default:
			got.Messages = append(got.Messages, v.message(&m, raw))
		}
	}
}

func (s *whatsAppStatus) message() event.Message {
	p := protocol.StatusPayload{
		Vendor: "whatsapp", Status: s.Status, MessageID: s.ID, Recipient: cmp.Or(s.Recipient, s.RecipientUser),
	}
	p.Refer(s.Callback)
	for _, e := range s.Errors {
		p.Errors = append(p.Errors, protocol.StatusError{Code: e.Code, Detail: cmp.Or(e.Data.Details, e.Title)})
	}
	return event.Message{
		ID: s.ID + ":" + s.Status, Type: event.TypeDeliveryStatus, Payload: payload.MustJSON(p), OccurredAt: protocol.SecondsText(string(s.Timestamp)),
	}
}
