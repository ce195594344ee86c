package keeper_test

import (
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

func TestVisitNotesTheCurrentWays(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	var following sync.WaitGroup
	t.Cleanup(following.Wait)
	following.Go(func() { _ = o.Suppressions.Follow(t.Context()) }) // it fails only when the test ends
	o.must(o.Suppressions.Await(t.Context()))
	k := o.NewKeeper("k7", 1)
	connect := func(id string) {
		settings := `{"host":"mail.test","from":"office@planner.test","to":"` + id + `@flowers.test"}`
		_, err := o.Registry.Put(t.Context(), event.Integration{ID: id, Vendor: "email", Owner: facts.Owner{"supplierId": id}, Settings: []byte(settings)})
		o.must(err)
	}
	hire := func(id string) {
		o.process(k, &keeper.SetParticipant{Participant: team.Participant{ID: id, Owner: facts.Owner{"supplierId": id}, Notify: new(true)}})
	}
	visit := func() string {
		o.process(k, &keeper.Wake{})
		return o.get().Ways
	}
	o.process(k, &keeper.Apply{Statement: o.publish("Portraits", "couple")[0]})
	hire("flo")
	last := visit()
	for _, step := range []struct {
		what    string
		do      func()
		changes bool
	}{
		{"her address", func() { connect("flo") }, true},
		{"a stranger's address", func() { connect("ana") }, false},
		{"another participant", func() { hire("ana") }, true},
		{"a new schedule", func() { o.process(k, &keeper.Apply{Statement: o.publish("Dinner", "couple")[0]}) }, false},
		{"a bounce", func() {
			o.must(o.Suppressions.Add(t.Context(), suppression.Address{Kind: "email", To: "flo@flowers.test", Owner: "supplierId=flo"}, "bounced"))
		}, true},
	} {
		step.do()
		ways := visit()
		if current := o.Directory().Ways(o.get().Entry()); ways != current || (ways != last) != step.changes {
			t.Errorf("after %s, the wedding has the ways %q; they were %q, and are %q", step.what, ways, last, current)
		}
		last = ways
	}
}
