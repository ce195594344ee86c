package layout_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// divide returns the bounds of EV, DL, REC, DEAD and of the buckets together.
func divide(b layout.Budget, room int64) (store int64, streams [4]int64, buckets int64, err error) {
	s, err := b.Divide("dir", room)
	return b.StoreSize(room), [4]int64{s[layout.Events], s[layout.Work], s[layout.Records], s[layout.Dead]}, s[layout.StreamOf(layout.BucketConfig)] + s[layout.StreamOf(layout.BucketSecrets)] + s[layout.StreamOf(layout.BucketShards)] + s[layout.StreamOf(layout.BucketRouted)] + s[layout.StreamOf(layout.BucketSeen)], err
}

func TestSizesFitTheDisk(t *testing.T) {
	t.Parallel()
	const mib, gib = 1 << 20, 1 << 30
	for name, tc := range map[string]struct {
		budget layout.Budget
		room   int64
		store  int64
		want   [4]int64 // EV, DL, REC, DEAD; 0: any
	}{
		"a large disk":     {layout.Budget{}, 1000 * gib, 32 * gib, [4]int64{8 * gib, 4 * gib, 10 * gib, gib}},
		"an external one":  {layout.Budget{}, 0, 0, [4]int64{8 * gib, 4 * gib, 10 * gib, gib}},
		"10 GiB":           {layout.Budget{}, 10 * gib, 8 * gib, [4]int64{}},
		"no room at all":   {layout.Budget{}, 1, 64 * mib, [4]int64{}},
		"one is set":       {layout.Budget{EventBytes: 5 * gib}, 10 * gib, 8 * gib, [4]int64{5 * gib}},
		"all are set":      {layout.Budget{MaxStore: gib, EventBytes: mib, WorkBytes: mib, RecordBytes: mib, DeadBytes: mib}, gib, gib, [4]int64{mib, mib, mib, mib}},
		"little is left":   {layout.Budget{MaxStore: 20 * mib, EventBytes: 16 * mib}, 1000 * gib, 20 * mib, [4]int64{16 * mib}},
		"the store is set": {layout.Budget{MaxStore: gib}, 1000 * gib, gib, [4]int64{}},
	} {
		store, streams, buckets, err := divide(tc.budget, tc.room)
		if err != nil || store != tc.store {
			t.Errorf("%s: the store may have %d, %v; want %d", name, store, err, tc.store)
			continue
		}
		sum := buckets
		for i, bytes := range streams {
			sum += bytes
			if bytes <= 0 || tc.want[i] > 0 && bytes != tc.want[i] {
				t.Errorf("%s: stream %d may have %d, want %d", name, i, bytes, tc.want[i])
			}
		}
		if store > 0 && (sum > store || buckets <= 0) {
			t.Errorf("%s: all streams together may have %d of %d", name, sum, store)
		}
	}
	_, _, _, err := divide(layout.Budget{MaxStore: gib, RecordBytes: gib}, gib)
	var store *logerr.StoreError
	if !errors.As(err, &store) || !errors.Is(err, stream.ErrFull) || !strings.Contains(err.Error(), "1073741824") {
		t.Errorf("sizes above MaxStore: %v, want a *StoreError with the numbers", err)
	}
}
