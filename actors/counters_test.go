package actors_test

import (
	"testing"

	"github.com/wedsync/wedsync/cluster/stream"
)

// A budget that cannot be decoded starts again, and does not stop deliveries.
func TestCorruptBudgetDoesNotStopDeliveries(t *testing.T) {
	t.Parallel()
	n := start(t, messagesPerDay(1))
	a := newSMSAccount(t, n)
	a.share("hers", "cpl_lena", nil)
	wantTestReason(t, n, "hers", "")
	var stored []stream.Value
	seen, err := n.journal.KV(t.Context(), "seen")
	if err == nil {
		stored, err = seen.List(t.Context(), "budget.*")
	}
	if err != nil || len(stored) != 1 {
		t.Fatalf("%d budgets are stored, want 1; error %v", len(stored), err)
	}
	if _, err := seen.Put(t.Context(), stored[0].Key, []byte("{")); err != nil {
		t.Fatal(err)
	}
	a.publish("hers", ordinaryNews)
	a.awaitSent(2)
}
