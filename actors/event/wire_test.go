package event_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// TestDeliveryID pins the IDs, which receivers have stored. An ID is the first 16 bytes of the SHA-256 of the channel,
// event ID and integration ID, separated by zero bytes.
func TestDeliveryID(t *testing.T) {
	t.Parallel()
	const want = "dlv_089318c064e34e185cf701a2f985e98e"
	if got := event.DeliveryID("supplier:dashboard:42", "0197a3c0-5b1e-7c3a-9d52-6f0e8a1b2c3d", "studiocloud-42"); got != want {
		t.Errorf("got %s, want %s: receivers would take retries for new deliveries", got, want)
	}
	seen := map[string][]string{}
	for _, parts := range [][]string{{"c", "a", "b"}, {"c", "ab", ""}, {"ca", "", "b"}, {"d", "a", "b"}} {
		id := event.DeliveryID(parts[0], parts[1], parts[2])
		if seen[id] != nil {
			t.Errorf("%q and %q have one id", seen[id], parts)
		}
		seen[id] = parts
	}
}

// An event ID is unique per channel, but a webhook's ID is unique across channels.
func TestDedupKey(t *testing.T) {
	t.Parallel()
	key := func(channel, id, source string) string {
		ev := event.Event{Channel: channel, ID: id, Source: source}
		return ev.DedupKey()
	}
	first := key("a:b", "1", "api")
	if len(first) != 22 || first != key("a:b", "1", "client:anna") {
		t.Errorf("%q by the API, %q by a client: want one of 22 characters", first, key("a:b", "1", "client:anna"))
	}
	webhook := key("a:b", "1", "webhook:x")
	if webhook != key("c", "1", "webhook:x") {
		t.Error("a webhook counts again on another channel")
	}
	for name, other := range map[string]string{
		"another channel": key("c", "1", "api"), "another id": key("a:b", "2", "api"), "the border moved": key("a:b1", "", "api"),
		"a webhook": webhook, "another's webhook": key("a:b", "1", "webhook:y"), "a channel named like a webhook": key("webhook:x", "1", "api"),
	} {
		if other == first || name != "a webhook" && other == webhook {
			t.Errorf("%s: the same key", name)
		}
	}
}

var (
	accepted = time.Date(2026, 6, 20, 13, 0, 0, 123456789, time.UTC)
	routed   = accepted.Add(2 * time.Millisecond)
)

func sampleEvent() event.Event {
	return event.Event{
		V: event.Version, ID: "ev1", Channel: "supplier:dashboard:42", Type: "timeline.updated",
		Payload: json.RawMessage(`{"coupleId":"7"}`), OccurredAt: accepted.Add(-time.Second), AcceptedAt: accepted,
		Source: "client:anna", Client: "5e1d", CorrelationID: "c1", TraceParent: "00-a-b-01", WeddingID: "7",
		Via: []string{"dashboards"}, Seq: 99, Author: map[string]string{"supplierId": "42"}, Origin: sampleOrigin(), Sender: "s1", Copies: 2, Undated: true, Intent: sampleOrigin().Intent,
		Waited: event.Duration(2 * time.Second), Bulk: true, Heavy: true, Originals: event.Originals{"f1": []byte(`{"a":"b"}`)},
		Publisher: "key:billing",
	}
}

