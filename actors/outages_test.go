package actors_test

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// way adds an integration that notifies an owner by email, through the planner's account and with quiet hours.
func (n *node) way(id, supplier, address string) {
	n.t.Helper()
	_, err := n.registry.Put(n.t.Context(), event.Integration{
		ID: id, Vendor: "email", Account: "planner", Owner: map[string]string{"supplierId": supplier}, Settings: json.RawMessage(`{"to":"` + address + `","language":"de","time_zone":"Europe/Paris"}`),
	})
	if err != nil {
		n.t.Fatal(err)
	}
	_, err = n.registry.PutMapping(n.t.Context(), event.Mapping{
		ID: id, Pattern: "supplier:dashboard:" + supplier, Types: []string{"wedding.date_changed"}, Targets: []event.Target{{Integration: id, QuietHours: night}},
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

// An owner is notified once of an outage, even across a restart, and once of the recovery, after quiet hours end.
// Other owners are not notified, and failures of the notification email are not reported.
func TestOwnersAreNotifiedOfOutages(t *testing.T) {
	t.Parallel()
	clock := &wall{}
	clock.set(t, "2027-06-12T20:00:00+02:00")
	once := func(cfg *actors.Config) { cfg.Breaker.Threshold = 1 }
	n := startAs(t, node{wall: clock}, once)
	mail, err := vendors.StartEmail(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	n.simulated("planner", mail, func(in *event.Integration, _ map[string]any) { in.Everybody = true })
	if err := n.registry.DeleteMapping(t.Context(), "planner"); err != nil {
		t.Fatal(err)
	}
	crm, err := vendors.StartVSCO(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	n.simulated("crm", crm, func(in *event.Integration, _ map[string]any) {
		in.Name, in.Owner = "Alices CRM", map[string]string{"supplierId": "42"}
	})
	n.way("alice", "42", "alice@example.com")
	n.way("bob", "77", "bob@example.com")
	look := func(at string) {
		t.Helper()
		clock.set(t, at)
		if err := n.TellOutagesOnce(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	mails := func(count int) string {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
		defer cancel()
		if err := mail.Wait(ctx, count); err != nil {
			t.Fatal(err)
		}
		taken := slices.DeleteFunc(mail.Received(), func(r vendors.Receipt) bool { return !r.Taken })
		last := taken[len(taken)-1]
		if to := last.Header["Delivered-To"]; len(taken) != count || !slices.Equal(to, []string{"alice@example.com"}) {
			t.Errorf("%d mails, the last to %v", len(taken), to)
		}
		return string(last.Body)
	}
	open := func(id string) { n.health(id, func(h event.Health) bool { return h.State == event.Open }) }

	crm.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	mail.Faults().Add(vendors.Fault{Reset: true, Contains: "bob@example.com"})
	for supplier, channel := range map[string]string{"42": "couple:updates:c1", "77": "supplier:dashboard:77"} {
		payload := strings.Replace(dateChanged, "{", `{"supplierId":"`+supplier+`",`, 1)
		_, err = n.journal.Append(t.Context(), &event.Event{
			V: 1, ID: "moved", Channel: channel, Type: "wedding.date_changed", Source: "api", Payload: json.RawMessage(payload), OccurredAt: clock.now(), AcceptedAt: clock.now(),
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	open("crm")
	open("bob")
	n.awaitAnnounced("crm", event.Open) // the outage must begin before the clock moves
	look("2027-06-12T20:59:00+02:00")
	look("2027-06-12T21:00:00+02:00")
	if text := mails(1); !strings.Contains(text, "Ihr System nimmt nichts mehr an: Alices CRM") || !strings.Contains(text, "(UTC+02:00)") {
		t.Errorf("told %s", text)
	}
	n.restart(once)
	look("2027-06-12T21:01:00+02:00") // its actor may not have made an attempt yet
	open("crm")
	look("2027-06-12T23:00:00+02:00")

	crm.Faults().Clear()
	clock.set(t, "2027-06-13T06:55:00+02:00")
	n.health("crm", func(h event.Health) bool {
		if h.State == event.Open { // repeat the reset: an earlier call may fail only now, and the clock is frozen
			_ = n.ResetBreaker(t.Context(), "crm")
		}
		return h.State == event.Healthy && h.WaitingSince.IsZero()
	})
	n.results(2) // the pending delivery and the first email
	look("2027-06-13T06:57:00+02:00")
	look("2027-06-13T06:59:58+02:00")
	look("2027-06-13T06:59:59+02:00")
	n.health("alice", func(h event.Health) bool { return h.Scheduled == 1 })
	if text := mails(1); !strings.Contains(text, "nimmt nichts mehr an") {
		t.Errorf("by night told %s", text)
	}
	clock.set(t, "2027-06-13T07:00:00+02:00")
	if text := mails(2); !strings.Contains(text, "Ihr System funktioniert wieder: Alices CRM") {
		t.Errorf("told %s", text)
	}
	entries, err := n.journal.HistoryFrom(t.Context(), "integration:health:*", 0, 100)
	if err != nil {
		t.Fatal(err)
	}
	var told []string
	for _, e := range entries {
		var ev event.Event
		if err := event.Decode(e.Data, &ev); err != nil {
			t.Fatal(err)
		}
		if ev.Type == event.OutageStarted || ev.Type == event.OutageEnded {
			told = append(told, ev.Type+" "+ev.Channel)
		}
	}
	if want := []string{"integration.outage_started integration:health:crm", "integration.outage_ended integration:health:crm"}; !slices.Equal(told, want) {
		t.Errorf("told are %q, want %q", told, want)
	}
}

// A system that wedsync has paused is down even if it has no deliveries, and so no actor. One that an admin has paused is not.
func TestOutagesOfPausedSystems(t *testing.T) {
	t.Parallel()
	clock := &wall{}
	clock.set(t, "2027-06-12T12:00:00+02:00")
	n := startAs(t, node{wall: clock})
	mail, err := vendors.StartEmail(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	n.simulated("planner", mail, func(in *event.Integration, _ map[string]any) { in.Everybody = true })
	n.way("alice", "42", "alice@example.com")
	// NotableHealths includes two arbitrary integrations of each vendor, so it takes three to show that all are found.
	for id, by := range map[string]string{"a": event.PausedBySystem, "b": event.PausedBySystem, "c": event.PausedBySystem, "d": "admin:ann"} {
		_, err := n.registry.Put(t.Context(), event.Integration{
			ID: id, Vendor: "studiocloud", Owner: map[string]string{"supplierId": "42"}, Settings: json.RawMessage(`{"url":"https://studio.example.com/hooks"}`),
		})
		if err == nil {
			err = n.registry.Pause(t.Context(), id, event.Pause{By: by, At: clock.now(), Reason: "refused"})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	clock.set(t, "2027-06-12T13:00:00+02:00")
	if err := n.TellOutagesOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	var down []string
	entries, err := n.journal.HistoryFrom(t.Context(), "integration:health:*", 0, 100)
	for _, e := range entries {
		var ev event.Event
		if event.Decode(e.Data, &ev) == nil && ev.Type == event.OutageStarted {
			down = append(down, strings.TrimPrefix(ev.Channel, event.HealthChannel))
		}
	}
	if want := []string{"a", "b", "c"}; err != nil || !slices.Equal(down, want) {
		t.Errorf("outages began for %q, want %q: %v", down, want, err)
	}
}
