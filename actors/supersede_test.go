package actors_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A late event is skipped if the studio already has newer values of everything in it.
func TestLateEventsDoNotUndo(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("crm", s)
	now := time.Now().UTC()
	for _, e := range []struct {
		id, eventType, source, wedding, payload string
		age                                     time.Duration
	}{
		{"new", "wedding.date_changed", "webhook:planner", "c1", testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-09-04T16:00:00+02:00"}`), time.Minute},
		{"late", "wedding.date_changed", "webhook:planner", "c1", testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-09-04T11:00:00+02:00"}`), time.Hour},
		{"late-timeline", "timeline.updated", "api", "c1", testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-09-04T11:00:00+02:00"}`), time.Hour},
		{"by-another-clock", "timeline.updated", "api", "c1", testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-09-04T17:00:00+02:00"}`), 3 * time.Minute},
		{"of-others", "wedding.date_changed", "webhook:planner", "c2", testkit.NextYear(`{"coupleId":"c2","ceremonyTime":"YYYY-09-04T11:00:00+02:00"}`), time.Hour},
		{"said", "client.message", "webhook:planner", "c1", `{"coupleId":"c1","text":"Hello"}`, time.Hour},
		{"booked", "booking.confirmed", "api", "c1", testkit.NextYear(`{"coupleId":"c1","bookingId":"b1","ceremonyTime":"YYYY-09-04T16:00:00+02:00"}`), 0},
		{"other-booking", "booking.confirmed", "api", "c1", testkit.NextYear(`{"coupleId":"c1","bookingId":"b2","ceremonyTime":"YYYY-09-04T16:00:00+02:00"}`), time.Hour},
	} {
		_, err := n.journal.Append(t.Context(), &event.Event{
			V: event.Version, ID: e.id, Channel: "supplier:dashboard:crm:a", Type: e.eventType, Source: e.source, WeddingID: e.wedding,
			Payload: json.RawMessage(e.payload), OccurredAt: now.Add(-e.age), AcceptedAt: now,
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	superseded := map[string]bool{"late": true, "late-timeline": true, "by-another-clock": true}
	for _, r := range n.results(8) {
		want := event.Result{Outcome: event.Delivered}
		if superseded[r.EventID] {
			want = event.Result{Outcome: event.Skipped, Reason: event.ReasonSuperseded}
		}
		if r.Result.Outcome != want.Outcome || r.Result.Reason != want.Reason {
			t.Errorf("%s ended %+v, want %+v", r.EventID, *r.Result, want)
		}
	}
	if got := len(s.receipts()); got != 5 {
		t.Errorf("%d calls, want 5", got)
	}
}
