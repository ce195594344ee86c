package actors_test

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/submit"
)

// Another owner's event never reaches an integration's vendor, however it is routed.
func TestIntegrationGetsOnlyItsOwnersEvents(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("rosa", s)
	m := event.Mapping{ID: "a-all", Pattern: "supplier:**", Targets: []event.Target{{Integration: "rosa"}}}
	if _, err := n.registry.PutMapping(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	n.publish("tom", "date", 0, 1)
	n.publish("rosa", "date", 0, 1)
	got := map[string]int{}
	for _, r := range n.results(2) {
		got[string(r.Result.Outcome)+" "+r.Result.Reason+" "+r.Channel]++
	}
	if got["skipped other_owner supplier:dashboard:tom:date"] != 1 || got["delivered  supplier:dashboard:rosa:date"] != 1 {
		t.Errorf("ended as %v", got)
	}
	foreign := n.history("supplier:dashboard:tom:date")[0]
	if p, err := n.Preview(&foreign, "rosa"); err != nil || p.Sends || p.Reason != event.ReasonOther || p.Detail == "" {
		t.Errorf("previewed as %+v, %v", p, err)
	}
	m.ID = "b-all"
	if c, err := n.Compare(t.Context(), m, []*event.Event{&foreign}); err != nil || len(c.Differences) != 0 {
		t.Errorf("compared as %+v, %v", c, err)
	}
	if _, err := n.Deliver(t.Context(), "rosa", &foreign); !errors.Is(err, submit.ErrPassedOver) {
		t.Errorf("delivered past the mappings: %v", err)
	}
	letter := &event.DeadLetter{
		V: event.Version, DiedAt: time.Now(), Event: foreign, EventSeq: foreign.Seq,
		Delivery: event.Delivery{V: event.Version, ID: "dlv_old", Integration: "rosa", Channel: foreign.Channel, EventID: foreign.ID, Body: json.RawMessage(`{}`)},
	}
	if err := n.journal.AddDeadLetter(t.Context(), letter); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Replay(t.Context(), n.letters(1)[0].Seq); !errors.Is(err, submit.ErrPassedOver) {
		t.Errorf("replayed: %v", err)
	}
	if all := s.receipts(); len(all) != 1 || all[0].note != "date/0" {
		t.Errorf("the vendor was told %+v", all)
	}
}

// A publisher controls the values in a channel template, but cannot use them to reach another owner's channel.
func TestATemplateStaysWithItsOwner(t *testing.T) {
	t.Parallel()
	n := start(t)
	in := event.Integration{
		ID: "board", Vendor: "supplier-dashboards", Owner: map[string]string{"supplierId": "7"}, Settings: json.RawMessage(`{"channel":"supplier:dashboard:{to}"}`),
	}
	if _, err := n.registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	if _, err := n.registry.PutMapping(t.Context(), event.Mapping{ID: "m", Pattern: "shop:orders", Targets: []event.Target{{Integration: "board"}}}); err != nil {
		t.Fatal(err)
	}
	now := time.Now().UTC()
	for _, to := range []string{"7", "8"} {
		if _, err := n.journal.Append(t.Context(), &event.Event{
			V: event.Version, ID: "to-" + to, Channel: "shop:orders", Type: "wedding.cancelled", Source: "api", OccurredAt: now, AcceptedAt: now,
			Payload: json.RawMessage(`{"to":"` + to + `"}`),
		}); err != nil {
			t.Fatal(err)
		}
	}
	if letter := n.letters(1)[0].Letter; letter.Reason != event.ReasonOther || letter.Event.ID != "to-8" {
		t.Errorf("the dead letter %+v", letter)
	}
	n.emptied()
	if own, other := n.history("supplier:dashboard:7"), n.history("supplier:dashboard:8"); len(own) != 1 || len(other) != 0 {
		t.Errorf("%d events on its own channel, %d on another's", len(own), len(other))
	}
}
