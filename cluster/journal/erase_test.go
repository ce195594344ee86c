package journal_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// fileContaining returns a file under dir that contains text, or "".
func fileContaining(t *testing.T, dir, text string) (where string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if bytes.Contains(data, []byte(text)) {
			where = path
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return where
}

// Erased data is gone from both the log and the disk. Other data is unchanged.
func TestErase(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	j := open(t, func(c *journal.Config) { c.Dir = dir })
	const mark = "Amelie-and-Jonas"
	theirs, other := newEvent("couple:updates:c1"), newEvent("couple:updates:c1")
	theirs.WeddingID, theirs.Payload = "c1", []byte(`{"note":"`+mark+`"}`)
	var seqs []uint64
	for range 3 {
		first := *theirs
		first.ID += string(rune('a' + len(seqs)))
		seqs = append(seqs, mustAppend(t, j, &first).Seq, mustAppend(t, j, newEvent("couple:updates:c1")).Seq)
	}
	waits, parked, stays := newDelivery(1, "crm"), newDelivery(2, "crm"), newDelivery(3, "crm")
	scheduled := newScheduled(5, "crm", "", time.UnixMilli(1))
	for _, d := range []*event.Delivery{waits, parked, scheduled} {
		d.WeddingID, d.Body = "c1", []byte(`{"text":"`+mark+`"}`)
	}
	if err := j.Work.Enqueue(t.Context(), waits, stays, scheduled); err != nil {
		t.Fatal(err)
	}
	if err := park(t, j, parked, newDelivery(4, "crm")); err != nil {
		t.Fatal(err)
	}
	for _, l := range []*event.DeadLetter{
		{Delivery: *waits, Event: *other}, {Delivery: *stays, Event: *theirs}, {Delivery: *newDelivery(9, "crm"), Event: *other},
	} {
		if err := j.AddDeadLetter(t.Context(), l); err != nil {
			t.Fatal(err)
		}
	}

	c1 := eraser.Selection{
		Event:    func(ev *event.Event) bool { return ev.WeddingID == "c1" },
		Delivery: func(d *event.Delivery) bool { return d.WeddingID == "c1" },
	}
	want := eraser.Erased{Events: 3, Deliveries: 3, DeadLetters: 2}
	for _, only := range []bool{true, false} {
		if got, err := j.Eraser.Erase(t.Context(), c1, only); got != want || err != nil {
			t.Fatalf("Erase(only %v): %+v, %v; want %+v", only, got, err, want)
		}
	}
	if got, err := j.Eraser.Erase(t.Context(), c1, false); got.Sum() != 0 || err != nil {
		t.Errorf("once more: %+v, %v", got, err)
	}
	entries, err := j.History(t.Context(), "couple:updates:c1", 0, 100)
	if err != nil || len(entries) != 3 || entries[0].Seq != seqs[1] || entries[2].Seq != seqs[5] {
		t.Errorf("left of the channel are %+v, %v", entries, err)
	}
	for i, seq := range seqs {
		if there, err := j.HasEvent(t.Context(), seq); there != (i%2 == 1) || err != nil {
			t.Errorf("HasEvent(%d): %v, %v", seq, there, err)
		}
	}
	// History skips the gaps, even when it starts at an erased event.
	if entries, err = j.History(t.Context(), "couple:updates:c1", seqs[2], 100); err != nil || len(entries) != 2 {
		t.Errorf("behind an erased event are %d, %v; want 2", len(entries), err)
	}
	if got := parkedSeqs(t, j, "crm"); len(got) != 1 || got[0] != 4 {
		t.Errorf("parked are %v, want 4", got)
	}
	s := mustShard(t, j, j.ShardOf("crm"))
	if got := numbers(t, s, 2); got[0] != 4 || got[1] != 3 {
		t.Errorf("got deliveries %v, want the parked 4 and the queued 3", got)
	}
	expectNothing(t, s.nextEntries)
	if err := j.Close(context.Background()); err != nil {
		t.Fatal(err)
	}
	if there, err := j.HasEvent(t.Context(), seqs[1]); there || !errors.Is(err, journal.ErrClosed) {
		t.Errorf("HasEvent of a closed log: %v, %v", there, err)
	}
	if where := fileContaining(t, dir, mark); where != "" {
		t.Errorf("%s still holds what was erased", where)
	}
	if fileContaining(t, dir, "16:00") == "" {
		t.Error("nothing of the others can be found: the test looks in the wrong place")
	}
}

// expiringContext, once armed, cancels itself after a number of Deadline calls.
type expiringContext struct {
	context.Context
	die   context.CancelFunc
	armed atomic.Bool
	left  atomic.Int32
}

func (d *expiringContext) Deadline() (time.Time, bool) {
	if d.armed.Load() && d.left.Add(-1) == 0 {
		d.die()
	}
	return d.Context.Deadline()
}

// cancelAfterRequests returns a context that, once armed, is cancelled after the given number of requests.
func cancelAfterRequests(t *testing.T, after int) *expiringContext {
	t.Helper()
	d := &expiringContext{}
	d.Context, d.die = context.WithCancel(t.Context())
	t.Cleanup(d.die)
	d.left.Store(int32(after + 1))
	return d
}

// Erasing from a batch of records keeps the records that are not selected.
func TestEraseFromRecordBatch(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		var all []*event.Record
		for i := range 12 {
			all = append(all, &event.Record{V: event.Version, Node: "n", Delivery: &event.DeliveryRecord{
				ID: fmt.Sprint("d", i), WeddingID: fmt.Sprint("c", i%3), Result: &event.Result{Outcome: event.Delivered},
			}})
		}
		recordAll(t, j, all[:7]...)
		recordAll(t, j, all[7:8]...)
		recordAll(t, j, all[8:]...)
		var told []string
		c1 := eraser.Selection{
			Event: func(*event.Event) bool { return false }, Delivery: func(*event.Delivery) bool { return false },
			Record: func(r *event.Record) bool { return r.Delivery.WeddingID == "c1" },
			Found: func(kind string, data []byte) {
				r, err := event.DecodeRecord(data)
				must(t, err)
				told = append(told, kind+" "+r.Delivery.ID)
			},
		}
		for _, only := range []bool{true, false} {
			told = nil
			e, err := j.Eraser.Erase(t.Context(), c1, only)
			if want := []string{"records d1", "records d4", "records d7", "records d10"}; err != nil || e.Records != 4 || !slices.Equal(told, want) {
				t.Errorf("erased %d records, %v, and reported %q; want %q", e.Records, err, told, want)
			}
		}
		entries, err := j.Records(t.Context(), 0, 100, time.Minute)
		must(t, err)
		left := map[string]int{}
		for _, e := range entries {
			left[e.Record.Delivery.ID]++
		}
		if want := map[string]int{"d0": 1, "d2": 1, "d3": 1, "d5": 1, "d6": 1, "d8": 1, "d9": 1, "d11": 1}; !maps.Equal(left, want) {
			t.Errorf("left are %v, want %v", left, want)
		}
		if e, err := j.Eraser.Erase(t.Context(), c1, false); err != nil || e.Sum() != 0 {
			t.Errorf("erasing again: %+v, %v", e, err)
		}
	})
}

