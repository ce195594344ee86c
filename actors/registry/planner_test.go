package registry_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

func TestPlannerNeedsNoMapping(t *testing.T) {
	t.Parallel()
	n := start(t)
	const email, mobile = "ines@agency.example", "+34612345678"
	r, err := registry.Open(t.Context(), registry.Config{
		Store: n.store, Sealer: n.sealer,
		Fixed: registry.Settings{PlannerEmail: email, PlannerMobile: mobile, Accounts: []string{"gone", "theirs", "chat", "texts", "post"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	expect := func(r *registry.Registry, channel, eventType, payload, want string) {
		t.Helper()
		var got []string
		for _, m := range r.Resolve(&event.Event{Channel: channel, Type: eventType, Payload: json.RawMessage(payload)}) {
			got = append(got, m.Entry.Integration.ID+">"+m.Recipient)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s %s on %s goes to %q, want %q", eventType, payload, channel, got, want)
		}
	}
	const channel, byMail, bySMS = event.PlannerChannel + "w1", "post>" + email, "texts>" + mobile
	const both = byMail + " " + bySMS
	server := json.RawMessage(`{"host":"smtp.example.com","from":"office@agency.example","to":"office@agency.example"}`)

	put(t, r, event.Integration{ID: "theirs", Vendor: "email", Settings: server, Owner: map[string]string{"supplierId": "9"}})
	if got := r.Planners.Unreachable(); !slices.Equal(got, []string{email, mobile}) {
		t.Errorf("without an account of the installation, %q are unreachable", got)
	}
	expect(r, channel, event.WeddingDeclined, `{}`, "")

	put(t, r, event.Integration{ID: "post", Vendor: "email", Settings: server})
	put(t, r, event.Integration{ID: "chat", Vendor: "whatsapp", Settings: json.RawMessage(`{"phone_number_id":"106540352242922","to":"+34600000001"}`)})
	expect(r, channel, event.WeddingDeclined, `{}`, "chat>"+mobile+" "+byMail)
	put(t, r, event.Integration{ID: "texts", Vendor: "sms", Settings: json.RawMessage(`{"account_sid":"AC` + strings.Repeat("0", 32) + `","from":"+15005550006","to":"+34600000001"}`)})
	if got := r.Planners.Unreachable(); got != nil {
		t.Errorf("%q are still unreachable", got)
	}
	for _, eventType := range []string{event.WeddingDeclined, event.WeddingCallNeeded, event.WeddingConflict, event.WeddingReplied} {
		expect(r, channel, eventType, `{}`, both)
		expect(r, "couple:updates:w1", eventType, `{}`, "")
		expect(n.Registry, channel, eventType, `{}`, "") // a node without the addresses
	}
	expect(r, channel, event.WeddingConfirmed, `{"comment":"Where do we park?"}`, both)
	expect(r, channel, event.WeddingConfirmed, `{"name":"Pau"}`, "")
	expect(r, event.PreflightChannel, event.WeddingPreflight, `{}`, byMail)

	// Her own mapping takes over, but only for what it sends.
	own := put(t, r, event.Integration{ID: "own", Vendor: "email", Account: "post", Settings: json.RawMessage(`{"to":"desk@agency.example, Ines <Ines@Agency.example>"}`)})
	putMapping(t, r, "hers", event.PlannerChannel+"*", []string{event.WeddingDeclined}, event.Target{Integration: "own"}, event.Target{Integration: "chat", Recipients: []string{mobile}})
	expect(r, channel, event.WeddingDeclined, `{}`, "chat>"+mobile+" own>")
	expect(r, channel, event.WeddingReplied, `{}`, both)
	own.Disabled = true
	put(t, r, own)
	expect(r, channel, event.WeddingDeclined, `{}`, "chat>"+mobile+" own> "+byMail)
}
