package ws

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	logstream "github.com/wedsync/wedsync/cluster/stream"
)

// maxBuffered limits the bytes of live events that are buffered while a channel's missed events are read; if exceeded:
// UnsubscribeInsufficient. It also limits the inbox, where an overflow becomes a gap.
const maxBuffered = 16 << 20

// A gap is read up to repairTries times, with a backoff that starts at repairPause. Retries are needed because
// the replica that serves the read may lag behind the one that announced the newer entry.
const (
	repairTries   = 6
	repairPause   = 20 * time.Millisecond
	repairTimeout = 30 * time.Second // longer than the log takes to elect a leader
)

var (
	errBufferFull   = errors.New("too many events arrived during a gap repair")
	errEntryMissing = errors.New("the log is missing an entry that a later entry refers to")
)

// publication is a log entry prepared for all of a feed's subscribers.
type publication struct {
	seq, prev uint64
	frames    *frames // if nil, nothing is sent but the position advances
}

// feed follows one channel, or all channels of one pattern, for its subscribers.
type feed struct {
	hub     *hub
	name    string
	pattern bool
	opened  chan struct{} // closed when open has returned
	err     error         // the result of open; valid once opened is closed
	refs    int           // guarded by hub.mu
	swept   uint64        // the sweep has checked the log up to this sequence; once the feed is open, only the sweep uses it

	inbox inbox // live entries that are not processed yet

	reads shared[sharedRead]

	mu   sync.Mutex
	subs []*subscription
	// watchers counts the subscribers that receive joins and leaves.
	watchers int
	// remote holds the channel's clients on other nodes, by node and client ID. It is kept only while there are
	// watchers.
	remote map[string]map[string]*protocol.ClientInfo
	deltas int                   // the number of delta subscribers
	before *protocol.Publication // the last publication fanned out, as the base for deltas
	last   uint64                // every entry up to this sequence was fanned out or predates the feed
	newest uint64                // the newest entry that was fanned out; 0: none yet
	// Live entries are buffered while the feed opens or repairs a gap.
	buffering bool
	buffer    []eventlog.Entry
	size      int // bytes in buffer
	stop      func()
	closed    bool
	fresh     []publication // must be sent before mu is released
	frames    [][]byte      // deliver's buffer
}

