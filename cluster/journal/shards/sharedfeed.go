package shards

import (
	"context"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/shardbuffer"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// bufferBytes limits the messages that wait in one buffer. Older ones are dropped, and the shard reads them from the log.
const bufferBytes = 1 << 20

// sharedFeed reads a stream's new messages for all shards of this node, with one consumer. It never waits for a shard.
// Its goroutine runs while it has buffers.
type sharedFeed struct {
	set         *Set
	stream      string
	filter      func(shard int) string
	headersOnly bool
	publication *shardbuffer.Publication // the one whose copies are arriving, if any; only the goroutine uses it

	mu      sync.Mutex
	buffers map[int]*shardbuffer.Queue // by shard
	next    uint64                     // the buffers have received all their messages before this sequence
	restart context.CancelFunc         // ends the current consumer; nil if the goroutine is not running
	running sync.WaitGroup
}

// open returns a buffer for a shard. end is the sequence that follows the stream's last message.
func (f *sharedFeed) open(shard int, end uint64) *shardbuffer.Queue {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.buffers) == 0 {
		f.buffers, f.next = map[int]*shardbuffer.Queue{}, end
	}
	f.buffers[shard] = shardbuffer.New(f.next-1, bufferBytes)
	if f.restart == nil {
		f.restart = func() {}
		f.running.Go(f.run)
	}
	f.restart()
	return f.buffers[shard]
}

// close removes a shard's buffer, if it has one.
func (f *sharedFeed) close(shard int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if t := f.buffers[shard]; t != nil {
		t.Read(math.MaxUint64, 0) // frees its messages
		delete(f.buffers, shard)
		f.restart()
	}
}

// position returns a sequence that the stream has reached. It follows messages of other shards within a few seconds.
func (f *sharedFeed) position() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.next
}

// run replaces the consumer whenever it is lost or the buffers change, until there are no buffers.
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
			f.set.Logger.Warn().Err(err).Str("stream", f.stream).Msg("failed to read the shards' work from the log; retrying")
		}
		if !received {
			backoff.Sleep(ctx, jsclient.RetryEvery)
		}
	}
}

// plan returns what the next consumer must read, and a context that ends when that changes.
func (f *sharedFeed) plan() (_ context.Context, filters []string, from uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.restart()
	if len(f.buffers) == 0 {
		f.restart = nil
		return nil, nil, 0
	}
	for _, shard := range slices.Sorted(maps.Keys(f.buffers)) {
		filters = append(filters, f.filter(shard))
	}
	ctx, cancel := context.WithCancel(context.Background())
	f.restart = cancel
	return ctx, filters, f.next
}

// follow runs one consumer until it is lost or ctx is done, and reports whether it received a message.
func (f *sharedFeed) follow(ctx context.Context, filters []string, from uint64) (received bool, err error) {
	jet, msgs := f.set.Jet, make(chan *nats.Msg, feedRoom)
	policy := jsclient.From(from)
	policy["headers_only"], policy["filter_subjects"] = f.headersOnly, filters
	begin, cancel := context.WithTimeout(ctx, beginTry)
	c, err := jet.Consume(begin, f.stream, "", policy, msgs)
	if cancel(); err != nil {
		return false, err
	}
	defer c.Close()
	defer f.closePublication()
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

// receive passes a consumer's message to its buffer.
func (f *sharedFeed) receive(ctx context.Context, c *jsclient.Consumer, m *nats.Msg) {
	if jsclient.IsFlowControl(m) {
		c.Over = m.Respond(nil) != nil
		return
	}
	isData := c.Take(m)
	f.mu.Lock()
	defer f.mu.Unlock()
	if ctx.Err() != nil { // this consumer may lack the filter of a new buffer
		return
	}
	shards := strings.Fields(m.Header.Get(layout.ShardsHeader))
	if len(shards) == 0 { // the remaining copies may have been erased
		f.closePublication()
	}
	if t := f.buffers[evsubject.Shard(m.Subject)]; isData && t != nil && c.Passed >= f.next {
		next := shardbuffer.Message{Seq: c.Passed, Subject: m.Subject, Data: m.Data}
		if len(shards) > 0 {
			f.addCopy(t, next, shards)
		} else {
			t.Add(next)
		}
	}
	f.next = max(f.next, c.Passed+1)
}

// An event about a wedding is stored once for each of its channels. A node hands out its shards' copies only when it has
// all of them, so that it can route them together. A single node knows that from its own append, and the nodes of a
// shared log from a header.

// Shared returns a value that the event shares with its copies on other channels; see [event.Event.Copies]. The first
// call for any of them calls create with all that this node has for routing.
//
// It returns nil if there are no such copies, or if the event was read from a backlog.
func (e *RoutedEvent) Shared(create func(copies []*event.Event) any) any {
	if e.publication == nil || !e.Fresh || len(e.publication.Events()) < 2 {
		return nil
	}
	return e.publication.Shared(create)
}

// addCopy adds a message that has a ShardsHeader to its buffer. The caller must hold f.mu.
func (f *sharedFeed) addCopy(to *shardbuffer.Queue, m shardbuffer.Message, shards []string) {
	if f.publication == nil {
		f.publication = new(shardbuffer.Publication)
	}
	if ev, err := eventOf(m); err != nil {
		to.Add(m) // the shard reports the error
	} else {
		m.Event = ev
		f.publication.Add(to, m)
	}
	if !slices.ContainsFunc(shards[1:], f.hasBuffer) {
		f.closePublication()
	}
}

func (f *sharedFeed) hasBuffer(shard string) bool {
	n, err := strconv.Atoi(shard)
	return err == nil && f.buffers[n] != nil
}

func (f *sharedFeed) closePublication() {
	f.publication.Close()
	f.publication = nil
}

// newestWithCopies returns the highest sequence of some messages and their copies.
func newestWithCopies(msgs []shardbuffer.Message) (seq uint64) {
	for _, m := range msgs {
		seq = max(seq, m.Seq)
		if m.Publication != nil {
			copies := m.Publication.Events()
			seq = max(seq, copies[len(copies)-1].Seq)
		}
	}
	return seq
}
