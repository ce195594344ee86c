package latency_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/latency"
	"github.com/wedsync/wedsync/actors/event"
)

var dusk = time.Date(2027, 6, 12, 22, 0, 0, 0, time.UTC)

func dueAt(at time.Time) *event.Delivery { return &event.Delivery{AcceptedAt: at, RoutedAt: at} }

func TestQuietHoursExcuseOnlyWhatWasNotLate(t *testing.T) {
	t.Parallel()
	dawn := dusk.Add(9 * time.Hour)
	for name, c := range map[string]struct{ due, want time.Time }{
		"due in the night":   {dusk.Add(time.Hour), dawn},
		"due just before it": {dusk.Add(-time.Second), dawn},
		"already late":       {dusk.Add(-time.Minute), dusk.Add(-time.Minute)},
	} {
		var e latency.Excuses
		d := dueAt(c.due)
		d.Quiet = &event.QuietHours{From: "22:00", To: "07:00", TimeZone: "UTC"}
		if until := e.HoldQuiet(d, dusk.Add(2*time.Hour)); !until.Equal(dawn) {
			t.Errorf("%s: held until %v, want %v", name, until, dawn)
		}
		if got := e.Record(d, dawn).CountsFrom(); !got.Equal(c.want) {
			t.Errorf("%s: counts from %v, want %v", name, got, c.want)
		}
	}
}

func TestPauseExcusesOnlyWhatWasNotLate(t *testing.T) {
	t.Parallel()
	resumed := dusk.Add(time.Hour)
	for name, c := range map[string]struct{ due, want time.Time }{
		"due during the pause": {dusk.Add(time.Minute), resumed},
		"already late":         {dusk.Add(-time.Minute), dusk.Add(-time.Minute)},
		"due after the pause":  {resumed.Add(time.Second), resumed.Add(time.Second)},
	} {
		var e latency.Excuses
		e.Configure(&event.Integration{ID: "florist", Paused: &event.Pause{By: "admin:ann", At: dusk}}, nil)
		e.Configure(&event.Integration{ID: "florist", Resumed: resumed}, nil)
		if got := e.Record(dueAt(c.due), resumed.Add(time.Minute)).CountsFrom(); !got.Equal(c.want) {
			t.Errorf("%s: counts from %v, want %v", name, got, c.want)
		}
	}
}

func TestAutomaticPauseExcusesNothing(t *testing.T) {
	t.Parallel()
	var e latency.Excuses
	e.Configure(&event.Integration{ID: "florist", Paused: &event.Pause{By: event.PausedBySystem, At: dusk}}, nil)
	due := dusk.Add(time.Minute)
	if got := e.Record(dueAt(due), dusk.Add(time.Hour)).CountsFrom(); !got.Equal(due) {
		t.Errorf("counts from %v, want %v", got, due)
	}
}
