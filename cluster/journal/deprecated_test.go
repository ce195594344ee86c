package journal_test

import (
	"errors"
	"fmt"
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
}

//nolint:staticcheck // The deprecated names are what is tested.
func TestDeprecatedNextDeliveriesWorks(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	j, relay := relayed(t, n, "a")
	shard := j.ShardOf("crm")
	s := mustShard(t, j, shard)
	expect := func(want ...uint64) []*journal.Work {
		t.Helper()
		works := take(t, len(want), s.NextDeliveries)
		for i, w := range works {
			if w.Delivery.EventSeq != want[i] {
				t.Fatalf("got delivery %d, want %d", w.Delivery.EventSeq, want[i])
			}
		}
		expectNothing(t, s.NextDeliveries)
		return works
	}

	// Undecodable and parked entries are not returned, and a lost consumer repeats nothing.
	n.put(fmt.Sprintf("dl.%d.crm", shard), "{")
	must(t, park(t, j, newDelivery(9, "crm")))
	enqueueRange(t, j, 1, 4)
	works := expect(1, 2, 3, 4)
	deleteConsumers(t, n, "DL")
	enqueueRange(t, j, 5, 5)
	expect(5)

	// An acknowledgement outlives an outage, and may be repeated.
	n.stop()
	must(t, works[0].Ack())
	must(t, works[0].Ack())
	n.start()
	awaitSuccess(t, "the removal of the acknowledged delivery", func() error {
		page, err := j.Queue("crm").Read(t.Context(), 0, 0)
		if err == nil && page.Total != 5 {
			return fmt.Errorf("%d entries, want four queued and one parked", page.Total)
		}
		return err
	})

	// Acknowledgements count just before and after Close, even behind an unfinished delivery.
	must(t, works[2].Ack())
	s.Close()
	must(t, works[3].Ack())
	s = mustShard(t, j, shard)
	works = expect(2, 5)

	// Close returns even if the log does not respond.
	relay.Hold(true, true)
	must(t, works[1].Ack())
	closed := make(chan struct{})
	go func() { s.Close(); close(closed) }()
	receive(t, closed)
	relay.Hold(false, false)
	if _, err := s.NextDeliveries(t.Context(), 1); !errors.Is(err, journal.ErrClosed) {
		t.Errorf("after Close: %v, want ErrClosed", err)
	}
}
