package keeper_test

import (
	"errors"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cluster/upgrade"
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

func TestChannelsGetNoUpdatesBesideAnEarlierRelease(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	key, err1 := registry.GenerateKey()
	sealer, err2 := registry.NewSealer(key)
	store, err3 := o.Journal.KV(t.Context(), "answers") // it has no records of a registry
	o.must(errors.Join(err1, err2, err3))
	gate := upgrade.NewGate(func() []upgrade.Node { return []upgrade.Node{{Name: "elm", Level: upgrade.AfterA8549827}} })
	reg, err := registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: store, Secrets: store}, Sealer: sealer, Upgrade: gate})
	o.must(err)
	t.Cleanup(reg.Close)
	o.Registry = reg

	o.hireFlorist()
	o.run(&keeper.Wake{})
	o.run(&keeper.RemoveParticipant{ID: "flo"})
	w, err := o.At(t.Context(), "c1")
	o.must(err)
	for _, n := range w.Notices {
		if n.Event != nil {
			t.Errorf("the wedding would publish %s", n.Event.Type)
		}
	}
	o.wantFloristsEvents(0)
}
