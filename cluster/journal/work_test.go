package journal_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// enqueueRange enqueues one delivery for each event sequence in the inclusive range.
func enqueueRange(t *testing.T, j *journal.Journal, from, to int) {
	t.Helper()
	for i := from; i <= to; i++ {
		if err := j.Work.Enqueue(t.Context(), newDelivery(uint64(i), "crm")); err != nil {
			t.Fatal(err)
		}
	}
}

// numbers returns the event sequences of the next n deliveries.
func numbers(t *testing.T, s *ownedShard, n int) (got []uint64) {
	t.Helper()
	for _, w := range deliveries(t, s, n) {
		got = append(got, w.Delivery.EventSeq)
	}
	return got
}

func upTo(n int) (all []uint64) {
	for i := range n {
		all = append(all, uint64(i+1))
	}
	return all
}

// Finished deliveries are removed even if an earlier one is unfinished. Only the unfinished ones are
// redelivered.
func TestFinishedDeliveriesAreRemoved(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		const count = 300
		enqueueRange(t, j, 1, count)
		s := mustShard(t, j, j.ShardOf("crm"))
		var want []uint64
		for i, w := range deliveries(t, s, count) {
			if i == 100 || i == 200 {
				want = append(want, w.Delivery.EventSeq)
				continue
			}
			mustAck(t, w)
			mustAck(t, w)
		}
		awaitQueued(t, j, uint64(len(want)))
		enqueueRange(t, j, count+1, count+1)
		if got := numbers(t, s, 1); got[0] != count+1 {
			t.Errorf("then comes %v", got)
		}
		want = append(want, count+1)
		next := mustShard(t, j, j.ShardOf("crm"))
		if got := numbers(t, next, len(want)); !slices.Equal(got, want) {
			t.Errorf("the next owner gets %v, want %v", got, want)
		}
		expectNothing(t, next.nextEntries)
	})
}

// A backlog larger than a page is delivered completely, once and in order.
func TestBacklog(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		const count, size = 160, 32 << 10 // 5 MiB
		body := []byte(`"` + strings.Repeat("x", size) + `"`)
		for i := range count {
			d := newDelivery(uint64(i+1), "crm")
			d.Body = body
			must(t, j.Work.Enqueue(t.Context(), d))
		}
		if got := numbers(t, mustShard(t, j, j.ShardOf("crm")), count); !slices.Equal(got, upTo(count)) {
			t.Errorf("%d come: %v", len(got), got)
		}
	})
}

// One call removes many finished deliveries, even those behind an unfinished one.
func TestFinishedDeliveriesAreRemovedTogether(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		enqueueRange(t, j, 1, 200)
		s := mustShard(t, j, j.ShardOf("crm"))
		must(t, ackAll(deliveries(t, s, 200)[1:]))
		s.Close()
		if n := streamStatus(t, j, "DL").Messages; n != 1 {
			t.Errorf("%d are in the log, want the one that is not done", n)
		}
	})
}

// Losing the delivery consumer neither loses nor duplicates deliveries.
func TestDeliveriesSurviveConsumerLoss(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNATS(t)
	j, relay := relayed(t, n, "a")
	s := mustShard(t, j, j.ShardOf("crm"))
	sent := 0
	expect := func(what string) {
		t.Helper()
		awaitSuccess(t, "Enqueue", func() error { return j.Work.Enqueue(t.Context(), newDelivery(uint64(sent+1), "crm")) })
		enqueueRange(t, j, sent+2, sent+3)
		if got := numbers(t, s, 3); !slices.Equal(got, upTo(sent + 3)[sent:]) {
			t.Errorf("%s: %v come after %d", what, got, sent)
		}
		sent += 3
	}
	expect("at first")
	deleteConsumers(t, n, "DL")
	expect("without a consumer")
	relay.Hold(true, true)
	relay.Hold(false, false)
	expect("after the connection was held up")
	n.stop()
	n.start()
	expect("after the server was away")
	awaitSuccess(t, "Status", func() error { // the query connection may be the last to reconnect
		_, err := j.Status(t.Context())
		return err
	})
	if n := streamStatus(t, j, "DL").Messages; n != uint64(sent) {
		t.Errorf("%d are in the log, want %d", n, sent)
	}
}

