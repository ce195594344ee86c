package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// TopicPrefix precedes a topic's name in its subject.
	TopicPrefix = "node."
	askSuffix   = ".ask"
	// fromHeader identifies the sending journal, so that it can ignore its own messages. leftHeader is the
	// number of messages that remain in a snapshot.
	fromHeader = "From"
	leftHeader = "Left"
)

// Topic is a broadcast channel between nodes over the log connection. Messages are not stored. They arrive at most once, in
// order for each sender. A Topic is safe for concurrent use.
type Topic struct {
	bus   *Bus
	name  string
	heard *nats.Subscription
	asked *nats.Subscription
}

// Join subscribes to a topic. heard is called with each message from another node, and may keep the slice.
//
// Join first requests a snapshot of the current state and passes the first node's response to heard, if one
// arrives before ctx is done. After that, present supplies the snapshot for nodes that join later, in messages
// of at most MaxTold bytes. Both functions must be safe for concurrent use.
func (b *Bus) Join(ctx context.Context, name string, heard func([]byte), present func() [][]byte) (*Topic, error) {
	if err := b.Conns.Alive(); err != nil {
		return nil, err
	}
	t, doing := &Topic{bus: b, name: TopicPrefix + name}, "joining the topic "+name
	var err error
	if t.heard, err = b.Conns.Sub.Subscribe(t.name, func(m *nats.Msg) {
		if m.Header.Get(fromHeader) != b.Conns.ID {
			heard(m.Data)
		}
	}); err != nil {
		return nil, b.Conns.Fail(doing, err)
	}
	if err := t.ask(ctx, heard); err != nil {
		b.Logger.Warn().Err(err).Str("topic", name).Msg("failed to request a topic's current state from other nodes")
	}
	if t.asked, err = b.Conns.Sub.Subscribe(t.name+askSuffix, func(m *nats.Msg) { t.answer(m.Reply, present()) }); err != nil {
		t.Leave()
		return nil, b.Conns.Fail(doing, err)
	}
	return t, nil
}

// MaxTold is the maximum size of a topic message, in bytes.
const MaxTold = 256 << 10

// Tell broadcasts a message to the other nodes. It does not wait for them to receive it.
func (t *Topic) Tell(data []byte) error { return t.send(t.name, data, 0) }

// Leave stops receiving messages and serving snapshots.
func (t *Topic) Leave() {
	for _, s := range []*nats.Subscription{t.heard, t.asked} {
		if s != nil {
			_ = s.Unsubscribe() // on failure, the subscription ends with the connection
		}
	}
}

func (t *Topic) send(subject string, data []byte, left int) error {
	if len(data) > MaxTold {
		return fmt.Errorf("broadcasting on %s: %w: %d bytes, the limit is %d", t.name, stream.ErrTooLarge, len(data), MaxTold)
	}
	m := &nats.Msg{Subject: subject, Data: data, Header: nats.Header{fromHeader: {t.bus.Conns.ID}, leftHeader: {strconv.Itoa(left)}}}
	return t.bus.Conns.Fail("broadcasting on "+t.name, t.bus.Conns.Pub.PublishMsg(m))
}

func (t *Topic) answer(to string, messages [][]byte) {
	if len(messages) == 0 {
		messages = [][]byte{nil}
	}
	for i, data := range messages {
		if err := t.send(to, data, len(messages)-1-i); err != nil {
			t.bus.Logger.Warn().Err(err).Msg("failed to send a topic's current state to another node")
			return
		}
	}
}

// ask requests a snapshot and passes the messages of the first node that responds to heard.
func (t *Topic) ask(ctx context.Context, heard func([]byte)) error {
	sub, stop, err := jsclient.Ask(t.bus.Conns.Sub, t.name+askSuffix, nil)
	if err != nil {
		return err
	}
	defer stop()
	for first, left := "", 1; left > 0; {
		m, err := sub.NextMsgWithContext(ctx)
		if ctx.Err() != nil || errors.Is(err, nats.ErrNoResponders) {
			return nil
		}
		if err != nil {
			return err
		}
		from := m.Header.Get(fromHeader)
		first = cmp.Or(first, from)
		if from != first {
			continue
		}
		if left, err = strconv.Atoi(m.Header.Get(leftHeader)); err != nil {
			return fmt.Errorf("header %s: %w", leftHeader, err)
		}
		if len(m.Data) > 0 {
			heard(m.Data)
		}
	}
	return nil
}
