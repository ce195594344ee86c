package eventtypes

import (
	"encoding/json"
	"reflect"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/internal/vendors"
)

// builtIn returns the types of the vendors' samples, of incoming messages and of system events. Most schemas are inferred from an example.
func builtIn() map[string]Type {
	all := map[string]Type{}
	add := func(name string, payload []byte) {
		var example any
		if _, has := all[name]; has || json.Unmarshal(payload, &example) != nil {
			return
		}
		schema := schemaOf(example)
		if properties, ok := schema["properties"].(map[string]any); ok && hasFactFields(name) {
			addFacts(properties)
		}
		all[name] = builtInType(name, schema, example)
	}
	for name, example := range states() {
		all[name] = builtInType(name, schemaOfType(reflect.TypeOf(example)), example)
	}
	for name, example := range notices() {
		payload, _ := json.Marshal(example) // cannot fail
		add(name, payload)
	}
	for name, example := range incoming() {
		add(name, []byte(example))
	}
	for _, d := range vendors.All() {
		for _, sample := range d.Samples {
			add(sample.Type, sample.Payload)
		}
	}
	add(event.TypeBookingUpdated, []byte(bookingUpdated))
	return all
}

func builtInType(name string, schema, example any) Type {
	t := Type{Name: name, Title: TitleOf(name), Description: descriptions[name], StatesFacts: isUpdate(name), BuiltIn: true}
	t.Schema, _ = json.Marshal(schema) // cannot fail: both contain only JSON values
	t.Example, _ = json.Marshal(example)
	return t
}

func exampleTime() time.Time { return time.Date(2027, 6, 12, 14, 2, 0, 0, time.UTC) }

// bookingUpdated is an example of the only type of a booking that no vendor has a sample of.
const bookingUpdated = `{"coupleId": "cpl_7Qm2x", "coupleName": "Amélie & Jonas", "bookingId": "bkg_9931", "supplierId": "42", "notes": "Second photographer from 14:00."}`

// notices returns an example payload for each system event type.
func notices() map[string]any {
	at := exampleTime()
	return map[string]any{
		event.HealthChanged: event.Health{
			Integration: "studio-42", Vendor: "studiocloud", State: event.Open, Reason: "the vendor failed: timeout", LastError: "timeout", LastErrorAt: at, SuccessRate: 0.4, Queued: 12, Since: at,
		},
		event.DeliveriesFailed: event.Failures{Integration: "studio-42", Vendor: "studiocloud", Count: 1, Deliveries: []event.FailedDelivery{{
			ID: "dlv_5b21f0", EventID: "019ce0b5-6ac8-7d3e-9a41-5f0c2b7e0001", Channel: "supplier:dashboard:42", Type: event.TypeTimelineUpdated, WeddingID: "cpl_7Qm2x", Reason: event.ReasonExhausted, At: at,
		}}},
		event.OutageStarted: event.Outage{Integration: "studio-42", System: "Studio Cloud", Since: at, Waiting: 12},
		event.OutageEnded:   event.Outage{Integration: "studio-42", System: "Studio Cloud", Since: at.Add(3 * time.Hour)},
		event.WeddingErased: map[string]string{"id": "cpl_7Qm2x"},
		event.ParticipantChanged: json.RawMessage(`{
			"weddingId": "cpl_7Qm2x", "coupleId": "cpl_7Qm2x", "aliases": ["1042"], "coupleName": "Amélie & Jonas", "ceremonyTime": "2027-06-12T16:00:00+02:00",
			"participant": "florist", "owner": {"supplierId": "42"}, "name": "Rosa Lind", "role": "florist", "phone": "+33639980142", "email": "rosa@example.com",
			"state": "confirmed", "previous": "unconfirmed", "reason": "", "need": "needed", "unread": 1, "sequence": 1812808920000000, "version": 4,
			"comment": "We will be there at 13:30.", "via": "phone", "by": "Claire", "answeredAt": "2027-06-12T14:02:00Z",
			"link": "https://weddings.example.com/admin/wedding/cpl_7Qm2x"}`),
	}
}

// incoming returns an example payload for each type of event that a person's message causes. An example has the fields
// of all vendors.
func incoming() map[string]string {
	const (
		slack = `"vendor": "slack", "team": "T024BE7LD", "channel": "C024BE91L", "from": "U2147483697", "messageId": "1773480413.000200"`
		post  = slack + `, "threadId": "1773480400.000100"`
		body  = `"text": "Here is the seating plan.", "attachments": [{
			"id": "F0S43PZDF", "url": "https://files.example.com/seating.pdf", "name": "seating.pdf", "mediaType": "application/pdf", "voice": false
		}]`
	)
	return map[string]string{
		event.TypeMessageReceived: `{` + post + `, ` + body + `, "kind": "document", "name": "Amélie", "userId": "FR.1349120865",
			"replyTo": "1773480400.000100", "buttonId": "menu-fish", "optOutType": "HELP", "answers": {}, "content": {}}`,
		event.TypeMessageEdited:    `{` + post + `, ` + body + `}`,
		event.TypeMessageDeleted:   `{` + post + `}`,
		event.TypeReactionReceived: `{` + slack + `, "reaction": "white_check_mark"}`,
	}
}

// TitleOf derives a title from a type name. For example, timeline.updated becomes "Timeline updated".
func TitleOf(name string) string {
	words := strings.NewReplacer(".", " ", "_", " ", "-", " ").Replace(name)
	return strings.ToUpper(words[:1]) + words[1:]
}

// schemaOf infers a schema from an example. No property is required, and additional properties are allowed.
func schemaOf(example any) map[string]any {
	switch v := example.(type) {
	case map[string]any:
		properties := map[string]any{}
		for name, field := range v {
			properties[name] = schemaOf(field)
		}
		return map[string]any{"type": "object", "properties": properties}
	case []any:
		if len(v) == 0 {
			return map[string]any{"type": "array"}
		}
		return map[string]any{"type": "array", "items": schemaOf(v[0])}
	case string:
		if _, err := time.Parse(time.RFC3339, v); err == nil {
			return map[string]any{"type": "string", "format": "date-time"}
		}
		return map[string]any{"type": "string"}
	case float64:
		return map[string]any{"type": "number"}
	case bool:
		return map[string]any{"type": "boolean"}
	}
	return map[string]any{}
}
