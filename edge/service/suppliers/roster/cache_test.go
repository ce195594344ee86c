package roster_test

import (
	"context"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/service/suppliers/roster"
)

// weddings has one wedding for each owner, whose key is the owner.
type weddings struct {
	read    []string
	watches map[string]func()
}

func (w *weddings) Read(_ context.Context, owners []string, reading func(int, string)) (all []roster.Details, _ error) {
	for i, owner := range owners {
		reading(i, owner)
		all = append(all, roster.Details{Name: "Zoë", Role: "band"})
	}
	w.read = append(w.read, owners...)
	return all, nil
}

func (w *weddings) WatchKey(key string, changed func()) func() {
	w.watches[key] = changed
	return func() { delete(w.watches, key) }
}

func TestWeddingsAreReadOnlyForMissingOrChangedDetails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var cache roster.Cache
		source := &weddings{watches: map[string]func(){}}
		workloads := map[string]int{"a": 1, "b": 1, "named": 1}
		check := func(when string, phones bool, want ...string) {
			t.Helper()
			source.read = nil
			view := roster.View{Caller: access.Everybody("test"), Workloads: maps.Clone(workloads)}
			all := roster.New(view, []*registry.Supplier{{Owner: "named", Name: "kim", Role: "dj"}})
			err := all.Complete(t.Context(), &cache, source, phones)
			if slices.Sort(source.read); err != nil || !slices.Equal(source.read, want) {
				t.Errorf("%s: read %v, %v; want %v", when, source.read, err, want)
			}
			if got := all.Suggest("zoe", 10); !slices.Equal(got, []string{"a", "b"}) {
				t.Errorf("%s: suggested %v", when, got)
			}
		}
		check("at first", false, "a", "b")
		check("without a change", false)
		source.watches["a"]()
		check("after a save", false, "a")
		workloads["b"]++
		check("after a new wedding", false, "b")
		check("for phone numbers", true, "named")

		<-time.After(time.Hour)
		synctest.Wait()
		if len(source.watches) > 0 {
			t.Errorf("%d weddings are still watched after an hour", len(source.watches))
		}
		check("after an hour", false, "a", "b")
	})
}
