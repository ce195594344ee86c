package keeper_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/keeper"
)

func TestSweepRestoresALostIndexEntry(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	o.saved.Merge(o.now, o.publish("Prelude", "harp")...)
	o.store() // without an entry
	o.must(keeper.Sweep(o.Maintainer(), t.Context()))
	o.must(o.Index.Await(t.Context()))
	if o.Index.At("k7") == nil {
		t.Error("the wedding is not listed")
	}
}
