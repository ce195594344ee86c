package actors_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

const aboutLena = `"coupleId":"lena4",`

func TestWeddingUrgentChangesAreNotHeld(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		rules event.Target
		start string
		held  bool
	}{
		"a digest until 11 hours before":    {event.Target{Digest: every(24 * time.Hour)}, "2027-06-14T10:00:00+02:00", false},
		"a digest until 13 hours before":    {event.Target{Digest: every(24 * time.Hour)}, "2027-06-14T12:00:00+02:00", true},
		"quiet hours until 11 hours before": {event.Target{QuietHours: night}, "2027-06-13T18:00:00+02:00", false},
		"quiet hours until 13 hours before": {event.Target{QuietHours: night}, "2027-06-13T20:00:00+02:00", true},
		"a past wedding":                    {event.Target{QuietHours: night}, "2027-06-05T18:00:00+02:00", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, _, sim := ruled(t, "2027-06-12T23:00:00+02:00", c.rules)
			n.announce(news{payload: aboutLena + `"ceremonyTime":"` + c.start + `"`})
			if !c.held {
				told(t, sim, 1)
			} else if n.stored(t, 1); len(sim.Received()) > 0 {
				t.Error("the change was not held")
			}
		})
	}
}
