package facts_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/internal/rules/facts"
	"github.com/wedsync/wedsync/actors/internal/rules/facts/factstest"
)

func TestFactsAreFoundInAnyTypeOfEvent(t *testing.T) {
	t.Parallel()
	for payload, want := range map[string]int{
		`"guestCount":80`:          1,
		`"guest\u0043ount":80`:     1,
		`"text":"the guestCount?"`: 0,
		`"text":"See you soon"`:    0,
	} {
		log := factstest.Log{Now: now}
		if s := log.Event("form.submitted", "{"+payload+"}"); len(s.Facts) != want {
			t.Errorf("%s states %v, want %d facts", payload, s.Facts, want)
		}
	}
}

func TestAnnouncementsStateTheirValues(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]string{
		facts.Start:                "2027-09-04T14:00:00+02:00",
		facts.Place:                "",
		facts.GuestCount:           "64",
		facts.Status:               facts.Cancelled,
		facts.BookingPrefix + "b7": facts.Confirmed,
	} {
		log := factstest.Log{Now: now}
		a := facts.Announce("w", map[string]string{name: value}, nil, "", false)[0]
		if fs := merge(log.Event(a.Type, string(a.Payload))); !fs.Stated(name) || fs.Value(name) != value {
			t.Errorf("%s %s gives %v, want %s=%q", a.Type, a.Payload, fs.Values(), name, value)
		}
	}
}
