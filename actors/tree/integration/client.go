package integration

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

const (
	// askTimeout is the timeout of a command, unless its context has an earlier deadline.
	askTimeout = 5 * time.Second
	// movePause is the delay between retries of a command while its shard is moving to another node.
	movePause = 100 * time.Millisecond
)

// Client sends commands to integrations' actors. Its methods may be called concurrently.
type Client struct {
	Runtime   *tree.Runtime
	Directory *tree.Directory
	Registry  *registry.Registry
	Peers     remote.Asker // nil if there are no other nodes
}

// Do sends a command and waits until it has been carried out.
func (c *Client) Do(ctx context.Context, id string, m Command) error {
	_, err := ask[any](ctx, c, id, m)
	return err
}

// Health returns an integration's health, as its actor knows it.
func (c *Client) Health(ctx context.Context, id string) (event.Health, error) {
	return ask[event.Health](ctx, c, id, GetHealth{})
}

// Pending returns when an integration will next attempt the deliveries. It returns false if the actor did not reply.
func (c *Client) Pending(ctx context.Context, id string, deliveries []string) (status.Pending, bool) {
	pending, err := ask[status.Pending](ctx, c, id, GetPending{Deliveries: deliveries})
	return pending, err == nil
}

// Wake notifies an integration's actor that a service has added deliveries to the log, so that no later event passes
// them. If the request fails, the actor is starting elsewhere and will look for them.
//
// Wake does not wait for a shard that is moving, because the handover may be waiting for the caller.
func (c *Client) Wake(ctx context.Context, id string) {
	if _, ok := c.Registry.Lookup(id); !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	_, _ = askOnce[any](ctx, c, id, ReadQueue{})
}

// Handler returns the handler for the requests from the Clients of other nodes.
func (c *Client) Handler() peers.Handler {
	return remote.Serve(func(ctx context.Context, w wireCommand) (any, error) {
		m, err := w.command()
		if err != nil {
			return nil, err
		}
		return askHere[any](ctx, c, w.Integration, m)
	})
}

// ask sends a command to an integration's actor on any node, and starts the actor if necessary. It waits for the
// reply until ctx is done or askTimeout has passed. It retries while the shard is moving to another node, so commands
// must be idempotent.
func ask[T any](ctx context.Context, c *Client, id string, m Command) (answer T, err error) {
	if _, ok := c.Registry.Lookup(id); !ok {
		return answer, fmt.Errorf("%w: %q", routing.ErrUnknown, id)
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	for {
		answer, err = askOnce[T](ctx, c, id, m)
		if !errors.Is(err, delivery.ErrNoLeaseholder) || c.Peers == nil || !backoff.Sleep(ctx, movePause) {
			return answer, err
		}
	}
}

// askOnce sends a command to the current leaseholder of the integration's shard.
func askOnce[T any](ctx context.Context, c *Client, id string, m Command) (T, error) {
	answer, err := askHere[T](ctx, c, id, m)
	if errors.Is(err, delivery.ErrNoLeaseholder) && c.Peers != nil {
		return askRemote[T](ctx, c, id, m)
	}
	return answer, err
}

// askHere is like ask, but returns ErrNoLeaseholder unless this node owns the integration's shard.
func askHere[T any](ctx context.Context, c *Client, id string, m Command) (answer T, err error) {
	shard := c.Directory.Local(id)
	if shard == nil {
		return answer, delivery.ErrNoLeaseholder
	}
	limit := askTimeout
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline))
	}
	reply, err := c.Runtime.AskShard(shard, Envelope{ID: id, Message: m}, limit)
	if _, refused := reply.(Refused); refused || errors.Is(err, actor.ErrDeadLetter) {
		return answer, delivery.ErrNoLeaseholder
	}
	if errors.Is(err, actor.ErrTimeout) { // so that callers know that they may try again
		err = context.DeadlineExceeded
	}
	if err != nil {
		return answer, fmt.Errorf("actors: integration %s did not respond: %w", id, err)
	}
	answer, _ = reply.(T) // the reply has the type that belongs to the command
	return answer, nil
}

// askRemote sends a command to the node that owns the integration's shard.
func askRemote[T any](ctx context.Context, c *Client, id string, m Command) (answer T, err error) {
	leaseholder, elsewhere := c.Directory.Remote(id)
	if !elsewhere { // the shard has no leaseholder, or this node is still waiting for its lease
		return answer, delivery.ErrNoLeaseholder
	}
	request := m.wire()
	request.Integration = id
	answer, err = remote.Ask[T](ctx, c.Peers, leaseholder, Kind, request)
	if errors.Is(err, peers.ErrUnreachable) || errors.Is(err, peers.ErrBusy) || errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%w: %w", delivery.ErrNoLeaseholder, err) // a retry may reach that node or its successor
	}
	return answer, err
}
