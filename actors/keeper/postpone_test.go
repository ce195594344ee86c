package keeper_test

import (
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// delivering returns the Keeper of a wedding that is due, and whose last change has a pending delivery.
func (o *oldWedding) delivering() *keeper.Keeper {
	o.t.Helper()
	k := o.NewKeeper("k7", 1)
	o.process(k, &keeper.Apply{Statement: o.publish("Portraits", "ana")[0], Dues: []keeper.Due{{To: []tracking.Address{{Integration: "crm"}}}}})
	o.must(o.Index.Await(o.t.Context()))
	if !o.isDue() {
		o.t.Fatal("the change has not made the wedding due")
	}
	return k
}

func (o *oldWedding) process(k *keeper.Keeper, cmd keeper.Command) keeper.Result {
	o.t.Helper()
	result, err := k.ProcessOne(o.t.Context(), keeper.Request{Command: cmd})
	o.must(err)
	return result
}

func (o *oldWedding) isDue() bool { return o.get().Due.Unix() == 1 }

func TestVisitWaitsOnlyBrieflyForDeliveries(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	k := o.delivering()
	k.StayRecent()
	result := o.process(k, &keeper.Wake{Patient: true})
	if !result.Postponed || !o.isDue() {
		t.Fatal("the visit did not wait for the pending delivery")
	}
	testkit.EventuallyEqual(t, "due, while it keeps changing", false, func() bool {
		o.process(k, &keeper.Wake{Patient: true})
		return o.isDue()
	})
}

func TestVisitAfterASaveRespectsAnotherWriter(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	k := o.delivering()
	k.StayRecent()
	o.process(o.NewKeeper("k7", 0), &keeper.SetImported{Checksums: map[string]string{"place": "1"}})
	o.process(k, &keeper.Wake{})
	if o.isDue() || len(o.get().Imported) != 1 {
		t.Errorf("the visit or the other writer's change is missing: %+v", o.get())
	}

	k.StayRecent()
	o.process(o.NewKeeper("k7", 0), &keeper.Delete{Erase: true})
	o.must(o.Index.Await(t.Context()))
	result := o.process(k, &keeper.Wake{})
	o.must(o.Index.Await(t.Context()))
	if e := o.Index.At("k7"); !result.NotFound || e != nil {
		t.Errorf("after an erasure, the visit returned %+v and left the entry %+v", result, e)
	}
}

func TestVisitSharesTheWriteOfTheLastResult(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	var following sync.WaitGroup
	t.Cleanup(following.Wait)
	following.Go(func() { _ = o.Suppressions.Follow(t.Context()) }) // it fails only when the test ends
	o.must(o.Suppressions.Await(t.Context()))
	k, change := o.NewKeeper("k7", 1), o.publish("Portraits", "ana")[0]
	systems := []tracking.Address{{Integration: "crm"}, {Integration: "hub"}}
	o.process(k, &keeper.Apply{Statement: change, Dues: []keeper.Due{{To: systems}}})
	for i, wantDue := range []bool{true, false} {
		delivered := messaging.Report{Step: messaging.StepDelivered, To: systems[i : i+1], Content: change.Content("k7"), Defer: true}
		o.process(k, &keeper.Report{Report: delivered})
		o.process(k, &keeper.Checkpoint{})
		if o.isDue() != wantDue {
			t.Errorf("after %d of 2 results, due is %t", i+1, !wantDue)
		}
	}
}
