package shards

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/shardbuffer"
)

const (
	// feedRoom is larger than the number of messages that a consumer sends ahead. That is 2 MiB (a sixteenth of
	// JsFlowControlMaxPending in nats-server's consumer.go) in messages of a few hundred bytes. If there are more, the
	// feed sees a gap and is replaced.
	feedRoom = 8192
	// beginTry is the timeout for creating a consumer. A stream's leader responds immediately, if there is one.
	beginTry = 500 * time.Millisecond
)

// reader reads a shard's messages from a stream, in order. It uses a feed, which is a consumer in the memory of the
// stream's leader. If a feed or one of its messages is lost, the reader starts another. A reader that has a buffer uses a
// feed only until it has caught up with the buffer.
type reader struct {
	s              *Shard
	stream, filter string
	from           func() uint64 // returns the sequence at which a new feed starts
	headersOnly    bool
	buffer         *shardbuffer.Queue // may be nil

	mu     sync.Mutex // held by next
	feed   *feed      // nil if there is none
	passed uint64     // with a buffer, all messages up to this sequence have been returned
}

// start returns the sequence at which reading continues.
func (r *reader) start() uint64 { return max(r.from(), r.passed+1) }

// fromBuffer waits for messages in the buffer. It returns none if the reader is behind the buffer, or ctx or the shard has ended.
func (r *reader) fromBuffer(ctx context.Context, limit int) []shardbuffer.Message {
	for r.buffer != nil && ctx.Err() == nil && r.s.alive() == nil {
		changed := r.s.lease.Changed()
		if r.s.lease.Valid() {
			msgs, complete := r.buffer.Read(r.start(), limit)
			if !complete {
				return nil
			}
			if r.endFeed(); len(msgs) > 0 {
				r.passed = msgs[len(msgs)-1].Seq
				return msgs
			}
		}
		select {
		case <-r.buffer.Added:
		case <-changed:
		case <-ctx.Done():
		case <-r.s.life.Done():
		}
	}
	return nil
}

// next returns between 1 and limit messages. It may repeat earlier ones.
func (r *reader) next(ctx context.Context, limit int) ([]shardbuffer.Message, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for tries := 0; ; {
		if msgs := r.fromBuffer(ctx, max(limit, 1)); len(msgs) > 0 {
			return msgs, nil
		}
		if err := cmp.Or(ctx.Err(), r.s.alive()); err != nil {
			return nil, err
		}
		if r.feed == nil {
			if err := r.begin(ctx); err != nil {
				if tries++; tries == 4 {
					r.s.set.Logger.Warn().Err(err).Int("shard", r.s.number).Str("stream", r.stream).Msg("failed to read a shard's work from the log; retrying")
				}
				r.s.pause(ctx)
				continue
			}
		}
		msgs, err := r.feed.next(ctx, max(limit, 1))
		fruitless := r.feed.Over && r.feed.Delivered == 0
		if r.buffer != nil {
			r.passed = max(r.passed, r.feed.Passed)
		}
		if r.feed.Over {
			r.endFeed()
		}
		if err != nil || len(msgs) > 0 {
			return msgs, err
		}
		if fruitless {
			r.s.pause(ctx)
		}
	}
}

// begin starts a feed.
func (r *reader) begin(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, beginTry)
	defer cancel()
	defer context.AfterFunc(r.s.life, cancel)()
	f := &feed{s: r.s, msgs: make(chan *nats.Msg, feedRoom)}
	policy := jsclient.From(r.start())
	policy["headers_only"] = r.headersOnly
	var err error
	f.Consumer, err = r.s.set.Jet.Consume(ctx, r.stream, r.filter, policy, f.msgs)
	if err == nil {
		r.feed = f
	}
	return err
}

// close ends the feed, if there is one. The next call of next begins at from again.
func (r *reader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.passed = 0
	r.endFeed()
}

func (r *reader) endFeed() {
	if r.feed != nil {
		r.feed.Close()
		r.feed = nil
	}
}

// feed is a consumer and the messages that it has sent.
type feed struct {
	*jsclient.Consumer
	s    *Shard
	msgs chan *nats.Msg
	full bool // the consumer is waiting for flow control; the feed ends instead, which bounds its memory
}

// next returns 1 to limit messages, or none when the feed is over or has passed messages of other shards.
func (f *feed) next(ctx context.Context, limit int) ([]shardbuffer.Message, error) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for passed := f.Passed; !f.Over && f.Passed == passed; {
		if err := cmp.Or(ctx.Err(), f.s.alive()); err != nil {
			return nil, err
		}
		changed, resumed, elected := f.s.lease.Changed(), f.s.set.Jet.Resumed.Wait(), f.s.set.Jet.Elected.Wait()
		in, pause := f.msgs, time.Hour
		if !f.s.lease.Valid() {
			in = nil // nothing is handed out
		} else {
			if msgs := f.takeQueued(nil, limit); len(msgs) > 0 {
				return msgs, nil
			}
			pause = time.Until(f.Deadline)
			exhausted := f.full || pause <= 0
			f.Over = f.Over || exhausted || f.Stale()
			if f.Over {
				break
			}
		}
		timer.Reset(pause)
		select {
		case m := <-in:
			if msgs := f.take(nil, m); len(msgs) > 0 {
				return f.takeQueued(msgs, limit), nil
			}
		case <-timer.C:
		case <-changed:
		case <-resumed:
		case <-elected:
		case <-ctx.Done():
		case <-f.s.life.Done():
		}
	}
	return nil, nil
}

// takeQueued appends the messages that have already arrived to msgs, until it has limit of them.
func (f *feed) takeQueued(msgs []shardbuffer.Message, limit int) []shardbuffer.Message {
	open := func() bool { return !f.Over && f.s.alive() == nil }
	for len(f.msgs) > 0 && len(msgs) < limit && open() {
		msgs = f.take(msgs, <-f.msgs)
	}
	return msgs
}

// take appends m to msgs if it may be handed out.
func (f *feed) take(msgs []shardbuffer.Message, m *nats.Msg) []shardbuffer.Message {
	if jsclient.IsFlowControl(m) {
		f.full = true
	} else if f.Take(m) {
		return append(msgs, shardbuffer.Message{Seq: f.Passed, Subject: m.Subject, Data: m.Data})
	}
	return msgs
}

// ReaderState reports whether a shard has its own consumer of events, and up to which sequence it has read. It is for tests.
func ReaderState(s *Shard) (hasFeed bool, passed uint64) {
	s.events.mu.Lock()
	defer s.events.mu.Unlock()
	return s.events.feed != nil, s.events.passed
}
