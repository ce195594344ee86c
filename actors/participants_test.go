package actors_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

func TestFormsInABacklogReachTheSuppliersBookedBeforeThem(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	_, err := c.registry.PutMapping(t.Context(), event.Mapping{ID: "forms", Pattern: "form:*", Targets: []event.Target{{Participants: true}}})
	c.check(err)
	c.check(c.Stop(t.Context()))
	now, count := c.now().UTC(), 0
	publish := func(channel, eventType, fields string) {
		count++
		_, err := c.journal.Append(t.Context(), &event.Event{
			V: 1, ID: fmt.Sprint("e", count), Channel: channel, Type: eventType, OccurredAt: now, AcceptedAt: now, Source: "api",
			Payload: json.RawMessage("{" + fields + "}"),
		})
		c.check(err)
	}
	const suppliers = 4
	for n := range suppliers {
		channel, couple := fmt.Sprint("supplier:dashboard:s", n), fmt.Sprintf(`"coupleId":"new%d"`, n)
		for guests := range 100 {
			publish(channel, "guest_count.changed", fmt.Sprintf(`"coupleId":"busy","guestCount":%d`, guests+1))
		}
		publish(channel, "booking.confirmed", couple+`,"coupleName":"A & B"`)
		publish(fmt.Sprint("form:", n), "menu.chosen", couple)
	}
	c.shut()
	c.advance(time.Hour)
	c.boot(c.configure)
	c.settle()
	forms := make([]int, suppliers)
	c.check(c.journal.Eraser.EachEvent(t.Context(), func(ev *event.Event) {
		for n := range forms {
			if ev.Type == "menu.chosen" && ev.Channel == fmt.Sprint("supplier:dashboard:s", n) {
				forms[n]++
			}
		}
	}))
	if !slices.Equal(forms, slices.Repeat([]int{1}, suppliers)) {
		t.Errorf("the suppliers have %v forms, want one each", forms)
	}
}
