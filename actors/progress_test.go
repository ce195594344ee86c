package actors_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func everything(string, string) bool { return true }

// progress returns the status of an event's only delivery, once it has finished or the wait is over.
func (n *node) progress(id string, wait time.Duration) status.Progress {
	n.t.Helper()
	events, err := n.FindEvent(n.t.Context(), id, "**")
	if err != nil || len(events) != 1 {
		n.t.Fatalf("%d events %s: %v", len(events), id, err)
	}
	all, err := n.Progress(n.t.Context(), events, wait, everything)
	if err != nil || len(all) != 1 {
		n.t.Fatalf("%+v, %v", all, err)
	}
	return all[0]
}

func TestProgressWaitsUntilADeliveryHasEnded(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(func(r receipt) int {
		switch {
		case r.note == "a/1":
			return http.StatusUnprocessableEntity
		case r.n == 1:
			return http.StatusServiceUnavailable
		}
		return http.StatusOK
	})
	n.publish("studio", "a", 0, 2)
	got := n.progress("studio-a-0", testkit.Timeout)
	if got.Outcome != event.Delivered || got.Attempts != 2 || got.LastError == nil || got.LastError.Status != 503 || got.FinishedAt.IsZero() {
		t.Errorf("delivered: %+v", got)
	}
	if got = n.progress("studio-a-1", testkit.Timeout); got.Outcome != event.Dead || got.Reason != "http_422" || !got.Ended() {
		t.Errorf("given up: %+v", got)
	}
}

// Progress reports the last error and the next attempt for a delivery that is in memory, behind another one in its
// lane, or parked.
func TestProgressSaysWhatADeliveryWaitsFor(t *testing.T) {
	t.Parallel()
	n, s := start(t, func(c *actors.Config) {
		c.Buffer = 2
		c.Breaker = delivery.BreakerConfig{Threshold: 1, OpenFor: time.Hour, MaxOpenFor: time.Hour}
	}), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusServiceUnavailable))
	n.park("studio", "a", 6)
	for id, attempts := range map[string]int{"studio-a-0": 1, "studio-a-1": 0, "studio-a-5": 0} {
		got := n.progress(id, 0)
		if got.Outcome != status.Waiting || got.Attempts != attempts || (got.LastError != nil) != (attempts > 0) || got.Reason == "" || time.Until(got.NextAttempt) < 30*time.Minute {
			t.Errorf("%s: %+v", id, got)
		}
	}
	if all, err := n.Progress(t.Context(), nil, time.Hour, everything); len(all) != 0 || err != nil {
		t.Errorf("of no event: %v, %v", all, err)
	}
	events, err := n.FindEvent(t.Context(), "studio-a-0", "supplier:dashboard:studio:a")
	if err != nil {
		t.Fatal(err)
	}
	if all, err := n.Progress(t.Context(), events, time.Hour, func(string, string) bool { return false }); len(all) != 0 || err != nil {
		t.Errorf("to who sees nothing: %v, %v", all, err)
	}
	for _, pattern := range []string{"**", "supplier:dashboard:studio:b"} {
		if _, err := n.FindEvent(t.Context(), "studio-a-0"+pattern[:1], pattern); !errors.Is(err, journal.ErrNotFound) {
			t.Errorf("an event that is not there, in %s: %v", pattern, err)
		}
	}
}

// Progress returns immediately for an event without deliveries.
func TestProgressOfAnEventThatGoesNowhere(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("nobody", "a", "lonely", `{}`)
	events, err := n.FindEvent(t.Context(), "lonely", "**")
	if err != nil {
		t.Fatal(err)
	}
	if all, err := n.Progress(t.Context(), events, time.Hour, everything); len(all) != 0 || err != nil {
		t.Errorf("%v, %v", all, err)
	}
}

// An event without deliveries has nothing else that would make a caller wait for its wedding.
func TestProgressWaitsUntilTheWeddingHasTheEvent(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, place := range []string{"Old Mill", "Barn"} { // the first event creates the wedding
		n.awaitShards()
		n.placement.set("")
		n.awaitNoShards()
		events := []*event.Event{n.statedAgo(0, "couple:updates:c1", strings.ToLower(place[:3]), nil, `{"venue":"`+place+`"}`)}
		if _, err := n.Progress(t.Context(), events, time.Millisecond, everything); !errors.Is(err, status.ErrUnapplied) {
			t.Errorf("%s, while nothing is routed: %v", place, err)
		}
		other := []*event.Event{n.statedAgo(0, "news:all", events[0].ID, nil, `{}`)}
		if _, err := n.Progress(t.Context(), other, time.Hour, everything); err != nil {
			t.Errorf("an event without a wedding: %v", err)
		}
		n.placement.set(n.name)
		if _, err := n.Progress(t.Context(), events, testkit.Timeout, everything); err != nil {
			t.Fatal(err)
		}
		if w, err := n.Weddings().Get(t.Context(), "c1"); err != nil || w.Facts.Values()["place"] != place {
			t.Fatalf("after the wait for %s: %+v, %v", place, w, err)
		}
	}
}
