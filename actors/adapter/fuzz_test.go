package adapter_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// fuzzDecode checks that a vendor's decoder returns either a DecodeError or messages that are valid in the log.
func fuzzDecode(f *testing.F, vendor string) {
	f.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", vendor, "inbound", "*.json"))
	if err != nil || len(files) == 0 {
		f.Fatalf("%v, %v", files, err)
	}
	for _, file := range files {
		body, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(body, "1773480413")
	}
	a, err := adapter.Lookup(vendor)
	if err != nil {
		f.Fatal(err)
	}
	r := adaptertest.Connected(f, vendor).(contract.Receiver)
	d := a.Describe()
	f.Fuzz(func(t *testing.T, body []byte, stamp string) {
		got, err := r.Decode(&contract.Inbound{Header: http.Header{"Webhook-Timestamp": {stamp}}, Body: body})
		if err != nil {
			if _, ok := errors.AsType[*contract.DecodeError](err); !ok {
				t.Fatalf("%T: %v", err, err)
			}
			if len(got.Messages) != 0 || got.Reply != nil {
				t.Fatalf("an error and %+v", got)
			}
			return
		}
		for _, m := range got.Messages {
			if m.Err != nil {
				continue
			}
			var p map[string]any
			if !receives(d, m.Type) || event.CheckType(m.Type) != nil || json.Unmarshal(m.Payload, &p) != nil || p == nil {
				t.Fatalf("message %+v", m)
			}
			if _, err := json.Marshal(m.OccurredAt); err != nil {
				t.Fatalf("time %v: %v", m.OccurredAt, err)
			}
		}
	})
}

func FuzzDecodeStudioCloud(f *testing.F) { fuzzDecode(f, "studiocloud") }

func FuzzDecodeVenueMaster(f *testing.F) { fuzzDecode(f, "venuemaster") }

func FuzzDecodePartyRental(f *testing.F) { fuzzDecode(f, "partyrental") }

func FuzzDecodeIrisWorks(f *testing.F) { fuzzDecode(f, "irisworks") }

func FuzzDecodeShootQ(f *testing.F) { fuzzDecode(f, "shootq") }

func FuzzDecodeEventPlanning(f *testing.F) { fuzzDecode(f, "eventplanning") }

func FuzzDecodeTripleseat(f *testing.F) { fuzzDecode(f, "tripleseat") }

func FuzzDecodeWebhook(f *testing.F) { fuzzDecode(f, "webhook") }

func FuzzDecodeWhatsApp(f *testing.F) { fuzzDecode(f, "whatsapp") }

func FuzzDecodeSlack(f *testing.F) { fuzzDecode(f, "slack") }

