package keeper_test

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
)

func newList(t *testing.T) *suppression.List {
	t.Helper()
	list := suppression.NewList(keepertest.ServiceWithOneWedding(t, new(time.Now()), "").Common)
	var following sync.WaitGroup
	following.Go(func() { _ = list.Follow(t.Context()) }) // it ends with the test
	t.Cleanup(following.Wait)
	return list
}

func TestABounceDoesNotReplaceARefusal(t *testing.T) {
	t.Parallel()
	list := newList(t)
	florist := suppression.Address{Kind: "email", To: "florist@example.com"}
	for _, step := range []struct{ add, want string }{
		{event.ReasonBounced, event.ReasonBounced},
		{event.ReasonComplained, event.ReasonComplained},
		{event.ReasonBounced, event.ReasonComplained},
	} {
		err := list.Add(t.Context(), florist, step.add)
		if got := list.Reason(florist); got != step.want || err != nil {
			t.Fatalf("after adding %s: got %q, %v; want %q", step.add, got, err, step.want)
		}
	}
	if _, refused := errors.AsType[*event.FieldError](list.Reenter(t.Context(), "rose", florist)); !refused {
		t.Error("an agency has undone a refusal at a shared account")
	}
	if err := list.Remove(t.Context(), florist); err != nil || !list.Empty() {
		t.Errorf("the address was not removed: %v", err)
	}
}

func TestAnUnsubscriptionAppliesToOneAgency(t *testing.T) {
	t.Parallel()
	list := newList(t)
	florist := suppression.Address{Kind: "email", To: "florist@example.com"}
	if err := list.Add(t.Context(), florist.ForAgency("rose"), event.ReasonUnsubscribed); err != nil {
		t.Fatal(err)
	}
	for agency, want := range map[string]string{"rose": event.ReasonUnsubscribed, "lily": "", "": ""} {
		if got := list.ReasonFor(agency, florist); got != want {
			t.Errorf("agency %q: got %q, want %q", agency, got, want)
		}
	}
}
