// Package jsclient reads JetStream streams for the journal. It hides two things from its callers: a replica may lag
// behind its leader, and the leader or the connection may change during a read.
//
// The package starts no lasting goroutines. A Client is safe for concurrent use; a Consumer is not.
package jsclient

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Timeout limits JetStream requests whose context has no deadline.
const Timeout = 10 * time.Second

// RetryEvery is the delay before a failed request to the log is repeated.
const RetryEvery = 250 * time.Millisecond

// Client reads the streams of one log. Set its fields before the first read.
type Client struct {
	Query    *nats.Conn          // sends API requests
	Sub      *nats.Conn          // receives the messages of consumers
	Reader   jetstream.JetStream // serves bulk reads
	Retrier  *stream.Retrier
	Streams  map[string]jetstream.Stream // the open streams, by name
	Main     string                      // name of the event stream; its number of replicas applies to all streams
	Patience time.Duration               // how long a scan waits for a lagging replica
	Alone    bool                        // the server runs in this process and has no other client
	// Dedicated has the connections that replace Sub for some streams, by name.
	Dedicated map[string]*nats.Conn
	// MayReplicate means that another node can add replicas at any time, so reads must expect them.
	MayReplicate bool
	// Sync returns when the Main stream is on disk up to seq, if that is required. Page calls it, because its callers
	// pass events on to clients and vendors.
	Sync func(ctx context.Context, seq uint64) error

	Closed     <-chan struct{} // closed with the log
	AckTimeout time.Duration   // how long Feed waits for each attempt to create a consumer
	// Fail prepares an error for the journal's callers, or returns nil for nil. Undecodable reports a damaged message.
	Fail        func(doing string, err error) error
	Undecodable func(name string, seq uint64, subject string, err error)

	// The owner of the connections reports changes in these fields. It increments the counter before it notifies.
	Resumes atomic.Uint64 // number of reconnects of Sub
	Resumed signal.Signal
	Moves   map[string]*atomic.Uint64 // number of leader changes, by stream
	Elected signal.Signal

	freshness Freshness
}

// Replicated reports whether streams have several replicas, so that a read may be served by a lagging one. It
// checks the stream, because an edge node's configuration does not say.
func (c *Client) Replicated() bool {
	s := c.Streams[c.Main] // nil while the log is being opened
	return s != nil && (c.MayReplicate || s.CachedInfo().Config.Replicas > 1)
}

// Info returns the state of a stream, with the requested subjects.
//
// A list of subjects must come from the current leader, because the order of scheduled deliveries depends on it. The Main
// stream is the exception, so that histories stay readable without a quorum.
func (c *Client) Info(ctx context.Context, name string, subjects ...jetstream.StreamInfoOpt) (info *jetstream.StreamInfo, err error) {
	err = c.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) (err error) {
		check := c.freshness.Begin(name, c.Resumes.Load())
		info, err = c.Streams[name].Info(ctx, subjects...)
		if err == nil && len(subjects) > 0 && name != c.Main {
			return check(info)
		}
		return err
	})
	return info, err
}

// Count returns the number of messages that match subject, and the stream's first and last sequence.
func (c *Client) Count(ctx context.Context, name, subject string) (n, first, last uint64, err error) {
	info, err := c.Info(ctx, name, jetstream.WithSubjectFilter(subject))
	if err != nil {
		return 0, 0, 0, err
	}
	for _, messages := range info.State.Subjects {
		n += messages
	}
	return n, info.State.FirstSeq, info.State.LastSeq, nil
}

// Bounds returns the sequences of a stream's oldest and newest message. In an empty stream, first is last+1.
func (c *Client) Bounds(ctx context.Context, name string) (first, last uint64, err error) {
	info, err := c.Info(ctx, name)
	if err != nil {
		return 0, 0, err
	}
	if info.State.Msgs == 0 { // a stream that was never written to reports 0 for both
		return info.State.LastSeq + 1, info.State.LastSeq, nil
	}
	return info.State.FirstSeq, info.State.LastSeq, nil
}

// Get reads one message. If the replica that is asked is down, the retry goes to another replica.
func (c *Client) Get(ctx context.Context, name string, seq uint64) (*jetstream.RawStreamMsg, error) {
	doing := fmt.Sprintf("reading %s %d", name, seq)
	if seq == 0 {
		return nil, fmt.Errorf("%s: %w", doing, stream.ErrNotFound)
	}
	var m *jetstream.RawStreamMsg
	err := c.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) (err error) {
		m, err = c.Streams[name].GetMsg(ctx, seq)
		return err
	})
	if c.Replicated() && errors.Is(stream.KindOf(err), stream.ErrNotFound) { // the replica that responded may be lagging
		var of Message
		of, err = c.GetFromLeader(ctx, name, At(seq))
		m = &jetstream.RawStreamMsg{Subject: of.Subject, Sequence: of.Seq, Data: of.Data}
	}
	return m, c.Fail(doing, err)
}

// ReadBounds calls Bounds, and prepares its error with Fail.
func (c *Client) ReadBounds(ctx context.Context, name string) (first, last uint64, err error) {
	first, last, err = c.Bounds(ctx, name)
	return first, last, c.Fail("reading the bounds of "+name, err)
}

// CountFrom returns the number of a subject's messages, starting at a sequence.
func (c *Client) CountFrom(ctx context.Context, name, subject string, from uint64) (uint64, error) {
	n, last, err := c.Page(ctx, name, subject, from-1, 1, func(*jetstream.RawStreamMsg) {})
	return uint64(n) + last.Pending, err
}

// Capacity returns the size limit that a stream had when it was opened, in bytes. It makes no request.
func (c *Client) Capacity(name string) int64 {
	if size := c.Streams[name].CachedInfo().Config.MaxBytes; size > 0 {
		return size
	}
	return math.MaxInt64
}

// HeaderNumber parses a numeric header.
func HeaderNumber(h nats.Header, name string) (uint64, error) {
	n, err := strconv.ParseUint(h.Get(name), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("header %s: %w", name, err)
	}
	return n, nil
}
