package actors_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// recordedPending waits until the record log reports count deliveries as pending that have not ended.
func (n *node) recordedPending(count int) {
	n.t.Helper()
	testkit.Eventually(n.t, "the records of pending deliveries", func() (any, bool) {
		entries, err := n.journal.Records(n.t.Context(), 0, 1000, 0)
		pending, ended := map[string]bool{}, map[string]bool{}
		for _, e := range entries {
			if d := e.Record.Delivery; d != nil {
				id := event.ResultID(d.ID, d.Replay)
				ended[id] = ended[id] || d.Result != nil || d.Withdrawn
				if pending[id] = true; ended[id] {
					delete(pending, id)
				}
			}
		}
		return pending, err == nil && len(pending) == count
	})
}

func TestPendingDeliveriesAreRecorded(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*node) error{
		"delivered": func(n *node) error { return n.registry.Resume(n.t.Context(), "studio") },
		"erased": func(n *node) error {
			_, _, err := n.Erase(n.t.Context(), erasure.Erase{Wedding: "c1"})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, s := start(t), newSink(t)
			n.connect("studio", s)
			s.answers(always(http.StatusOK))
			if err := n.registry.Pause(t.Context(), "studio", event.Pause{Reason: "x", By: "admin:x"}); err != nil {
				t.Fatal(err)
			}
			n.publish("studio", "a", 0, 3)
			n.recordedPending(3)
			testkit.Eventually(t, "the record of the admin's pause", func() (any, bool) {
				entries, err := n.journal.Records(t.Context(), 0, 1000, 0)
				return err, slices.ContainsFunc(entries, func(e event.RecordEntry) bool { return e.Record.Health != nil && e.Record.Health.ByAdmin })
			})
			n.restart(func(*actors.Config) {})
			if err := end(n); err != nil {
				t.Fatal(err)
			}
			n.recordedPending(0)
		})
	}
}
