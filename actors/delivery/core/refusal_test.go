package core_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
)

func TestRefusedTaskStepsAsideOnceItIsStored(t *testing.T) {
	t.Parallel()
	h := newHarness(core.Retries{})
	h.offer(routed("a", 1))
	refused := h.next()
	refused.Retry.Refusal.Times = 1
	retryAt := h.now.Add(time.Hour)
	h.step(core.Postpone{Task: refused, Until: retryAt, Failed: true})
	h.offer(routed("a", 2))

	syncs := all[core.Sync](h.Step(core.StepAside{Task: refused}, h.now))
	if len(syncs) != 1 || len(syncs[0].Store) != 1 || h.Next(h.now) != nil {
		t.Fatalf("want the task stored before its lane continues, got %+v", syncs)
	}
	h.step(core.Synced{Stored: []core.Placement{{Done: true, Position: 1}}})
	h.step(core.StepAside{Task: refused})
	second := h.Next(h.now)
	if second == nil || second.Delivery.EventSeq != 2 {
		t.Fatalf("got %+v, want the second event", second)
	}
	h.step(core.Finish{Task: second})

	h.offer(routed("a", 1)) // a duplicate
	if got := h.next(); got != refused || !h.now.Equal(retryAt) {
		t.Fatalf("got %+v at %s, want the retry at %s", got, h.now, retryAt)
	}
	h.step(core.Finish{Task: refused})
	if h.next() != nil || len(h.Refused()) > 0 {
		t.Error("a task is still pending")
	}
}
