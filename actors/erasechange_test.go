package actors_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestErasingAGuestKeepsAPendingChange(t *testing.T) {
	t.Parallel()
	for _, kept := range []bool{true, false} {
		t.Run(fmt.Sprint("kept up to date: ", kept), func(t *testing.T) {
			t.Parallel()
			c := newChasing(t, messaging.Reminders{})
			hook := c.desk("supplier:dashboard:{supplierId}")
			c.check(c.Weddings().SetParticipant(t.Context(), "k1", team.Participant{ID: "rosa", Owner: facts.Owner{"supplierId": "1"}, Notify: &kept}))
			const channel, guest = "supplier:dashboard:1", "aunt@example.org"
			c.state(channel, "timeline.updated", `"coupleId":"k1","ceremonyTime":"2027-06-12T15:00:00+02:00","venue":"Mill"`)
			erase := func() {
				_, _, err := c.Erase(t.Context(), erasure.Erase{Person: guest})
				c.check(err)
			}
			for _, id := range []string{"mail", "desk"} {
				c.check(c.registry.Pause(t.Context(), id, event.Pause{Reason: "outage", By: "test", At: c.now()}))
			}
			c.state(channel, "timeline.updated", `"coupleId":"k1","venue":"Barn","notes":"Ask `+guest+` for the key"`)
			c.advance(time.Minute)
			erase()
			for _, id := range []string{"mail", "desk"} {
				c.check(c.registry.Resume(t.Context(), id))
			}
			c.advance(time.Minute)
			if text, _ := c.mailed(2); !strings.Contains(text, "Barn") || strings.Contains(text, guest) {
				t.Errorf("the second mail is %s", text)
			}
			c.wantRows("k1", tracking.Delivered)

			c.state(channel, "timeline.updated", `"coupleId":"k1","venue":"Hall","notes":"Thank `+guest+`"`)
			erase() // this change has arrived
			c.advance(time.Minute)
			c.settle()
			if got := c.mail.Counts().Taken; got != 3 {
				t.Errorf("the florist has %d mails, want 3", got)
			}
			hook.wantAccepted("Mill", "Barn", "Hall")
		})
	}
}