func sampleDelivery() event.Delivery {
	return event.Delivery{
		V: event.Version, ID: "dlv_1", Kind: "event", EventID: "ev1", EventSeq: 99, EventType: "timeline.updated",
		Channel: "supplier:dashboard:42", Integration: "studiocloud-42", Vendor: "studiocloud",
		Category: event.PhotographyCRM, Chat: true, WeddingID: "7", RecordKey: "wedding:7", Agency: "rose", Owner: "supplierId=42", Publisher: "key:billing", CorrelationID: "c1", TraceParent: "00-a-b-01",
		Recipient: "+33612345678", Vars: map[string]string{"supplierId": "42"}, Mapping: "m1", Basis: 5,
		AcceptedAt: accepted, RoutedAt: routed, NotBefore: accepted.Add(time.Hour),
		Quiet: &event.QuietHours{From: "22:00", To: "07:00", TimeZone: "Europe/Paris"}, Critical: true, Urgent: true, Bulk: true, Heavy: true, Replay: 1, Run: "r1", Died: accepted, Queued: 12, Digest: []uint64{98, 99}, Window: event.Duration(time.Minute), Profile: "a.b",
		Failed: &event.Failure{Code: "131000", Detail: "d", Times: 1}, Unencoded: true, Sequenced: true, Author: "a1", Paced: true, Origin: sampleOrigin(),
		Contents: []event.Content{{
			Wedding: "w7", Events: []uint64{99}, Keep: true,
			Facts: []event.Fact{{Name: "guestCount", Value: "80", Stamp: event.Stamp{At: 36, Accepted: 38, Seq: 99}}},
		}},
		News: sampleNews(), OtherWeddings: []string{"8"},
		Body: json.RawMessage(`{"client_id":"7"}`),
	}
}

func sampleNews() *event.News {
	return &event.News{Since: accepted, Causes: []event.Cause{{ID: "ev0", Type: "wedding.cancelled"}}}
}

func sampleAttempt() event.Attempt {
	return event.Attempt{
		Number: 1, StartedAt: routed, Duration: event.Duration(1500 * time.Microsecond), Status: 503,
		Verdict: "retry", Reason: "throttled", Detail: "busy", Probe: true, Destination: "https://example.com/in",
	}
}

func sampleRecord() event.Record {
	d := sampleDelivery()
	delivery := event.RecordOf(&d)
	delivery.PausedUntil, delivery.Withdrawn = routed, true
	delivery.DigestID = "dlv_3"
	delivery.LateFailure = 1
	delivery.Message = &event.Transcript{To: "a@example.com", Subject: "s", Text: "t"}
	delivery.Carried = &event.Result{Outcome: event.Delivered, Reason: "r", FinishedAt: accepted, Attempts: 1}
	delivery.Attempts = []event.Attempt{sampleAttempt()}
	delivery.Result = &event.Result{Outcome: event.Dead, Reason: event.ReasonExhausted, FinishedAt: routed, Attempts: 4}
	return event.Record{
		V: event.Version, Node: "n1", Delivery: delivery, Deliveries: []*event.DeliveryRecord{delivery},
		Receipt: &event.Receipt{DeliveryID: "dlv_1", Integration: "whatsapp-1", Vendor: "whatsapp", EventID: "whk_1", Status: event.ReceiptFailed, At: accepted, Reason: "131026", Detail: "d"},
		Audit:   &event.Audit{At: accepted, Actor: "admin:ops", Action: "integration.put", Target: "studiocloud-42", Outcome: "ok", Detail: "d", From: "127.0.0.1", TargetName: "Studio", Owner: map[string]string{"supplierId": "42"}},
		Health:  &event.HealthChange{Integration: "slack-1", Vendor: "slack", Before: event.Healthy, State: event.Open, Reason: "r", ByAdmin: true, At: accepted},
		Confirmation: &event.Confirmation{
			ID: "n1", At: accepted, Kind: "asked", WeddingID: "7", Version: 2, StartsAt: accepted, Participant: "42", Pseudonym: "p", Role: "dj", Method: "sms", State: "failed",
		},
	}
}

