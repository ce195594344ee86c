package keeper_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/journaltest"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/loadtest/natstest"
)

func TestASuccessSurvivesARestartOfItsWedding(t *testing.T) {
	t.Parallel()
	barn := event.Fact{Name: facts.Place, Value: "Barn", Stamp: event.Stamp{At: 1, Accepted: 1, Seq: 1}}
	original := event.Delivery{Integration: "crm", Contents: []event.Content{{Wedding: "c1", Events: []uint64{1}, Facts: []event.Fact{barn}}}}
	for name, replay := range map[string]int{"a routed delivery": 0, "a replay whose original expires again": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, ctx := newOldWedding(t), t.Context()
			k := o.NewKeeper("c1", 1)
			o.Ask = func(ctx context.Context, _ string, r keeper.Request) (keeper.Result, error) {
				return k.ProcessOne(ctx, r)
			}
			o.Correct = func(context.Context, string, string, []tracking.Correction) error { return nil }

			d := original
			d.Replay = replay
			_, err := o.Reporter().Begin(ctx, &d)
			o.must(err)
			unsaved, err := o.Reporter().Delivered(ctx, &d, nil, keeper.Told{})
			o.must(err)
			if replay == 0 && unsaved == nil {
				t.Fatal("the success had a save of its own")
			}

			k = o.NewKeeper("c1", 2)
			if replay > 0 {
				o.must(o.Reporter().Failed(ctx, &original, event.Dead, "expired"))
			}
			if unsaved != nil {
				o.must(unsaved.Checkpoint(ctx))
			}
			stored, err := o.At(ctx, "c1")
			o.must(err)
			if held := stored.Recipients.Peek(tracking.Address{Integration: "crm"}).Delivered[barn.Name]; held.Value != barn.Value {
				t.Errorf("the wedding says that the system has %q, want %q", held.Value, barn.Value)
			}
		})
	}
}

func TestAResultReplacesTheOverlayOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	server, ctx := natstest.Serve(t), t.Context()
	o := newOldWedding(t, func(c *journal.Config) { c.Dir, c.URL = "", server.URL() })
	oldNode, err := jetstream.New(server.Connect(t))
	o.must(err)
	for i := range 60 {
		o.saved.Merge(o.now, o.publish(rand.Text(), fmt.Sprint("s", i))...)
	}
	data, err := keeper.Encode(o.saved)
	o.must(err)
	o.must(o.Journal.Weddings().Delete(ctx, "c1"))
	saved, err := oldNode.PublishMsg(ctx, journaltest.Base("k7", data, 0))
	o.must(err)
	o.saved.Remarked = 7
	data, err = keeper.Encode(o.saved)
	o.must(err)
	_, err = oldNode.PublishMsg(ctx, journaltest.Overlay("k7", data, len("}"), saved.Sequence|journaltest.Layered))
	o.must(err)
	oldestMessage := func() uint64 {
		weddings, err := oldNode.Stream(ctx, layout.Weddings)
		o.must(err)
		return weddings.CachedInfo().State.FirstSeq
	}
	base := oldestMessage()

	o.Correct = func(context.Context, string, string, []tracking.Correction) error { return nil }
	barn := event.Fact{Name: facts.Place, Value: "Barn", Stamp: event.Stamp{At: 1, Accepted: 1, Seq: 1}}
	d := event.Delivery{Integration: "crm", Contents: []event.Content{{Wedding: "k7", Events: []uint64{1}, Facts: []event.Fact{barn}}}}
	_, err = o.Reporter().Delivered(ctx, &d, nil, keeper.Told{})
	o.must(err)
	if oldestMessage() == base {
		t.Error("the result has left the replaced values in the log")
	}
	stored, err := o.At(ctx, "k7")
	o.must(err)
	if stored.Remarked != 7 {
		t.Errorf("the last remark is %d, want the overlay's 7", stored.Remarked)
	}
	if got := stored.Recipients.Peek(tracking.Address{Integration: "crm"}).Delivered[barn.Name]; got.Value != barn.Value {
		t.Errorf("the wedding says that the system has %q, want %q", got.Value, barn.Value)
	}
}