// FuzzVerify tries to get a webhook past each vendor's signature.
func FuzzVerify(f *testing.F) {
	f.Add("msg_1", "1773480413", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=", []byte(`{}`))
	f.Add("", "-1", "v0=00ff", []byte(``))
	f.Add("x", "9223372036854775807", "sha256=00", []byte(`{`))
	f.Add("", "", "t=1773480413,v1=00,v1=g0", []byte(`{}`))
	conns := map[string]contract.Receiver{}
	for _, vendor := range contract.Vendors() {
		if r, ok := adaptertest.Connected(f, vendor).(contract.Receiver); ok {
			conns[vendor] = r
		}
	}
	f.Fuzz(func(t *testing.T, id, stamp, signature string, body []byte) {
		h := http.Header{
			"Webhook-Id": {id}, "Webhook-Timestamp": {stamp}, "Webhook-Signature": {signature},
			"X-Slack-Request-Timestamp": {stamp}, "X-Slack-Signature": {signature}, "X-Hub-Signature-256": {signature}, "X-Signature": {signature},
		}
		for vendor, r := range conns {
			_, err := r.Verify(&contract.Inbound{Header: h, Body: body}, time.Unix(1773480413, 0))
			var verify *contract.VerifyError
			if !errors.As(err, &verify) || verify.Code == "" {
				t.Fatalf("%s takes it: %v", vendor, err)
			}
		}
	})
}

// FuzzConnect checks that any settings that Connect accepts can build a call.
func FuzzConnect(f *testing.F) {
	for i, vendor := range contract.Vendors() {
		settings, _ := adaptertest.ValidConfig(vendor)
		f.Add(i, settings, adaptertest.TestSecret)
	}
	f.Add(slices.Index(contract.Vendors(), "whatsapp"), `{"phone_number_id":"106540352242922","to":"+33612345678","mode":"text","templates":{"*":{"name":"x","parameters":["$title"]}}}`, "t")
	f.Add(slices.Index(contract.Vendors(), "slack"), `{"channel":"C1"}`, "xoxb-1")
	f.Fuzz(func(t *testing.T, which int, settings, secret string) {
		all := contract.Vendors()
		a, err := adapter.Lookup(all[(which%len(all)+len(all))%len(all)])
		if err != nil {
			t.Fatal(err)
		}
		d := a.Describe()
		given := []event.Secrets{nil}
		for _, field := range d.Secrets {
			given = append(given, event.Secrets{field.Name: {event.SecretOf(secret)}})
		}
		for _, secrets := range given {
			conn, err := a.Connect(event.Integration{ID: "i", Settings: json.RawMessage(settings)}, secrets)
			var wrong *contract.SettingsError
			if err != nil {
				if !errors.As(err, &wrong) || len(wrong.Problems) == 0 {
					t.Fatalf("%T: %v", err, err)
				}
				continue
			}
			for i := range d.Samples {
				body, err := conn.Encode(&d.Samples[i])
				if err != nil {
					continue // a template can ask for a field that the sample lacks
				}
				if _, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: body}, time.Unix(1, 0)); err != nil && !noChannel(err) && !needsWedding(conn, err) {
					t.Fatal(err)
				}
			}
		}
	})
}

// noChannel reports whether err says that an event cannot fill in the channel template.
func noChannel(err error) bool {
	var channel *event.ChannelError
	return errors.As(err, &channel)
}

// FuzzReceiptOf checks that every receipt has a valid delivery ID and one of the four statuses.
func FuzzReceiptOf(f *testing.F) {
	f.Add([]byte(`{"status":"failed","deliveryId":"dlv_089318c064e34e185cf701a2f985e98e","errors":[{"code":131026,"detail":"x"}]}`))
	f.Add([]byte(`{"status":7}`))
	f.Fuzz(func(t *testing.T, payload []byte) {
		r, _, ok := protocol.ReceiptOf(&event.Event{ID: "whk_1", Type: event.TypeDeliveryStatus, Source: "webhook:wa", Payload: payload})
		statuses := []event.ReceiptStatus{event.ReceiptSent, event.ReceiptDelivered, event.ReceiptRead, event.ReceiptFailed}
		if ok && (!slices.Contains(statuses, r.Status) || len(r.DeliveryID) != 36 || len(r.Detail) > 1<<10 || r.Integration != "wa") {
			t.Fatalf("%+v", r)
		}
	})
}

// FuzzEncode checks that each adapter returns JSON or an EncodeError for any payload.
func FuzzEncode(f *testing.F) {
	for _, vendor := range contract.Vendors() {
		a, err := adapter.Lookup(vendor)
		if err != nil {
			f.Fatal(err)
		}
		for _, ev := range a.Describe().Samples {
			f.Add(ev.Type, []byte(ev.Payload))
		}
	}
	conns := map[string]contract.Connection{}
	for _, vendor := range contract.Vendors() {
		conns[vendor] = adaptertest.Connected(f, vendor)
	}
	f.Fuzz(func(t *testing.T, eventType string, payload []byte) {
		if event.CheckType(eventType) != nil { // such an event cannot be published
			return
		}
		ev := event.Event{ID: "evt", Type: eventType, Payload: payload, WeddingID: "w", OccurredAt: time.Unix(1, 0)}
		for vendor, conn := range conns {
			body, err := conn.Encode(&ev)
			var encode *contract.EncodeError
			switch {
			case err == nil && !json.Valid(body):
				t.Fatalf("%s gives %s", vendor, body)
			case err != nil && !errors.As(err, &encode) && !errors.Is(err, contract.ErrUnsupported):
				t.Fatalf("%s: %T %v", vendor, err, err)
			case err == nil:
				if _, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: body}, time.Unix(1, 0)); err != nil && !noChannel(err) && !needsWedding(conn, err) {
					t.Fatalf("%s: %v", vendor, err)
				}
			}
		}
	})
}