const (
	causesJSON = `[{"id":"ev0","type":"wedding.cancelled"}]`
	newsJSON   = `{"since":"2026-06-20T13:00:00.123456789Z","causes":` + causesJSON + `}`
	relayJSON  = `{"causes":` + causesJSON + `,"integration":"mail-42","delivery":"dlv_2","kind":"update","repeat":true}`

	eventJSON = `{"v":1,"id":"ev1","channel":"supplier:dashboard:42","type":"timeline.updated",` +
		`"payload":{"coupleId":"7"},"occurredAt":"2026-06-20T12:59:59.123456789Z","acceptedAt":"2026-06-20T13:00:00.123456789Z",` +
		`"source":"client:anna","client":"5e1d","correlationId":"c1","traceparent":"00-a-b-01","weddingId":"7",` +
		`"via":["dashboards"],"author":{"supplierId":"42"},"origin":{"source":"api","author":{"coupleId":"c7"},"acceptedAt":"2026-06-20T12:00:00Z","intent":{"wedding":"wedding:7","repeats":{"start":"10.2.9"},"proposes":{"place":"Barn"},"submission":"s","approved":true,"combine":true,"together":true,"items":{"delay":""},"derived":true,"person":"p1","relay":` + relayJSON + `,"cause":{"id":"e0","type":"timeline.updated"},"confirm":{"people":["p2"]},"covering":true,"silent":true,"changedBy":"outbox","declared":true,"aside":true,"problems":{"start":"unreadable"}}},"sender":"s1","copies":2,"undated":true,"intent":{"wedding":"wedding:7","repeats":{"start":"10.2.9"},"proposes":{"place":"Barn"},"submission":"s","approved":true,"combine":true,"together":true,"items":{"delay":""},"derived":true,"person":"p1","relay":` + relayJSON + `,"cause":{"id":"e0","type":"timeline.updated"},"confirm":{"people":["p2"]},"covering":true,"silent":true,"changedBy":"outbox","declared":true,"aside":true,"problems":{"start":"unreadable"}},"waited":"2s","bulk":true,"heavy":true,"originals":{"f1":{"a":"b"}},"publisher":"key:billing"}`
	deliveryJSON = `{"v":1,"id":"dlv_1","kind":"event","eventId":"ev1","eventSeq":99,"eventType":"timeline.updated",` +
		`"channel":"supplier:dashboard:42","integration":"studiocloud-42","vendor":"studiocloud","category":"photography-crm","chat":true,` +
		`"weddingId":"7","recordKey":"wedding:7","agency":"rose","owner":"supplierId=42","publisher":"key:billing","correlationId":"c1","traceparent":"00-a-b-01","recipient":"+33612345678","vars":{"supplierId":"42"},"mapping":"m1","basis":5,"acceptedAt":"2026-06-20T13:00:00.123456789Z",` +
		`"routedAt":"2026-06-20T13:00:00.125456789Z","notBefore":"2026-06-20T14:00:00.123456789Z",` +
		`"quiet":{"from":"22:00","to":"07:00","timeZone":"Europe/Paris"},"critical":true,"urgent":true,"bulk":true,"heavy":true,"replay":1,"run":"r1","died":"2026-06-20T13:00:00.123456789Z","queued":12,"digest":[98,99],"window":"1m0s","profile":"a.b","failed":{"code":"131000","detail":"d","times":1},"unencoded":true,"sequenced":true,` +
		`"contents":[{"wedding":"w7","events":[99],"facts":[{"n":"guestCount","v":"80","s":"10.2.2r"}],"keep":true}],` +
		`"origin":{"source":"api","author":{"coupleId":"c7"},"acceptedAt":"2026-06-20T12:00:00Z","intent":{"wedding":"wedding:7","repeats":{"start":"10.2.9"},"proposes":{"place":"Barn"},"submission":"s","approved":true,"combine":true,"together":true,"items":{"delay":""},"derived":true,"person":"p1","relay":` + relayJSON + `,"cause":{"id":"e0","type":"timeline.updated"},"confirm":{"people":["p2"]},"covering":true,"silent":true,"changedBy":"outbox","declared":true,"aside":true,"problems":{"start":"unreadable"}}},"author":"a1","paced":true,"news":` + newsJSON + `,"otherWeddings":["8"],"body":{"client_id":"7"}}`
	attemptJSON = `{"number":1,"startedAt":"2026-06-20T13:00:00.125456789Z","duration":"1.5ms","status":503,` +
		`"verdict":"retry","reason":"throttled","detail":"busy","probe":true,"destination":"https://example.com/in"}`
	deliveryRecordJSON = `{"id":"dlv_1","replay":1,"eventId":"ev1","eventType":"timeline.updated",` +
		`"channel":"supplier:dashboard:42","integration":"studiocloud-42","vendor":"studiocloud","category":"photography-crm",` +
		`"weddingId":"7","agency":"rose","owner":"supplierId=42","publisher":"key:billing","traceparent":"00-a-b-01","acceptedAt":"2026-06-20T13:00:00.123456789Z","routedAt":"2026-06-20T13:00:00.125456789Z","notBefore":"2026-06-20T14:00:00.123456789Z",` +
		`"pausedUntil":"2026-06-20T13:00:00.125456789Z","died":"2026-06-20T13:00:00.123456789Z","attempts":[` + attemptJSON + `],"result":{"outcome":"dead","reason":"attempts_exhausted",` +
		`"finishedAt":"2026-06-20T13:00:00.125456789Z","attempts":4},"withdrawn":true,"news":` + newsJSON + `,"digestId":"dlv_3",` +
		`"carried":{"outcome":"delivered","reason":"r","finishedAt":"2026-06-20T13:00:00.123456789Z","attempts":1},"otherWeddings":["8"],"lateFailure":1,` +
		`"message":{"to":"a@example.com","subject":"s","text":"t"}}`
	recordJSON = `{"v":1,"node":"n1","delivery":` + deliveryRecordJSON + `,"deliveries":[` + deliveryRecordJSON + `],"receipt":{"deliveryId":"dlv_1","integration":"whatsapp-1","vendor":"whatsapp","eventId":"whk_1",` +
		`"status":"failed","at":"2026-06-20T13:00:00.123456789Z","reason":"131026","detail":"d"},"audit":{"at":"2026-06-20T13:00:00.123456789Z",` +
		`"actor":"admin:ops","action":"integration.put","target":"studiocloud-42","outcome":"ok","detail":"d","from":"127.0.0.1","targetName":"Studio","owner":{"supplierId":"42"}},` +
		`"health":{"integration":"slack-1","vendor":"slack","before":"healthy","state":"open","reason":"r","byAdmin":true,"at":"2026-06-20T13:00:00.123456789Z"},` +
		`"confirmation":{"id":"n1","at":"2026-06-20T13:00:00.123456789Z","kind":"asked","weddingId":"7","version":2,` +
		`"startsAt":"2026-06-20T13:00:00.123456789Z","participant":"42","pseudonym":"p","role":"dj","method":"sms","state":"failed"}}`
	deadLetterJSON = `{"v":1,"delivery":` + deliveryJSON + `,"event":` + eventJSON + `,"eventSeq":99,"attempts":[` + attemptJSON + `],` +
		`"reason":"attempts_exhausted","detail":"d","diedAt":"2026-06-20T13:00:00.125456789Z",` +
		`"incoming":{"id":"i","url":"u","header":{"X-Id":"7"},"channelEvent":true,"repeat":true,"raw":"e30=","published":["h"]}}`
	integrationJSON = `{"v":1,"id":"studiocloud-42","name":"Studio","vendor":"studiocloud","category":"photography-crm",` +
		`"owner":{"supplierId":"42"},"chargedTo":"agencyId=1","everybody":true,"unencrypted":true,"account":"planner","settings":{"url":"https://example.com"},"channel":"couple:{coupleId}",` +
		`"limits":{"perSecond":0.5,"burst":2,"perRecipient":"6s","recipientBurst":45,"maxInFlight":3,"webhooksPerHour":4,"timeout":"30s","parkLimit":"24h0m0s","perDay":300,"unpaced":true},` +
		`"disabled":true,"paused":{"reason":"r","by":"admin:ops","at":"2026-06-20T13:00:00.123456789Z"},"resumed":"2026-06-20T13:00:00.125456789Z","created":"2026-06-20T13:00:00.123456789Z",` +
		`"handedOver":"2026-06-20T13:00:00.125456789Z","secretsFor":["https://old.example.com"],"oldSecretsEnd":"2026-06-20T13:00:00.125456789Z"}`
	mappingJSON = `{"v":1,"id":"m1","name":"n","pattern":"supplier:dashboard:{supplierId}","types":["timeline.updated"],` +
		`"targets":[{"category":"photography-crm"},{"integration":"slack-1","types":["timeline.updated"],"recipients":["#weddings"],"quietHours":{"from":"22:00","to":"07:00","timeZone":"Europe/Paris"},"digest":{"window":"15m0s"},"critical":["wedding.cancelled"]}],"offered":["menu.chosen"],"when":"true","fields":{"notes":"1"},"shared":true,"chargedTo":"supplierId=42"}`
	healthJSON = `{"integration":"slack-1","vendor":"slack","state":"open","reason":"r","lastError":"e",` +
		`"lastErrorAt":"2026-06-20T13:00:00.123456789Z","successRate":0.5,"waiting":1,"parked":2,"queued":5,"inFlight":3,"held":4,"heldUntil":"2026-06-20T13:00:00.123456789Z",` +
		`"nextProbe":"2026-06-20T13:00:00.123456789Z",` +
		`"lastProbe":{"at":"2026-06-20T13:00:00.123456789Z","ok":true,"reason":"r","duration":"1s"},` +
		`"inbox":{"takenAt":"2026-06-20T13:00:00.123456789Z","taken":"booking.updated","refused":[{"at":"2026-06-20T13:00:00.123456789Z","code":"c","detail":"d","verified":true}],` +
		`"unknown":[{"name":"n","firstAt":"2026-06-20T13:00:00.123456789Z","lastAt":"2026-06-20T13:00:00.123456789Z","kept":1}]},` +
		`"since":"2026-06-20T13:00:00.123456789Z","late":6,"behind":true,"waitingSince":"2026-06-20T13:00:00.123456789Z","attempts":7,"unsent":8,` +
		`"refusals":13,"stoppedBy":"office","unreviewed":14,"shared":{"addresses":9,"pending":10,"held":11,"waitingSince":"2026-06-20T13:00:00.123456789Z"},"condition":"refused","deadLetters":12}`
)

