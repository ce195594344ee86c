package wedding_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/wedsync/wedsync/actors/internal/planning/keeper"
	"github.com/wedsync/wedsync/actors/internal/runtime/tree"
	"github.com/wedsync/wedsync/actors/internal/runtime/tree/wedding"
	"github.com/wedsync/wedsync/cluster/peers"
)

// failingNode owns the only shard, and fails every request.
type failingNode struct{ err error }

func (failingNode) Shards() int        { return 1 }
func (failingNode) ShardOf(string) int { return 0 }
func (failingNode) Owner(int) string   { return "there" }

func (n failingNode) Ask(context.Context, string, string, []byte) ([]byte, error) { return nil, n.err }

func TestRemoteErrorSaysWhetherTheCommandMayHaveRun(t *testing.T) {
	t.Parallel()
	for cause, mayHaveRun := range map[error]bool{
		keeper.ErrNoActor:        false,
		peers.ErrBusy:            false,
		peers.ErrUnsupported:     false,
		peers.ErrUnreachable:     true,
		peers.ErrTooLarge:        true, // it may be the response
		context.DeadlineExceeded: true,
	} {
		node := failingNode{cause}
		client := wedding.Client{Directory: tree.NewDirectory("here", node, node), Peers: node}
		_, err := client.Ask(t.Context(), "w1", keeper.Request{Command: &keeper.Review{}})
		if errors.Is(err, keeper.ErrOutcomeUnknown) != mayHaveRun || errors.Is(err, keeper.ErrNoActor) == mayHaveRun {
			t.Errorf("%v became %v", cause, err)
		}
	}
}

func TestTimeoutDuringAWriteHasAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		shard, k := start(t)
		runtime, directory, _ := shard.Addressed()
		client := wedding.Client{Runtime: runtime, Directory: directory}
		_, err := client.Ask(t.Context(), "w1", keeper.Request{Command: &keeper.Review{}})
		<-k.writes
		if !errors.Is(err, keeper.ErrOutcomeUnknown) {
			t.Errorf("the error is %v, want ErrOutcomeUnknown", err)
		}
	})
}
