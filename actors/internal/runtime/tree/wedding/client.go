package wedding

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/internal/base/remote"
	"github.com/wedsync/wedsync/actors/internal/planning/keeper"
	"github.com/wedsync/wedsync/actors/internal/runtime/tree"
	"github.com/wedsync/wedsync/cluster/peers"
)

// remoteTimeout is how long another node has to reply.
const remoteTimeout = 5 * time.Second

// localTimeout is how long a wedding's actor on this node has to reply. It is generous, because a caller that gives up
// competes with the actor for the wedding.
const localTimeout = 20 * time.Second

// Client sends commands to weddings' actors. Its methods may be called concurrently.
type Client struct {
	Runtime   *tree.Runtime
	Directory *tree.Directory
	Peers     remote.Asker   // nil if there are no other nodes
	Batcher   remote.Batcher // Peers, if it can send batches

	saves keeper.RemoteSaves
}

// Ask sends a command to a wedding's actor on any node, and starts the actor if necessary. It returns keeper.ErrNoActor if the
// command has certainly not run, and keeper.ErrOutcomeUnknown if it may have.
func (c *Client) Ask(ctx context.Context, id string, request keeper.Request) (keeper.Result, error) {
	leaseholder, elsewhere := c.Directory.Remote(id)
	if c.Peers == nil || !elsewhere {
		return c.askHere(ctx, id, request)
	}
	ctx, cancel := context.WithTimeout(ctx, remoteTimeout)
	defer cancel()
	ask := c.askJSON
	if c.Batcher != nil && c.Batcher.Batches(leaseholder) && keeper.IsFrequent(request) {
		ask = c.askBinary
	}
	result, err := ask(ctx, leaseholder, id, request)
	switch {
	case err == nil, errors.Is(err, keeper.ErrNoActor):
		return result, err
	case errors.Is(err, peers.ErrBusy), errors.Is(err, peers.ErrUnsupported):
		return result, fmt.Errorf("%w: %w", keeper.ErrNoActor, err)
	}
	// An unreachable node may have received the command. If the fault is in the log, the repeat finds the same error.
	return result, fmt.Errorf("%w: %w", keeper.ErrOutcomeUnknown, err)
}

func (c *Client) askHere(ctx context.Context, id string, request keeper.Request) (keeper.Result, error) {
	shard := c.Directory.Local(id)
	if shard == nil {
		return keeper.Result{}, keeper.ErrNoActor
	}
	timeout := time.NewTimer(localTimeout)
	defer timeout.Stop()
	reply, cancelled := make(chan Reply, 1), make(chan struct{})
	c.Runtime.Send(shard.PID, Request{Request: request, ID: id, Cancelled: cancelled, Reply: reply})
	select {
	case r := <-reply:
		return r.Result, r.Err
	case <-shard.Running.Done():
		if len(reply) > 0 {
			r := <-reply
			return r.Result, r.Err
		}
	case <-timeout.C: // a panic loses the actor's queue
	case <-ctx.Done():
	}
	close(cancelled)
	return keeper.Result{}, keeper.ErrOutcomeUnknown
}
