package ws

import (
	"context"
	"sync/atomic"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
)

// flagRejectUnrecovered makes a subscription fail if it cannot recover (client.proto, SubscribeRequest.flag).
const flagRejectUnrecovered = 1 << 1

// subscription connects one client to a feed. The fields after left are guarded by feed.mu.
type subscription struct {
	client *client
	name   string
	feed   *feed         // nil for a state channel
	state  stateFollower // nil unless the channel is a state channel
	left   atomic.Bool

	// Grouping the flags saves 32 bytes of padding per subscription.
	watches    bool // receives joins and leaves
	serverSide bool // not opened by a subscribe command
	present    bool // visible in the channel's presence
	deltas     bool // receives deltas
	joining    bool // live publications are buffered until the history has been sent
	broken     bool

	info  *protocol.ClientInfo // shown to other subscribers
	lease *lease               // nil if the connection's token covers the subscription
	index int                  // in feed.subs
	at    uint64               // the subscriber has everything up to here; not kept for a pattern
	last  uint64               // for deltas: the sequence of the last live publication sent, or 0
	kept  []publication        // buffered while joining
	size  int                  // bytes in kept
}

// deliver sends the publications that the subscriber does not have yet. The caller holds feed.mu.
func (s *subscription) deliver(all []publication) {
	frames := s.feed.frames[:0]
	for _, p := range all {
		if frame := s.due(p); frame != nil {
			frames = append(frames, frame)
		}
	}
	switch {
	case len(frames) == 0:
	case len(s.feed.subs) <= clientsPerYield: // no more than a writer would serve without yielding
		s.client.out.pushNow(frames...)
	default:
		s.client.out.push(frames...)
	}
	s.feed.frames = frames
}

// due returns the frame to send now for a publication, or nil.
func (s *subscription) due(p publication) []byte {
	switch {
	case s.broken:
	case s.joining:
		if s.size += len(p.frames.on(s.client.wire)); s.size > s.client.server.cfg.QueueBytes {
			s.broken = true
			s.kept = nil
			return nil
		}
		s.kept = append(s.kept, p)
	case s.feed.pattern:
		return p.frames.on(s.client.wire)
	case p.seq <= s.at:
	case p.prev > s.at:
		// The history that this subscriber was sent ends before the feed's position.
		s.broken = true
		s.feed.hub.tasks.Go(func() { s.client.lose(s, UnsubscribeInsufficient, "insufficient state") })
	default:
		s.at = p.seq
		return s.frame(p)
	}
	return nil
}

// frame returns the subscriber's frame for a live publication, or nil if there is nothing to send.
func (s *subscription) frame(p publication) []byte {
	if !s.deltas {
		return p.frames.on(s.client.wire)
	}
	last := s.last
	if p.frames != nil {
		s.last = p.seq
	}
	return p.frames.since(s.client.wire, last)
}

// open adds the subscription to its feed and then reads what it missed. The feed buffers live publications
// meanwhile, so that none is lost between recovery and live delivery.
func (h *hub) open(ctx context.Context, s *subscription, req *protocol.SubscribeRequest) (pendingSubscription, *protocol.Error) {
	if h.isList(s.name) {
		return h.openList(s, req)
	}
	if kind, id := h.stateOf(s.name); kind != nil {
		return h.openState(s, req, kind, id)
	}
	pattern := event.CheckChannel(s.name) != nil
	f, err := h.enter(ctx, s.name, pattern)
	if err != nil {
		return pendingSubscription{}, h.failed(s, err)
	}
	s.feed = f
	h.arrivals.watch(ctx, s)
	at, newest, open := f.add(s)
	if !open {
		h.arrivals.unwatch(s)
		h.exit(f)
		return pendingSubscription{}, replyError(ErrInternal, "the channel's feed is restarting; subscribe again")
	}
	h.metrics.subscriptions.Inc()
	r := recovery{position: at}
	if req.Recover && !pattern {
		if r, err = h.recoverFrom(ctx, f, req, at, newest); err != nil {
			h.leave(s)
			return pendingSubscription{}, h.failed(s, err)
		}
		if r.behind {
			r = h.withFirstMissed(r, f.name, newest)
		}
		if !s.client.out.takes(r.size) {
			r = recovery{complete: true, behind: true, position: req.Offset}
		}
	}
	if !r.complete && !pattern {
		if r.latest, err = h.latest(ctx, req, f.name, r.position); err != nil {
			h.leave(s)
			return pendingSubscription{}, h.failed(s, err)
		}
	}
	if req.Recover {
		h.metrics.recoveries.WithLabelValues(map[bool]string{true: "yes", false: "no"}[r.complete]).Inc()
		if !r.complete && req.Flag&flagRejectUnrecovered != 0 {
			h.leave(s)
			return pendingSubscription{}, replyError(ErrUnrecoverable, "unrecoverable position")
		}
	}
	return pendingSubscription{sub: s, at: r.position, behind: r.behind, result: h.result(pattern, req, r)}, nil
}