// An erasure rewrites other weddings' records, which then follow their receipts. A later erasure still finds
// those receipts.
func TestEraseReceiptThatPrecedesItsDelivery(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t)
	of := func(wedding string) *event.Record {
		return &event.Record{V: event.Version, Delivery: &event.DeliveryRecord{ID: "to " + wedding, WeddingID: wedding, Result: &event.Result{}}}
	}
	recordAll(t, j, of("c1"), of("c2"), of("c3"))
	for _, id := range []string{"to c2", "to c3"} {
		must(t, j.Record(t.Context(), "", &event.Record{V: event.Version, Receipt: &event.Receipt{DeliveryID: id}}))
	}
	for _, c := range []struct {
		wedding      string
		erased, left int
	}{{"c1", 1, 4}, {"c2", 2, 2}, {"c3", 2, 0}} {
		ids := map[string]bool{}
		e, err := j.Eraser.Erase(t.Context(), eraser.Selection{Record: func(r *event.Record) bool {
			if d := r.Delivery; d != nil {
				ids[d.ID] = d.WeddingID == c.wedding
				return ids[d.ID]
			}
			return ids[r.Receipt.DeliveryID]
		}}, false)
		must(t, err)
		left, err := j.Records(t.Context(), 0, 100, 0)
		if err != nil || e.Records != c.erased || len(left) != c.left {
			t.Errorf("of %s, %d records are erased and %d left, %v; want %d and %d", c.wedding, e.Records, len(left), err, c.erased, c.left)
		}
	}
}

