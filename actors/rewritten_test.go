package actors_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestRewrittenFactDoesNotRideAlong(t *testing.T) {
	t.Parallel()
	f := asleep(t)
	hers := []event.Target{{Integration: "hers", QuietHours: night}}
	for _, m := range []event.Mapping{
		{ID: "hers", Pattern: "couple:*:*", Types: []string{"timeline.updated"}, Targets: hers},
		{ID: "spare", Pattern: "couple:*:*", Types: []string{"guest_count.changed"}, Targets: hers, Fields: map[string]string{"guestCount": "800"}},
	} {
		if _, err := f.registry.PutMapping(t.Context(), m); err != nil {
			t.Fatal(err)
		}
	}
	f.say("", startsAt(13))
	f.announce(news{kind: "guest_count.changed", payload: aboutLena + `"guestCount":777`})
	f.held(2)
	f.wake()
	f.shows(f.sent(3), "800")
	f.hides(f.sent(3), "777")
}
