package actors_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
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

func TestAMessageLacksThePreviousValueOfAReplacedFact(t *testing.T) {
	t.Parallel()
	for expression, shown := range map[string]bool{`"hidden"`: false, `nil`: false, `payload.venue`: true} {
		t.Run(expression, func(t *testing.T) {
			t.Parallel()
			c := newChasing(t, messaging.Reminders{})
			c.route("mail", "supplier:elsewhere", event.Target{})
			_, err := c.registry.PutMapping(t.Context(), event.Mapping{
				ID: "hiding", Pattern: "supplier:dashboard:{supplierId}", Targets: []event.Target{{Integration: "mail"}},
				Fields: map[string]string{"venue": expression},
			})
			c.check(err)
			c.state("supplier:dashboard:1", "timeline.updated", `"coupleId":"k1","ceremonyTime":"2027-06-12T15:00:00+02:00","venue":"Mill"`)
			c.mailed(1)
			c.state("supplier:dashboard:1", "timeline.updated", `"coupleId":"k1","venue":"Barn","previousVenue":"Mill"`)
			if text, _ := c.mailed(2); strings.Contains(text, "Mill") != shown {
				t.Errorf("the mail should show the previous venue: %t\n%s", shown, text)
			}
		})
	}
}
