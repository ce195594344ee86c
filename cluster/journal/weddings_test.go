package journal_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// weddingIndex is a copy of the index, kept by FollowIndex.
type weddingIndex struct {
	store   *logparts.WeddingStore
	mu      sync.Mutex
	entries map[string]string
	changes int
}

func followIndex(t *testing.T, j *journal.Journal) *weddingIndex {
	t.Helper()
	x := &weddingIndex{store: j.Weddings(), entries: map[string]string{}}
	ctx, cancel := context.WithCancel(t.Context())
	ready, ended := make(chan struct{}, 1), make(chan error, 1)
	go func() { ended <- x.store.FollowIndex(ctx, x.change, func() { ready <- struct{}{} }) }()
	t.Cleanup(func() {
		cancel()
		if err := receive(t, ended); !errors.Is(err, context.Canceled) && !errors.Is(err, journal.ErrClosed) {
			t.Errorf("FollowIndex returned %v", err)
		}
	})
	receive(t, ready)
	return x
}

func (x *weddingIndex) change(id string, data []byte) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.changes++
	if x.entries[id] = string(data); data == nil {
		delete(x.entries, id)
	}
}

func (x *weddingIndex) expect(t *testing.T, want map[string]string) {
	t.Helper()
	must(t, x.store.AwaitIndex(t.Context()))
	x.mu.Lock()
	defer x.mu.Unlock()
	if !maps.Equal(x.entries, want) {
		t.Errorf("the index is %v, want %v", x.entries, want)
	}
}

func saveWedding(t *testing.T, j *journal.Journal, id, data string, revision uint64) uint64 {
	t.Helper()
	revision, err := j.Weddings().Save(t.Context(), id, []byte(data), revision)
	must(t, err)
	must(t, j.Weddings().SaveEntry(t.Context(), id, []byte(data)))
	return revision
}

func expectWeddings(t *testing.T, j *journal.Journal, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	must(t, j.Weddings().Each(t.Context(), func(id string, data []byte) error {
		got[id] = string(data)
		return nil
	}))
	if !maps.Equal(got, want) {
		t.Errorf("the records are %v, want %v", got, want)
	}
}

func TestWeddingLifecycle(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		checkWeddingLifecycle(t, j, j)
	})
}

// checkWeddingLifecycle writes through one node and reads through another.
func checkWeddingLifecycle(t *testing.T, writer, reader *journal.Journal) {
	t.Helper()
	ctx, w, r := t.Context(), writer.Weddings(), reader.Weddings()
	index := followIndex(t, reader)
	index.expect(t, nil)
	for i, id := range []string{"w1", "", "a.b *>\r\nZoë", strings.Repeat("x", 300)} {
		if _, err := r.Get(ctx, id); !isNotFound(err) {
			t.Errorf("Get of the new wedding %q: %v, want ErrNotFound", id, err)
		}
		first := saveWedding(t, writer, id, "one", 0)
		second := saveWedding(t, writer, id, "two", first)
		for _, stale := range []uint64{0, first, second + 1} {
			if _, err := w.Save(ctx, id, []byte("two"), stale); !errors.Is(err, journal.ErrConflict) {
				t.Errorf("Save of %q at revision %d: %v, want ErrConflict", id, stale, err)
			}
		}
		if v, err := r.Get(ctx, id); err != nil || v.Key != id || string(v.Data) != "two" || v.Revision != second {
			t.Errorf("Get(%q) = %+v, %v; want two at revision %d", id, v, err, second)
		}
		index.expect(t, map[string]string{id: "two"})
		expectWeddings(t, reader, map[string]string{id: "two"})
		remove := []func(context.Context, string) error{w.Delete, w.Erase}[i%2]
		must(t, remove(ctx, id))
		index.expect(t, nil)
		if _, err := w.Save(ctx, id, nil, second); !errors.Is(err, journal.ErrConflict) {
			t.Errorf("Save of the removed wedding %q: %v, want ErrConflict", id, err)
		}
		saveWedding(t, writer, id, "", 0)
		index.expect(t, map[string]string{id: ""})
		must(t, remove(ctx, id))
		must(t, remove(ctx, id))
		expectWeddings(t, reader, nil)
	}
}

// An entry that is replaced before the follower reads it must still be reported before AwaitIndex returns.
func TestWeddingIndexIsAwaitedWhileEntriesChange(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t)
	index, s := followIndex(t, j), j.Weddings()
	var all sync.WaitGroup
	for i := range 200 {
		id := fmt.Sprint(i)
		save := func() {
			if err := s.SaveEntry(t.Context(), id, []byte("x")); err != nil {
				t.Error(err)
			}
		}
		all.Go(func() {
			save()
			all.Go(save)
			err := s.AwaitIndex(t.Context())
			index.mu.Lock()
			defer index.mu.Unlock()
			if err != nil || index.entries[id] != "x" {
				t.Errorf("entry %s is %q after AwaitIndex returned %v", id, index.entries[id], err)
			}
		})
	}
	all.Wait()
}

func TestWeddingIndexFindsMissedRemovals(t *testing.T) {
	t.Parallel()
	srv := startNATS(t)
	j := openWith(t, journal.Config{URL: srv.url(), Logger: logger(t)})
	saveWedding(t, j, "stays", "a", 0)
	saveWedding(t, j, "goes", "b", 0)
	index := followIndex(t, j)
	must(t, journal.DropEntry(t.Context(), j, "goes"))
	srv.stop()
	srv.start()
	testkit.EventuallyEqual(t, "reported changes", 3, func() int {
		index.mu.Lock()
		defer index.mu.Unlock()
		return index.changes
	})
	index.expect(t, map[string]string{"stays": "a"})
}
