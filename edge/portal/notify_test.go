package portal_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// The limits on confirmation codes.
const (
	codeTries    = 5
	codesPerHour = 5
)

// planner starts a mail server and adds the integration "planner" that uses it.
func (n *node) planner(t *testing.T) *vendors.Email {
	t.Helper()
	mail, err := vendors.StartEmail(t.Context(), vendors.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, mail.Close()) })
	in, secrets := mail.Integration("planner")
	in.V, in.Everybody = event.Version, true
	_, err = n.registry.Put(t.Context(), in)
	must(t, err)
	must(t, n.registry.SetSecrets(t.Context(), in.ID, map[string]event.Secret{"password": secrets.Current("password")}))
	return mail
}

const viaPlanner = `,"accounts":["planner"]`

var sixDigits = regexp.MustCompile(`\b\d{6}\b`)

// wished returns the form of a supplier who wants email only at night.
func wished(address string) url.Values {
	return url.Values{
		"account": {"planner"}, "address": {address}, "type": {"timeline.updated", "wedding.cancelled"}, "window": {"0s"},
		"quiet": {"on"}, "from": {"07:00"}, "to": {"22:00"}, "zone": {"Europe/Berlin"}, "urgent": {"on"},
	}
}

func TestSupplierSetsUpNotifications(t *testing.T) {
	t.Parallel()
	n := start(t)
	mail := n.planner(t)
	alice := n.visitor(t, "42", viaPlanner+`,"language":"de"`)
	alice.get("/portal/notify").shows(t, "E-Mail", "Ablauf geändert")
	alice.post("/portal/notify", wished("alice@example.com")).shows(t, "Code eingeben", "alice@example.com")
	first := mail.Received()[0]
	code := sixDigits.FindString(string(first.Body))
	if to := first.Header["Delivered-To"]; !slices.Equal(to, []string{"alice@example.com"}) || code == "" || !strings.Contains(string(first.Body), "lang=3D\"de\"") {
		t.Fatalf("the code went to %v: %s", to, first.Body)
	}
	if len(n.registry.Mappings()) > 0 || len(n.registry.Integrations()) > 1 {
		t.Error("something was stored before the address was confirmed")
	}
	if a := alice.post("/portal/notify/confirm", url.Values{"code": {"000000x"}}); a.status != http.StatusUnprocessableEntity || !strings.Contains(a.body, "Der Code ist falsch") {
		t.Errorf("a wrong code: %d %s", a.status, a.body)
	}
	alice.post("/portal/notify/confirm", url.Values{"code": {code[:3] + " " + code[3:]}}).shows(t, "E-Mail: alice@example.com", "Ruhezeit 07:00–22:00 Uhr")
	alice.post("/portal/notify/confirm", url.Values{"code": {code}}).shows(t, "Ab sofort benachrichtigen wir") // a second click

	m := n.registry.Mappings()[0]
	target := m.Targets[0]
	e, _ := n.registry.Lookup(target.Integration)
	if m.Pattern != "supplier:dashboard:42" || !slices.Equal(m.Types, []string{"timeline.updated", "wedding.cancelled", "wedding.date_changed"}) ||
		*target.QuietHours != (event.QuietHours{From: "07:00", To: "22:00", TimeZone: "Europe/Berlin"}) || !slices.Contains(target.Critical, "wedding.cancelled") {
		t.Errorf("mapped %+v, %+v", m, target.QuietHours)
	}
	if e.Integration.Account != "planner" || e.Integration.Owner["supplierId"] != "42" {
		t.Errorf("stored %+v", e.Integration)
	}
	n.publish(t, "42", "wedding.cancelled", testkit.NextYear(`{"coupleId":"c1","coupleName":"Amélie & Jonas","ceremonyTime":"YYYY-06-12T16:00:00+02:00"}`))
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	must(t, mail.Wait(ctx, 2))

	way := "/portal/notify/" + e.Integration.ID
	alice.get(way).shows(t, "07:00", "Europe/Berlin")
	alice.post(way, url.Values{"type": {"timeline.updated"}, "window": {"24h"}, "zone": {"Europe/Lisbon"}}).shows(t, "Als tägliche Zusammenfassung")
	alice.get(way).shows(t, "Europe/Lisbon", "nicht während der Ruhezeit")
	if e, _ := n.registry.Lookup(e.Integration.ID); e.Integration.Account != "planner" || !strings.Contains(string(e.Integration.Settings), `"time_zone":"Europe/Lisbon"`) {
		t.Errorf("with another time zone: %s", e.Integration.Settings)
	}
	must(t, n.types.Put(t.Context(), eventtypes.Type{Name: "tasting.booked", Title: "Eine Verkostung ist gebucht"}))
	alice.get(way).shows(t, "Eine Verkostung ist gebucht")
	if a := alice.post(way, url.Values{"window": {"24h"}}); a.status != http.StatusUnprocessableEntity {
		t.Errorf("no event types: %d", a.status)
	}
	alice.post(way+"/test", nil).shows(t, "eine Testnachricht gesendet")
	alice.post(way+"/delete", nil).shows(t, "keine Benachrichtigungen mehr")
	if len(n.registry.Mappings()) > 0 || len(n.registry.Integrations()) > 1 {
		t.Errorf("left are %+v", n.registry.Mappings())
	}
}

