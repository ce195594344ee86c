package keeper_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Nothing routes the events in this test, as if all channels were stuck.
func TestTheParticipantsIncludeThoseOfUnroutedEvents(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	s := keepertest.ServiceWithOneWedding(t, &now, "", func(c *journal.Config) { c.Shards = 4 })
	count := 0
	publish := func(channel, eventType, fields string) *event.Event {
		t.Helper()
		count++
		now = now.Add(time.Minute)
		ev := &event.Event{
			V: event.Version, ID: fmt.Sprint("e", count), Channel: channel, Type: eventType, Payload: []byte("{" + fields + "}"),
			OccurredAt: now, AcceptedAt: now, Source: "api",
		}
		at, err := s.Journal.Append(t.Context(), ev)
		if err != nil {
			t.Fatal(err)
		}
		ev.Seq = at.Seq
		return ev
	}
	book := func(supplier, fields string) { publish("supplier:dashboard:"+supplier, "booking.confirmed", fields) }
	type submission struct {
		form *event.Event
		want string
	}
	var all []submission
	submit := func(fields, want string) {
		all = append(all, submission{publish("form:1", "menu.chosen", fields), want})
	}
	check := func() {
		t.Helper()
		for _, sub := range all {
			forwarded := *sub.form
			forwarded.Origin = &event.Origin{Source: "api", AcceptedAt: forwarded.AcceptedAt}
			call := &event.Call{Event: &forwarded}
			d := &event.Delivery{Channel: forwarded.Channel, EventID: forwarded.ID, EventSeq: forwarded.Seq, AcceptedAt: forwarded.AcceptedAt}
			skipped, err := s.ToParticipants(t.Context(), d, call)
			got := skipped + strings.ReplaceAll(strings.Join(call.Channels, " "), "supplier:dashboard:", "")
			if got != sub.want || err != nil {
				t.Errorf("the form %s with %s reaches %q, want %q: %v", d.EventID, sub.form.Payload, got, sub.want, err)
			}
		}
	}

	submit(`"coupleId":"new"`, event.ReasonNoWedding)
	book("ana", `"coupleId":"new","coupleName":"A & B"`)
	book("ben", `"coupleId":"c1"`)
	submit(`"coupleId":"new"`, "ana")
	submit(`"coupleId":"c1"`, "ben")
	check()

	publish("supplier:dashboard:cem", "timeline.updated", `"coupleId":"c1","venue":"Barn"`)
	publish("supplier:dashboard:dan", "enquiry.sent", `"coupleId":"c1"`)
	publish("supplier:dashboard:ben", "booking.cancelled", `"coupleId":"c1"`)
	for n := range 2500 { // more than one read of the log covers
		publish(fmt.Sprint("supplier:dashboard:busy", n%7), "guest_count.changed", fmt.Sprintf(`"coupleId":"other","guestCount":%d`, n+1))
	}
	book("eva", `"weddingId":"w2","coupleId":"c2"`)
	book("fay", `"coupleId":"c2"`)
	submit(`"weddingId":"w2"`, "eva fay")
	submit(`"coupleId":"c2"`, "eva fay")
	submit(`"weddingId":"w3","coupleId":"c2"`, event.ReasonNoWedding)
	submit(`"coupleId":"c1"`, "cem")
	check()
}