// begin sends the reply, if any, and makes the subscription live. If it cannot, it removes the subscription and
// returns false.
func (h *hub) begin(o pendingSubscription, answer []byte) bool {
	if o.sub.state != nil {
		if answer != nil {
			o.sub.client.out.push(answer)
		}
		o.sub.state.begin(o.sub)
		return true
	}
	if !o.sub.feed.begin(o, answer) {
		h.leave(o.sub)
		return false
	}
	if o.behind {
		h.tasks.Go(func() { h.catchUp(o.sub, o.at) })
	}
	if !o.sub.feed.pattern {
		h.arrivals.note(o.sub, false)
	}
	return true
}

func (h *hub) failed(s *subscription, err error) *protocol.Error {
	if h.ctx.Err() == nil { // errors during shutdown are expected
		h.log.Warn().Err(err).Str("channel", s.name).Msg("subscribing failed")
	}
	return replyError(ErrInternal, "the event log is unavailable; subscribe again")
}

// result builds the subscribe reply. If it contains recovered publications, its offset is the client's old
// position, and the publications advance it. Otherwise the offset is where live publications start.
func (h *hub) result(pattern bool, req *protocol.SubscribeRequest, r recovery) *protocol.SubscribeResult {
	res := &protocol.SubscribeResult{WasRecovering: req.Recover, Recovered: r.complete}
	if pattern {
		return res
	}
	res.Recoverable, res.Positioned = true, true
	res.Epoch, res.Offset, res.Publications = h.journal.Epoch(), r.position, r.latest
	if len(r.missed) > 0 {
		res.Offset, res.Publications = req.Offset, r.missed
	}
	return res
}

// add adds a joining subscription to the feed, which starts buffering publications for it. It returns the
// position where the buffer starts, and the newest sequence that was fanned out.
func (f *feed) add(s *subscription) (position, newest uint64, open bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return 0, 0, false
	}
	s.joining = true
	s.index = len(f.subs)
	f.subs = append(f.subs, s)
	if s.deltas {
		f.deltas++
	}
	return f.last, f.newest, true
}

// begin sends the reply, if any, and makes the subscription live unless it has to catch up first.
func (f *feed) begin(o pendingSubscription, reply []byte) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := o.sub
	if f.closed || s.broken && !o.behind {
		return false
	}
	if reply != nil {
		s.client.out.push(reply)
	}
	if !o.behind {
		f.join(s, o.at)
	}
	if !f.pattern {
		s.present = true
		if s.watches {
			if f.watchers++; f.watchers == 1 && f.hub.cfg.Nodes != nil {
				f.remote = map[string]map[string]*protocol.ClientInfo{}
				f.hub.tasks.Go(f.fetchAllPresence)
			}
		}
		f.announce(s.info, false)
	}
	return true
}

// join sends a subscriber its buffered publications and makes it live. The caller must hold f.mu.
func (f *feed) join(s *subscription, at uint64) {
	s.at = at
	s.joining = false
	kept := s.kept
	s.kept = nil
	s.deliver(kept)
	f.frames = nil
}
