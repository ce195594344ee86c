package outbox

import (
	"strconv"
	"testing"
	"time"
)

func TestTallyAdmitsAnOrdinaryRate(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		upcoming, weddings int
		pause              time.Duration
		want               int // of 100 removals
	}{
		"a script":                        {upcoming: 100, weddings: 100, pause: time.Second, want: 4},
		"a slow script":                   {upcoming: 100, weddings: 100, pause: time.Minute, want: 4},
		"a busy day":                      {upcoming: 100, weddings: 100, pause: 2 * time.Minute, want: 100},
		"a planner tidying four weddings": {upcoming: 100, weddings: 4, pause: time.Second, want: 100},
		"a large product":                 {upcoming: 2000, weddings: 100, pause: 10 * time.Second, want: 100},
		"a script in a large product":     {upcoming: 2000, weddings: 100, pause: time.Second, want: 39},
	} {
		counts := tally{upcoming: c.upcoming}
		for i := range 100 {
			seen := sighting{Subject: strconv.Itoa(i % c.weddings), Transaction: strconv.Itoa(i), At: int64(i) * c.pause.Microseconds()}
			counts.pending = map[string][]sighting{"change": {seen}}
			if counts.isOneOfMany(seen) {
				counts.waiting = append(counts.waiting, seen)
			} else {
				counts.admit(seen)
			}
		}
		if got := 100 - len(counts.waiting); got != c.want {
			t.Errorf("%s: %d removals are admitted, want %d", name, got, c.want)
		}
	}
}

func TestTallyDoesNotBlameOthersForALargeTransaction(t *testing.T) {
	t.Parallel()
	var counts tally
	for i := range 20 {
		counts.waiting = append(counts.waiting, sighting{Subject: strconv.Itoa(i), Transaction: "large"})
	}
	seen := sighting{Subject: "other", Transaction: "small"}
	counts.pending = map[string][]sighting{"change": {seen}}
	if counts.isOneOfMany(seen) || !counts.isOneOfMany(counts.waiting[0]) {
		t.Error("want only the removals of the large transaction to be many")
	}
}

func TestTallyDoesNotBlameALossForSavedRunSheets(t *testing.T) {
	t.Parallel()
	var sightings []sighting
	for i := range 10 {
		sightings = append(sightings, sighting{Subject: strconv.Itoa(i), saved: true, replaced: i > 0})
	}
	counts := tally{pending: map[string][]sighting{"change": sightings}}
	if counts.isOneOfMany(sightings[0]) || !counts.isOneOfMany(sightings[1]) {
		t.Error("want only a replacement that turns out to be invalid to be one of many")
	}
}
