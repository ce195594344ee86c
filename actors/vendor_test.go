package actors_test

import (
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

var dateChanged = testkit.NextYear(`{"coupleId":"c1","coupleName":"Amélie & Jonas","venue":"Orangerie","ceremonyTime":"YYYY-09-05T15:30:00+02:00"}`)

// whatsapp connects the WhatsApp simulator for every event on couple:**.
func (n *node) whatsapp(change func(*event.Integration, map[string]any)) *vendors.WhatsApp {
	n.t.Helper()
	sim, err := vendors.StartWhatsApp(n.t.Context(), vendors.Config{})
	if err != nil {
		n.t.Fatal(err)
	}
	n.simulated("wa", sim, change)
	return sim
}

// simulated connects a simulator, with optional changes, for every event on couple:**.
func (n *node) simulated(id string, sim vendors.Vendor, change func(*event.Integration, map[string]any)) {
	n.t.Helper()
	n.t.Cleanup(func() { _ = sim.Close() })
	in, secrets := sim.Integration(id)
	settings := map[string]any{}
	if err := json.Unmarshal(in.Settings, &settings); err != nil {
		n.t.Fatal(err)
	}
	change(&in, settings)
	in.Everybody = len(in.Owner) == 0
	var err error
	if in.Settings, err = json.Marshal(settings); err != nil {
		n.t.Fatal(err)
	}
	if _, err := n.registry.Put(n.t.Context(), in); err != nil {
		n.t.Fatal(err)
	}
	values := map[string]event.Secret{}
	for name := range secrets {
		values[name] = secrets.Current(name)
	}
	if err := n.registry.SetSecrets(n.t.Context(), id, values); err != nil {
		n.t.Fatal(err)
	}
	_, err = n.registry.PutMapping(n.t.Context(), event.Mapping{ID: id, Pattern: "couple:**", Targets: []event.Target{{Integration: id}}})
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) dateChange(id string) {
	n.t.Helper()
	n.dateChangeOf("c1", id)
}

// dateChangeOf is dateChange for any couple. One message could include several changes of the same wedding.
func (n *node) dateChangeOf(coupleID, id string) {
	n.t.Helper()
	now := time.Now().UTC()
	payload := strings.Replace(dateChanged, "c1", coupleID, 1)
	_, err := n.journal.Append(n.t.Context(), &event.Event{
		V: 1, ID: id, Channel: "couple:updates:" + id, Type: "wedding.date_changed", Payload: json.RawMessage(payload), OccurredAt: now, AcceptedAt: now,
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

func TestTemplateGoesInsteadOfTextOnceTheWindowIsClosed(t *testing.T) {
	t.Parallel()
	n := start(t)
	sim := n.whatsapp(func(_ *event.Integration, s map[string]any) { s["mode"] = "text" })
	sim.Faults().Add(vendors.Fault{Code: "131047", Times: 1})
	n.dateChangeOf("e1", "e1")
	if err := sim.Wait(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	var types []string
	for _, r := range sim.Received() {
		var m struct {
			Type string `json:"type"`
		}
		if err := json.Unmarshal(r.Body, &m); err != nil {
			t.Fatal(err)
		}
		types = append(types, m.Type)
	}
	if len(types) != 2 || types[0] != "interactive" || types[1] != "template" {
		t.Errorf("sent %v, want a text with buttons and then a template", types)
	}
	for _, r := range n.results(1) {
		if r.Result.Outcome != event.Delivered || r.Result.Attempts != 2 {
			t.Errorf("%+v", r.Result)
		}
	}
}

func TestGeneralTemplateReplacesOneThatMetaRefuses(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for _, code := range []string{"132001", "132015", "132016", "131063"} {
		t.Run(code, func(t *testing.T) {
			t.Parallel()
			n := start(t)
			sim := n.whatsapp(func(_ *event.Integration, s map[string]any) { s["mode"] = "text" })
			sim.Faults().Add(vendors.Fault{Code: "131047", Times: 1})
			sim.Faults().Add(vendors.Fault{Code: code, Times: 1})
			n.dateChange("e1")
			wantForms(t, sim, `"interactive"`, `"wedding_date_changed"`, `"timeline_updated"`)
		})
	}
}

func TestPausedTemplateIsAwaitedIfTheGeneralOneIsNotApproved(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	now, advance := atNoon()
	n := start(t, func(c *actors.Config) { c.Now = now })
	sim := n.whatsapp(asItIs)
	sim.Faults().Add(vendors.Fault{Code: "132015", Times: 1})
	sim.Faults().Add(vendors.Fault{Code: "132001", Contains: "timeline_updated"})
	n.dateChange("e1")
	n.health("wa", func(h event.Health) bool { return h.LastError == "132001" && h.Waiting == 1 })
	advance(2 * time.Hour)
	if err := n.ResetBreaker(t.Context(), "wa"); err != nil { // wakes the actor, whose timer does not follow the test's clock
		t.Fatal(err)
	}
	wantForms(t, sim, `"wedding_date_changed"`, `"timeline_updated"`, `"wedding_date_changed"`)
}

// wantForms waits for one delivery, and checks a part of each request.
func wantForms(t *testing.T, sim *vendors.WhatsApp, forms ...string) {
	t.Helper()
	if err := sim.Wait(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	got := sim.Received()
	for i, want := range forms {
		if len(got) != len(forms) || !strings.Contains(string(got[i].Body), want) {
			t.Fatalf("request %d of %d is not %s", i+1, len(got), want)
		}
	}
}

func TestInsteadIsTriedOnce(t *testing.T) {
	t.Parallel()
	n := start(t)
	sim := n.whatsapp(func(_ *event.Integration, s map[string]any) { s["mode"] = "text" })
	sim.Faults().Add(vendors.Fault{Code: "131047"})
	n.dateChange("e1")
	if l := n.letters(1)[0].Letter; len(l.Attempts) != 2 {
		t.Errorf("dead after %d attempts: %s", len(l.Attempts), l.Reason)
	}
}

func TestPerRecipientRateLimit(t *testing.T) {
	t.Parallel()
	const every = 300 * time.Millisecond
	n := start(t)
	sim := n.whatsapp(func(in *event.Integration, _ map[string]any) { in.Limits.PerRecipient = event.Duration(every) })
	begun := time.Now()
	for _, id := range []string{"e1", "e2", "e3"} { // each in its own lane
		n.dateChangeOf(id, id)
	}
	if err := sim.Wait(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	for i, r := range sim.Received() { // measure from the start, because one late arrival shortens the next gap
		if after, least := r.At.Sub(begun), time.Duration(i)*every; after < least {
			t.Errorf("message %d to one recipient came after %v, want %v or more", i+1, after, least)
		}
	}
}

func TestPerRecipientBurst(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	sim := n.whatsapp(func(in *event.Integration, _ map[string]any) {
		in.Limits.PerRecipient, in.Limits.RecipientBurst = event.Duration(time.Hour), 3
	})
	for _, id := range []string{"e1", "e2", "e3", "e4"} {
		n.dateChangeOf(id, id)
	}
	if err := sim.Wait(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	h := n.health("wa", func(h event.Health) bool { return h.InFlight == 0 && h.Waiting == 1 })
	if got := len(sim.Received()); got != 3 {
		t.Errorf("%d messages went out, %d wait; want 3 and 1", got, h.Waiting)
	}
}

func TestIntegrationRateLimit(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s, func(in *event.Integration) { in.Limits.PerSecond, in.Limits.Burst = 10, 1 })
	begun := time.Now()
	for _, lane := range []string{"a", "b", "c", "d"} {
		n.publish("studio", lane, 0, 1)
	}
	s.wait(t, 4)
	if took := time.Since(begun); took < 300*time.Millisecond {
		t.Errorf("4 calls at 10/s took %v", took)
	}
}

// Deliveries and probes share one access token, and fetch a new one when it is revoked. If no token can be fetched,
// the integration is paused.
func TestVendorWithAccessTokens(t *testing.T) {
	t.Parallel()
	n := start(t, probing)
	sim, err := vendors.StartTripleseat(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	n.simulated("ts", sim, asItIs)
	n.health("ts", func(h event.Health) bool { return h.LastProbe != nil && h.LastProbe.OK })
	n.dateChange("e1")
	if err := sim.Wait(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	if got := sim.Grants(); got != 1 {
		t.Errorf("%d tokens were given out, want 1", got)
	}
	sim.Revoke()
	n.dateChange("e2")
	if err := sim.Wait(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	if got := sim.Grants(); got != 2 {
		t.Errorf("%d tokens were given out, want 2", got)
	}
	if err := n.registry.SetSecrets(t.Context(), "ts", map[string]event.Secret{"client_secret": event.SecretOf("another")}); err != nil {
		t.Fatal(err)
	}
	n.dateChange("e3")
	h := n.health("ts", func(h event.Health) bool { return h.State == event.Paused && h.Waiting == 1 }) // it is still probed periodically
	if !strings.Contains(h.Reason, "invalid_client") {
		t.Errorf("with a secret that is no good: %+v", h)
	}
}

func TestDeletedIntegrationsDeliveriesAreSkipped(t *testing.T) {
	t.Parallel()
	n, s := start(t, func(c *actors.Config) { c.Buffer = 2 }), newSink(t)
	n.connect("studio", s)
	s.answers(func(receipt) int { return 503 })
	n.park("studio", "a", 10)
	if err := n.registry.Delete(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	deleted := 0
	for count := 10; deleted < 10; count++ { // the wedding may also record that its participant has become unreachable
		deleted = 0
		for id, r := range n.results(count) {
			switch {
			case r.Result.Outcome == event.Skipped && r.Result.Reason == event.ReasonDeleted:
				deleted++
			case r.Result.Reason != event.ReasonUnreachable:
				t.Fatalf("%s: %+v", id, r.Result)
			}
		}
	}
}

// A newer release may have stored an integration in a format that this release cannot read.
func TestUnknownIntegrationsDeliveriesWait(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusServiceUnavailable))
	n.publish("studio", "a", 0, 3)
	n.health("studio", func(h event.Health) bool { return h.State == event.Open && h.Waiting == 3 })
	config, err := n.journal.KV(t.Context(), "config")
	if err != nil {
		t.Fatal(err)
	}
	stored, err := config.Get(t.Context(), "integration.studio")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := config.Put(t.Context(), stored.Key, []byte(`{"v":99}`)); err != nil {
		t.Fatal(err)
	}
	n.restart()
	n.awaitParked("studio", 3) // its actor has now seen all of them
	s.answers(always(http.StatusOK))
	if config, err = n.journal.KV(t.Context(), "config"); err != nil {
		t.Fatal(err)
	}
	if _, err := config.Put(t.Context(), stored.Key, stored.Data); err != nil {
		t.Fatal(err)
	}
	inOrder(t, s.wait(t, 3))
	for id, r := range n.results(3) {
		if r.Result.Outcome != event.Delivered {
			t.Errorf("%s: %+v", id, r.Result)
		}
	}
}

// Events that arrive before an integration has its secrets stay pending and are sent in order later. An event type
// that the vendor does not support is skipped.
func TestEventsWaitForAnIncompleteIntegration(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	in := event.Integration{ID: "studio", Vendor: "studiocloud", Owner: map[string]string{"supplierId": "studio"}, Settings: json.RawMessage(`{"url":"` + s.URL + `"}`)}
	if _, err := n.registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	_, err := n.registry.PutMapping(t.Context(), event.Mapping{ID: "crm", Pattern: "supplier:dashboard:**", Targets: []event.Target{{Integration: "studio"}}})
	if err != nil {
		t.Fatal(err)
	}
	n.publish("studio", "a", 0, 3)
	now := time.Now().UTC()
	_, err = n.journal.Append(t.Context(), &event.Event{
		V: event.Version, ID: "guests", Channel: "supplier:dashboard:studio:a", Type: event.TypeGuestCountChanged,
		Payload: json.RawMessage(`{"coupleId":"c1","guestCount":90}`), OccurredAt: now, AcceptedAt: now, Source: "api",
	})
	if err != nil {
		t.Fatal(err)
	}
	n.health("studio", func(h event.Health) bool {
		return h.State == event.Paused && h.Queued == 4 && strings.Contains(h.Reason, "secrets.signing: is required")
	})
	n.restart()
	if err := n.registry.SetSecrets(t.Context(), "studio", map[string]event.Secret{"signing": event.SecretOf(whsec), "webhook": event.SecretOf(whsec)}); err != nil {
		t.Fatal(err)
	}
	n.publish("studio", "a", 3, 1)
	inOrder(t, s.wait(t, 4))
	for _, r := range n.results(5) {
		want := event.Delivered
		if r.EventID == "guests" {
			want = event.Skipped
		}
		if r.Result.Outcome != want {
			t.Errorf("%s: %+v, want %s", r.EventID, r.Result, want)
		}
	}
}

func TestEventIsNotEchoedToItsSource(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	now := time.Now().UTC()
	_, err := n.journal.Append(t.Context(), &event.Event{
		V: 1, ID: "e1", Channel: "supplier:dashboard:studio:x", Type: "timeline.updated", Payload: json.RawMessage(dateChanged),
		OccurredAt: now, AcceptedAt: now, Source: "webhook:studio",
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range n.results(1) {
		if r.Result.Outcome != event.Skipped || r.Result.Reason != event.ReasonEcho {
			t.Errorf("%+v", r.Result)
		}
	}
}

func TestBlockedAddressPausesTheIntegration(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s, func(in *event.Integration) { in.Settings = json.RawMessage(`{"url":"https://[::1]:1/latest"}`) })
	n.publish("studio", "a", 0, 1)
	h := n.health("studio", func(h event.Health) bool { return h.State == event.Paused && h.Waiting == 1 })
	if !strings.Contains(h.Reason, event.ReasonBlocked) {
		t.Errorf("paused because: %s", h.Reason)
	}
}

func TestReplayNeedsItsIntegration(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(func(receipt) int { return 422 })
	n.publish("studio", "a", 0, 1)
	seq := n.letters(1)[0].Seq
	if err := n.registry.Delete(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Replay(t.Context(), seq); !errors.Is(err, routing.ErrUnknown) {
		t.Errorf("replay without an integration: %v", err)
	}
}

func TestHealthsListEveryIntegration(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("active", s)
	n.connect("idle", s)
	n.connect("off", s, func(in *event.Integration) { in.Disabled = true })
	n.connect("resting", s, func(in *event.Integration) { in.Paused = &event.Pause{Reason: "holiday", At: time.Now()} })
	n.publish("active", "a", 0, 1)
	n.results(1)
	want := map[string]event.State{"active": event.Healthy, "idle": event.Idle, "off": event.DisabledState, "resting": event.Paused}
	testkit.Eventually(t, "the state of each integration", func() (map[string]event.State, bool) {
		states := map[string]event.State{}
		for _, h := range n.Healths(t.Context()) {
			states[h.Integration] = h.State
		}
		return states, maps.Equal(states, want)
	})
}
