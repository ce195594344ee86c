package journal

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// tapBytes limits the messages that wait in one tap. Older ones are dropped, and the shard reads them from the log.
const tapBytes = 1 << 20

// sharedFeed reads a stream's new messages for all shards of this node, with one consumer. It never waits for a shard.
// Its goroutine runs while it has taps.
type sharedFeed struct {
	j           *Journal
	stream      string
	headersOnly bool

	mu      sync.Mutex
	taps    map[int]*tap       // by shard
	next    uint64             // the taps have received all their messages before this sequence
	restart context.CancelFunc // ends the current consumer; nil if the goroutine is not running
	running sync.WaitGroup
}

// tap holds one shard's messages from a sharedFeed. The feed's mutex guards its fields.
type tap struct {
	of     *sharedFeed
	shard  int
	filter string
	added  chan struct{} // signals a new message

	since uint64 // msgs lacks no unread message from this sequence on
	msgs  []message
	bytes int
}

// open returns a tap for a shard. end is the sequence that follows the stream's last message.
func (f *sharedFeed) open(shard int, filter string, end uint64) *tap {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.taps) == 0 {
		f.taps, f.next = map[int]*tap{}, end
	}
	t := &tap{of: f, shard: shard, filter: filter, added: make(chan struct{}, 1), since: f.next}
	f.taps[shard] = t
	if f.restart == nil {
		f.restart = func() {}
		f.running.Go(f.run)
	}
	f.restart()
	return t
}

// close removes the tap from its feed. t may be nil.
func (t *tap) close() {
	if t == nil {
		return
	}
	f := t.of
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.taps, t.shard)
	t.msgs = nil
	f.restart()
}

// read removes and returns up to limit messages, starting at from. complete is false if the tap does not reach back
// that far.
func (t *tap) read(from uint64, limit int) (msgs []message, complete bool) {
	t.of.mu.Lock()
	defer t.of.mu.Unlock()
	if from < t.since {
		return nil, false
	}
	for len(t.msgs) > 0 && len(msgs) < limit {
		if m := t.pop(); m.seq >= from {
			msgs = append(msgs, m)
		}
	}
	return msgs, true
}

func (t *tap) push(m message) {
	t.msgs, t.bytes = append(t.msgs, m), t.bytes+len(m.subject)+len(m.data)
	for t.bytes > tapBytes && len(t.msgs) > 1 {
		t.pop()
	}
	select {
	case t.added <- struct{}{}:
	default:
	}
}

func (t *tap) pop() message {
	m := t.msgs[0]
	t.msgs[0] = message{}
	t.msgs, t.bytes, t.since = t.msgs[1:], t.bytes-len(m.subject)-len(m.data), m.seq+1
	return m
}

// position returns a sequence that the stream has reached. It follows messages of other shards within a few seconds.
func (f *sharedFeed) position() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.next
}

// run replaces the consumer whenever it is lost or the taps change, until there are no taps.
func (f *sharedFeed) run() {
	for failures := 0; ; {
		ctx, filters, from := f.plan()
		if len(filters) == 0 {
			return
		}
		received, err := f.follow(ctx, filters, from)
		if err == nil {
			failures = 0
		} else if failures++; failures == 4 && ctx.Err() == nil {
			f.j.log.Warn().Err(err).Str("stream", f.stream).Msg("failed to read the shards' work from the log; retrying")
		}
		if !received {
			signal.Sleep(ctx.Done(), retryEvery)
		}
	}
}

// plan returns what the next consumer must read, and a context that ends when that changes.
func (f *sharedFeed) plan() (_ context.Context, filters []string, from uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.restart()
	if len(f.taps) == 0 {
		f.restart = nil
		return nil, nil, 0
	}
	for _, shard := range slices.Sorted(maps.Keys(f.taps)) {
		filters = append(filters, f.taps[shard].filter)
	}
	ctx, cancel := context.WithCancel(context.Background())
	f.restart = cancel
	return ctx, filters, f.next
}

// follow runs one consumer until it is lost or ctx is done, and reports whether it received a message.
func (f *sharedFeed) follow(ctx context.Context, filters []string, from uint64) (received bool, err error) {
	jet, msgs := &f.j.jet, make(chan *nats.Msg, feedRoom)
	policy := jsclient.From(from)
	policy["headers_only"], policy["filter_subjects"] = f.headersOnly, filters
	begin, cancel := context.WithTimeout(ctx, beginTry)
	c, err := jet.Consume(begin, f.stream, "", policy, func(inbox string) (*nats.Subscription, error) {
		return f.j.sub.ChanSubscribe(inbox, msgs)
	})
	if cancel(); err != nil {
		return false, err
	}
	defer c.Close()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for ctx.Err() == nil && !c.Over {
		resumed, elected := jet.Resumed.Wait(), jet.Elected.Wait()
		if c.Stale() {
			break
		}
		timer.Reset(time.Until(c.Deadline))
		select {
		case m := <-msgs:
			f.receive(ctx, c, m)
		case <-timer.C:
			c.Over = len(msgs) == 0
		case <-resumed:
		case <-elected:
		case <-ctx.Done():
		}
	}
	return c.Delivered > 0, nil
}

// receive passes a consumer's message to its tap.
func (f *sharedFeed) receive(ctx context.Context, c *jsclient.Consumer, m *nats.Msg) {
	if jsclient.IsFlowControl(m) {
		c.Over = m.Respond(nil) != nil
		return
	}
	isData := c.Take(m)
	f.mu.Lock()
	defer f.mu.Unlock()
	if ctx.Err() != nil { // this consumer may lack the filter of a new tap
		return
	}
	if t := f.taps[shardIn(m.Subject)]; isData && t != nil && c.Passed >= f.next {
		t.push(message{seq: c.Passed, subject: m.Subject, data: m.Data})
	}
	f.next = max(f.next, c.Passed+1)
}

// shardIn returns the shard in the subject of an event or a pending delivery, or -1 for any other subject.
func shardIn(subject string) int {
	_, rest, _ := strings.Cut(subject, ".")
	number, _, _ := strings.Cut(rest, ".")
	shard, err := strconv.Atoi(number)
	if err != nil {
		return -1
	}
	return shard
}
