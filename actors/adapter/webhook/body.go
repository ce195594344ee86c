package webhook

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/convert"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// webhookBody is the body that Standard Webhooks 1.0 recommends: {"type","timestamp","data"}.
type webhookBody struct {
	Type      string            `json:"type"`
	Timestamp payload.LooseText `json:"timestamp"` // RFC 3339
	Data      json.RawMessage   `json:"data"`
}

// readStamp parses a timestamp: a date and time, or a Unix time in seconds, milliseconds or a finer unit.
func readStamp(s string) (time.Time, error) {
	if since, err := strconv.ParseFloat(s, 64); err == nil && math.Abs(since) <= math.MaxInt64 {
		const year5138 = 1e11
		for since >= year5138 {
			since /= 1000
		}
		return protocol.UnixTime(int64(since)), nil
	}
	at, bad := event.ReadMoment(s)
	if bad == nil && at.AllDay {
		bad = &event.FieldError{Reason: "must be a time, not a date"}
	}
	if bad != nil {
		return time.Time{}, &contract.DecodeError{Field: "timestamp", Reason: bad.Reason}
	}
	return at.Time, nil
}

// remainingFields returns all fields of an object except type and timestamp, or nil if there are none. They serve as the
// data of a webhook that has no data field.
func remainingFields(body []byte) json.RawMessage {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(body, &fields) // the caller has parsed it
	delete(fields, "type")
	delete(fields, "timestamp")
	if len(fields) == 0 {
		return nil
	}
	return payload.MustJSON(fields)
}

// decodeBody translates a webhookBody with the rules for its type. Fields without a rule are dropped, so unknown data
// never gets through. If rules is nil, it accepts any type and keeps the data unchanged. It ignores a type that has no
// rules, because many systems send all their events to one URL.
func (c *signedConn) decodeBody(body []byte) (m reading, err error) {
	rules := c.rules
	var b webhookBody
	if err := json.Unmarshal(body, &b); err != nil {
		return m, &contract.DecodeError{Reason: "the body is not a webhook {type, timestamp, data}: " + payload.JSONReason(err)}
	}
	if b.Timestamp != "" {
		m.OccurredAt, err = readStamp(string(b.Timestamp))
	}
	if m.Type, m.Payload = strings.ToLower(b.Type), b.Data; len(b.Data) == 0 {
		m.Payload = remainingFields(body)
	}
	var data map[string]json.RawMessage
	switch invalid := event.CheckType(m.Type); {
	case rules != nil && rules[m.Type] == nil && invalid == nil: // its other fields do not matter
		return ignored(m.Type, fmt.Sprintf("the type %q is not one of %s", m.Type, typesOf(rules))), nil
	case err != nil:
		return reading{}, err
	case invalid != nil && rules == nil:
		return reading{}, &contract.DecodeError{Field: "type", Reason: invalid.Error()}
	case invalid != nil:
		return reading{}, &contract.DecodeError{Field: "type", Reason: fmt.Sprintf("%.80q is not one of %s", m.Type, typesOf(rules))}
	case json.Unmarshal(m.Payload, &data) != nil || data == nil:
		return reading{}, &contract.DecodeError{Field: "data", Reason: "must be an object"}
	case rules == nil:
		return m, nil
	}
	result, err := convert.Translate(data, "data.", rules[m.Type])
	m.WeddingID, _ = cmp.Or(result[fieldWedding], result[payload.CoupleID]).(string)
	m.Payload, m.unknown = payload.MustJSON(result), c.unknownFields(data, rules[m.Type])
	return m, err
}

// unknownFields returns the fields that have a value, and that neither have a rule nor are sent to the vendor.
func (c *signedConn) unknownFields(data map[string]json.RawMessage, rules []convert.Rule) (names []string) {
	for name, value := range data {
		read := slices.ContainsFunc(rules, func(r convert.Rule) bool { return r.Theirs == name })
		if !read && payload.HasValue(value) && !slices.Contains(c.sentFields, name) {
			names = append(names, unknownName("field data.", name))
		}
	}
	return names
}

func typesOf(rules map[string][]convert.Rule) string {
	return strings.Join(slices.Sorted(maps.Keys(rules)), ", ")
}
