package tripleseat

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// Tripleseat retries a webhook up to 5 times until it gets a 200. It does not document over what period.
const tripleseatReplayWindow = 24 * time.Hour

const tripleseatSignature = "X-Signature" // t=<Unix seconds>,v1=<hex>

// Verify checks X-Signature: HMAC-SHA256(signing key, "{t}.{body}"). Webhooks have no ID, so Verify returns the
// signature. A hash of the body would not do, because a later change can produce the same body again.
func (c *tripleseatConn) Verify(r *contract.Inbound, now time.Time) (string, error) {
	if len(c.keys) == 0 {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: "this integration has no signing_key, so no webhook can be verified"}
	}
	given := r.Header.Get(tripleseatSignature)
	if given == "" {
		return "", &contract.VerifyError{Code: contract.CodeSignatureMissing, Reason: tripleseatSignature + " is required"}
	}
	stamp, signatures := readTripleseatSignature(given)
	if stamp == "" || len(signatures) == 0 {
		return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: tripleseatSignature + " is not t=<seconds>,v1=<signature>"}
	}
	if err := protocol.CheckStamp(stamp, "the t value of "+tripleseatSignature, now); err != nil {
		return "", err
	}
	signature := protocol.SignedBy(c.keys, sha256.New, protocol.ReadSignatures(signatures, "", hex.DecodeString), []byte(stamp+"."), r.Body)
	if signature != nil {
		return hex.EncodeToString(signature), nil
	}
	return "", &contract.VerifyError{Code: contract.CodeSignatureInvalid, Reason: tripleseatSignature + " does not match the body and this integration's signing key"}
}

// readTripleseatSignature splits the header into its timestamp and its v1 signatures.
func readTripleseatSignature(header string) (stamp string, signatures []string) {
	parts := strings.SplitN(header, ",", protocol.MaxSignatures+2)
	for _, part := range parts[:min(len(parts), protocol.MaxSignatures+1)] {
		name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		switch {
		case value == "":
		case name == "t":
			stamp = value
		case name == "v1":
			signatures = append(signatures, value)
		}
	}
	return stamp, signatures
}

// ReplayWindow covers Tripleseat's retries.
func (c *tripleseatConn) ReplayWindow() time.Duration { return tripleseatReplayWindow }

// Decode ignores the venue's other events if the settings name one.
func (c *tripleseatConn) Decode(r *contract.Inbound) (contract.Reception, error) {
	got, change, err := c.DecodeChange(r)
	if c.eventID != "" && change.Record != c.eventID {
		got.Messages = nil
	}
	return got, err
}

// DecodeChange returns a message if the webhook is relevant to a couple. It sets a reply because Tripleseat treats
// any status other than 200 as a failure.
func (c *tripleseatConn) DecodeChange(r *contract.Inbound) (_ contract.Reception, change record.Change, _ error) {
	var hook struct {
		Trigger string                     `json:"webhook_trigger_type"`
		Event   map[string]json.RawMessage `json:"event"`
	}
	err := json.Unmarshal(r.Body, &hook) // it reads the trigger even if the event has another shape
	got := contract.Reception{Reply: []byte("received")}
	kind, rules := tripleseatRules(hook.Trigger)
	switch {
	case hook.Trigger != "" && kind == "":
		return got, change, nil
	case err != nil:
		return contract.Reception{}, change, &contract.DecodeError{Reason: "the body is not a Tripleseat webhook: " + payload.JSONReason(err)}
	case hook.Trigger == "":
		return contract.Reception{}, change, &contract.DecodeError{Field: "webhook_trigger_type", Reason: "is missing"}
	case hook.Event == nil:
		return contract.Reception{}, change, &contract.DecodeError{Field: "event", Reason: "is missing"}
	}
	if !payload.HasValue(hook.Event["guest_count"]) && payload.HasValue(hook.Event["guaranteed_guest_count"]) {
		hook.Event["guest_count"] = hook.Event["guaranteed_guest_count"]
	}
	result, err := convert.Translate(hook.Event, "event.", rules)
	if err != nil {
		return contract.Reception{}, change, err
	}
	change = changeOf(kind)
	change.Record = fmt.Sprint(result[payload.VenueEventID])
	if at := tripleseatSetup(hook.Event["setup_time"], result[payload.CeremonyTime]); at != "" {
		result[payload.SetupTime] = at
	}
	if kind == event.TypeBookingUpdated {
		kind = typeOfStatus(fmt.Sprint(result["status"]))
	}
	if c.coupleID != "" {
		result[payload.CoupleID] = c.coupleID
	}
	stamp, _ := readTripleseatSignature(r.Header.Get(tripleseatSignature))
	got.Messages = []event.Message{{Type: kind, WeddingID: c.coupleID, Payload: payload.MustJSON(result), OccurredAt: protocol.SecondsText(stamp)}}
	return got, change, nil
}

