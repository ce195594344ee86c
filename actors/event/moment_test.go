package event_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestReadMoment(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		"2027-05-01":                  "2027-05-01",
		"2027-05-01T14:30:00.5-04:00": "2027-05-01T14:30:00.5-04:00",
		"2027-05-01T14:30Z":           "2027-05-01T14:30:00Z",
		"2027-05-01T14:30-04:00":      "2027-05-01T14:30:00-04:00",
		"2027-05-01T14:30:10-0400":    "2027-05-01T14:30:10-04:00",
		"2027-05-01 14:30:00 +05:30":  "2027-05-01T14:30:00+05:30",
		"2027-05-01t14:30:00z":        "2027-05-01T14:30:00Z",
		" 2027-05-01T14:30+02 ":       "2027-05-01T14:30:00+02:00",
		"2027-05-01T14:30:00,5Z":      "2027-05-01T14:30:00.5Z",
		"20270501T143000Z":            "2027-05-01T14:30:00Z",
		"20270501T1430-0400":          "2027-05-01T14:30:00-04:00",
		"2027-05-01T14:30+02[CET]":    "2027-05-01T14:30:00+02:00",
		"20270501":                    "2027-05-01",
		"2027/5/1":                    "2027-05-01",
	} {
		if m, err := event.ReadMoment(given); err != nil || m.Text != want || m.AllDay != (len(want) == 10) {
			t.Errorf("%q gives %+v, %v; want %s", given, m, err, want)
		}
	}
	for given, cause := range map[string]string{
		"05/06/2027": "ambiguous", "1.6.27": "ambiguous", "2027-05-01T14:30:00": "no UTC offset", "2027-05-01 14:30": "no UTC offset",
		"2027-05-01T14:30[Europe/Rome]": "no UTC offset", "[Europe/Rome]": "must be",
		"": "must be", "Saturday": "must be", "2027-02-30": "must be", "20271301": "must be", "31/12/2027": "ambiguous",
	} {
		if m, err := event.ReadMoment(given); err == nil || !strings.Contains(err.Reason, cause) || !strings.Contains(err.Reason, "2026-06-20") {
			t.Errorf("%q gives %+v, %v; want an error that says %q", given, m, err, cause)
		}
	}
}
