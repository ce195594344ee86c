package tree_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/treetest"
)

func TestAskShardFailsAsSoonAsTheShardStops(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		silent := func() actor.Actor { return actor.ReceiveFunc(func(actor.Context) {}) }
		shard := treetest.Start(t, tree.Integration, func(*tree.Leasehold, *tree.Child) actor.Producer { return silent })
		runtime, directory, stop := shard.Addressed()
		var err error
		go func() { _, err = runtime.AskShard(directory.Local("crm"), "command", time.Minute) }()
		treetest.Pass(time.Second)
		if err != nil {
			t.Fatalf("the command failed while the shard was running: %v", err)
		}
		stop()
		if !errors.Is(err, actor.ErrDeadLetter) {
			t.Errorf("the error is %v, want ErrDeadLetter", err)
		}
	})
}
