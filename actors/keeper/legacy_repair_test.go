package keeper_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/progress"
)

func TestARunningWeddingAppliesAReplayAfterARepair(t *testing.T) {
	t.Parallel()
	o, ctx := newOldWedding(t), t.Context()
	run := func(k *keeper.Keeper, cmd keeper.Command) (hasToasts bool) {
		_, err := k.ProcessOne(ctx, keeper.Request{Command: cmd})
		o.must(err)
		stored, err := o.At(ctx, "k7")
		o.must(err)
		return strings.Contains(stored.Facts[facts.Schedule].Current().Value, "Toasts")
	}
	running, st := o.NewKeeper("k7", 1), o.publish("Toasts", "couple")[0]
	if !run(running, &keeper.Apply{Statement: st}) {
		t.Fatal("the event was not applied")
	}
	if run(o.NewKeeper("k7", 0), &keeper.Repair{Changes: wedding.Repair{Mixed: true, Events: []uint64{st.Stamp.Seq}, Names: st.Named()}}) {
		t.Fatal("the repair has left the event in the wedding")
	}
	if !run(running, &keeper.Apply{Statement: st, Replay: progress.Earlier}) {
		t.Error("the replayed event is missing from the stored wedding")
	}
}
