// Package adaptertest helps to test vendors. A test must link the vendors that it names.
package adaptertest

import (
	"encoding/json"
	"errors"
	"flag"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// AboutWedding returns an event whose wedding is known. edit may be nil.
func AboutWedding(eventType, payload string, edit func(*event.WeddingSummary)) *event.Event {
	w := &event.WeddingSummary{
		ID: "w8", Sequence: 900, Couple: "Noor & Ivo", Place: "Old Mill, Loft",
		Start: "2031-05-10T15:00:00+02:00", End: "2031-05-10T23:00:00+02:00",
	}
	if edit != nil {
		edit(w)
	}
	at := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	return &event.Event{ID: "e1", Type: eventType, WeddingID: "k8", Payload: json.RawMessage(payload), OccurredAt: at, AcceptedAt: at, Current: w}
}

// MailOf returns the mail for an event, and checks that a retry sends the same mail.
func MailOf(t *testing.T, conn contract.Connection, ev *event.Event) *event.Mail {
	t.Helper()
	body, err := conn.Encode(ev)
	check(t, err)
	d := &event.Delivery{ID: "dlv_1", EventID: ev.ID, AcceptedAt: ev.AcceptedAt, Body: body}
	call, err := conn.Call(d, time.Unix(1, 0))
	check(t, err)
	again, err := conn.Call(d, time.Unix(1_000_000, 0))
	check(t, err)
	a, b := call.Mail, again.Mail
	otherHeader := a.MessageID != b.MessageID || !a.Date.Equal(b.Date)
	otherBody := a.Calendar != b.Calendar || a.Text != b.Text
	if otherHeader || otherBody {
		t.Errorf("a retry sends another mail: %+v and %+v", a, b)
	}
	return call.Mail
}

// Property returns the unfolded value of a calendar property, or "" if it is missing.
func Property(m *event.Mail, name string) string {
	for line := range strings.SplitSeq(strings.ReplaceAll(m.Calendar, "\r\n ", ""), "\r\n") {
		if value, ok := strings.CutPrefix(line, name+":"); ok {
			return value
		}
	}
	return ""
}

var update = flag.Bool("update", false, "write the golden files anew")

// CheckGolden compares got with a file, or writes the file if -update is set.
func CheckGolden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		check(t, os.MkdirAll(filepath.Dir(path), 0o755))
		check(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v; write it with: go test -update, in this package", err)
	}
	if got != string(want) {
		t.Errorf("%s differs; got\n%s\nwant\n%s", path, got, want)
	}
}

// The times and the link of the wedding in Changed.
const (
	ThreePM   = "2031-05-10T15:00:00+02:00"
	FourPM    = "2031-05-10T16:00:00+02:00"
	TestToken = "dzg.BHNpZ25hdHVyZTEyMw"
	TestLink  = "https://plan.example/c/" + TestToken
)

// Edit changes the wedding of a test event.
type Edit = func(*event.WeddingSummary)

// Change returns the change of a fact.
func Change(fact, before, value string) event.FactChange {
	return event.FactChange{Fact: fact, Previous: before, Value: value}
}

// Changed returns an event on the morning of a wedding at 16:00, whose recipient is asked to confirm.
func Changed(eventType, payload string, also Edit, changes ...event.FactChange) *event.Event {
	return AboutWedding(eventType, payload, func(w *event.WeddingSummary) {
		w.Start, w.TimeZone, w.Place, w.At = FourPM, "Europe/Berlin", "Old Mill", time.Date(2031, 5, 10, 7, 0, 0, 0, time.UTC)
		w.Changes, w.Token, w.Link = changes, TestToken, TestLink
		if also != nil {
			also(w)
		}
	})
}

// AnHourLater returns an event that moves the ceremony from 15:00 to 16:00.
func AnHourLater(also Edit) *event.Event {
	return Changed("timeline.updated", `{"ceremonyTime":"`+FourPM+`","previousCeremonyTime":"2031-05-10T09:45:00+02:00"}`, also, Change("start", ThreePM, FourPM))
}

// PlannerEvent returns the sample of a notice for the planner.
func PlannerEvent(tb testing.TB, eventType string) *event.Event {
	tb.Helper()
	return SampleOf(tb, "email", eventType)
}

