package actors_test

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// After an admin's pause, latency is measured from the end of the pause, even across a restart. A delivery that
// expires during the pause is excluded from the SLO. An automatic pause has neither effect.
func TestPauseInTheRecords(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for name, c := range map[string]struct {
		by      string
		expires bool
		want    event.Exclusion
		counts  bool // latency is measured from the end of the pause
	}{
		"by an admin":               {"admin:x", false, "", true},
		"by an admin, for too long": {"admin:x", true, event.ExcludedPaused, true},
		"by the system":             {event.PausedBySystem, false, "", false},
		"by the system for long":    {event.PausedBySystem, true, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, s := start(t), newSink(t)
			n.connect("studio", s, func(in *event.Integration) { in.Limits.ParkLimit = event.Duration(time.Hour) })
			s.answers(always(http.StatusServiceUnavailable)) // an automatically paused integration still sends probes
			if err := n.registry.Pause(t.Context(), "studio", event.Pause{Reason: "x", By: c.by}); err != nil {
				t.Fatal(err)
			}
			n.publish("studio", "a", 0, 1)
			n.health("studio", func(h event.Health) bool { return h.Queued == 1 })
			if !c.expires {
				s.answers(always(http.StatusOK))
			}
			before := time.Now()
			if err := n.registry.Resume(t.Context(), "studio"); err != nil {
				t.Fatal(err)
			}
			n.restart(func(cfg *actors.Config) {
				if c.expires {
					cfg.Now = func() time.Time { return time.Now().Add(2 * time.Hour) }
				}
			})
			for _, r := range n.results(1) {
				if got := r.Excluded(); got != c.want || c.expires != (r.Result.Reason == event.ReasonExpired) {
					t.Errorf("excluded as %q, want %q; it ended %+v", got, c.want, r.Result)
				}
				if counts := r.CountsFrom().After(r.AcceptedAt); counts != c.counts || counts && r.CountsFrom().Before(before) {
					t.Errorf("accepted %v, it counts from %v; paused until after %v", r.AcceptedAt, r.CountsFrom(), before)
				}
			}
		})
	}
}

// Every replay records when the delivery first failed, even if the failure was in encoding.
func TestReplaysRecordTheFirstFailure(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(func(r receipt) int {
		if r.n <= 2 {
			return http.StatusUnprocessableEntity
		}
		return http.StatusOK
	})
	n.publish("studio", "a", 0, 1)
	for range 2 {
		if _, err := n.Replay(t.Context(), n.letters(1)[0].Seq); err != nil {
			t.Fatal(err)
		}
		n.results(2)
	}
	results := n.results(3)
	var died time.Time
	for replay := range 3 {
		r := results[event.ResultID(event.DeliveryID("supplier:dashboard:studio:a", "studio-a-0", "studio"), replay)]
		if r.Result == nil {
			t.Fatalf("replay %d did not end", replay)
		}
		if replay == 0 {
			died = r.Result.FinishedAt
			if !r.Died.IsZero() {
				t.Errorf("the first end tells of one at %v before it", r.Died)
			}
		} else if !r.Died.Equal(died) || r.Excluded() != event.ExcludedReplay {
			t.Errorf("replay %d tells of a first end at %v, want %v; excluded as %q", replay, r.Died, died, r.Excluded())
		}
	}
	if results[event.ResultID(event.DeliveryID("supplier:dashboard:studio:a", "studio-a-0", "studio"), 2)].Result.Outcome != event.Delivered {
		t.Error("the second replay did not arrive")
	}
}

// Each state change of an integration is recorded with the previous state.
func TestChangesOfStateAreRecorded(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	n.publish("studio", "a", 0, 1)
	s.wait(t, 1)
	n.health("studio", func(h event.Health) bool { return h.State == event.Healthy })
	if err := n.registry.Pause(t.Context(), "studio", event.Pause{Reason: "the studio moves", By: "admin:x"}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	var states []event.State
	for after := uint64(0); !slices.Contains(states, event.Paused); {
		entries, err := n.journal.Records(ctx, after, 100, time.Second)
		if err != nil {
			t.Fatalf("%v, after %q", err, states)
		}
		for _, e := range entries {
			after = e.Seq
			h := e.Record.Health
			if h == nil {
				continue
			}
			before := event.Healthy // the initial state of an actor
			if len(states) > 0 {
				before = states[len(states)-1]
			}
			if h.Integration != "studio" || h.Vendor != "studiocloud" || h.Before != before || h.At.IsZero() || e.Record.Node == "" ||
				(h.State == event.Paused) != (h.Reason == "the studio moves") {
				t.Errorf("after %q recorded as %+v", states, h)
			}
			states = append(states, h.State)
		}
	}
}
