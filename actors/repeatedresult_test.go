package actors_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// After a takeover, another node can record a delivery again, in a message that the log does not recognize.
func TestProgressKeepsTheFirstResult(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect("studio", newSink(t))
	n.publish("studio", "a", 0, 1)
	batch := []*event.Record{{V: event.Version, Node: "other", Delivery: &event.DeliveryRecord{ID: "unrelated"}}}
	for _, repeat := range n.results(1) {
		repeat.Attempts = []event.Attempt{{Number: 1, Status: 409}}
		repeat.Result = &event.Result{Outcome: event.Dead, FinishedAt: time.Now()}
		batch = append(batch, &event.Record{V: event.Version, Node: "other", Delivery: &repeat})
	}
	if _, err := n.journal.RecordDeliveries(t.Context(), batch); err != nil {
		t.Fatal(err)
	}
	if got := n.progress("studio-a-0", 0); got.Outcome != event.Delivered || got.Attempts != 1 || got.LastError != nil {
		t.Errorf("the status is %+v, want the first result", got)
	}
}
