package actors_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// A message that fails late is not resent after a newer update on the same subject.
func TestLateFailureIsSuperseded(t *testing.T) {
	t.Parallel()
	n := start(t)
	sim := n.whatsapp(func(*event.Integration, map[string]any) {})
	now := time.Now().UTC()
	send := func(channel, id, eventType, source, payload string, at time.Time) {
		t.Helper()
		_, err := n.journal.Append(t.Context(), &event.Event{
			V: 1, ID: id, Channel: channel, Type: eventType, Payload: json.RawMessage(payload), OccurredAt: at, AcceptedAt: at, Source: source, WeddingID: "c1",
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for i, id := range []string{"e1", "e2"} {
		send("couple:updates:c1", id, "wedding.date_changed", "api", dateChanged, now.Add(time.Duration(i)*time.Minute))
	}
	if err := sim.Wait(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	ids := map[string]string{}
	for i, event := range []string{"e1", "e2"} {
		ids[event] = sim.Received()[i].ID
		send("status", "s"+event, "delivery.status", "webhook:wa", fmt.Sprintf(
			`{"status":"failed","deliveryId":%q,"reference":"%s.0.0.%d","errors":[{"code":131000}]}`, ids[event], ids[event], i+1), now)
	}
	results := n.results(4)
	if r := results[event.ResultID(ids["e1"], 1)].Result; r == nil || r.Outcome != event.Skipped || r.Reason != event.ReasonSuperseded {
		t.Errorf("the older one: %+v", r)
	}
	if r := results[event.ResultID(ids["e2"], 1)].Result; r == nil || r.Outcome != event.Delivered || r.Attempts != 2 {
		t.Errorf("the newer one: %+v", r)
	}
}
