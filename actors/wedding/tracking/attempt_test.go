package tracking_test

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Nodes of the last release read and write the same flags.
func TestAttemptStatesAndTheirStoredFlags(t *testing.T) {
	t.Parallel()
	type result struct{ state, flags, loaded string }
	for steps, want := range map[string]result{
		"route":                   {"waiting", "", "waiting"},
		"route begin":             {"in flight", "open", "in flight"},
		"route begin refuse":      {"waiting", "", "waiting"},
		"route begin close":       {"waiting", "", "waiting"},
		"route begin lose":        {"in flight", "lost open", "in flight"},
		"route begin lose begin":  {"in flight", "open", "in flight"},
		"grant":                   {"granted", "open", "in flight"},
		"grant decline":           {"waiting", "", "waiting"},
		"grant begin decline":     {"in flight", "open", "in flight"},
		"route doubt":             {"unknown", "doubted open", "unknown"},
		"route doubt refuse":      {"unknown", "doubted open", "unknown"},
		"route doubt close":       {"assumed", "doubted", "assumed"},
		"route doubt close begin": {"in flight", "open", "in flight"},
		"begin":                   {"in flight", "open unexpected", "in flight"},
		"restate":                 {"waiting", "alone", "waiting"},
	} {
		_, r := play(steps)
		var loaded tracking.Pending
		var fields map[string]any
		data, err := event.Encode(r.Pending[0])
		if err := errors.Join(err, event.Decode(data, &loaded), event.Decode(data, &fields)); err != nil {
			t.Fatal(err)
		}
		flags := collect.Filter(slices.Sorted(maps.Keys(fields)), func(name string) bool {
			set, _ := fields[name].(bool)
			return set
		})
		got := result{tracking.StateOf(r.Pending[0]), strings.Join(flags, " "), tracking.StateOf(&loaded)}
		if got != want {
			t.Errorf("%s: got %+v, want %+v", steps, got, want)
		}
	}
}

func TestBounceThatOvertakesTheResponse(t *testing.T) {
	t.Parallel()
	c := event.Content{
		Events: []uint64{7},
		Facts:  []event.Fact{{Name: facts.Place, Value: "Barn", Stamp: event.Stamp{At: 1, Accepted: 1, Seq: 7}}},
	}
	var r tracking.Recipient
	r.Begin(c)
	r.Lost(c)
	if r.NoteDelivered(c, time.Time{}); len(r.Delivered)+len(r.Pending) > 0 {
		t.Errorf("after the bounce: %+v", r)
	}
	r.Begin(c)
	if r.NoteDelivered(c, time.Time{}); r.Delivered[facts.Place].Value != "Barn" {
		t.Errorf("after sending it again: %+v", r)
	}
}
