// Package natsconn has a node's connections to the log's servers. It repeats requests after a reconnect or an election. Apart from
// the goroutines of nats.go, it starts one that receives acknowledgements, and one while writes are waiting for the log.
package natsconn

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Config has the arguments of a Conns.
type Config struct {
	Life   context.Context // ends with the cause ErrClosed
	ID     string          // marks this journal's own messages
	Path   string          // directory or URL, for error messages
	Dialer Dialer
	Plan   layout.Plan
	Jet    *jsclient.Client // Connect gives it the connections

	Patience, AckTimeout time.Duration
	Metrics              prometheus.Registerer
	Lost                 func() bool                 // reports whether the embedded server has stopped the log
	Acknowledged         func(*nats.Msg, stream.Ack) // on a single node, receives the acknowledgement of each write
}

// Conns is a node's connections. Once Connect has returned, it is safe for concurrent use.
type Conns struct {
	Config

	// The server handles a read request on the goroutine that serves the connection, so a long read would delay
	// all other traffic on it. Each kind of traffic therefore has its own connection.
	Pub   *nats.Conn // publishes and acknowledges
	Sub   *nats.Conn // receives work and live events
	Query *nats.Conn // API requests
	Lease *nats.Conn // writes and watches the leases
	Read  *nats.Conn // bulk reads

	JS          jetstream.JetStream // on Query
	Writer      *stream.Publisher
	Retrier     *stream.Retrier
	Undecodable atomic.Uint64 // the number of calls of LogUndecodable

	reader, leaseJS jetstream.JetStream
	batches         jetstream.JetStream // atomic batch publishes
	reconnects      atomic.Uint64
}

// Connect opens the NATS connections and sets up the publisher and the retrier.
func (c *Conns) Connect() error {
	var err error
	for use, nc := range map[string]**nats.Conn{"write": &c.Pub, "receive": &c.Sub, "query": &c.Query, "read": &c.Read, "lease": &c.Lease} {
		if *nc, err = c.Dialer.Dial(use); err != nil {
			return DialError(c.Path, err)
		}
	}
	for nc, js := range map[*nats.Conn]*jetstream.JetStream{c.Query: &c.JS, c.Read: &c.reader, c.Pub: &c.batches, c.Lease: &c.leaseJS} {
		if *js, err = jetstream.New(nc, jetstream.WithDefaultTimeout(jsclient.Timeout)); err != nil {
			return err
		}
	}
	var batched func(subject string) string
	if c.Plan.Replicas > 1 {
		batched = layout.StreamOfSubject
	}
	var stored func(*nats.Msg, stream.Ack)
	if c.Plan.Alone() {
		stored = c.Acknowledged
		back := c.Pub.ReconnectHandler()
		c.Pub.SetReconnectHandler(func(nc *nats.Conn) {
			back(nc)
			stored(nil, stream.Ack{})
		})
	}
	if c.Writer, err = stream.NewPublisher(c.Pub, c.AckTimeout, batched, stored); err != nil {
		return err
	}
	c.Retrier = stream.NewRetrier(c.Writer, c.Patience, c.Lost, c.Metrics)
	c.Jet.Moves = map[string]*atomic.Uint64{}
	for _, name := range layout.AllStreams() {
		c.Jet.Moves[name] = new(atomic.Uint64)
	}
	jet := c.Jet
	jet.Query, jet.Sub, jet.Reader, jet.Retrier = c.Query, c.Sub, c.reader, c.Retrier
	jet.Dedicated = map[string]*nats.Conn{layout.StreamOf(layout.BucketShards): c.Lease}
	jet.Main, jet.Patience, jet.Alone = layout.Events, c.Patience, c.Plan.Alone()
	jet.Closed, jet.AckTimeout, jet.Fail, jet.Undecodable = c.Life.Done(), c.AckTimeout, c.Fail, c.LogUndecodable
	c.followReconnects()
	if c.Plan.Replicas == 1 && !c.Jet.MayReplicate {
		return nil // there are no elections to watch
	}
	return c.followLeaders()
}

// Close closes the connections, also after Connect has failed.
func (c *Conns) Close() {
	if c.Writer != nil {
		c.Writer.Close()
		c.Retrier.Close()
	}
	for _, nc := range c.All() {
		if nc == nil {
			continue
		}
		if nc.IsConnected() {
			_ = nc.FlushTimeout(time.Second)
		}
		nc.Close()
	}
}

// All returns the connections that Connect opens. Some are nil if it has failed.
func (c *Conns) All() []*nats.Conn {
	return []*nats.Conn{c.Query, c.Pub, c.Sub, c.Read, c.Lease}
}

// ClientOf returns the client that writes to a bucket.
func (c *Conns) ClientOf(bucket string) jetstream.JetStream {
	if bucket == layout.BucketShards {
		return c.leaseJS
	}
	return c.JS
}

// Alive returns ErrClosed after Close, so that callers see that error instead of a side effect of closing.
func (c *Conns) Alive() error { return context.Cause(c.Life) }

// Fail is like stream.Wrap, but returns ErrClosed if the journal was closed during the call.
func (c *Conns) Fail(doing string, err error) error {
	if err == nil {
		return nil
	}
	if c.Alive() != nil {
		return fmt.Errorf("%s: %w", doing, stream.ErrClosed)
	}
	err = stream.Wrap(doing, err)
	if errors.Is(err, stream.ErrUnavailable) && c.Lost() {
		return fmt.Errorf("%w; %w", err, logerr.ErrStopped)
	}
	return err
}

// LogUndecodable counts and logs a stored message that cannot be decoded. It omits the message's bytes, which
// may contain personal data.
func (c *Conns) LogUndecodable(name string, seq uint64, subject string, err error) {
	c.Undecodable.Add(1)
	c.Dialer.Logger.Error().Err(err).Str("stream", name).Uint64("seq", seq).Str("subject", subject).
		Msg("skipping a stored message that cannot be decoded")
}

// WriteBatch stores messages in one atomic batch, without syncing, and returns the position of the last one.
func (c *Conns) WriteBatch(ctx context.Context, msgs []*nats.Msg) (last uint64, err error) {
	err = c.Retrier.Try(ctx, c.AckTimeout, func(ctx context.Context) error {
		// Flow control is off, because it would ignore ctx while it waits for the response to the first message.
		ack, err := jetstreamext.PublishMsgBatch(ctx, c.batches, msgs, jetstreamext.BatchFlowControl{})
		if err == nil {
			last = ack.Sequence
		}
		return err
	})
	return last, err
}

// UseTimeout limits one attempt to open the assets, because a server without a leader does not respond.
const UseTimeout = 3 * time.Second

// LeaderInfo returns the state of a cluster's stream. It fails if the stream has no leader.
func LeaderInfo(ctx context.Context, nc *nats.Conn, name string) (*jetstream.StreamInfo, error) {
	js, err := jetstream.New(nc)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, UseTimeout)
	defer cancel()
	s, err := js.Stream(ctx, name)
	if err != nil {
		return nil, err
	}
	info := s.CachedInfo()
	if info.Cluster == nil || info.Cluster.Leader == "" {
		return nil, stream.ErrUnavailable
	}
	return info, nil
}

// AwaitLeaderInfo is like LeaderInfo, but outlasts an election.
func (c *Conns) AwaitLeaderInfo(ctx context.Context, name string) (info *jetstream.StreamInfo, err error) {
	err = c.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) (err error) {
		info, err = LeaderInfo(ctx, c.Query, name)
		return err
	})
	return info, err
}
