package origin_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
)

func TestChangedBy(t *testing.T) {
	t.Parallel()
	type owner = map[string]string
	fromOutbox := event.Event{Source: "api", Author: owner{}, Intent: &event.Intent{ChangedBy: "outbox"}}
	for _, c := range []struct {
		want string
		ev   event.Event
	}{
		{"wedsync", origin.AsCorrection(fromOutbox)},
		{"outbox", fromOutbox},
		{"outbox", event.Event{Source: "integration:relay", Origin: &event.Origin{Source: "api", Intent: fromOutbox.Intent}}},
		{"api", event.Event{Source: "integration:relay", Origin: &event.Origin{Source: "api"}}},
		{"agency", event.Event{Source: "api", Author: owner{"agencyId": "rose"}}},
		{"supplier", event.Event{Source: "webhook:crm", Author: owner{"supplierId": "7", "coupleId": "c2"}}},
		{"vendor", event.Event{Source: "webhook:crm"}},
		{"vendor", event.Event{Source: "integration:relay"}},
		{"wedsync", event.Event{Source: event.SystemSource}},
		{"", event.Event{Source: "api"}},
	} {
		if got := origin.ChangedBy(&c.ev); got != c.want {
			t.Errorf("got %q, want %q for %+v", got, c.want, c.ev)
		}
	}
}
