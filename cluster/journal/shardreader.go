package journal

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	// feedRoom is for more messages than a feed sends ahead, which is 2 MiB (a sixteenth of JsFlowControlMaxPending in
	// nats-server's consumer.go) of at least some hundred bytes each.
	feedRoom = 8192
	// beginTry bounds one request for a feed. Whoever leads the stream answers at once; while nobody does, nobody.
	beginTry = 500 * time.Millisecond
	// retryEvery is the pause before the log is asked again for what it did not do.
	retryEvery = 250 * time.Millisecond
)

// reader reads what a stream has for a shard, in order, through feeds: consumers in the memory of the server that leads
// the stream. They have nothing to remember; what is done is noted by routed and by remover. When a feed is lost, with
// its server or a message on its way, another one begins behind what was given out.
type reader struct {
	s              *Shard
	stream, filter string
	from           func() uint64 // where to begin

	mu   sync.Mutex // held by next: one caller at a time
	feed *feed      // nil: none yet
}

// next returns 1 to limit messages, some of which may have been there before. What has come stays there when a caller
// gives up.
func (r *reader) next(ctx context.Context, limit int) ([]message, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for tries := 0; ; {
		if err := cmp.Or(ctx.Err(), r.s.alive()); err != nil {
			return nil, err
		}
		if r.feed == nil {
			if err := r.begin(ctx); err != nil {
				if tries++; tries == 4 {
					r.s.j.log.Warn().Err(err).Int("shard", r.s.number).Str("stream", r.stream).Msg("failed to read a shard's work from the log; retrying")
				}
				r.s.pause(ctx)
				continue
			}
		}
		msgs, err := r.feed.next(ctx, max(limit, 1))
		fruitless := len(msgs) == 0 && r.feed.delivered == 0
		if r.feed.over {
			r.feed.close()
			r.feed = nil
		}
		if err != nil || len(msgs) > 0 {
			return placed(msgs), err
		}
		if fruitless {
			r.s.pause(ctx)
		}
	}
}

// placed returns messages with the sequences that a consumer tells of them.
func placed(msgs []*nats.Msg) []message {
	some := make([]message, len(msgs))
	for i, m := range msgs {
		seq, _ := sequences(m.Reply)
		some[i] = message{seq: seq, subject: m.Subject, data: m.Data}
	}
	return some
}

// begin makes a feed.
func (r *reader) begin(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, beginTry)
	defer cancel()
	defer context.AfterFunc(r.s.life, cancel)()
	f := &feed{s: r.s, msgs: make(chan *nats.Msg, feedRoom)}
	var err error
	f.consumer, err = r.s.j.consume(ctx, r.stream, r.filter, from(r.from()), func(inbox string) (*nats.Subscription, error) {
		return r.s.j.sub.ChanSubscribe(inbox, f.msgs)
	})
	if err == nil {
		r.feed = f
	}
	return err
}

// close ends the feed, if there is one. next makes another one.
func (r *reader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.feed != nil {
		r.feed.close()
		r.feed = nil
	}
}

// feed is what a consumer sends to a shard.
type feed struct {
	*consumer
	s    *Shard
	msgs chan *nats.Msg
	full bool // it waits for leave to send on, and does not get it: so it ends, and holds a bounded part of a backlog
}

// next returns 1 to limit messages, or none when the feed is over.
func (f *feed) next(ctx context.Context, limit int) ([]*nats.Msg, error) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for !f.over {
		if err := cmp.Or(ctx.Err(), f.s.alive()); err != nil {
			return nil, err
		}
		changed, resumed, elected := f.s.lease.Changed(), f.s.j.resumed.Wait(), f.s.j.elected.Wait()
		in, pause := f.msgs, time.Hour
		if !f.s.lease.Valid() {
			in = nil // nothing is handed out
		} else {
			if msgs := f.queued(limit); len(msgs) > 0 {
				return msgs, nil
			}
			pause = time.Until(f.lost)
			if f.over = f.over || f.full || pause <= 0 || f.stale(); f.over {
				break
			}
		}
		timer.Reset(pause)
		select {
		case m := <-in:
			if f.take(m) {
				return append([]*nats.Msg{m}, f.queued(limit-1)...), nil
			}
		case <-timer.C:
		case <-changed:
		case <-resumed:
		case <-elected:
		case <-ctx.Done():
		case <-f.s.life.Done():
		case <-f.s.j.closed:
		}
	}
	return nil, nil
}

// queued takes what has come already.
func (f *feed) queued(limit int) []*nats.Msg {
	n := min(limit, len(f.msgs))
	if n == 0 {
		return nil
	}
	msgs := make([]*nats.Msg, 0, n)
	for len(msgs) < limit && !f.over && f.s.alive() == nil {
		select {
		case m := <-f.msgs:
			if f.take(m) {
				msgs = append(msgs, m)
			}
		default:
			return msgs
		}
	}
	return msgs
}

// take reports whether m may be handed out.
func (f *feed) take(m *nats.Msg) bool {
	if isFlowControl(m) {
		f.full = true
		return false
	}
	return f.consumer.take(m)
}
