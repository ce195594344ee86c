package wedding

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// remoteTimeout is how long another node has to reply.
const remoteTimeout = 5 * time.Second

// localTimeout is how long a wedding's actor on this node has to reply. It is generous, because a caller that gives up
// competes with the actor for the wedding.
const localTimeout = 20 * time.Second

// stuckTimeout replaces both timeouts if keeper.IsPatient. A request to the log gives up much sooner, so an actor that takes
// this long is not merely late. Package peers detects a dead, frozen or unreachable node without it.
const stuckTimeout = time.Minute

// The pause before a busy node is asked again doubles from firstBusyPause to longestBusyPause.
const (
	firstBusyPause   = 50 * time.Millisecond
	longestBusyPause = time.Second
)

func withTimeout(ctx context.Context, request keeper.Request, timeout time.Duration) (context.Context, context.CancelFunc) {
	if keeper.IsPatient(request) {
		timeout = stuckTimeout
	}
	return context.WithTimeout(ctx, timeout)
}

// Client sends commands to weddings' actors. Its methods may be called concurrently.
type Client struct {
	Runtime   *tree.Runtime
	Directory *tree.Directory
	Peers     remote.Peers // nil if there are no other nodes

	saves keeper.RemoteSaves
}

// Ask sends a command to a wedding's actor on any node, and starts the actor if necessary. It returns keeper.ErrNoActor if the
// command has certainly not run, and keeper.ErrOutcomeUnknown if it may have.
func (c *Client) Ask(ctx context.Context, id string, request keeper.Request) (keeper.Result, error) {
	began := time.Now()
	pauses := backoff.Backoff{First: firstBusyPause, Max: longestBusyPause}
	for {
		result, err := c.askOnce(ctx, id, request)
		again := errors.Is(err, peers.ErrBusy) && keeper.IsPatient(request) && time.Since(began) < stuckTimeout
		if !again || !pauses.Wait(ctx) {
			return result, err
		}
	}
}

func (c *Client) askOnce(ctx context.Context, id string, request keeper.Request) (keeper.Result, error) {
	leaseholder, elsewhere := c.Directory.Remote(id)
	if c.Peers == nil || !elsewhere {
		return c.askHere(ctx, id, request)
	}
	ctx, cancel := withTimeout(ctx, request, remoteTimeout)
	defer cancel()
	ask := c.askJSON
	if keeper.IsFrequent(request) {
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
	ctx, cancel := withTimeout(ctx, request, localTimeout) // a panic loses the actor's queue
	defer cancel()
	for {
		r := c.send(ctx, id, request)
		if r.Lapsed == nil || !keeper.IsPatient(request) || r.Lapsed.Wait(ctx) != nil {
			return r.Result, r.Err
		}
	}
}

// send passes a request to its shard on this node, and waits for the reply.
func (c *Client) send(ctx context.Context, id string, request keeper.Request) Reply {
	shard := c.Directory.Local(id)
	if shard == nil {
		return Reply{Err: keeper.ErrNoActor}
	}
	reply := make(chan Reply, 1)
	c.Runtime.Send(shard.PID, Request{Request: request, ID: id, Cancelled: ctx.Done(), Reply: reply})
	select {
	case r := <-reply:
		return r
	case <-shard.Running.Done():
		if len(reply) > 0 {
			return <-reply
		}
	case <-ctx.Done():
	}
	return Reply{Err: keeper.ErrOutcomeUnknown}
}
