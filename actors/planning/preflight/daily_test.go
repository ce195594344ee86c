package preflight_test

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/planning/preflight"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

func TestPreflightIsPublishedOnceADay(t *testing.T) {
	t.Parallel()
	var now time.Time
	s := keepertest.ServiceWithOneWedding(t, &now, "")
	check := func(at string, want int) { // each call is another node's
		t.Helper()
		now, _ = time.Parse(time.RFC3339, at)
		err := (&preflight.Daily{Service: s, Schedule: readiness.PreflightSchedule{At: "7:30", TimeZone: "Europe/Berlin", Days: 7}}).Check(t.Context())
		all, unread := s.Journal.HistoryLast(t.Context(), event.PreflightChannel, 10)
		if err != nil || unread != nil || len(all) != want {
			t.Fatalf("at %s: %d events, want %d: %v, %v", at, len(all), want, err, unread)
		}
	}
	check("2027-06-08T06:00:00Z", 0) // no mapping
	_, err1 := s.Registry.Put(t.Context(), event.Integration{ID: "office", Vendor: "slack", Settings: json.RawMessage(`{"channel":"#office"}`)})
	_, err2 := s.Registry.PutMapping(t.Context(), event.Mapping{ID: "office", Pattern: event.PlannerChannel + "*", Targets: []event.Target{{Integration: "office"}}})
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	check("2027-06-01T06:00:00Z", 0) // no upcoming wedding
	check("2027-06-09T05:29:00Z", 0)
	check("2027-06-09T05:30:00Z", 1)
	check("2027-06-09T21:59:00Z", 1)
	check("2027-06-09T22:01:00Z", 1)
	check("2027-06-10T15:00:00Z", 2) // after an outage
}

func TestAnAgencysPreflightUsesTheZoneThatItInherits(t *testing.T) {
	t.Parallel()
	var now time.Time
	s, channel := keepertest.ServiceWithOneWedding(t, &now, "rose"), event.PlannerChannelOf("rose")+"preflight"
	set := func(agency string, settings registry.Settings) error {
		return s.Registry.Settings.Change(t.Context(), agency, func(stored *registry.Stored) error { stored.Settings = settings; return nil })
	}
	_, err1 := s.Registry.Put(t.Context(), event.Integration{ID: "office", Vendor: "slack", Settings: json.RawMessage(`{"channel":"#office"}`)})
	_, err2 := s.Registry.PutMapping(t.Context(), event.Mapping{ID: "office", Pattern: channel, Targets: []event.Target{{Integration: "office"}}})
	if err := errors.Join(err1, err2, set("", registry.Settings{TimeZone: "Europe/Berlin"}), set("rose", registry.Settings{Name: "Rose", PreflightAt: "09:00"})); err != nil {
		t.Fatal(err)
	}
	for want, at := range []string{"2027-06-09T06:59:00Z", "2027-06-09T07:00:00Z"} {
		now, _ = time.Parse(time.RFC3339, at)
		err := (&preflight.Daily{Service: s, Schedule: readiness.PreflightSchedule{At: "6:00", TimeZone: "UTC", Days: 7}}).Check(t.Context())
		all, unread := s.Journal.HistoryLast(t.Context(), channel, 10)
		if err != nil || unread != nil || len(all) != want {
			t.Fatalf("at %s: %d events, want %d: %v, %v", at, len(all), want, err, unread)
		}
	}
}
