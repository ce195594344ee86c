package tree_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/treetest"
	"github.com/wedsync/wedsync/cluster/job"
)

// newPuppet is the factory for an actor that runs each function that it receives.
func newPuppet(own *tree.Leasehold, _ *tree.Child) actor.Producer {
	return func() actor.Actor {
		a := tree.NewIncarnation(own)
		return actor.ReceiveFunc(func(c actor.Context) {
			switch m := c.Message().(type) {
			case *actor.Started:
				a.Begin(c)
			case tree.Callback:
				a.Run(m)
			case func(*tree.Incarnation):
				m(a)
			}
		})
	}
}

func crash(*tree.Incarnation) { panic("injected") }

func TestRestartKeepsTheMailboxAndDropsOldCallbacks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		shard := treetest.Start(t, tree.Channel, newPuppet)
		release := make(chan struct{})
		startWorker := func(name string) {
			shard.Send(func(a *tree.Incarnation) {
				a.Work(func(context.Context) func() {
					<-release
					return func() { a.Runtime.Send(a.Parent, name) }
				})
			})
		}
		startWorker("before")
		shard.Send(crash)
		startWorker("after")
		close(release)
		if got := shard.Received(); len(got) > 0 {
			t.Errorf("the actor sent %v before its restart", got)
		}
		treetest.Pass(time.Second)
		if got := shard.Received(); !slices.Equal(got, []any{"after"}) {
			t.Errorf("the actor ran the callbacks %v, want only the one from after the panic", got)
		}
	})
}

func TestOnlyIntegrationsAreSuspended(t *testing.T) {
	t.Parallel()
	budget := job.RestartPolicy{}.WithDefaults().Budget
	for _, spec := range []tree.Spec{tree.Channel, tree.Integration, tree.Wedding} {
		synctest.Test(t, func(t *testing.T) {
			shard := treetest.Start(t, spec, newPuppet)
			for panics := 1; panics <= budget+1; panics++ {
				shard.Send(crash)
				treetest.Pass(5 * time.Second)
				want := spec == tree.Integration && panics > budget
				if got := shard.Child.Suspended.Load() != nil; got != want {
					t.Errorf("%v after %d panics: suspended is %t, want %t", spec, panics, got, want)
				}
			}
		})
	}
}