// FuzzClassify checks that any response produces a verdict that the actor can act on.
func FuzzClassify(f *testing.F) {
	f.Add(200, []byte(`ok`), "1")
	f.Add(400, []byte(`{"error":{"code":131047,"message":"x","error_data":{"details":"y"}}}`), "")
	f.Add(200, []byte(`{"ok":false,"error":"ratelimited","needed":"chat:write"}`), "30")
	f.Add(550, []byte("5.1.1 no such user\r\n"), "Wed, 21 Oct 2026 07:28:00 GMT")
	conns := map[string]contract.Connection{"bot": adaptertest.Connect(f, "slack", `{"channel":"C1"}`, event.Secrets{"bot_token": {event.SecretOf("xoxb-1")}})}
	for _, vendor := range contract.Vendors() {
		conns[vendor] = adaptertest.Connected(f, vendor)
	}
	f.Fuzz(func(t *testing.T, status int, body []byte, retryAfter string) {
		a := &event.Answer{Status: status, Header: http.Header{"Retry-After": {retryAfter}}, Body: body}
		for vendor, conn := range conns {
			for _, d := range []*event.Delivery{nil, {Body: json.RawMessage(`{"text":{},"template":{}}`)}} {
				v := conn.Classify(d, a)
				if v.Kind > contract.KindInstead || len(v.Detail) > 1<<10 || v.RetryAfter < 0 || v.RetryAfter > event.MaxRetryAfter {
					t.Fatalf("%s: %+v", vendor, v)
				}
				if v.Kind == contract.KindInstead && (d == nil || !json.Valid(v.Instead)) || v.Fault && v.Kind != contract.KindRetry {
					t.Fatalf("%s: %+v", vendor, v)
				}
				if status != 0 && v.Kind != contract.KindDelivered && v.Reason == "" {
					t.Fatalf("%s: no reason in %+v", vendor, v)
				}
			}
		}
	})
}

// FuzzToken checks that any response from the token endpoint yields either a usable token or a verdict other
// than delivered.
func FuzzToken(f *testing.F) {
	f.Add(200, []byte(`{"access_token":"a","token_type":"Bearer","expires_in":7200}`))
	f.Add(200, []byte(`{"access_token":"a\nb"}`))
	f.Add(401, []byte(`{"error":"invalid_client","error_description":"x"}`))
	f.Fuzz(func(t *testing.T, status int, body []byte) {
		conn := adaptertest.Connected(t, "tripleseat")
		made := false
		answer := contract.Exchange(t.Context(), conn, &event.Call{HTTP: &event.HTTPCall{}}, time.Unix(1, 0), func(_ context.Context, call *event.Call) *event.Answer {
			bearer, bears := call.HTTP.Header["Authorization"]
			if made = bears; bears && (len(bearer[0]) <= len("Bearer ") || strings.ContainsAny(bearer[0], "\r\n")) {
				t.Fatalf("a call bears %q", bearer)
			}
			if bears {
				return &event.Answer{Status: http.StatusNoContent}
			}
			return &event.Answer{Status: status, Body: body}
		})
		v := conn.Classify(nil, answer)
		if made != (v.Kind == contract.KindDelivered) || len(v.Detail) > 1<<10 || v.Fault && v.Kind != contract.KindRetry || !made && status != 0 && v.Reason == "" {
			t.Fatalf("answer %d %q: made %v, %+v", status, body, made, v)
		}
	})
}

// needsWedding reports whether a system that keeps records has refused a call because the event alone says too little.
func needsWedding(conn contract.Connection, err error) bool {
	return contract.FormatOf(conn) != nil && (errors.As(err, new(*contract.EncodeError)) || errors.Is(err, contract.ErrUnsupported))
}