// TestWireFormat pins the format that is stored in the log and sent to clients. A change must either be readable by
// older releases or come with a new Version.
func TestWireFormat(t *testing.T) {
	t.Parallel()
	integration := event.Integration{
		V: 1, ID: "studiocloud-42", Name: "Studio", Vendor: "studiocloud", Category: event.PhotographyCRM,
		Owner: map[string]string{"supplierId": "42"}, ChargedTo: "agencyId=1", Everybody: true, Unencrypted: true, Account: "planner", Settings: json.RawMessage(`{"url":"https://example.com"}`),
		Channel: "couple:{coupleId}", Disabled: true, Paused: &event.Pause{Reason: "r", By: "admin:ops", At: accepted}, Resumed: routed, Created: accepted,
		HandedOver: routed, SecretsFor: []string{"https://old.example.com"}, OldSecretsEnd: routed,
		Limits: event.Limits{
			PerSecond: 0.5, Burst: 2, PerRecipient: event.Duration(6 * time.Second), RecipientBurst: 45, MaxInFlight: 3, WebhooksPerHour: 4,
			Timeout: event.Duration(30 * time.Second), ParkLimit: event.Duration(24 * time.Hour), PerDay: 300, Unpaced: true,
		},
	}
	for want, v := range map[string]any{
		eventJSON:    sampleEvent(),
		deliveryJSON: sampleDelivery(),
		attemptJSON:  sampleAttempt(),
		recordJSON:   sampleRecord(),
		deadLetterJSON: event.DeadLetter{
			V: 1, Delivery: sampleDelivery(), Event: sampleEvent(), EventSeq: 99, Attempts: []event.Attempt{sampleAttempt()},
			Reason: event.ReasonExhausted, Detail: "d", DiedAt: routed,
			Incoming: &event.IncomingWebhook{
				ID: "i", URL: "u", Header: map[string]string{"X-Id": "7"}, ChannelEvent: true, Repeat: true, Raw: []byte("{}"), Published: []string{"h"},
			},
		},
		integrationJSON: integration,
		mappingJSON: event.Mapping{
			V: 1, ID: "m1", Name: "n", Pattern: "supplier:dashboard:{supplierId}", Types: []string{"timeline.updated"},
			Targets: []event.Target{{Category: event.PhotographyCRM}, {
				Integration: "slack-1", Types: []string{"timeline.updated"}, Recipients: []string{"#weddings"},
				QuietHours: &event.QuietHours{From: "22:00", To: "07:00", TimeZone: "Europe/Paris"}, Digest: &event.Digest{Window: event.Duration(15 * time.Minute)}, Critical: []string{"wedding.cancelled"},
			}},
			Offered: []string{"menu.chosen"}, When: "true", Fields: map[string]string{"notes": "1"}, Shared: true, ChargedTo: "supplierId=42",
		},
		healthJSON: event.Health{
			Integration: "slack-1", Vendor: "slack", State: event.Open, Reason: "r", LastError: "e", LastErrorAt: accepted,
			SuccessRate: 0.5, Waiting: 1, Parked: 2, Queued: 5, InFlight: 3, Scheduled: 4, NextDue: accepted, NextProbe: accepted,
			LastProbe: &event.Probe{At: accepted, OK: true, Reason: "r", Duration: event.Duration(time.Second)}, Since: accepted, Late: 6, Behind: true, WaitingSince: accepted, Attempts: 7, Unsent: 8,
			Refusals: 13, StoppedBy: "office", Unreviewed: 14, Shared: event.SharedHealth{Addresses: 9, Pending: 10, Scheduled: 11, WaitingSince: accepted}, Condition: event.ConditionRefused, DeadLetters: 12,
			Inbox: &event.Inbox{
				TakenAt: accepted, Taken: "booking.updated", Refused: []event.Refusal{{At: accepted, Code: "c", Detail: "d", Verified: true}},
				Unknown: []event.UnknownName{{Name: "n", FirstAt: accepted, LastAt: accepted, Kept: 1}},
			},
		},
	} {
		got, err := json.Marshal(v)
		if err != nil {
			t.Errorf("%T: %v", v, err)
			continue
		}
		if string(got) != want {
			t.Errorf("%T:\n got %s\nwant %s", v, got, want)
		}
		if zero := zeroField(reflect.ValueOf(v), ""); zero != "" {
			t.Errorf("%T: the sample leaves %s out, so its name is not pinned", v, zero)
		}
		again := reflect.New(reflect.TypeOf(v))
		if err := json.Unmarshal(got, again.Interface()); err != nil {
			t.Errorf("%T: %v", v, err)
		}
		if back, _ := json.Marshal(again.Interface()); string(back) != want {
			t.Errorf("%T: read and written again it is %s", v, back)
		}
	}
}

