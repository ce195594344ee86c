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

func TestConcurrentReportsWithoutAnActorAreAllStored(t *testing.T) {
	t.Parallel()
	const reports = 20
	barn := event.Fact{Name: facts.Place, Value: "Barn", Stamp: event.Stamp{At: 1, Accepted: 1, Seq: 1}}
	o, ctx := newOldWedding(t), t.Context()
	o.Ask = func(context.Context, string, keeper.Request) (keeper.Result, error) {
		return keeper.Result{}, keeper.ErrNoActor
	}
	o.Correct = func(context.Context, string, string, []tracking.Correction) error { return nil }
	var reporting sync.WaitGroup
	for i := range reports {
		reporting.Go(func() {
			d := &event.Delivery{Integration: fmt.Sprint("crm", i), Contents: []event.Content{{Wedding: "c1", Events: []uint64{1}, Facts: []event.Fact{barn}}}}
			if _, err := o.Reporter().Delivered(ctx, d, nil, keeper.Told{}); err != nil {
				t.Error(err)
			}
		})
	}
	reporting.Wait()
	stored, err := o.At(ctx, "c1")
	o.must(err)
	for i := range reports {
		if stored.Recipients.Peek(tracking.Address{Integration: fmt.Sprint("crm", i)}).Delivered[barn.Name].Value != barn.Value {
			t.Errorf("the success of crm%d is not stored", i)
		}
	}
}

func TestOnlyUnhurriedWorkWaitsForTheNextActor(t *testing.T) {
	t.Parallel()
	const untilTakeover = 3
	o := newOldWedding(t)
	ask := func(ctx context.Context) (requests int) {
		o.Ask = func(context.Context, string, keeper.Request) (keeper.Result, error) {
			if requests++; requests < untilTakeover {
				return keeper.Result{}, keeper.ErrNoActor
			}
			return keeper.Result{}, nil
		}
		_, err := o.Do(ctx, "c1", &keeper.Flush{})
		o.must(err)
		return requests
	}
	hurry := make(chan struct{})
	unhurried := keeper.Unhurried(t.Context(), hurry)
	if got := ask(unhurried); got != untilTakeover {
		t.Errorf("work from a backlog made %d requests, want %d", got, untilTakeover)
	}
	close(hurry)
	if handover, other := ask(unhurried), ask(t.Context()); handover != 1 || other != 1 {
		t.Errorf("a handover made %d requests and other work %d, want 1 each", handover, other)
	}
}
