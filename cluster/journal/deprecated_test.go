package journal_test

import (
	"context"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

//nolint:staticcheck // The deprecated names are what is tested.
func TestDeprecatedNamesWork(t *testing.T) {
	t.Parallel()
	j := open(t)
	var (
		peers   []journal.Peer
		entries []journal.RecordEntry
		letters []journal.Buried
		err     error
	)
	if peers, err = j.Peers(t.Context()); err != nil || peers != nil {
		t.Errorf("Peers of a single node = %v, %v; want none", peers, err)
	}
	must(t, j.Record(t.Context(), "", newRecord("x")))
	if entries, err = j.Records(t.Context(), 0, 1, within); err != nil || len(entries) != 1 {
		t.Errorf("Records = %v, %v; want one", entries, err)
	}
	must(t, j.Bury(t.Context(), &event.DeadLetter{Delivery: *newDelivery(1, "crm")}))
	if letters, err = j.DeadLetters(t.Context(), journal.DeadQuery{}); err != nil || len(letters) != 1 {
		t.Fatalf("DeadLetters = %v, %v; want one", letters, err)
	}
	must(t, j.Exhume(t.Context(), letters[0].Seq))
	if _, err := j.DeadLetter(t.Context(), letters[0].Seq); !isNotFound(err) {
		t.Errorf("DeadLetter after Exhume: %v, want ErrNotFound", err)
	}
	ran := false
	must(t, j.Leases().Hold(t.Context(), "job", func(context.Context) error { ran = true; return nil }))
	if !ran {
		t.Error("Hold did not call its function")
	}
}