// zeroField returns the name of a JSON field, at any depth, that has its zero value.
func zeroField(v reflect.Value, path string) string {
	switch v.Kind() {
	case reflect.Pointer:
		return zeroField(v.Elem(), path)
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return ""
		}
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if f.Tag.Get("json") == "-" {
				continue
			}
			name := strings.TrimPrefix(path+"."+f.Name, ".")
			if v.Field(i).IsZero() {
				return name
			}
			if zero := zeroField(v.Field(i), name); zero != "" {
				return zero
			}
		}
	}
	return ""
}

// Empty optional fields are omitted.
func TestWireFormatOmitsEmptyFields(t *testing.T) {
	t.Parallel()
	const zero = `"0001-01-01T00:00:00Z"`
	for want, v := range map[string]any{
		`{"v":0,"id":"","channel":"","type":"","payload":null,"occurredAt":` + zero + `,"acceptedAt":` + zero + `,"source":""}`: event.Event{},
		`{"v":0,"node":""}`: event.Record{},
		`{"number":0,"startedAt":` + zero + `,"duration":"0s","verdict":""}`:                                                                     event.Attempt{},
		`{"outcome":"","finishedAt":` + zero + `,"attempts":0}`:                                                                                  event.Result{},
		`{"v":0,"id":"","vendor":"","category":"","settings":null}`:                                                                              event.Integration{},
		`{"v":0,"id":"","pattern":"","targets":null}`:                                                                                            event.Mapping{},
		`{"at":` + zero + `,"actor":"","action":"","target":"","outcome":""}`:                                                                    event.Audit{},
		`{"integration":"","vendor":"","state":"","successRate":0,"waiting":0,"parked":0,"queued":0,"inFlight":0,"held":0,"since":` + zero + `}`: event.Health{},
	} {
		if got, err := json.Marshal(v); err != nil || string(got) != want {
			t.Errorf("%T:\n got %s, %v\nwant %s", v, got, err, want)
		}
	}
}

