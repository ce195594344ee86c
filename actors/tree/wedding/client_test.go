package wedding_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/treetest"
	"github.com/wedsync/wedsync/actors/tree/wedding"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// failingNode owns the only shard, and fails every request.
type failingNode struct{ err error }

func (failingNode) Shards() int        { return 1 }
func (failingNode) ShardOf(string) int { return 0 }
func (failingNode) Owner(int) string   { return "there" }

func (failingNode) Tell(string, string, []byte, time.Duration) error { return nil }
func (failingNode) Listen(string, func(string, []byte))              {}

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

// lateNode refuses some requests as busy, and then takes half a minute to return its error.
type lateNode struct {
	failingNode
	busy, asked int
}

func (n *lateNode) Ask(ctx context.Context, _, _ string, _ []byte) ([]byte, error) {
	n.asked++
	if n.asked <= n.busy {
		return nil, peers.ErrBusy
	}
	select {
	case <-time.After(30 * time.Second):
		response, _ := remote.Marshal(keeper.Result{})
		return response, n.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func TestOnlyDeliveriesWaitForALateNode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		command keeper.Command
		node    lateNode
		want    error
	}{
		"late":                {&keeper.Report{}, lateNode{}, nil},
		"busy":                {&keeper.Report{}, lateNode{busy: 3}, nil},
		"busy, then dead":     {&keeper.Report{}, lateNode{busy: 3, failingNode: failingNode{peers.ErrUnreachable}}, keeper.ErrOutcomeUnknown},
		"a planner's command": {&keeper.Review{}, lateNode{}, keeper.ErrOutcomeUnknown},
	} {
		synctest.Test(t, func(t *testing.T) {
			node := &c.node
			client := wedding.Client{Directory: tree.NewDirectory("here", node, node), Peers: node}
			_, err := client.Ask(t.Context(), "w1", keeper.Request{Command: c.command})
			if !errors.Is(err, c.want) || node.asked != node.busy+1 {
				t.Errorf("%s: %v after %d requests, want %v after %d", name, err, node.asked, c.want, node.busy+1)
			}
		})
	}
}

// lateLease is not valid until a caller has waited for it.
type lateLease struct{ *treetest.Lease }

func (lateLease) Lost() bool { return false }

func (l lateLease) Wait(context.Context) error {
	l.Expired.Store(false)
	return nil
}

func TestDeliveryWaitsForALateRenewalAndASlowWrite(t *testing.T) {
	t.Parallel()
	for write, want := range map[time.Duration]error{30 * time.Second: nil, time.Hour: keeper.ErrOutcomeUnknown} {
		synctest.Test(t, func(t *testing.T) {
			shard, k := start(t)
			shard.Lease.Expired.Store(true)
			shard.Own.Lease = lateLease{&shard.Lease}
			runtime, directory, _ := shard.Addressed()
			client := wedding.Client{Runtime: runtime, Directory: directory}
			time.AfterFunc(write, func() { <-k.writes })
			if _, err := client.Ask(t.Context(), "w1", keeper.Request{Command: &keeper.Report{}}); !errors.Is(err, want) {
				t.Errorf("with a write of %v, the error is %v, want %v", write, err, want)
			}
			treetest.Pass(write)
		})
	}
}
