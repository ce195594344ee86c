package tracking_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// play takes the delivery of a wedding's place to one recipient through some steps.
func play(steps string) (*tracking.Tracker, *tracking.Recipient) {
	w := brieftest.NewPlanned(nil)
	c := w.Set(facts.Place, "Barn").Content(w.Key())
	var all tracking.Recipients
	r := all.Ensure(tracking.Address{Integration: "crm"})
	tracker := func() *tracking.Tracker {
		return &tracking.Tracker{Recipients: &all, Snapshot: w.Snapshot(), Facts: w.Facts, Team: w.Team}
	}
	actions := map[string]func(){
		"route":   func() { r.Routed(c) },
		"grant":   func() { r.Grant(c) },
		"decline": func() { tracking.DeclineGrant(r, c) },
		"begin":   func() { r.Begin(c) },
		"refuse":  func() { r.Refused(c) },
		"deliver": func() { r.NoteDelivered(c, w.Now) },
		"fail":    func() { r.Fail(c, event.Dead, "http_400") },
		"lose":    func() { r.Lost(c) },
		"doubt":   all.Doubt,
		"close":   func() { tracker().CloseAttempts(r) },
		"change":  func() { w.Set(facts.Place, "Mill") },
		"restate": func() {
			s := w.Set(facts.Place, "Barn")
			tracker().ExpectRouted([]tracking.Address{r.Address}, nil, s, s.Content(w.Key()))
		},
	}
	for step := range strings.FieldsSeq(steps) {
		actions[step]()
	}
	return tracker(), r
}

func TestFactState(t *testing.T) {
	t.Parallel()
	for steps, want := range map[string]tracking.State{
		"":                               tracking.NotNotified,
		"route":                          tracking.StatePending,
		"route begin refuse":             tracking.StatePending,
		"route begin deliver":            tracking.Delivered,
		"route begin deliver route":      tracking.Delivered,
		"route begin deliver lose":       tracking.NotNotified,
		"route begin deliver change":     tracking.NotNotified,
		"route begin fail":               tracking.Failed,
		"route begin fail change":        tracking.NotNotified,
		"route begin fail begin deliver": tracking.Delivered,
	} {
		tracker, r := play(steps)
		if got, _ := tracker.FactState(nil, []*tracking.Recipient{r}, facts.Place); got != want {
			t.Errorf("%q: the state is %s, want %s", steps, got, want)
		}
	}
}
