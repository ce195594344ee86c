package natsconn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A server that is frozen, cut off or no longer the leader never responds. The journal therefore repeats its requests
// and replaces its consumers as soon as it learns of such a change, instead of waiting for their timeouts.

// StreamElected precedes a stream's name in the subject on which JetStream announces a new leader
// (JSAdvisoryStreamLeaderElectedPre in nats-server's jetstream_api.go).
const StreamElected = "$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED."

// followLeaders subscribes to the announcements of new leaders and changed routes.
func (c *Conns) followLeaders() error {
	_, err := c.Sub.Subscribe(StreamElected+"*", func(m *nats.Msg) { c.Moved(m.Subject[len(StreamElected):]) })
	if err != nil || c.Plan.Mode != layout.Cluster {
		return err
	}
	return errors.Join(c.followServer(nodehealth.RoutesSubject, c.Retrier.RepeatReads), c.followServer(nodehealth.LeadersSubject, c.rerouted))
}

// followServer calls changed for each announcement of a core node to which this node is connected.
func (c *Conns) followServer(subject string, changed func()) error {
	_, err := c.Sub.Subscribe(subject, func(m *nats.Msg) {
		sent := func(nc *nats.Conn) bool { return nc.ConnectedServerName() == string(m.Data) }
		if slices.ContainsFunc(c.All(), sent) {
			changed()
		}
	})
	return err
}

// followReconnects repeats the requests whose responses were lost with a connection.
func (c *Conns) followReconnects() {
	for _, nc := range c.All() {
		logReconnect := nc.ReconnectHandler()
		nc.SetReconnectHandler(func(nc *nats.Conn) {
			logReconnect(nc)
			c.reconnects.Add(1)
			c.Retrier.Moved()
			if nc == c.Lease { // its consumer must be replaced
				c.Moved(layout.StreamOf(layout.BucketShards))
			}
			if nc == c.Sub {
				c.Jet.Resumes.Add(1)
				c.Jet.Resumed.Notify()
			}
		})
	}
}

// Moved handles a stream's leader change.
func (c *Conns) Moved(name string) {
	c.Writer.Moved(name)
	c.Retrier.Moved()
	if n := c.Jet.Moves[name]; n != nil {
		n.Add(1)
	}
	c.Jet.Elected.Notify()
}

// rerouted repeats all reads and replaces all consumers, because this node may have missed an election.
func (c *Conns) rerouted() {
	c.Retrier.RepeatReads()
	for _, n := range c.Jet.Moves {
		n.Add(1)
	}
	c.Jet.Elected.Notify()
}

// UntilMoved makes one attempt at a request. After a change of the stream's leader or of the connection, the request has
// the grace period left, because it may still succeed. A call of rerouted counts as a change for every stream.
func (c *Conns) UntilMoved(ctx context.Context, name string, grace time.Duration, do func(context.Context) error) error {
	moves := cmp.Or(c.Jet.Moves[name], new(atomic.Uint64))
	changes := func() uint64 { return moves.Load() + c.reconnects.Load() }
	before := changes()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for backoff.Sleep(ctx, movePoll) {
			if changes() != before && backoff.Sleep(ctx, grace) {
				cancel(errMoved)
			}
		}
	}()
	err := do(ctx)
	if err != nil && errors.Is(context.Cause(ctx), errMoved) {
		return errMoved
	}
	return err
}

const movePoll = 100 * time.Millisecond

var errMoved = fmt.Errorf("%w: its leader or the connection has changed", stream.ErrUnavailable)