func TestCodeAttemptsAndRequestsAreLimited(t *testing.T) {
	t.Parallel()
	n := start(t)
	mail := n.planner(t)
	alice := n.visitor(t, "42", viaPlanner)
	for _, form := range []url.Values{{}, {"account": {"planner"}, "address": {"a@example.com"}}, {"account": {"other"}, "type": {"a.b"}}, wished("nobody")} {
		if a := alice.post("/portal/notify", form); a.status != http.StatusUnprocessableEntity {
			t.Errorf("%v: %d", form, a.status)
		}
	}
	wrong := wished("alice@example.com")
	wrong.Set("zone", "Nowhere")
	if a := alice.post("/portal/notify", wrong); a.status != http.StatusUnprocessableEntity || !strings.Contains(a.body, "check the quiet hours and the time zone") {
		t.Errorf("a wrong time zone: %d", a.status)
	}
	alice.post("/portal/notify", wished("alice@example.com")).shows(t, "Enter the code")
	code := sixDigits.FindString(string(mail.Received()[0].Body))
	for range codeTries {
		alice.post("/portal/notify/confirm", url.Values{"code": {"x"}})
	}
	if a := alice.post("/portal/notify/confirm", url.Values{"code": {code}}); a.status != http.StatusUnprocessableEntity {
		t.Errorf("the right code after %d wrong ones: %d", codeTries, a.status)
	}
	alice.post("/portal/notify/forget", nil).shows(t, "Send me a code")
	sent := 0
	for range codesPerHour + 1 {
		if a := alice.post("/portal/notify", wished("alice@example.com")); a.status == http.StatusOK {
			sent++
		}
	}
	if all := len(mail.Received()); all > codesPerHour || sent >= codesPerHour {
		t.Errorf("%d codes were sent within an hour", all)
	}
}

// A supplier's contact method also receives the outage notices for their connected systems.
func TestSupplierIsNotifiedOfOutage(t *testing.T) {
	t.Parallel()
	n := start(t)
	mail := n.planner(t)
	alice := n.visitor(t, "42", viaPlanner+`,"language":"de"`)
	form := wished("alice@example.com") // with the browser's time zone
	form.Del("quiet")
	alice.post("/portal/notify", form).shows(t, "Code eingeben")
	alice.post("/portal/notify/confirm", url.Values{"code": {sixDigits.FindString(string(mail.Received()[0].Body))}}).shows(t, "E-Mail: alice@example.com")
	alice.post("/portal/connect/webhook", url.Values{"settings.url": {n.sim.URL()}}).shows(t, "Verbunden.")
	all := n.registry.Integrations()
	system := all[slices.IndexFunc(all, func(in event.Integration) bool { return in.Vendor == "webhook" })].ID
	n.sim.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	n.publish(t, "42", "booking.updated", `{"coupleId":"c1"}`)
	// The outage begins when the new state is announced, which can be later than Healths reports it.
	testkit.Eventually(t, "the open circuit breaker to be announced", func() (string, bool) {
		last, err := n.journal.HistoryLast(t.Context(), event.HealthChannel+system, 1)
		must(t, err)
		if len(last) == 0 {
			return "", false
		}
		var ev struct{ Payload event.Health }
		must(t, json.Unmarshal(last[0].Data, &ev))
		return string(last[0].Data), ev.Payload.State == event.Open
	})
	n.later.Store(int64(time.Hour))
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- n.engine.TellOutages(ctx) }()
	must(t, mail.Wait(ctx, 2))
	cancel()
	must(t, <-ended)
	got := strings.ReplaceAll(string(mail.Received()[1].Body), "=\r\n", "")
	if !strings.Contains(got, "Subject: Ihr System nimmt nichts mehr an: Signed webhook") || !regexp.MustCompile(`\(UTC\+0[12]:00\)`).MatchString(got) {
		t.Errorf("the supplier received %s", got)
	}
}

func TestWhatsAppUsesThePagesLanguageIfItIsApproved(t *testing.T) {
	t.Parallel()
	for approved, want := range map[string]string{"fr, de_AT": "de_AT", "fr": "en_US"} {
		n := start(t)
		sim, err := vendors.StartWhatsApp(t.Context(), vendors.Config{})
		must(t, err)
		t.Cleanup(func() { must(t, sim.Close()) })
		in, secrets := sim.Integration("planner")
		in.V, in.Everybody, in.Settings = event.Version, true, append([]byte(`{"other_languages":"`+approved+`",`), in.Settings[1:]...)
		_, err = n.registry.Put(t.Context(), in)
		must(t, err)
		must(t, n.registry.SetSecrets(t.Context(), in.ID, map[string]event.Secret{"access_token": secrets.Current("access_token")}))

		n.visitor(t, "42", viaPlanner+`,"language":"de"`).post("/portal/notify", wished("\u202a+49 171 3920042\u202c")).shows(t, "Code eingeben")
		if body := string(sim.Received()[0].Body); !strings.Contains(body, `"language":{"code":"`+want+`"}`) {
			t.Errorf("with %s approved: %s", approved, body)
		}
	}
}
