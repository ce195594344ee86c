package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	api "github.com/wedsync/wedsync/edge/client"
)

// publishTogether publishes updates for a couple in one request, and returns the last one's refusal. Each is a type and a payload.
func (o *weddingOffice) publishTogether(couple string, updates ...string) error {
	o.t.Helper()
	var events []api.Event
	for _, update := range updates {
		eventType, payload, _ := strings.Cut(o.dated(update), " ")
		events = append(events, api.Event{Channels: []string{"couple:updates:" + couple}, Type: eventType, Payload: json.RawMessage(payload)})
	}
	results, err := o.PublishAll(o.t.Context(), events)
	if err != nil {
		o.t.Fatal(err)
	}
	o.node.Settle()
	if refused := results[len(results)-1].Error; refused != nil {
		return refused
	}
	return nil
}

func TestAnUpdateIsJudgedAfterThoseBeforeIt(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	for i, tt := range []struct{ first, second, want string }{
		{`timeline.updated {"ceremonyTime":"YEAR-06-12T16:00:00Z"}`, `event.details {"weddingDate":"YEAR-06-12"}`, `"start": "YEAR-06-12T16`},
		{`timeline.updated {"ceremonyTime":"YEAR-06-19T16:00:00Z"}`, `event.details {"weddingDate":"YEAR-06-19"}`, `"start": "YEAR-06-19T16`},
		{`timeline.updated {"ceremonyTime":"YEAR-06-12T16:00:00Z"}`, `wedding.date_changed {"weddingDate":"YEAR-06-19"}`, `"start": "YEAR-06-19T16`},
		{`event.details {"venue":"Mill","capacity":200}`, `event.details {"venue":"Mill","guestCount":9}`, `"capacity": 200`},
		{`event.details {"room":"Loft"}`, `capacity.changed {"room":"Loft","capacity":40}`, `"capacity": 40`},
		{`timeline.updated {"ceremonyTime":"YEAR-06-05T14:00:00Z"}`, `event.details {"endTime":"YEAR-06-05T22:00:00Z"}`, `"end": "YEAR-06-05T22`},
	} {
		id := fmt.Sprint("w", i)
		o.patch(o.Client, id, api.WeddingChanges{Start: o.dated("YEAR-06-12T14:00:00Z"), Place: "Barn", Room: "Deck", Capacity: new(90)})
		if err := o.publishTogether(id, tt.first, tt.second); err != nil {
			t.Errorf("%v: %v", tt, err)
		}
		o.expect("", "--json weddings show "+id, exitOK, tt.want)
	}
	err := o.publishTogether("w0", `wedding.cancelled {}`, `wedding.date_changed {"ceremonyTime":"YEAR-06-12T16:00:00Z"}`)
	if !strings.Contains(fmt.Sprint(err), "to plan it again") {
		t.Errorf("repeating the date after a cancellation gave %v", err)
	}
}

func TestAnUpdateMayRepeatTheStatus(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	for _, status := range []string{"postponed", "cancelled"} {
		id, update := status+"1", fmt.Sprintf(`guest_count.changed {"guestCount":9,"status":%q}`, status)
		o.patch(o.Client, id, api.WeddingChanges{Start: o.dated("YEAR-06-12T14:00:00Z")})
		if err := o.publishTogether(id, update); err == nil {
			t.Errorf("a planned wedding accepts %s", update)
		}
		o.patch(o.Client, id, api.WeddingChanges{Status: status})
		o.node.Settle()
		if err := o.publishTogether(id, update); err != nil {
			t.Error(err)
		}
		o.expect("", "--json weddings show "+id, exitOK, `"guestCount": 9`)
	}
}
