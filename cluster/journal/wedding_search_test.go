package journal_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
)

func wantFound(t *testing.T, search *weddingstore.Search, want ...string) {
	t.Helper()
	var got []string
	must(t, search.Each(t.Context(), func(id string, _ []byte) error {
		got = append(got, id)
		return nil
	}))
	if !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

func TestASearchFiltersEachMessageOnce(t *testing.T) {
	t.Parallel()
	j := open(t, patient)
	ctx, s, facts := t.Context(), j.Weddings(), strings.Repeat("facts", 5000)
	revisions := map[string]uint64{}
	save := func(id, beginning string, kept int) {
		var err error
		revisions[id], err = j.SaveLayered(ctx, id, []byte(beginning+facts), kept, revisions[id])
		must(t, err)
	}
	save("base", "Rosa", 0)
	for _, id := range []string{"overlay", "outdated", "later"} {
		save(id, "", 0)
	}
	save("overlay", "Rosa", len(facts))
	save("outdated", "Rosa", len(facts))
	save("outdated", "", 0)

	filtered := 0
	hasRosa := func(_ string, data []byte) bool {
		filtered++
		return bytes.Contains(data, []byte("Rosa"))
	}
	search := s.Search(hasRosa)
	wantFound(t, search, "base", "overlay", "outdated")

	filtered = 0
	save("later", "Rosa", len(facts))
	must(t, s.Erase(ctx, "base"))
	wantFound(t, search, "overlay", "outdated", "later")
	must(t, search.Scrub(ctx))
	if filtered != 1 {
		t.Errorf("one further save was followed by %d calls of the filter", filtered)
	}
	wantFound(t, s.Search(hasRosa), "overlay", "later")
}
