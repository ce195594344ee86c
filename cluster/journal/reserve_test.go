package journal_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// tiny configures the smallest buckets.
func tiny(c *journal.Config) { c.MaxStore = 4 << 20 }

// fillUp calls put with ever smaller sizes until not even one byte fits.
func fillUp(t *testing.T, put func(n, size int) error) {
	t.Helper()
	n := 0
	for _, size := range []int{20_000, 1000, 1} {
		for ; ; n++ {
			if err := put(n, size); errors.Is(err, journal.ErrFull) {
				break
			} else if err != nil || n > 2000 {
				t.Fatalf("write %d: %v, want ErrFull", n, err)
			}
		}
	}
}

func TestFullBucketsKeepAReserve(t *testing.T) {
	t.Parallel()
	checkReserve(t, open(t, tiny))
}

func TestClusterFullBucketsKeepAReserve(t *testing.T) {
	t.Parallel()
	checkReserve(t, startTrio(t, tiny).nodes[0])
}

func checkReserve(t *testing.T, j *journal.Journal) {
	t.Helper()
	ctx := t.Context()
	for _, name := range []string{"config", "secrets", "answers"} {
		b := bucket(t, j, name)
		fillUp(t, func(n, size int) error {
			_, err := b.Put(ctx, fmt.Sprint("session.", n), make([]byte, size))
			return err
		})
		full := streamStatus(t, j, "KV_"+name)
		if full.Bytes > full.MaxBytes/16*15+16 || full.Bytes < full.MaxBytes/8*7 {
			t.Errorf("%s: ordinary writes stopped at %d of %d bytes, want 15/16", name, full.Bytes, full.MaxBytes)
		}
		if _, err := b.Put(ctx, "session.0", make([]byte, 21_000)); !errors.Is(err, journal.ErrFull) {
			t.Errorf("%s: growing a value: %v, want ErrFull", name, err)
		}
		must(t, b.Delete(ctx, "session.missing"))
		if s := streamStatus(t, j, "KV_"+name); s.LastSeq != full.LastSeq {
			t.Errorf("%s: deleting a missing key wrote a marker", name)
		}
		// Use more than the whole reserve, which leaves the bucket as full as an earlier release could.
		for i := range full.MaxBytes / 8 / 2000 {
			_, err := b.Reserved().Put(ctx, fmt.Sprint("revoked.", i), make([]byte, 2000))
			must(t, err)
		}
		if _, err := b.Create(ctx, "session.new", nil); !errors.Is(err, journal.ErrFull) {
			t.Errorf("%s: an ordinary write after the bucket was enlarged: %v, want ErrFull", name, err)
		}
		old, err := b.Get(ctx, "session.0")
		must(t, err)
		if _, err := b.Update(ctx, old.Key, old.Data, old.Revision); err != nil {
			t.Errorf("%s: replacing a value with one of the same size: %v", name, err)
		}
		must(t, b.Delete(ctx, "session.1"))
		must(t, b.DeleteWithNote(ctx, "session.2", []byte("note")))
		awaitDeleted(t, b, "session.1")
		awaitDeleted(t, b, "session.2")
	}
}

func TestSessionsEvictAnswers(t *testing.T) {
	t.Parallel()
	j := open(t, tiny)
	b := bucket(t, j, "answers")
	for i := range streamStatus(t, j, "KV_answers").MaxBytes / 5000 {
		_, err := b.Put(t.Context(), fmt.Sprint("answer", i), make([]byte, 4900))
		must(t, err)
	}
	_, err := b.Create(t.Context(), "session.1", make([]byte, 4900))
	must(t, err)
}

func TestErasingFromAFullLog(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j, ctx := open(t, tiny), t.Context()
	var records []*event.Record
	for _, id := range []string{"erased", "kept-1", "kept-2"} {
		records = append(records, &event.Record{V: event.Version, Delivery: &event.DeliveryRecord{ID: id, Attempts: []event.Attempt{{StartedAt: time.Now()}}}})
	}
	_, err := j.RecordDeliveries(ctx, records)
	must(t, err)
	text := func(size int) []byte { return []byte(`"` + strings.Repeat("x", size) + `"`) }
	delivery := func(n, size int) *event.Delivery {
		d := newDelivery(uint64(n+1), "crm")
		d.Body = text(size)
		return d
	}
	fillUp(t, func(_, size int) error {
		ev := newEvent("a:b")
		ev.Payload = text(size)
		_, err := j.Append(ctx, ev)
		return err
	})
	fillUp(t, func(n, size int) error { return j.Work.Enqueue(ctx, delivery(n, size)) })
	fillUp(t, func(n, size int) error {
		return j.AddDeadLetter(ctx, &event.DeadLetter{Delivery: *delivery(n, size), Event: *newEvent("a:b")})
	})
	for _, name := range []string{"clients", "syncs"} {
		fillUp(t, func(n, size int) error {
			_, err := bucket(t, j, name).Put(ctx, fmt.Sprint("crm.", n), fmt.Appendf(nil, `{"client":%s}`, text(size)))
			return err
		})
	}
	var free atomic.Int64
	free.Store(j.DiskReserve() / 4)
	j.SetDiskFree(&free)
	j.LookAgain()
	if err := j.Record(ctx, "", newRecord("x")); !errors.Is(err, journal.ErrFull) {
		t.Fatalf("an ordinary record on a full disk: %v, want ErrFull", err)
	}

	all := eraser.Selection{
		Event:    func(*event.Event) bool { return true },
		Delivery: func(*event.Delivery) bool { return true },
		Client:   func(string, time.Time) bool { return true },
		Record:   func(r *event.Record) bool { return r.Delivery.ID == "erased" },
	}
	gone, err := j.Eraser.Erase(ctx, all, false)
	must(t, err)
	left, err := j.Eraser.Erase(ctx, all, true)
	must(t, err)
	if min(gone.Events, gone.Deliveries, gone.DeadLetters, gone.Clients) == 0 || gone.Records != 1 || left.Sum() != 0 {
		t.Errorf("erased %+v, left %+v", gone, left)
	}
	if kept, err := j.Records(ctx, 0, 10, 0); err != nil || len(kept) != 2 {
		t.Errorf("%d records are left (%v), want 2", len(kept), err)
	}
}

// A write begins by asking for the bucket's usage. A busy server responds late, and one that is handing over not at all.
func TestWriteOutlastsAnUnansweredUsageQuery(t *testing.T) {
	t.Parallel()
	server := natstest.Serve(t)
	silent := server.Connect(t)
	_, err := silent.SubscribeSync("unanswered")
	must(t, err)
	must(t, silent.Flush())

	var loseNext atomic.Bool
	relay := natstest.Between(t, server.Addr())
	relay.Reroute(func(subject string) string {
		if subject == "$JS.API.STREAM.INFO.KV_secrets" && loseNext.Swap(false) {
			return "unanswered"
		}
		return subject
	})
	secrets := bucket(t, openWith(t, journal.Config{URL: relay.URL(), Logger: logger(t)}), "secrets")

	loseNext.Store(true)
	_, err = secrets.Create(t.Context(), "crm", []byte("sealed"))
	must(t, err)
	if loseNext.Load() {
		t.Error("the write did not ask for the usage")
	}
}
