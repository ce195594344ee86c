package keeper_test

import (
	"context"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/planning/keeper"
)

func TestAFailedWriteDoesNotListAMergedWeddingAgain(t *testing.T) {
	t.Parallel()
	o, ctx := newOldWedding(t), t.Context()
	duplicate, kept := o.delivering(), o.NewKeeper("c1", 1)
	outdatedEntry, err := event.Encode(o.get().Entry())
	o.must(err)
	merged := o.process(kept, &keeper.Merge{Duplicate: "k7"})
	o.must(merged.Err())

	cut, cancel := context.WithCancel(ctx)
	cancel()
	for _, k := range []*keeper.Keeper{duplicate, kept} {
		if _, err := k.ProcessOne(cut, keeper.Request{Command: &keeper.SetImported{Checksums: map[string]string{"place": "1"}}}); err == nil {
			t.Fatal("the write has not failed")
		}
	}
	o.must(o.Journal.Weddings().SaveEntry(ctx, "k7", outdatedEntry)) // the first half of the duplicate's write

	keeper.CheckFailedWrites(o.Service, cut) // a check that fails must be repeated
	o.must(o.Index.Await(ctx))
	if o.Index.At("k7") == nil {
		t.Fatal("the outdated entry is not listed")
	}

	o.maintainAsFollower()
	o.must(o.Index.Await(ctx))
	if o.Index.At("k7") != nil || o.Index.At("c1") == nil {
		t.Errorf("the duplicate has the entry %+v, and the wedding %+v; want only the second", o.Index.At("k7"), o.Index.At("c1"))
	}
}

// maintainAsFollower runs one round of maintenance on a node that does not lead.
func (o *oldWedding) maintainAsFollower() {
	ctx, stop := context.WithCancel(o.t.Context())
	defer stop()
	o.Backlog = prometheus.NewGauge(prometheus.GaugeOpts{Name: "backlog"})
	o.Leads = func() bool {
		stop()
		return false
	}
	o.Maintain(ctx)
}
