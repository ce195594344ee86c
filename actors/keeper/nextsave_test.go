package keeper_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestReportsShareACheckpointUnlessTheyAreLost(t *testing.T) {
	t.Parallel()
	const reports = 5
	barn := event.Fact{Name: facts.Place, Value: "Barn", Stamp: event.Stamp{At: 1, Accepted: 1, Seq: 1}}
	for lost, want := range map[bool]int{false: 1, true: reports} {
		o, ctx := newOldWedding(t), t.Context()
		k, asked := o.NewKeeper("c1", 1), 0
		var actor sync.Mutex
		o.Ask = func(ctx context.Context, _ string, r keeper.Request) (keeper.Result, error) {
			actor.Lock()
			defer actor.Unlock()
			asked++
			return k.ProcessOne(ctx, r)
		}
		o.Correct = func(context.Context, string, string, []tracking.Correction) error { return nil }
		all := map[string]*keeper.Unsaved{}
		deliveries := make([]event.Delivery, reports)
		for i := range deliveries {
			deliveries[i] = event.Delivery{Integration: fmt.Sprint("crm", i), Contents: []event.Content{{Wedding: "c1", Events: []uint64{1}, Facts: []event.Fact{barn}}}}
			_, err := o.Reporter().Begin(ctx, &deliveries[i])
			o.must(err)
		}
		for _, d := range deliveries {
			unsaved, err := o.Reporter().Delivered(ctx, &d, nil, keeper.Told{})
			o.must(err)
			all[d.Integration] = unsaved
		}
		if lost {
			k = o.NewKeeper("c1", 2)
		}

		asked = 0
		var checking sync.WaitGroup
		for _, unsaved := range all {
			checking.Go(func() {
				if err := unsaved.Checkpoint(ctx); err != nil {
					t.Error(err)
				}
			})
		}
		checking.Wait()
		if asked != want {
			t.Errorf("lost is %t: %d checkpoints, want %d", lost, asked, want)
		}
		stored, err := o.At(ctx, "c1")
		o.must(err)
		for id := range all {
			if stored.Recipients.Peek(tracking.Address{Integration: id}).Delivered[barn.Name].Value != barn.Value {
				t.Errorf("lost is %t: the success of %s is not stored", lost, id)
			}
		}
	}
}