// typeOfStatus returns the type of the event that reports a booking's status.
func typeOfStatus(status string) string {
	switch strings.ToUpper(status) {
	case "DEFINITE":
		return event.TypeBookingConfirmed
	case "LOST":
		return event.TypeBookingCancelled
	}
	return event.TypeBookingUpdated
}

// changeOf says which facts the webhook for an event type may have changed. Every webhook has the whole event.
func changeOf(kind string) record.Change {
	hours := []string{record.FactStart, record.FactEnd, record.FactSetupTime}
	switch kind {
	case event.TypeEventDetails:
		return record.Change{Created: true, Facts: append(hours, record.FactGuestCount, record.FactPlace, record.FactRoom)}
	case event.TypeWeddingDateChanged:
		return record.Change{Facts: hours}
	case event.TypeBookingCancelled:
		return record.Change{Deleted: true}
	case event.TypeGuestCountChanged:
		return record.Change{Facts: []string{record.FactGuestCount}}
	}
	return record.Change{}
}

// tripleseatSetup returns the setup time, the given number of minutes before start, or "" if either is unknown.
func tripleseatSetup(minutes json.RawMessage, start any) string {
	text, _ := payload.Scalar(minutes)
	n, err := strconv.ParseUint(text, 10, 16)
	from, _ := start.(string)
	at, wrong := time.Parse(time.RFC3339, from)
	if err != nil || wrong != nil || n == 0 {
		return ""
	}
	return at.Add(-time.Duration(n) * time.Minute).Format(time.RFC3339)
}

// tripleseatRules returns the event type and the field rules for a webhook trigger. The type is "" if the
// trigger is not relevant to couples.
func tripleseatRules(trigger string) (kind string, rules []convert.Rule) {
	t := map[string]struct{ kind, need string }{
		"DELETE_EVENT":              {event.TypeBookingCancelled, ""},
		"CREATE_EVENT":              {event.TypeEventDetails, payload.CeremonyTime},
		"STATUS_CHANGE_EVENT":       {event.TypeBookingUpdated, "status"},
		"CHANGE_EVENT_DATETIME":     {event.TypeWeddingDateChanged, payload.CeremonyTime},
		"CHANGE_EVENT_GUEST_COUNTS": {event.TypeGuestCountChanged, payload.GuestCount},
	}[trigger]
	rules = []convert.Rule{
		{Theirs: "id", Ours: payload.VenueEventID, Read: func(raw json.RawMessage) (any, string) { return readDigits(raw) }, Required: true},
		{Theirs: "name", Ours: "eventName", Read: convert.Text},
		{Theirs: "status", Ours: "status", Read: convert.Text},
		{Theirs: "event_start_iso8601", Ours: payload.CeremonyTime, Read: convert.Time},
		{Theirs: "event_end_iso8601", Ours: payload.EndTime, Read: convert.Time},
		{Theirs: "guest_count", Ours: payload.GuestCount, Read: convert.People},
		{Theirs: "location_id", Ours: payload.VenueID, Read: convert.ID},
		{Theirs: "location", Ours: payload.Venue, Read: readNames},
		{Theirs: "rooms", Ours: payload.Room, Read: readNames},
	}
	for i := range rules {
		rules[i].Required = rules[i].Required || rules[i].Ours == t.need
	}
	return t.kind, rules
}

// readDigits accepts a Tripleseat ID: a number or a string of digits.
func readDigits(raw json.RawMessage) (string, string) {
	s, ok := payload.Scalar(raw)
	badLength := s == "" || len(s) > 18
	if !ok || badLength || strings.Trim(s, "0123456789") != "" {
		return "", "must be a numeric ID"
	}
	return s, ""
}

// readNames returns the name of an object, or the joined names of an array of objects.
func readNames(raw json.RawMessage) (any, string) {
	type named struct {
		Name string `json:"name"`
	}
	var one named
	var several []named
	if json.Unmarshal(raw, &one) == nil {
		several = []named{one}
	} else if json.Unmarshal(raw, &several) != nil {
		return nil, "must be an object with a name, or an array of such objects"
	}
	names := make([]string, 0, len(several))
	for _, n := range several {
		names = append(names, n.Name)
	}
	return plain.Shorten(strings.Join(names, ", "), convert.MaxWebhookText), ""
}
