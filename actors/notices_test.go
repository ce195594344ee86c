package actors_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
)

// noticesOn subscribes to the system events on a channel.
func noticesOn(t *testing.T, n *node, channel string) <-chan *event.Event {
	t.Helper()
	all := make(chan *event.Event, 100)
	stop, err := n.Subscribe(channel, func(_ context.Context, ev *event.Event, _ map[string]string) { all <- ev })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
	return all
}

// New dead letters are reported in batches, each once. Dead letters of the reports themselves are not reported.
func TestDeadLettersAreReported(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	n.connect("backend", s)
	_, err := n.registry.PutMapping(t.Context(), event.Mapping{
		ID: "notices", Pattern: "integration:health:*", Types: []string{event.DeliveriesFailed}, Targets: []event.Target{{Integration: "backend"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	s.answers(func(receipt) int { return http.StatusBadRequest })
	tell := func(want bool) {
		t.Helper()
		if got, err := n.TellFailuresOnce(t.Context()); err != nil || got != want {
			t.Fatalf("told: %v, %v; want %v", got, err, want)
		}
	}
	n.publish("studio", "before", 0, 3)
	n.results(3)
	tell(false) // dead letters from before the first run are not reported
	notices := noticesOn(t, n, "integration:health:*")
	const many = 30
	n.publish("studio", "after", 0, many)
	n.results(3 + many)
	tell(true)
	for {
		ev := <-notices
		if ev.Type != event.DeliveriesFailed {
			continue
		}
		var f event.Failures
		if err := json.Unmarshal(ev.Payload, &f); err != nil || f.Integration != "studio" || f.Count != many || len(f.Deliveries) != 20 || f.Deliveries[0].Type == "" {
			t.Errorf("told %s, %v", ev.Payload, err)
		}
		break
	}
	n.results(4 + many) // the notification was dead-lettered too
	tell(false)
	tell(false)
}

// A wedding's erasure is published only if a mapping routes the event.
func TestErasureIsPublished(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("backend", s)
	notices := noticesOn(t, n, event.ErasedChannel)
	for i, told := range []bool{false, true} {
		if told {
			_, err := n.registry.PutMapping(t.Context(), event.Mapping{ID: "erased", Pattern: event.ErasedChannel, Targets: []event.Target{{Integration: "backend"}}})
			if err != nil {
				t.Fatal(err)
			}
		}
		if _, _, err := n.Erase(t.Context(), erasure.Erase{Wedding: fmt.Sprint("couple-", i)}); err != nil {
			t.Fatal(err)
		}
	}
	if ev := <-notices; ev.Type != event.WeddingErased || string(ev.Payload) != `{"id":"couple-1"}` {
		t.Errorf("told %s %s", ev.Type, ev.Payload)
	}
}