// open starts following the channel. Entries appended before the call predate the feed, and entries appended
// after it returns are fanned out. For entries in between, the sequence decides.
func (f *feed) open() error {
	ctx, cancel := context.WithTimeout(f.hub.ctx, f.hub.cfg.CommandTimeout) // not the first client's context, because others may wait too
	defer cancel()
	stop, err := f.hub.journal.Live(f.name, f.take)
	if err != nil {
		return fmt.Errorf("following %s: %w", f.name, err)
	}
	var last uint64
	if !f.pattern {
		if _, last, err = f.hub.bounds(ctx); err != nil {
			stop()
			return fmt.Errorf("following %s: %w", f.name, err)
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stop = stop
	f.swept, f.last = last, last
	if !f.pattern {
		f.release()
	}
	return nil
}

// close stops the feed and returns its remaining subscriptions.
func (f *feed) close() []*subscription {
	f.inbox.close()
	f.mu.Lock()
	f.closed = true
	f.buffer, f.size = nil, 0
	stop, subs := f.stop, f.subs
	f.stop, f.subs = nil, nil
	f.mu.Unlock()
	if stop != nil {
		stop()
	}
	return subs
}

// take is the log's callback for live entries, which arrive in order.
func (f *feed) take(e eventlog.Entry) {
	f.inbox.put(e, func() { f.hub.tasks.Go(f.work) })
}

// work fans out entries until the inbox is empty.
func (f *feed) work() {
	growStack()
	for entries := f.inbox.next(); entries != nil; entries = f.inbox.next() {
		f.absorb(entries)
	}
}

func (f *feed) absorb(entries []eventlog.Entry) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range entries {
		switch {
		case f.closed:
			return
		case f.pattern && event.Hides(f.name, e.Channel):
		case f.pattern:
			f.publish(e)
		default:
			f.follow(e)
		}
	}
	f.fanOut()
}

func (f *feed) addToBuffer(e eventlog.Entry) {
	if f.size > maxBuffered {
		return // the repair will detect the overflow
	}
	f.buffer = append(f.buffer, e)
	f.size += len(e.Data)
}

// follow publishes or buffers the next entry. If there is a gap before the entry, it starts the repair.
func (f *feed) follow(e eventlog.Entry) {
	switch {
	case f.buffering:
		f.addToBuffer(e)
	case e.Seq <= f.last:
	case predecessor(e) > f.last:
		f.buffering = true
		f.addToBuffer(e)
		f.hub.tasks.Go(f.repair)
	default:
		f.last = e.Seq
		f.publish(e)
	}
}

// predecessor returns the highest sequence that the channel's previous entry can have.
func predecessor(e eventlog.Entry) uint64 { return max(e.Prev, e.Since) }

// release fans out the buffered entries, up to the next gap.
func (f *feed) release() {
	defer f.fanOut()
	buffered := f.buffer
	f.buffering, f.buffer, f.size = false, nil, 0
	for _, e := range buffered {
		f.follow(e)
	}
}

// repair reads the gap before the first buffered entry, and then resumes live delivery.
func (f *feed) repair() {
	ctx, cancel := context.WithTimeout(f.hub.ctx, repairTimeout)
	defer cancel()
	err := f.readGap(ctx)
	if err == nil {
		f.hub.metrics.gaps.WithLabelValues("mended").Inc()
		f.mu.Lock()
		defer f.mu.Unlock()
		if !f.closed {
			f.release()
		}
		return
	}
	if f.hub.ctx.Err() == nil {
		f.hub.giveUp(f, err)
	}
}

// readGap reads and fans out the entries that precede the first buffered entry.
func (f *feed) readGap(ctx context.Context) error {
	for try := 1; ; {
		at, upTo, err := f.gap()
		if err != nil || at >= upTo {
			return err
		}
		page, err := f.hub.journal.History(ctx, f.name, at, minPageSize)
		away := errors.Is(err, logstream.ErrUnavailable) && ctx.Err() == nil
		if err != nil && !away {
			return err
		}
		if f.fill(page) >= upTo {
			return nil
		}
		if len(page) == minPageSize {
			continue
		}
		if try++; try > repairTries && !away {
			return fmt.Errorf("%w: entry %d", errEntryMissing, upTo)
		}
		if !awaitRepair(ctx, try-1) {
			return ctx.Err()
		}
	}
}

// awaitRepair pauses after the given number of reads have missed an entry, and reports whether ctx is still active. It has no jitter,
// which would shorten the time that a replica gets to catch up.
func awaitRepair(ctx context.Context, missed int) bool {
	return backoff.Sleep(ctx, backoff.Double(repairPause, time.Second, missed-1))
}

// gap returns the bounds of the gap: the last sequence fanned out, and the predecessor of the first buffered
// entry.
func (f *feed) gap() (at, upTo uint64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.closed:
		return 0, 0, nil
	case f.size > maxBuffered:
		return 0, 0, errBufferFull
	}
	return f.last, predecessor(f.buffer[0]), nil
}

// fill fans out entries that were read from the log, and returns the feed's new position.
func (f *feed) fill(entries []eventlog.Entry) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range entries {
		if e.Seq > f.last && !f.closed {
			f.last = e.Seq
			f.publish(e)
		}
	}
	f.fanOut()
	return f.last
}

// publish queues an entry for the next fanOut.
func (f *feed) publish(e eventlog.Entry) {
	f.hub.metrics.published.Inc()
	f.newest = e.Seq
	all := framesOf(f.name, f.hub.journal.Epoch(), e)
	switch {
	case all == nil:
		f.hub.log.Error().Str("channel", e.Channel).Uint64("seq", e.Seq).Msg("skipping a log entry that is not valid JSON")
	case f.deltas > 0:
		all.changes, f.before = &deltaFrames{before: f.before}, all.push.Pub
	}
	f.fresh = append(f.fresh, publication{seq: e.Seq, prev: e.Prev, frames: all})
}

// fanOut sends the queued publications to every subscriber as one batch. Delta subscribers come last, so that
// computing patches does not delay the others.
func (f *feed) fanOut() {
	if len(f.fresh) > 0 {
		for _, s := range f.subs {
			if !s.deltas {
				s.deliver(f.fresh)
			}
		}
		for i := 0; i < len(f.subs) && f.deltas > 0; i++ {
			if f.subs[i].deltas {
				f.subs[i].deliver(f.fresh)
			}
		}
	}
	f.fresh, f.frames = nil, nil
}

// drop removes a subscription if it is still in the feed. It reports whether the subscriber was visible in
// presence.
func (f *feed) drop(s *subscription) (present bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if i := s.index; i < len(f.subs) && f.subs[i] == s {
		end := len(f.subs) - 1
		f.subs[i] = f.subs[end]
		f.subs[i].index = i
		f.subs[end] = nil
		f.subs = f.subs[:end]
		if s.deltas {
			if f.deltas--; f.deltas == 0 {
				f.before = nil
			}
		}
	}
	if !s.present {
		return false
	}
	s.present = false
	f.announce(s.info, true)
	return true
}
