package journal_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
)

func TestWeddingLimits(t *testing.T) {
	t.Parallel()
	ctx, s, largest := t.Context(), open(t, patient).Weddings(), make([]byte, 3<<20)
	for id, data := range map[string][]byte{strings.Repeat("x", 301): nil, "w": make([]byte, len(largest)+1)} {
		_, err := s.Save(ctx, id, data, 0)
		if entry := s.SaveEntry(ctx, id, data); !errors.Is(err, journal.ErrTooLarge) || !errors.Is(entry, journal.ErrTooLarge) {
			t.Errorf("an id of %d bytes with %d bytes of data: %v and %v, want ErrTooLarge", len(id), len(data), err, entry)
		}
	}
	_, err := s.Save(ctx, "w", largest, 0)
	must(t, err)
}

func TestWeddingsCanBeRemovedWhenFull(t *testing.T) {
	t.Parallel()
	j := open(t, patient, func(c *journal.Config) { c.WeddingBytes = 1 << 20 })
	ctx, s, data := t.Context(), j.Weddings(), make([]byte, 100_000)
	for size, i := len(data), 0; size > 0; i++ {
		_, record := s.Save(ctx, fmt.Sprint(i), data[:size], 0)
		entry := s.SaveEntry(ctx, fmt.Sprint(i), data[:size])
		if errors.Is(record, journal.ErrFull) && errors.Is(entry, journal.ErrFull) {
			size /= 2
		} else if i > 1000 {
			t.Fatalf("after %d weddings: %v and %v, want ErrFull", i, record, entry)
		}
	}
	fills, err := j.Retention.Fills(ctx)
	must(t, err)
	for _, f := range fills {
		if want := f.Part == "weddings" || f.Part == "wedding-index"; f.Full != want {
			t.Errorf("the fill is %+v", f)
		}
	}
	must(t, s.Delete(ctx, "5")) // has a record, but no entry whose room the marker could take
	_, err = s.Save(ctx, "new", data[:99_000], 0)
	must(t, err)
}

func TestWeddingHasOneWriterPerRevision(t *testing.T) {
	t.Parallel()
	s := open(t, patient, func(c *journal.Config) { c.SyncAlways = true }).Weddings()
	var won atomic.Int32
	var all sync.WaitGroup
	for i := range 32 {
		all.Go(func() {
			if _, err := s.Save(t.Context(), "w", []byte{byte(i)}, 0); err == nil {
				won.Add(1)
			} else if !errors.Is(err, journal.ErrConflict) {
				t.Error(err)
			}
		})
	}
	if all.Wait(); won.Load() != 1 {
		t.Errorf("%d writers created the wedding, want 1", won.Load())
	}
}

func TestWeddingWatch(t *testing.T) {
	t.Parallel()
	j := open(t, patient)
	var first, second int
	stop := j.Weddings().Watch("w", func() { first++ })
	defer j.Weddings().Watch("w", func() { second++ })()
	saveWedding(t, j, "w", "one", 0)
	saveWedding(t, j, "other", "one", 0)
	stop()
	stop()
	must(t, j.Weddings().Delete(t.Context(), "w"))
	if first != 1 || second != 2 {
		t.Errorf("the watchers got %d and %d calls, want 1 and 2", first, second)
	}
}

func TestWeddingScanVisitsEachOnce(t *testing.T) {
	t.Parallel()
	j, revisions := open(t, patient), map[string]uint64{}
	for i := range 600 {
		revisions[fmt.Sprint(i)] = saveWedding(t, j, fmt.Sprint(i), "old", 0)
	}
	must(t, j.Weddings().Each(t.Context(), func(id string, _ []byte) error {
		saveWedding(t, j, id, "new", revisions[id]) // a second visit would fail with a conflict
		delete(revisions, id)
		return nil
	}))
	if len(revisions) > 0 {
		t.Errorf("Each missed %d weddings", len(revisions))
	}
	stop := errors.New("stop")
	if err := j.Weddings().Each(t.Context(), func(string, []byte) error { return stop }); !errors.Is(err, stop) {
		t.Errorf("Each returned %v, want the callback's error", err)
	}
}