func deleteConsumers(t *testing.T, n *natsServer, stream string) {
	t.Helper()
	feeds := n.Feeds(stream)
	if len(feeds) == 0 {
		t.Fatal("nothing reads ", stream)
	}
	for name := range feeds {
		if err := n.jetStream().DeleteConsumer(t.Context(), stream, name); err != nil {
			t.Fatal(err)
		}
	}
}

// A leaseholder that was frozen during a read hands out nothing when it resumes, and the next leaseholder gets everything.
func TestFrozenOwnerGetsNoWork(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	a, relay := relayed(t, n, "a", func(c *journal.Config) { c.LeaseTTL = 600 * time.Millisecond })
	b, _ := relayed(t, n, "b")
	shard := a.ShardOf("crm")
	paused := mustShard(t, a, shard)
	expectNothing(t, paused.nextEntries) // leaves a consumer open
	relay.Hold(true, true)
	next := mustShard(t, b, shard)
	enqueueRange(t, b, 1, 4)
	relay.Hold(false, false)
	if got, err := paused.NextQueued(t.Context()); !errors.Is(err, journal.ErrLost) {
		t.Errorf("the frozen owner got %v, %v; want ErrLost", got, err)
	}
	if got := numbers(t, next, 4); !slices.Equal(got, upTo(4)) {
		t.Errorf("the next owner gets %v, want all", got)
	}
}

// A former leaseholder's acknowledgement counts, whether or not the next leaseholder has read the delivery.
func TestFormerOwnerCanAcknowledge(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	a, _ := relayed(t, n, "a")
	b, _ := relayed(t, n, "b")
	shard := a.ShardOf("crm")
	s := mustShard(t, a, shard)
	enqueueRange(t, a, 1, 4)
	old := deliveries(t, s, 4)
	if err := mustClaim(t, a, shards.ShardLease(shard)).Release(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.Close()
	mustAck(t, old[0]) // before the redelivery
	next := mustShard(t, b, shard)
	works := deliveries(t, next, 3)
	mustAck(t, old[1]) // after the redelivery
	if n := streamStatus(t, b, "DL").Messages; n != 2 {
		t.Errorf("%d deliveries are stored, want the 2 unfinished ones", n)
	}
	for _, w := range append(works, old...) {
		mustAck(t, w)
	}
	awaitQueued(t, b, 0)
	enqueueRange(t, a, 5, 6)
	if got := numbers(t, next, 2); !slices.Equal(got, []uint64{5, 6}) {
		t.Errorf("then come %v", got)
	}
}

// The work queue of an earlier release is recreated only if it is empty.
func TestWorkOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	cfg := journal.Config{URL: n.url(), Logger: logger(t).Level(5)}
	closeJournal(t, openWith(t, cfg))
	js := n.jetStream()
	old := jetstream.StreamConfig{Name: "DL", Subjects: []string{"dl.*.*"}, Retention: jetstream.WorkQueuePolicy}
	err := js.DeleteStream(t.Context(), "DL")
	if err == nil {
		_, err = js.CreateStream(t.Context(), old)
	}
	if err != nil {
		t.Fatal(err)
	}
	n.put("dl.1.crm", "{}")
	if _, err := journal.Open(t.Context(), cfg); !errors.Is(err, logerr.ErrForeign) {
		t.Errorf("with something in it: %v, want ErrForeign", err)
	}
	if s, err := js.Stream(t.Context(), "DL"); err != nil || s.Purge(t.Context()) != nil {
		t.Fatal(err)
	}
	j := openWith(t, cfg)
	enqueueRange(t, j, 1, 1)
	if got := numbers(t, mustShard(t, j, j.ShardOf("crm")), 1); got[0] != 1 {
		t.Errorf("%v comes", got)
	}
}

// Shard.Close returns even if the log does not respond.
func TestClosingWithoutTheLog(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	a, relay := relayed(t, n, "a")
	s := mustShard(t, a, a.ShardOf("crm"))
	enqueueRange(t, a, 1, 2)
	works := deliveries(t, s, 2)
	relay.Hold(true, true)
	removed := make(chan error, 1)
	go func() { removed <- works[1].Ack() }()
	closed := make(chan struct{})
	go func() { s.Close(); close(closed) }()
	receive(t, closed)
	relay.Hold(false, false)
	must(t, receive(t, removed))
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	if _, err := s.NextQueued(ctx); !errors.Is(err, journal.ErrClosed) {
		t.Errorf("after it was closed: %v", err)
	}
}
