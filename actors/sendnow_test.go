package actors_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TellNow reaches each integration once, as soon as it accepts the event, except when paused or in quiet hours.
func TestTellNowBypassesTheLog(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	for _, id := range []string{"well", "fails", "sleeps", "paused"} {
		n.connect(id, s)
	}
	now := time.Now().UTC()
	night := &event.QuietHours{From: now.Add(-time.Hour).Format("15:04"), To: now.Add(2 * time.Hour).Format("15:04"), TimeZone: "UTC"}
	_, err := n.registry.PutMapping(t.Context(), event.Mapping{
		ID: "ops", Pattern: "ops", Targets: []event.Target{{Integration: "well"}, {Integration: "fails"}, {Integration: "sleeps", QuietHours: night}, {Integration: "paused"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := n.registry.Pause(t.Context(), "paused", event.Pause{Reason: "x", By: "admin:x"}); err != nil {
		t.Fatal(err)
	}
	s.answers(func(r receipt) int {
		if r.path == "/fails" && r.n <= 2 {
			return http.StatusServiceUnavailable
		}
		return http.StatusOK
	})
	told := map[string]bool{}
	ev := event.Event{ID: "e1", Channel: "ops", Type: "timeline.updated", OccurredAt: now, Source: event.SystemSource, Payload: json.RawMessage(testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-06-12T16:00:00+02:00"}`))}
	if err := n.TellNow(t.Context(), ev, told); err == nil || !strings.Contains(err.Error(), "fails: ") || len(told) != 1 {
		t.Errorf("at first %v are told, and it fails with %v", told, err)
	}
	for range 2 {
		if err := n.TellNow(t.Context(), ev, told); err != nil || len(told) != 2 {
			t.Errorf("then %v are told, %v", told, err)
		}
	}
	got := s.receipts()
	if len(got) != 3 || got[2].path != "/fails" {
		t.Errorf("there were %+v", got)
	}
}
