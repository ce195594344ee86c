package sysevents_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/sysevents"
)

// An outage is an hour without a success, even if the integration's actor restarts during that hour.
func TestOutagesBeginAndEnd(t *testing.T) {
	t.Parallel()
	begin := time.Date(2027, 6, 12, 14, 0, 0, 0, time.UTC)
	fails := event.Health{State: event.Open, Since: begin}
	flaps := event.Health{State: event.Open, SuccessRate: 0.5, Since: begin}
	refuses := event.Health{State: event.Degraded, Since: begin}
	rests := event.Health{State: event.Degraded, SuccessRate: 1, Queued: 3, Since: begin}
	begun := event.Health{State: event.Healthy, SuccessRate: 1, Queued: 3, WaitingSince: begin}
	works := event.Health{State: event.Healthy, SuccessRate: 1}
	silent := event.Health{State: event.Unknown, SuccessRate: 1}
	type look struct {
		minute int
		health event.Health
		tell   string
	}
	for name, looks := range map[string][]look{
		"an hour":                  {{1, fails, ""}, {59, fails, ""}, {60, fails, event.OutageStarted}, {61, fails, ""}, {500, fails, ""}},
		"found late":               {{90, refuses, event.OutageStarted}},
		"the vendor wants no call": {{1, rests, ""}, {60, rests, event.OutageStarted}},
		"now and then":             {{1, fails, ""}, {30, flaps, ""}, {59, flaps, ""}, {60, works, ""}},
		"its actor moved":          {{1, fails, ""}, {20, silent, ""}, {21, begun, ""}, {30, begun, ""}, {60, fails, event.OutageStarted}, {61, works, ""}, {62, fails, ""}, {70, fails, ""}},
		"it works again":           {{60, fails, event.OutageStarted}, {70, works, ""}, {71, works, ""}, {72, works, event.OutageEnded}, {73, works, ""}},
		"it works before":          {{1, fails, ""}, {10, works, ""}, {12, works, ""}, {13, works, ""}},
	} {
		var known sysevents.Outage
		for _, l := range looks {
			var tell string
			if known, tell = known.After(l.health, begin.Add(time.Duration(l.minute)*time.Minute)); tell != l.tell {
				t.Errorf("%s: after %d minutes told %q, want %q", name, l.minute, tell, l.tell)
			}
		}
	}
}