// GSM matches a text in the GSM 7-bit default alphabet and its extension.
var GSM = regexp.MustCompile(`^[\n\x20-\x5f\x61-\x7e£¥èéùìòÇØøÅåÆæßÉ¡ÄÖÑÜ§¿äöñüà€]*$`)

// ConnectWith is like Connected, with some settings changed.
func ConnectWith(t *testing.T, vendor string, settings map[string]any) contract.Connection {
	t.Helper()
	text, secrets := ValidConfig(vendor)
	return Connect(t, vendor, string(withFields([]byte(text), settings)), secrets)
}

// Sent returns the body of the request for an event.
func Sent(t *testing.T, conn contract.Connection, events ...*event.Event) string {
	t.Helper()
	body, err := conn.Encode(events[0])
	if len(events) > 1 {
		body, err = conn.(contract.Digester).EncodeDigest(events)
	}
	check(t, err)
	call, err := conn.Call(&event.Delivery{ID: "dlv_1", Body: body}, time.Unix(1, 0))
	check(t, err)
	switch {
	case call.Mail != nil:
		return strings.Join([]string{call.Mail.Subject, call.Mail.Text, call.Mail.HTML, call.Mail.Unsubscribe, call.Mail.Calendar}, "\n")
	case strings.Contains(call.HTTP.URL, "twilio"):
		var sms struct{ Text string }
		check(t, json.Unmarshal(body, &sms))
		return sms.Text
	}
	return string(call.HTTP.Body)
}

// Has checks that a text has each part, except those that begin with "!".
func Has(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if part, absent := strings.CutPrefix(part, "!"); strings.Contains(text, part) == absent {
			t.Errorf("%q is there: %v; in\n%s", part, absent, text)
		}
	}
}

// WithSetting returns the integration with one setting changed. A nil value removes the setting.
func WithSetting(in event.Integration, name string, value any) event.Integration {
	in.Settings = withFields(in.Settings, map[string]any{name: value})
	return in
}

// withFields returns a JSON object with some fields changed. A nil value removes the field.
func withFields(object []byte, fields map[string]any) []byte {
	var all map[string]any
	if err := json.Unmarshal(object, &all); err != nil {
		panic(err)
	}
	for name, value := range fields {
		if all[name] = value; value == nil {
			delete(all, name)
		}
	}
	raw, err := json.Marshal(all)
	if err != nil {
		panic(err)
	}
	return raw
}

// TestSecret is a valid secret of Standard Webhooks.
const TestSecret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

// ValidConfig returns valid settings and secrets for a vendor.
func ValidConfig(vendor string) (settings string, secrets event.Secrets) {
	switch vendor {
	case "studiocloud", "irisworks", "shootq", "venuemaster", "partyrental", "eventplanning", "webhook":
		return `{"url":"https://vendor.example.com/hook"}`, event.Secrets{"signing": {event.SecretOf(TestSecret)}, "webhook": {event.SecretOf(TestSecret)}}
	case "tripleseat":
		return `{"client_id":"uid","event_id":"61680687"}`, event.Secrets{"client_secret": {event.SecretOf("secret")}, "signing_key": {event.SecretOf("key")}}
	case "google-calendar":
		return `{"calendar_id":"c_1@group.calendar.google.com"}`, event.Secrets{"refresh_token": {event.SecretOf("1//token")}}
	case "vsco":
		return `{"link":"https://weddings.example.com/couples","job_id":"01h35ccwymj5ctckp8px1azhg6"}`, event.Secrets{"api_key": {event.SecretOf("key")}}
	case "whatsapp":
		return `{"phone_number_id":"106540352242922","to":"+33612345678"}`,
			event.Secrets{"access_token": {event.SecretOf("token")}, "app_secret": {event.SecretOf("app")}, "verify_token": {event.SecretOf("verify me")}}
	case "sms":
		return `{"account_sid":"AC0123456789abcdef0123456789abcdef","from":"+15557122661","to":"+33612345678"}`, event.Secrets{"auth_token": {event.SecretOf("token")}}
	case "slack":
		return `{}`, event.Secrets{"webhook_url": {event.SecretOf("https://hooks.slack.com/services/T/B/X")}, "signing_secret": {event.SecretOf("sign")}}
	case "supplier-dashboards", "client-communications", "timeline-coordination", "project-management":
		return `{"channel":"couple:updates:{coupleId}"}`, event.Secrets{}
	case "email":
		return `{"host":"smtp.example.com","from":"Weddings <w@example.com>","to":"a@example.com"}`, event.Secrets{}
	}
	panic(vendor)
}

