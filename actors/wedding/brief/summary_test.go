package brief_test

import (
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
)

func TestStatedEndIsOutdatedOnceTheDateMoves(t *testing.T) {
	t.Parallel()
	for start, want := range map[string]bool{"2031-04-05T15:00:00Z": true, "2031-05-10T16:00:00Z": false} {
		w := brieftest.New(time.Unix(1, 0))
		first := w.Event("timeline.updated", `{"ceremonyTime":"2031-05-10T15:00:00Z","endTime":"2031-05-10T22:00:00Z"}`)
		second := w.Event("timeline.updated", `{"ceremonyTime":"`+start+`"}`)
		w.Merge(second, first)
		if got := w.Snapshot().Summary(first).Outdated; slices.Contains(got, "endTime") != want {
			t.Errorf("after a move to %s, the outdated fields are %q", start, got)
		}
	}
}
