package keeper_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// All events have the same ID and time, so each must also replace the one before it.
func TestCopiesSayWhatTheyWouldSayAlone(t *testing.T) {
	t.Parallel()
	s := newOldWedding(t)
	channels := []string{"supplier:dashboard:ana", "couple:updates:k7", "supplier:dashboard:ben", "couple:updates:k8", "planners"}
	repeats := &event.Intent{Repeats: map[string]event.Stamp{facts.Place: {At: 1, Accepted: 1, Seq: 1}}, Proposes: map[string]string{facts.Place: "Mill"}}
	for _, c := range []struct {
		kind, source, payload string
		intent                *event.Intent
	}{
		{"timeline.updated", "api", `{"coupleId":"k7","venue":"Barn","notes":"no lilies","capacity":"many"}`, nil},
		{"timeline.updated", "api", `{"weddingId":"w1","venue":"Barn","guestCount":70,"notes":"roses"}`, nil},
		{"timeline.updated", "api", `{"weddingId":"w1","venue":"Barn","guestCount":70,"notes":"roses"}`, repeats},
		{"timeline.updated", "api", `{"venue":"Barn"}`, nil},
		{"timeline.updated", "client:kim", `{"coupleId":"k7","schedule":[{"time":"11:30","title":"Prelude"}]}`, nil},
		{"booking.cancelled", "api", `{"coupleId":"k7"}`, nil},
		{"booking.cancelled", "api", `{"coupleId":"k7","bookingId":"band"}`, nil},
	} {
		for i, channel := range channels {
			ev := &event.Event{
				ID: "e1", Seq: uint64(10 + i), Channel: channel, Type: c.kind, Source: c.source, Payload: []byte(c.payload),
				Intent: c.intent, Copies: len(channels), AcceptedAt: s.now,
			}
			alone := &keeper.Service{Common: s.Common, Index: s.Index}
			if got, want := s.Statement(ev), alone.Statement(ev); !reflect.DeepEqual(got, want) {
				t.Errorf("%s %s on %s says\n%+v, want\n%+v", c.kind, c.payload, channel, got, want)
			}
		}
	}
}

func TestOnlyTheFirstCopyIsParsed(t *testing.T) {
	t.Parallel()
	s := newOldWedding(t)
	problems := func(channel string, at time.Time) uintptr { // parsing makes a new map
		st := s.Statement(&event.Event{
			ID: "e1", Channel: channel, Type: "timeline.updated", Source: "api", Copies: 2, AcceptedAt: at,
			Payload: []byte(`{"coupleId":"k7","capacity":"many"}`),
		})
		t.Cleanup(func() { clear(st.Problems) }) // its address must not be reused before then
		return reflect.ValueOf(st.Problems).Pointer()
	}
	first := problems("supplier:dashboard:ana", s.now)
	if problems("supplier:dashboard:ben", s.now) != first {
		t.Error("the second copy was parsed")
	}
	if problems("supplier:dashboard:ben", s.now.Add(time.Second)) == first {
		t.Error("a later event was not parsed")
	}
}
