package journal_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The journal detects duplicates after JetStream has forgotten their ids, also after a missed acknowledgement
// and after a restart.
func TestDeduplicationOutlastsJetStreamWindow(t *testing.T) {
	t.Parallel()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	j := openWith(t, cfg)
	var all []*event.Event
	forget := func() {
		t.Helper()
		must(t, j.ForgetIDs(t.Context()))
		id := fmt.Sprint("probe-", len(all))
		for range 2 { // the first call stores the probe, and the second succeeds once JetStream has forgotten it
			testkit.EventuallyEqual(t, "JetStream to report "+id+" as new (duplicate = false)", false, func() bool {
				duplicate, err := j.AppendPast(t.Context(), "x:y", id)
				must(t, err)
				return duplicate
			})
		}
	}
	again := func(when string) {
		t.Helper()
		for i, ev := range all {
			if a := mustAppend(t, j, ev); !a.Duplicate || a.Seq != ev.Seq {
				t.Errorf("%s, event %d is appended again: %+v, want a duplicate of %d", when, i, a, ev.Seq)
			}
		}
		ev := newEvent("a:b")
		if a := mustAppend(t, j, ev); a.Duplicate {
			t.Errorf("%s, a new event is a duplicate of %d", when, a.Seq)
		} else {
			ev.Seq = a.Seq
			all = append(all, ev)
		}
	}
	again("in an empty log")
	forget()
	again("after a while")
	j.MissAcknowledgement()
	forget()
	again("after an acknowledgement was missed")
	must(t, j.Close(t.Context()))
	j = openWith(t, cfg)
	forget()
	again("after a restart")
	forget()
	again("a while later")
}

// After a restart, all but the newest ids come from the saved index. The first event is deleted from the log, so
// only the file knows its id. If the file is unusable, the index is rebuilt from the log.
func TestIDsAreReadFromAFile(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for name, c := range map[string]struct {
		change func(*testing.T, string)
		erased bool // the deleted event is still detected as a duplicate
	}{
		"as written": {func(*testing.T, string) {}, true},
		"gone":       {func(t *testing.T, file string) { t.Helper(); must(t, os.Remove(file)) }, false},
		"empty":      {func(t *testing.T, file string) { t.Helper(); must(t, os.Truncate(file, 0)) }, false},
		"cut off":    {func(t *testing.T, file string) { t.Helper(); must(t, os.Truncate(file, 150)) }, false},
		"of another log": {func(t *testing.T, file string) {
			t.Helper()
			other := open(t)
			mustAppend(t, other, newEvent("a:b"))
			must(t, other.SaveIDs())
			data, err := os.ReadFile(filepath.Join(journal.DirOf(other), journal.IDsFile))
			must(t, err)
			must(t, os.WriteFile(file, data, 0o600))
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
			j := openWith(t, cfg)
			erased, kept, latest := newEvent("a:b"), newEvent("a:b"), newEvent("a:b")
			mustAppend(t, j, erased)
			mustAppend(t, j, kept)
			must(t, j.SaveIDs())
			mustAppend(t, j, latest)
			must(t, j.DeleteEvent(t.Context(), 1))
			must(t, j.Close(t.Context()))
			c.change(t, filepath.Join(cfg.Dir, journal.IDsFile))
			j = openWith(t, cfg)
			for i, ev := range []*event.Event{kept, latest, erased} {
				want := journal.Appended{Seq: uint64(i + 2), Duplicate: true} // #nosec G115 -- three
				if ev == erased {
					want = journal.Appended{Seq: 4}
					if c.erased {
						want = journal.Appended{Seq: 1, Duplicate: true}
					}
				}
				if a := mustAppend(t, j, ev); a != want {
					t.Errorf("event %d is appended again: %+v, want %+v", i, a, want)
				}
			}
		})
	}
}
