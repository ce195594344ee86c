package health_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/health"
	"github.com/wedsync/wedsync/cluster/journal"
)

func TestUnsentDeliveriesCountForFiveMinutes(t *testing.T) {
	t.Parallel()
	log, err := journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Shards: 1, Logger: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close(context.Background()) })
	died := time.Date(2027, 6, 12, 14, 0, 0, 0, time.UTC)
	for id, reason := range map[string]string{"a": event.ReasonEncode, "b": event.ReasonEncode, "c": event.ReasonExpression, "d": "http_422"} {
		err := log.AddDeadLetter(t.Context(), &event.DeadLetter{
			V: event.Version, Delivery: event.Delivery{V: event.Version, ID: id, Integration: "crm"}, Reason: reason, Detail: `payload field "ceremonyTime": "Anna's \"day\"" is not a time`, DiedAt: died,
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	var tracker health.UnsentTracker
	health := func(id string, state event.State, after time.Duration) event.Health {
		t.Helper()
		if err := tracker.Update(t.Context(), log, died.Add(after)); err != nil {
			t.Fatal(err)
		}
		h := event.Health{Integration: id, State: state, SuccessRate: 1, Attempts: 1}
		tracker.AddTo(&h)
		return h
	}
	if h := health("crm", event.Healthy, 0); h.State != event.Degraded || h.SuccessRate != 0.25 || h.Reason != `3 not sent: payload field "ceremonyTime": "…" is not a time` {
		t.Errorf("a healthy integration: %+v", h)
	}
	if h := health("crm", event.Open, time.Minute); h.State != event.Open || h.Unsent != 3 || !strings.Contains(h.Reason, "ceremonyTime") {
		t.Errorf("an integration that is down: %+v", h)
	}
	if h := health("other", event.Idle, time.Minute); h.State != event.Idle || h.SuccessRate != 1 {
		t.Errorf("another integration: %+v", h)
	}
	if h := health("crm", event.Healthy, 6*time.Minute); h.State != event.Healthy || h.SuccessRate != 1 {
		t.Errorf("six minutes later: %+v", h)
	}
}
