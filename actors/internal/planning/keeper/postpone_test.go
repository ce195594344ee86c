package keeper_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/internal/planning/keeper"
	"github.com/wedsync/wedsync/actors/internal/rules/tracking"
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
	o.process(k, &keeper.Wake{Patient: true})
	if !o.isDue() {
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
