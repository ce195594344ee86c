// Package eventlog appends events, and reads the history and the new events of channels. It starts no goroutines.
package eventlog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/shardbuffer"
	"github.com/wedsync/wedsync/cluster/journal/internal/standalone"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Config has the arguments of New.
type Config struct {
	Conns    *natsconn.Conns
	Jet      *jsclient.Client
	Syncer   *durability.Syncer
	Shards   layout.Shards
	Hub      func() live.Hub      // a shared log has its hub only when the node has subscribed to new events
	Follower *standalone.Follower // nil in a shared log

	// Admit returns an error if this node must refuse new events.
	Admit func() error
	// WithRoom calls write, and repeats it after making room for size bytes if the event stream is full.
	WithRoom func(ctx context.Context, size int, write func() error) error
}

// EventStore is the stream of events. It is safe for concurrent use.
type EventStore struct {
	cfg Config

	channelOrder channelOrder        // orders the calls of AppendAll on a single node
	batchSlots   *semaphore.Weighted // limits the calls of AppendAll that write to a shared log
}

// New returns the events of an open log.
func New(cfg Config) *EventStore {
	return &EventStore{cfg: cfg, batchSlots: semaphore.NewWeighted(parallelBatches)}
}

// Append stores an event and returns when it is durable. While the log is unavailable, Append waits for up to
// Config.Patience. Waiting events are stored in the order of their Append calls. If the event stream is full,
// Append removes routed events to make room.
//
// It fails with a *event.ChannelError, ErrTooLarge, ErrFull, ErrUnavailable, ErrClosed or the context's error.
// After any of the last four, the event may still have been stored. Appending it again is safe, because it is
// deduplicated. If ev.UniqueID is set, a duplicate that differs from its original fails with a *ReusedIDError.
func (el *EventStore) Append(ctx context.Context, ev *event.Event) (stream.Ack, error) {
	e, err := el.prepareEvent(ev)
	if err != nil {
		return stream.Ack{}, err
	}
	a, err := el.writeEvent(ctx, e, false)
	if err != nil {
		return stream.Ack{}, err
	}
	// A duplicate waits too, because the original may not be on disk yet.
	if err := el.cfg.Syncer.Events(ctx, a.Seq); err != nil {
		return stream.Ack{}, el.cfg.Jet.Fail("appending event "+ev.ID, err)
	}
	return a, nil
}

// encodedEvent is a valid event with its stored form.
type encodedEvent struct {
	*event.Event
	data        []byte
	publication *shardbuffer.Publication // on a single node, collects its copies; nil if it has none
}

// prepareEvent validates and encodes an event, and checks that the disk has room.
func (el *EventStore) prepareEvent(ev *event.Event) (encodedEvent, error) {
	if err := event.CheckChannel(ev.Channel); err != nil {
		return encodedEvent{}, err
	}
	if err := layout.CheckMessageID(ev.ID); err != nil {
		return encodedEvent{}, fmt.Errorf("event: %w", err)
	}
	data, err := layout.Encode(ev)
	if err != nil {
		return encodedEvent{}, err
	}
	if err := el.cfg.Admit(); err != nil {
		return encodedEvent{}, fmt.Errorf("appending event %s: %w", ev.ID, err)
	}
	return encodedEvent{Event: ev, data: data}, nil
}

// writeEvent is like Append, but does not sync. sent is true if the caller may have stored the event already.
func (el *EventStore) writeEvent(ctx context.Context, e encodedEvent, sent bool) (stream.Ack, error) {
	at, err := el.writeOnce(ctx, e, sent)
	if err != nil {
		return at, err
	}
	return at, el.checkDuplicate(ctx, e.Event, at)
}

