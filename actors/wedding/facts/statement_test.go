package facts_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
)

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
