package event_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

func TestStampsAllowForImpreciseClocks(t *testing.T) {
	t.Parallel()
	noon := time.Date(2026, 6, 20, 12, 0, 0, 0, time.UTC)
	const ms = time.Millisecond
	first := event.Event{Source: "client:ben", OccurredAt: noon.Add(time.Hour), AcceptedAt: noon.Add(400 * ms)}
	for name, c := range map[string]struct {
		source             string
		occurred, accepted time.Duration
		wins               bool
	}{
		"a client's change in transit": {"client:ana", -4500 * ms, 500 * ms, true},
		"a client's offline change":    {"client:ana", -time.Minute, 500 * ms, false},
		"the same whole second":        {"webhook:crm", 0, 500 * ms, true},
		"the same second, but slow":    {"webhook:crm", 0, 3000 * ms, true},
		"the second before":            {"webhook:crm", -time.Second, 500 * ms, false},
		"a precise earlier time":       {"api", 300 * ms, 500 * ms, false},
	} {
		second := event.Event{Source: c.source, OccurredAt: noon.Add(c.occurred), AcceptedAt: noon.Add(c.accepted)}
		forwarded := event.Event{
			Source: "integration:relay", OccurredAt: second.OccurredAt, AcceptedAt: noon.Add(time.Hour),
			Origin: &event.Origin{Source: c.source, AcceptedAt: second.AcceptedAt},
		}
		if s := second.Stamp(); s.After(first.Stamp()) != c.wins || forwarded.Stamp() != s {
			t.Errorf("%s: %+v, forwarded %+v, against %+v", name, s, forwarded.Stamp(), first.Stamp())
		}
	}
}
