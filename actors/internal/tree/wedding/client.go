package wedding

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/remote"
	"github.com/wedsync/wedsync/actors/internal/tree"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Kind is the kind of the request that carries a command to a wedding's actor on another node.
const Kind = "actors.wedding"

// remoteTimeout is how long another node has to reply.
const remoteTimeout = 5 * time.Second

// localTimeout is how long a wedding's actor on this node has to reply. It is generous, because a caller that gives up
// competes with the actor for the record.
const localTimeout = 20 * time.Second

// Client sends commands to weddings' actors. Its methods may be called concurrently.
type Client struct {
	Runtime   *tree.Runtime
	Directory *tree.Directory
	Peers     remote.Asker // nil if there are no other nodes
}

// Ask sends a command to a wedding's actor on any node, and starts the actor if necessary.
func (c *Client) Ask(ctx context.Context, id string, request weddings.Request) (weddings.Result, error) {
	owner, elsewhere := c.Directory.Remote(id)
	if c.Peers == nil || !elsewhere {
		return c.askHere(ctx, id, request)
	}
	ctx, cancel := context.WithTimeout(ctx, remoteTimeout)
	defer cancel()
	var result weddings.Result
	body, err := weddings.EncodeRequest(id, request)
	if err == nil {
		body, err = c.Peers.Ask(ctx, owner, Kind, body)
	}
	if err == nil {
		err = event.Decode(body, &result)
	}
	if err != nil { // if the fault is in the log, this node finds the same error
		return result, fmt.Errorf("%w: %w", weddings.ErrNoActor, err)
	}
	return result, nil
}

func (c *Client) askHere(ctx context.Context, id string, request weddings.Request) (weddings.Result, error) {
	pid := c.Directory.Local(id)
	if pid == nil {
		return weddings.Result{}, weddings.ErrNoActor
	}
	timeout := time.NewTimer(localTimeout)
	defer timeout.Stop()
	reply, cancelled := make(chan Reply, 1), make(chan struct{})
	c.Runtime.Send(pid, Request{Request: request, ID: id, Cancelled: cancelled, Reply: reply})
	select {
	case r := <-reply:
		return r.Result, r.Err
	case <-timeout.C: // a message to a stopping actor is lost
	case <-ctx.Done():
	}
	close(cancelled)
	return weddings.Result{}, errors.Join(weddings.ErrNoActor, journal.ErrUnavailable)
}

// Serve handles a request from the Client of another node. An unknown or invalid command reaches no actor.
func (c *Client) Serve(ctx context.Context, _ string, body []byte) ([]byte, error) {
	id, request, err := weddings.DecodeRequest(body)
	if err != nil {
		return nil, err
	}
	result, err := c.askHere(ctx, id, request)
	if err != nil {
		return nil, err
	}
	return event.Encode(result)
}
