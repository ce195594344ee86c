package adapter

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"
)

// Meta retries a webhook for up to 7 days and does not sign a timestamp, so duplicates can be detected only by
// message ID and status.
const whatsAppReplayWindow = 8 * 24 * time.Hour

// Handshake responds to Meta's GET request with hub.challenge if hub.verify_token matches.
func (c *whatsAppConn) Handshake(query url.Values) (string, error) {
	if query.Get("hub.mode") != "subscribe" {
		return "", &VerifyError{CodeSignatureMissing, "hub.mode must be subscribe"}
	}
	given, matches := []byte(query.Get("hub.verify_token")), false
	for _, token := range c.verifyToken {
		matches = subtle.ConstantTimeCompare(given, []byte(token.Reveal())) == 1 || matches
	}
	if !matches {
		return "", &VerifyError{CodeSignatureInvalid, "hub.verify_token is not this integration's verify_token"}
	}
	challenge := query.Get("hub.challenge")
	if reason := checkChallenge(challenge); reason != "" {
		return "", &VerifyError{CodeSignatureInvalid, "hub.challenge " + reason}
	}
	return challenge, nil
}

// Verify checks X-Hub-Signature-256: sha256=hex(HMAC-SHA256(app secret, raw body)). It returns no ID, because
// each message has its own.
func (c *whatsAppConn) Verify(r *Inbound, _ time.Time) (string, error) {
	if len(c.appSecrets) == 0 {
		return "", &VerifyError{CodeSignatureInvalid, "this integration has no app_secret, so no webhook can be verified"}
	}
	given := r.Header.Get("X-Hub-Signature-256")
	if given == "" {
		return "", &VerifyError{CodeSignatureMissing, "X-Hub-Signature-256 is required"}
	}
	if signedBy(c.appSecrets, sha256.New, readSignatures([]string{given}, "sha256=", hex.DecodeString), r.Body) != nil {
		return "", nil
	}
	return "", &VerifyError{CodeSignatureInvalid, "X-Hub-Signature-256 does not match the body and this integration's app secret"}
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
	ID            string    `json:"id"`
	Status        string    `json:"status"`
	Timestamp     looseText `json:"timestamp"` // Unix seconds
	Recipient     string    `json:"recipient_id"`
	RecipientUser string    `json:"recipient_user_id"` // set if the user hides their number
	Callback      string    `json:"biz_opaque_callback_data"`
	Errors        []struct {
		Code  int    `json:"code"`
		Title string `json:"title"`
		Data  struct {
			Details string `json:"details"`
		} `json:"error_data"`
	} `json:"errors"`
}

// Decode returns a message for each status and each incoming message. It ignores other webhook fields and the
// account's other phone numbers. It sets a reply because Meta treats any status other than 200 as a failure.
func (c *whatsAppConn) Decode(r *Inbound) (Reception, error) {
	var hook whatsAppHook
	err := json.Unmarshal(r.Body, &hook) // it reads the object even if the entries have another shape
	got := Reception{Reply: []byte("EVENT_RECEIVED")}
	switch {
	case hook.Object != "" && hook.Object != "whatsapp_business_account": // another product of the same Meta app
		got.Ignored = fmt.Sprintf("the object %.80q is not whatsapp_business_account", hook.Object)
		return got, nil
	case err != nil:
		return Reception{}, &DecodeError{Reason: "the body is not a Cloud API webhook: " + jsonReason(err)}
	case hook.Object == "":
		return Reception{}, &DecodeError{Field: "object", Reason: "is missing"}
	}
	for _, entry := range hook.Entry {
		for i := range entry.Changes {
			change := &entry.Changes[i]
			if change.Field != "messages" {
				continue
			}
			var value whatsAppValue
			if err := json.Unmarshal(change.Value, &value); err != nil {
				got.Messages = append(got.Messages, Message{Err: &DecodeError{Field: "value", Reason: jsonReason(err)}})
			} else if id := value.Metadata.NumberID; id == "" || id == c.numberID {
				value.add(&got)
			}
		}
	}
	return got, nil
}

// add decodes each status and message separately, so that an unreadable item does not affect the others.
func (v *whatsAppValue) add(got *Reception) {
	read := func(field string, items []json.RawMessage, message func(json.RawMessage) (Message, error)) {
		for i, raw := range items {
			m, err := message(raw)
			if err != nil {
				var item struct {
					ID string `json:"id"`
				}
				_ = json.Unmarshal(raw, &item) // best effort, to name the item in the error
				m = Message{ID: item.ID, Err: &DecodeError{Field: fmt.Sprintf("%s[%d]", field, i), Reason: jsonReason(err)}}
			}
			got.Messages = append(got.Messages, m)
		}
	}
	read("statuses", v.Statuses, readWhatsAppStatus)
	read("messages", slices.DeleteFunc(v.Messages, func(raw json.RawMessage) bool {
		s, ok := v.readAnswer(raw)
		if ok {
			got.Signals = append(got.Signals, s)
		}
		return ok
	}), v.readMessage)
}

func readWhatsAppStatus(raw json.RawMessage) (Message, error) {
	var s whatsAppStatus
	if err := json.Unmarshal(raw, &s); err != nil {
		return Message{}, err
	}
	if s.ID == "" || s.Status == "" {
		return Message{}, errors.New("id and status are both required")
	}
	p := statusPayload{
		Vendor: "whatsapp", Status: s.Status, MessageID: s.ID, Recipient: cmp.Or(s.Recipient, s.RecipientUser),
	}
	p.refer(s.Callback)
	for _, e := range s.Errors {
		p.Errors = append(p.Errors, statusError{Code: e.Code, Detail: cmp.Or(e.Data.Details, e.Title)})
	}
	payload, err := writeJSON(p)
	return Message{
		ID: s.ID + ":" + s.Status, Type: TypeDeliveryStatus, Payload: payload, OccurredAt: secondsText(string(s.Timestamp)),
	}, err
}

// secondsText parses a string of Unix seconds. On failure it returns the zero time, which means now.
func secondsText(s string) time.Time {
	seconds, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		return time.Time{}
	}
	return unixTime(seconds)
}
