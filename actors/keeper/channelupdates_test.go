package keeper_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// run sends a command to the wedding c1, through a Keeper that has just loaded it.
func (o *oldWedding) run(cmd keeper.Command) keeper.Result {
	o.t.Helper()
	return o.process(o.NewKeeper("c1", 0), cmd)
}

func (o *oldWedding) hireFlorist() {
	o.t.Helper()
	o.run(&keeper.SetParticipant{Participant: team.Participant{ID: "flo", Owner: facts.Owner{"supplierId": "flo"}}})
}

func (o *oldWedding) wantFloristsEvents(want int) {
	o.t.Helper()
	got := 0
	o.must(o.Journal.Eraser.EachEvent(o.t.Context(), func(ev *event.Event) {
		if ev.Channel == "supplier:dashboard:flo" {
			got++
		}
	}))
	if got != want {
		o.t.Errorf("the florist's channel has %d events, want %d", got, want)
	}
}

func TestAnUpdateIsNotPublishedAgainIfItsSaveIsLost(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	o.hireFlorist()
	store := o.Journal.Weddings()
	before, err := store.Get(t.Context(), "c1")
	o.must(err)
	o.run(&keeper.Wake{})
	o.wantFloristsEvents(1)

	after, err := store.Get(t.Context(), "c1")
	o.must(err)
	_, err = store.Save(t.Context(), "c1", before.Data, after.Revision)
	o.must(err)
	o.now = o.now.Add(time.Minute)
	o.run(&keeper.Wake{})
	o.wantFloristsEvents(1)
}