// writeOnce stores an event unless its ID is taken.
func (el *EventStore) writeOnce(ctx context.Context, e encodedEvent, sent bool) (stream.Ack, error) {
	ev, data := e.Event, e.data
	begun, key := time.Now(), ev.DedupKey()
	if el.cfg.Jet.Alone && len(data) <= layout.MaxMessage { // a larger event is rejected below
		if seq, err := el.cfg.Follower.Lookup(ctx, key); err != nil || seq > 0 {
			own := sent && err == nil && el.storedAs(ctx, seq, data)
			return stream.Ack{Seq: seq, Duplicate: seq > 0 && !own}, el.cfg.Jet.Fail("appending event "+ev.ID, err)
		}
		defer el.cfg.Follower.Cache.Expect(ev, data, e.publication)()
	}
	a, repeated, err := el.appendEvent(ctx, el.cfg.Shards.EventSubject(ev.Channel), key, data)
	if err != nil {
		return stream.Ack{}, el.cfg.Jet.Fail("appending event "+ev.ID, layout.WithFullPart(layout.Events, err))
	}
	if (sent || repeated) && a.Duplicate { // possibly a duplicate of our own first attempt; check within the remaining time
		left, cancel := context.WithDeadline(ctx, begun.Add(el.cfg.Jet.Patience))
		defer cancel()
		a.Duplicate = !el.storedAs(left, a.Seq, data)
	}
	return a, nil
}

// storedAs reports whether the event at seq has exactly these bytes. If so, it was stored by an earlier attempt
// whose response was lost.
func (el *EventStore) storedAs(ctx context.Context, seq uint64, data []byte) bool {
	m, err := el.cfg.Jet.Get(ctx, layout.Events, seq)
	return err == nil && bytes.Equal(m.Data, data)
}

// Last returns the sequence of the channel's newest event, or 0 if it has none.
func (el *EventStore) Last(ctx context.Context, channel string) (uint64, error) {
	if err := event.CheckChannel(channel); err != nil {
		return 0, err
	}
	last, err := el.cfg.Jet.Newest(ctx, layout.Events, el.cfg.Shards.EventSubject(channel))
	if err == nil {
		err = el.cfg.Syncer.Events(ctx, last)
	}
	return last, el.cfg.Jet.Fail("reading the last event of "+channel, err)
}

// EventAt returns the event with that sequence, or ErrNotFound. It also finds a removed event that a pending
// delivery needs.
func (el *EventStore) EventAt(ctx context.Context, seq uint64) (*event.Event, error) {
	m, err := el.getEvent(ctx, seq)
	if err != nil {
		return nil, err
	}
	if err := el.cfg.Syncer.Events(ctx, seq); err != nil {
		return nil, el.cfg.Jet.Fail(fmt.Sprintf("reading event %d", seq), err)
	}
	ev, err := layout.DecodeEvent(m.Data)
	if err != nil {
		el.cfg.Jet.Undecodable(layout.Events, seq, m.Subject, err)
		return nil, fmt.Errorf("event %d cannot be read: %w", seq, err)
	}
	ev.Seq = seq
	return ev, nil
}

// appendEvent is like Retrier.Append, but makes room if the event stream is full. Routing offsets lag behind the
// deliveries, so it also waits for recent events to be marked, for up to Config.Patience.
func (el *EventStore) appendEvent(ctx context.Context, subject, id string, data []byte) (at stream.Ack, repeated bool, err error) {
	err = el.cfg.WithRoom(ctx, len(data), func() (err error) {
		var again bool
		at, again, err = el.cfg.Jet.Retrier.Append(ctx, subject, id, data)
		repeated = repeated || again
		return err
	})
	return at, repeated, err
}

// getEvent reads an event from the event stream or, if it was removed, from its copy.
func (el *EventStore) getEvent(ctx context.Context, seq uint64) (*jetstream.RawStreamMsg, error) {
	m, err := el.cfg.Jet.Get(ctx, layout.Events, seq)
	if !errors.Is(err, stream.ErrNotFound) {
		return m, err
	}
	c, err := el.cfg.Jet.GetFromLeader(ctx, layout.Work, jsclient.Last(layout.CopySubject(seq)))
	return &jetstream.RawStreamMsg{Subject: c.Subject, Sequence: seq, Data: c.Data}, el.cfg.Jet.Fail(fmt.Sprintf("reading %s %d", layout.Events, seq), err)
}
