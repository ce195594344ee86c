package live

import (
	"context"
	"encoding/json"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

const (
	// feedRoom is the number of events that may wait for the broadcaster. If the consumer sends more, the broadcaster
	// sees a gap and starts a new consumer there.
	feedRoom = 32 << 10
	// beatSize is the number of channels at which a beat is sent early. It then has about 150 KB.
	beatSize = 4096
)

// broadcaster publishes the events of one consumer.
type broadcaster struct {
	hub      *Shared
	consumer *jsclient.Consumer
	events   chan *nats.Msg
	asks     chan *nats.Msg
	next     beat // the events since the last beat
	buffer   []byte
}

// broadcast publishes the events after the last one that this node knows to be broadcast. It returns when the consumer
// is lost, another node outranks this one, or ctx is done.
func (l *Shared) broadcast(ctx context.Context) error {
	b := &broadcaster{hub: l, asks: make(chan *nats.Msg, 64)}
	if err := b.open(ctx); err != nil {
		return err
	}
	defer b.consumer.Close()
	sub, err := l.cfg.Log.Sub.ChanSubscribe(askSubject, b.asks)
	if err != nil {
		return err
	}
	err = b.run(ctx)
	_ = sub.Unsubscribe() // on failure, the subscription ends with the connection
	if err != nil {
		return err
	}
	b.next.Leaving = ctx.Err() != nil
	return b.beat()
}

// open creates the consumer.
func (b *broadcaster) open(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	log, heads := b.hub.cfg.Log, &b.hub.heads
	after := heads.end()
	if !log.Replicated() { // a single server that does not sync loses its last events in a power cut
		_, end, err := log.Bounds(ctx, log.Main)
		if err != nil {
			return err
		}
		if end < after {
			after = end
			heads.restart(after, time.Now())
		}
	}
	b.next = beat{After: after, UpTo: after, Newest: map[uint64]uint64{}}
	b.events = make(chan *nats.Msg, feedRoom)
	b.consumer, err = log.Consume(ctx, log.Main, evsubject.All, jsclient.From(after+1), b.events)
	return err
}

func (b *broadcaster) run(ctx context.Context) error {
	tick := time.NewTicker(beatEvery)
	defer tick.Stop()
	hub, elected := b.hub, b.hub.cfg.Log.Elected.Wait()
	err := b.beat()
	for err == nil && !b.consumer.Over && !b.consumer.Stale() {
		select {
		case m := <-b.events:
			err = b.take(m)
		case m := <-b.asks:
			err = m.Respond(nil)
		case <-elected:
			elected = hub.cfg.Log.Elected.Wait()
		case now := <-tick.C:
			lost := now.After(b.consumer.Deadline) && len(b.events) == 0
			if lost || hub.rival.Load().outranks(hub.cfg.Rank(), hub.id) {
				return nil
			}
			err = b.beat()
		case <-ctx.Done():
			return nil
		}
	}
	return err
}

// take handles a message from the consumer.
func (b *broadcaster) take(m *nats.Msg) error {
	if jsclient.IsFlowControl(m) {
		return m.Respond(nil)
	}
	if !b.consumer.Take(m) {
		return nil
	}
	e := Entry{Seq: b.consumer.Passed, Channel: evsubject.Channel(m.Subject), Data: m.Data}
	if b.hub.heads.add(&e, time.Now()) && e.Channel != "" { // otherwise another node has broadcast it, or it is no event
		b.buffer = appendEntry(b.buffer[:0], e)
		if err := b.hub.cfg.Pub.Publish(evsubject.Live(m.Subject), b.buffer); err != nil {
			return err
		}
	}
	b.next.Newest[channelKey(e.Channel)], b.next.UpTo = e.Seq, e.Seq
	if len(b.next.Newest) == beatSize {
		return b.beat()
	}
	return nil
}

// beat sends the next beat. It uses the same connection as the events, so that it arrives after them.
func (b *broadcaster) beat() error {
	b.next.Rank = b.hub.cfg.Rank()
	data, _ := json.Marshal(b.next) // numbers always encode
	b.next.After = b.next.UpTo
	clear(b.next.Newest)
	return b.hub.cfg.Pub.Publish(beatPrefix+b.hub.id, data)
}
