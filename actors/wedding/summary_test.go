package wedding_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

func TestStatedEndIsOutdatedOnceTheDateMoves(t *testing.T) {
	t.Parallel()
	for start, want := range map[string]bool{"2031-04-05T15:00:00Z": true, "2031-05-10T16:00:00Z": false} {
		var first, second wedding.Statement
		first.Read(&event.Event{AcceptedAt: time.Unix(1, 0), Payload: json.RawMessage(`{"ceremonyTime":"2031-05-10T15:00:00Z","endTime":"2031-05-10T22:00:00Z"}`)}, nil)
		second.Read(&event.Event{AcceptedAt: time.Unix(2, 0), Payload: json.RawMessage(`{"ceremonyTime":"` + start + `"}`)}, nil)
		var w wedding.Wedding
		w.Merge(time.Unix(3, 0), &second, &first)
		if got := w.Summary(&first).Outdated; slices.Contains(got, "endTime") != want {
			t.Errorf("after a move to %s, the outdated fields are %q", start, got)
		}
	}
}
