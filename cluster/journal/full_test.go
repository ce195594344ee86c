package journal_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A full stream refuses new entries and keeps the existing ones.
func TestFullStreams(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	j := open(t, func(c *journal.Config) {
		c.EventBytes, c.WorkBytes, c.DeadBytes, c.Metrics = 100_000, 100_000, 100_000, reg
	})
	for name, put := range map[string]func(i int) error{
		"EV": func(i int) error { _, err := j.Append(t.Context(), newEvent(fmt.Sprint("c:", i))); return err },
		"DL": func(i int) error { return j.Work.Enqueue(t.Context(), newDelivery(uint64(i+1), "crm")) },
		"DEAD": func(i int) error {
			return j.AddDeadLetter(t.Context(), &event.DeadLetter{Delivery: *newDelivery(uint64(i+1), "crm"), Event: *newEvent("a:b")})
		},
	} {
		stored := 0
		var err error
		for ; stored < 1000; stored++ {
			if err = put(stored); err != nil {
				break
			}
		}
		s := streamStatus(t, j, name)
		if !errors.Is(err, journal.ErrFull) || stored < 50 {
			t.Errorf("%s: after %d: %v, want ErrFull", name, stored, err)
		}
		if s.Messages != uint64(stored) || s.FirstSeq != 1 || s.Bytes > s.MaxBytes || s.MaxBytes != 100_000 {
			t.Errorf("%s: %d were stored, and it is %+v", name, stored, s)
		}
	}
	if err := park(t, j, newDelivery(1, "crm")); !errors.Is(err, journal.ErrFull) {
		t.Errorf("parking: %v, want ErrFull", err)
	}
	fills, err := j.Retention.Fills(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range fills {
		full := f.Part == "events" || f.Part == "work" || f.Part == "dead"
		if f.Ratio > 0.8 != full || full && f.GivesWay || partMetric(t, reg, "wedsync_log_fill_ratio", f.Part) != f.Ratio {
			t.Errorf("full are events, work and dead, and it says %+v", f)
		}
	}
	// Freed space can be used again.
	w := deliveries(t, mustShard(t, j, j.ShardOf("crm")), 5)
	for _, w := range w {
		mustAck(t, w)
	}
	awaitSuccess(t, "room to park", func() error { return park(t, j, newDelivery(1, "crm")) })
}

// If a delivery cannot be stored, no later delivery is.
func TestAppendingInAFullStreamKeepsTheOrder(t *testing.T) {
	t.Parallel()
	j := open(t, func(c *journal.Config) { c.WorkBytes = 100_000 })
	large, small := newDelivery(1, "crm"), newDelivery(2, "crm")
	large.Body = []byte(`"` + strings.Repeat("x", 150_000) + `"`)
	queue := j.Work.Queue("crm")
	if stored, err := queue.Append(t.Context(), "", []*event.Delivery{large, small}); len(stored) != 0 || !errors.Is(err, journal.ErrFull) {
		t.Errorf("appending: %v, %v, want none and ErrFull", stored, err)
	}
	if stored := queuedSeqs(t, j, "crm"); len(stored) != 0 {
		t.Errorf("%v were stored behind the one that was refused", stored)
	}
}

// Append stores as many deliveries as fit and returns their positions.
func TestAppendingUntilTheStreamIsFull(t *testing.T) {
	t.Parallel()
	j := open(t, func(c *journal.Config) { c.WorkBytes = 100_000 })
	var ds []*event.Delivery
	for i := range 1000 {
		ds = append(ds, newDelivery(uint64(i+1), "crm"))
	}
	positions, err := j.Work.Queue("crm").Append(t.Context(), "", ds)
	n := len(positions)
	if !errors.Is(err, journal.ErrFull) || n < 50 || n > 900 {
		t.Fatalf("%d were stored, %v; want some and ErrFull", n, err)
	}
	if stored := queuedSeqs(t, j, "crm"); len(stored) != n || stored[0] != 1 || stored[n-1] != uint64(n) {
		t.Errorf("%d are stored, from %d to %d; want 1 to %d", len(stored), stored[0], stored[len(stored)-1], n)
	}
}

// Even in the smallest store there is room for the lease of every shard.
func TestLeasesInASmallStore(t *testing.T) {
	t.Parallel()
	j := open(t, func(c *journal.Config) {
		c.MaxStore, c.EventBytes, c.Shards = 20<<20, 16<<20, 64
		c.Node = strings.Repeat("n", event.MaxSegmentBytes)
	})
	for range 5 {
		for shard := range 64 {
			mustClaim(t, j, shards.ShardLease(shard))
		}
	}
}

// MaxStore limits the sum of all streams, even if they were created with larger sizes.
func TestFullStore(t *testing.T) {
	t.Parallel()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	closeJournal(t, openWith(t, cfg))
	cfg.MaxStore = 8 << 20
	j := openWith(t, cfg)
	big := newEvent("a:b")
	big.Payload = []byte(`"` + strings.Repeat("x", 200_000) + `"`)
	var stored uint64
	for ; ; stored++ {
		big.ID = fmt.Sprint("e", stored)
		if _, err := j.Append(t.Context(), big); errors.Is(err, journal.ErrFull) {
			break
		} else if err != nil || stored > 100 {
			t.Fatalf("after %d: %v, want ErrFull", stored, err)
		}
	}
	if n := streamStatus(t, j, "EV").Messages; n != stored || stored == 0 {
		t.Errorf("%d events are there, %d were acknowledged", n, stored)
	}
	var promised uint64
	for _, s := range status(t, j).Streams {
		promised += s.MaxBytes
	}
	if promised > 8<<20 {
		t.Errorf("the streams together may grow to %d bytes", promised)
	}
}

// As the disk fills up, new events are refused first, and then all writes.
func TestDiskReserve(t *testing.T) {
	t.Parallel()
	j := open(t)
	var free atomic.Int64
	free.Store(j.DiskReserve())
	j.SetDiskFree(&free)
	mustAppend(t, j, newEvent("a:b"))
	rest := map[string]func() error{
		"Enqueue":       func() error { return j.Work.Enqueue(t.Context(), newDelivery(1, "crm")) },
		"Park":          func() error { return park(t, j, newDelivery(1, "crm")) },
		"Record":        func() error { return j.Record(t.Context(), "", newRecord("x")) },
		"AddDeadLetter": func() error { return j.AddDeadLetter(t.Context(), &event.DeadLetter{Delivery: *newDelivery(1, "crm")}) },
	}
	free.Add(-1)
	j.LookAgain()
	if _, err := j.Append(t.Context(), newEvent("a:b")); !errors.Is(err, journal.ErrFull) || !strings.Contains(err.Error(), "disk space") {
		t.Errorf("Append with less than the reserve: %v, want ErrFull", err)
	}
	for name, put := range rest {
		if err := put(); err != nil {
			t.Errorf("%s with less than the reserve: %v", name, err)
		}
	}
	free.Store(j.DiskReserve()/2 - 1)
	j.LookAgain()
	for name, put := range rest {
		if err := put(); !errors.Is(err, journal.ErrFull) {
			t.Errorf("%s with less than half of the reserve: %v, want ErrFull", name, err)
		}
	}
	if got := status(t, j).DiskFree; got != free.Load() {
		t.Errorf("the status says %d are free", got)
	}
	free.Store(j.DiskReserve())
	awaitAppend(t, j)
	if n := streamStatus(t, j, "EV").Messages; n != 2 {
		t.Errorf("%d events, want 2", n)
	}
}

func TestDiskReserveConcurrently(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t)
	var wg sync.WaitGroup
	for range 50 {
		wg.Go(func() {
			if _, err := j.Append(t.Context(), newEvent("a:b")); err != nil {
				t.Error(err) // no caller may see zero free bytes before the first reading
			}
		})
	}
	wg.Wait()
}
