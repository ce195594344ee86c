package journal_test

import (
	"context"
	"strconv"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestOnlineBackupHasAWeddingThatKeepsChanging(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	const others = 300     // the snapshot takes a while to get past them
	old := open(t)
	for i := range others {
		_, err := old.Weddings().Save(t.Context(), "other"+strconv.Itoa(i), make([]byte, 20<<10), 0)
		must(t, err)
	}
	first, err := old.Weddings().Save(t.Context(), "busy", []byte("0"), 0)
	must(t, err)

	editing, stop := context.WithCancel(t.Context())
	var editor sync.WaitGroup
	defer editor.Wait()
	defer stop()
	editor.Go(func() {
		for revision := first; editing.Err() == nil; {
			var err error
			if revision, err = old.Weddings().Save(t.Context(), "busy", []byte(strconv.FormatUint(revision, 10)), revision); err != nil {
				t.Error(err)
				return
			}
		}
	})
	saved := backUp(t, old, true)
	stop()

	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	must(t, saved.restore(t, cfg))
	weddings := openWith(t, cfg).Weddings()
	for i := range others {
		_, err := weddings.Get(t.Context(), "other"+strconv.Itoa(i))
		must(t, err)
	}
	busy, err := weddings.Get(t.Context(), "busy")
	if err != nil || busy.Revision > first && string(busy.Data) != strconv.FormatUint(busy.Revision-1, 10) {
		t.Fatalf("the wedding is %q at revision %d: %v", busy.Data, busy.Revision, err)
	}
	_, err = weddings.Save(t.Context(), "busy", []byte("restored"), busy.Revision)
	must(t, err)
}