// Connect connects a vendor, or fails the test.
func Connect(tb testing.TB, vendor, settings string, secrets event.Secrets) contract.Connection {
	tb.Helper()
	conn, err := lookup(tb, vendor).Connect(event.Integration{ID: "int_1", Vendor: vendor, Settings: json.RawMessage(settings)}, secrets)
	check(tb, err)
	return conn
}

// Connected connects a vendor with its ValidConfig.
func Connected(tb testing.TB, vendor string) contract.Connection {
	tb.Helper()
	settings, secrets := ValidConfig(vendor)
	return Connect(tb, vendor, settings, secrets)
}

// SampleOf returns a vendor's sample of an event type.
func SampleOf(tb testing.TB, vendor, eventType string) *event.Event {
	tb.Helper()
	for _, ev := range lookup(tb, vendor).Describe().Samples {
		if ev.Type == eventType {
			return &ev
		}
	}
	tb.Fatalf("%s has no sample of %s", vendor, eventType)
	return nil
}

// WithPayload returns the event with some payload fields changed. A nil value removes the field.
func WithPayload(tb testing.TB, ev *event.Event, fields map[string]any) *event.Event {
	tb.Helper()
	changed := *ev
	changed.Payload = withFields(ev.Payload, fields)
	return &changed
}

// EncodeError asserts that the event cannot be encoded, because of the field.
func EncodeError(t *testing.T, conn contract.Connection, ev *event.Event, field string) {
	t.Helper()
	body, err := conn.Encode(ev)
	if err == nil && contract.FormatOf(conn) != nil { // a missing field is refused only if no wedding supplies it
		_, err = conn.Call(&event.Delivery{EventType: ev.Type, WeddingID: ev.WeddingID, Body: body}, ev.OccurredAt)
	}
	var encode *contract.EncodeError
	if !errors.As(err, &encode) || encode.Field != field || encode.Reason == "" {
		t.Errorf("Encode(%s) gives %v, want an EncodeError of field %q", ev.Payload, err, field)
	}
}

// Encoded returns the body for an event, decoded.
func Encoded(t *testing.T, conn contract.Connection, ev *event.Event) map[string]any {
	t.Helper()
	raw, err := conn.Encode(ev)
	check(t, err)
	var body map[string]any
	check(t, json.Unmarshal(raw, &body))
	return body
}

// FormAsJSON converts a form to the JSON that Decode receives.
func FormAsJSON(body string) []byte {
	form, _ := url.ParseQuery(body)
	fields := map[string]string{}
	for name := range form {
		fields[name] = form.Get(name)
	}
	raw, _ := json.Marshal(fields)
	return raw
}

// Problems connects a vendor and returns the invalid fields, sorted, and the error message.
func Problems(t *testing.T, vendor, settings string, secrets event.Secrets) ([]string, string) {
	t.Helper()
	conn, err := lookup(t, vendor).Connect(event.Integration{ID: "int_1", Settings: json.RawMessage(settings)}, secrets)
	if err == nil {
		return nil, ""
	}
	var e *contract.SettingsError
	if !errors.As(err, &e) || conn != nil || e.Vendor != vendor {
		t.Fatalf("Connect gives %v, %v; want a *SettingsError and no connection", conn, err)
	}
	var fields []string
	for _, p := range e.Problems {
		if p.Reason == "" || !strings.Contains(err.Error(), p.Field) {
			t.Errorf("problem %+v in %q", p, err)
		}
		fields = append(fields, p.Field)
	}
	slices.Sort(fields)
	return fields, err.Error()
}

func lookup(tb testing.TB, vendor string) contract.Adapter {
	tb.Helper()
	a, err := contract.Lookup(vendor)
	check(tb, err)
	return a
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