// Wherever an erasure is interrupted, no record is duplicated and the next erasure finds the rest. This works
// because a receipt is erased before the delivery that links it to a wedding.
func TestInterruptedRecordErasure(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	of := func(id, wedding string) *event.Record {
		return &event.Record{V: event.Version, Delivery: &event.DeliveryRecord{ID: id, WeddingID: wedding}}
	}
	said := func(id string) *event.Record {
		return &event.Record{V: event.Version, Receipt: &event.Receipt{DeliveryID: id}}
	}
	all := []*event.Record{of("d1", "c1"), of("d2", "c2"), of("d1", "c1"), said("d2"), said("d1"), of("d3", "c1"), of("d4", "c2"), said("d1")}
	const theirs, others = 5, 3
	for after := range theirs + 1 {
		dir := t.TempDir()
		j := open(t, func(c *journal.Config) { c.Dir = dir })
		for _, r := range all {
			if err := j.Record(t.Context(), "", r); err != nil {
				t.Fatal(err)
			}
		}
		ctx := cancelAfterRequests(t, after)
		if after == theirs {
			ctx = cancelAfterRequests(t, math.MaxInt32-1) // the events are scanned too
		}
		c1 := func() eraser.Selection {
			ids, seen := map[string]bool{}, 0
			return eraser.Selection{
				Event: func(*event.Event) bool { return false }, Delivery: func(*event.Delivery) bool { return false },
				Record: func(r *event.Record) bool {
					seen++
					ctx.armed.Store(seen == len(all))
					if d := r.Delivery; d != nil && d.WeddingID == "c1" {
						ids[d.ID] = true
						return true
					}
					return r.Receipt != nil && ids[r.Receipt.DeliveryID]
				},
			}
		}
		e, err := j.Eraser.Erase(ctx, c1(), false)
		if (err == nil) != (after == theirs) || e.Records != after && e.Records != after+1 { // the last request may have been applied
			t.Fatalf("interrupted after %d: %+v, %v", after, e, err)
		}
		if err := j.Close(context.Background()); err != nil {
			t.Fatal(err)
		}
		j = open(t, func(c *journal.Config) { c.Dir = dir })
		left, err := j.Eraser.Erase(t.Context(), c1(), true)
		if err != nil {
			t.Fatal(err)
		}
		entries, err := j.Records(t.Context(), 0, 100, time.Second)
		if err != nil || len(entries) != others+left.Records || left.Records > theirs-e.Records {
			t.Errorf("interrupted after %d: %d records remain, %d of them selected, %v", after, len(entries), left.Records, err)
		}
		if e, err := j.Eraser.Erase(t.Context(), c1(), false); e != left || err != nil {
			t.Errorf("interrupted after %d, then erased again: %+v, %v; want %+v", after, e, err, left)
		}
		entries, err = j.Records(t.Context(), 0, 100, time.Second)
		if err != nil || len(entries) != others || entries[0].Seq != 2 || entries[1].Seq != 4 || entries[2].Seq != 7 {
			t.Errorf("interrupted after %d: the remaining records are %+v, %v", after, entries, err)
		}
	}
}

// selectNothing returns a selection that keeps all data.
func selectNothing() eraser.Selection {
	return eraser.Selection{
		Event: func(*event.Event) bool { return false }, Delivery: func(*event.Delivery) bool { return false },
		Client: func(string, time.Time) bool { return false },
	}
}

// Callers repeat an erasure until it finds nothing, so no pass may miss a delivery.
func TestErasureFindsADeliveryThatIsReleasedMeanwhile(t *testing.T) {
	t.Parallel()
	j := open(t)
	other, theirs := newDelivery(1, "crm"), newScheduled(2, "crm", "", time.Now().Add(time.Hour))
	enqueue(t, j, other, theirs)
	s := selectNothing()
	s.Delivery = func(d *event.Delivery) bool {
		if d.ID == other.ID {
			must(t, errors.Join(j.Move(t.Context(), theirs), j.Work.Remove(t.Context(), 2)))
		}
		return d.ID == theirs.ID
	}
	if found, err := j.Eraser.Erase(t.Context(), s, true); found.Deliveries == 0 || err != nil {
		t.Errorf("found %+v, error %v; want the released delivery", found, err)
	}
}