func TestRecordOf(t *testing.T) {
	t.Parallel()
	d := sampleDelivery()
	got := event.RecordOf(&d)
	// Every field that both types have must be copied.
	dv, rv := reflect.ValueOf(d), reflect.ValueOf(*got)
	same := 0
	for i := range rv.NumField() {
		name := rv.Type().Field(i).Name
		from := dv.FieldByName(name)
		if !from.IsValid() {
			continue
		}
		same++
		if !reflect.DeepEqual(from.Interface(), rv.Field(i).Interface()) {
			t.Errorf("%s: got %v, want %v", name, rv.Field(i), from)
		}
	}
	if !got.CountsFrom().Equal(d.NotBefore) {
		t.Errorf("held until %v, its latency counts from %v", d.NotBefore, got.CountsFrom())
	}
	got.PausedUntil = d.NotBefore.Add(time.Minute)
	if !got.CountsFrom().Equal(got.PausedUntil) {
		t.Errorf("paused until %v, its latency counts from %v", got.PausedUntil, got.CountsFrom())
	}
	d.NotBefore = time.Time{}
	if at := event.RecordOf(&d).CountsFrom(); !at.Equal(d.AcceptedAt) {
		t.Errorf("accepted at %v, its latency counts from %v", d.AcceptedAt, at)
	}
	if same < 12 || got.Attempts != nil || got.Result != nil {
		t.Errorf("%d fields in common; %+v", same, got)
	}
}

func sampleOrigin() *event.Origin {
	return &event.Origin{Source: "api", Author: map[string]string{"coupleId": "c7"}, AcceptedAt: time.Date(2026, 6, 20, 12, 0, 0, 0, time.UTC), Intent: &event.Intent{
		Wedding: "wedding:7", Repeats: map[string]event.Stamp{"start": {At: 36, Accepted: 38, Seq: 9}}, Proposes: map[string]string{"place": "Barn"}, Submission: "s", Approved: true, Combine: true, Together: true, Covering: true, Silent: true, ChangedBy: "outbox", Items: map[string]string{"delay": ""}, Derived: true, Person: "p1",
		Relay:   &event.Relay{Causes: sampleNews().Causes, Integration: "mail-42", Delivery: "dlv_2", Kind: "update", Repeat: true},
		Cause:   &event.Cause{ID: "e0", Type: "timeline.updated"},
		Confirm: &event.Audience{People: []string{"p2"}}, Declared: true, Aside: true, Problems: map[string]string{"start": "unreadable"},
	}}
}
