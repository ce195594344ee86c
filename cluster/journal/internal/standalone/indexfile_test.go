package standalone_test

import (
	"context"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/standalone"
)

// restart returns a new Follower of the log, as after a restart of the node.
func restart(t *testing.T, log standalone.Log, dir *datadir.Dir) *standalone.Follower {
	t.Helper()
	hub := live.NewLocal(time.Hour, func(context.Context, uint64) error { return nil })
	t.Cleanup(hub.Close)
	return standalone.NewFollower(standalone.Config{Log: log, Stream: "EV", Epoch: func() string { return "epoch" }, Dir: dir, DedupWindow: time.Hour, Live: hub})
}

// purgedLog is a log whose events have all been removed, so that only the index file can know their ids.
type purgedLog struct{ *memoryLog }

func (purgedLog) Since(context.Context, string, string, time.Time) (uint64, error) { return 0, nil }

func TestIndexFileAfterRestarts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		ends []uint64 // last sequence of the log at each restart
		want uint64
	}{
		"the events were removed":               {[]uint64{4, 6}, 4},
		"the log lost its tail and then regrew": {[]uint64{3, 6}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := &datadir.Dir{Path: t.TempDir()}
			if err := restart(t, &memoryLog{last: 4}, dir).SaveIndex(t.Context(), 4); err != nil {
				t.Fatal(err)
			}
			for _, end := range c.ends {
				if seq, err := restart(t, purgedLog{&memoryLog{last: end}}, dir).Lookup(t.Context(), "e4"); seq != c.want || err != nil {
					t.Errorf("with a log that ends at %d, Lookup = %d, %v; want %d", end, seq, err, c.want)
				}
			}
		})
	}
}
