package weddings_test

import (
	"context"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
)

func TestASuccessSurvivesARestartOfItsWedding(t *testing.T) {
	t.Parallel()
	barn := event.Fact{Name: wedding.FactPlace, Value: "Barn", Stamp: event.Stamp{At: 1, Accepted: 1, Seq: 1}}
	original := event.Delivery{Integration: "crm", Contents: []event.Content{{Wedding: "c1", Events: []uint64{1}, Facts: []event.Fact{barn}}}}
	for name, replay := range map[string]int{"a routed delivery": 0, "a replay whose original expires again": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, ctx := newOldWedding(t), t.Context()
			keeper := o.NewKeeper("c1", 1)
			o.Ask = func(ctx context.Context, _ string, r weddings.Request) (weddings.Result, error) {
				return keeper.ProcessOne(ctx, r)
			}
			o.Correct = func(context.Context, string, string, []wedding.Correction) error { return nil }

			d := original
			d.Replay = replay
			_, err := o.Begin(ctx, &d)
			o.must(err)
			unsaved, err := o.Delivered(ctx, &d, nil, weddings.Told{})
			o.must(err)
			if replay == 0 && unsaved == nil {
				t.Fatal("the success had a save of its own")
			}

			keeper = o.NewKeeper("c1", 2)
			if replay > 0 {
				o.must(o.Failed(ctx, &original, event.Dead, "expired"))
			}
			if unsaved != nil {
				o.must(unsaved.Checkpoint(ctx))
			}
			stored, err := o.At(ctx, "c1")
			o.must(err)
			if held := stored.Peek(wedding.Address{Integration: "crm"}).Holds[barn.Name]; held.Value != barn.Value {
				t.Errorf("the wedding says that the system has %q, want %q", held.Value, barn.Value)
			}
		})
	}
}
