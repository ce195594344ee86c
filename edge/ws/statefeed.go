package ws

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// A wedding that has subscribers is read again every few sweeps. That reveals changes whose notification was lost, and those
// outside the wedding, such as a contact's.
const (
	recheckSweeps = 15 // the largest number of sweeps between two reads
	earlyRechecks = 16 // the number of feeds that each sweep reads, whether or not they are due
)

// stateFeed follows one wedding ID for the subscribers of all its state channels.
type stateFeed struct {
	hub  *hub
	id   string
	refs int // guarded by hub.mu

	mu      sync.Mutex
	subs    map[*subscription]*stateSubscription // those that are live
	watches map[string]func()                    // by record ID, the function that stops watching the record
	reads   uint64                               // the number of reads started
	stale   bool                                 // another read is needed
	busy    bool                                 // work is running
	sweeps  int                                  // left until the next read
	closed  bool
}

// stateSubscription is the stateFollower of one wedding's channel. The fields after feed are guarded by feed.mu.
type stateSubscription struct {
	kind *stateKind
	feed *stateFeed

	viewer *viewer
	offset stateOffset // of the state that the client has; 0 if it has none
	sent   bool        // that state was sent on this subscription
	// after is the last read that started before the subscription or its viewer. Its result could be older than a state that the
	// client got from another node.
	after uint64
}

// openState opens a subscription to a state channel. Recovery always succeeds, because the current state follows the
// reply unless the client has it.
func (h *hub) openState(s *subscription, req *protocol.SubscribeRequest, kind *stateKind, id string) (pendingSubscription, *protocol.Error) {
	if event.CheckChannel(s.name) != nil {
		return pendingSubscription{}, replyError(ErrNotAvailable, "a pattern cannot follow weddings; subscribe to "+kind.prefix+"<id> for each wedding")
	}
	h.mu.Lock()
	f := h.states[id]
	if f == nil {
		f = &stateFeed{hub: h, id: id, subs: map[*subscription]*stateSubscription{}, watches: map[string]func(){}}
		h.states[id] = f
	}
	f.refs++
	h.mu.Unlock()
	h.metrics.subscriptions.Inc()
	state := &stateSubscription{kind: kind, feed: f, viewer: s.client.identity.viewer}
	s.deltas, s.state = false, state
	if req.Recover && req.Epoch == stateEpoch {
		state.offset = stateOffset(req.Offset)
	}
	return pendingSubscription{sub: s, result: &protocol.SubscribeResult{
		Recoverable: true, Positioned: true, Epoch: stateEpoch, Offset: uint64(state.offset), WasRecovering: req.Recover, Recovered: req.Recover,
	}}, nil
}

func (state *stateSubscription) meaning() meaning {
	return meaningFor(state.viewer, state.offset, state.feed.id)
}

func (state *stateSubscription) begin(s *subscription) {
	f := state.feed
	f.mu.Lock()
	defer f.mu.Unlock()
	f.subs[s] = state
	state.after = f.reads
	f.refreshLocked()
}

// leave removes a subscription. The feed closes with its last subscription.
func (state *stateSubscription) leave(s *subscription) {
	f := state.feed
	f.hub.mu.Lock()
	f.refs--
	last := f.refs == 0
	if last {
		delete(f.hub.states, f.id)
	}
	f.hub.mu.Unlock()

	var watches map[string]func()
	f.mu.Lock()
	delete(f.subs, s)
	if last {
		f.closed, watches, f.watches = true, f.watches, nil
	}
	f.mu.Unlock()
	for _, stop := range watches {
		stop()
	}
}

func (state *stateSubscription) setViewer(_ *subscription, v *viewer) {
	f := state.feed
	f.mu.Lock()
	defer f.mu.Unlock()
	state.viewer = v
	state.after = f.reads
	f.refreshLocked()
}

// refresh arranges for a read that starts after the call. Concurrent calls share that read.
func (f *stateFeed) refresh() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.refreshLocked()
}

func (f *stateFeed) refreshLocked() {
	if f.stale = true; !f.busy && !f.closed {
		f.busy = true
		f.hub.tasks.Go(f.work)
	}
}

// recheckStates refreshes the state feeds and the lists' rows that are due, or all of them.
func (h *hub) recheckStates(all bool) {
	if h.lists != nil {
		h.lists.Recheck(all)
	}
	h.mu.Lock()
	feeds := slices.Collect(maps.Values(h.states))
	h.mu.Unlock()
	for i, f := range feeds { // in random order
		f.mu.Lock()
		f.sweeps--
		if all || f.sweeps <= 0 || i < earlyRechecks {
			f.refreshLocked()
		}
		f.mu.Unlock()
	}
}

// work reads the wedding and sends its state, until no further read is needed. The next sweep repeats a failed read.
func (f *stateFeed) work() {
	for f.startRead() {
		f.watch(f.id)
		found, err := f.read()
		for _, w := range found {
			if f.watch(w.Key()) { // the ID is an alias, and the record may have changed before it was watched
				f.refresh()
			}
		}
		if err == nil && !slices.ContainsFunc(found, f.isAbsorbing) {
			err = f.fanOut(found)
		}
		if err != nil && f.hub.ctx.Err() == nil {
			f.hub.unreadable.Warn().Err(err).Str("wedding", f.id).Msg("cannot send a wedding to its subscribers; retrying")
		}
	}
}

// isAbsorbing reports whether the feed's ID leads to a wedding that has yet to absorb that alias's facts.
func (f *stateFeed) isAbsorbing(w *wedding.Wedding) bool {
	return !w.Named(f.id) && !w.Named(facts.CoupleName(f.id).String())
}

// startRead reports whether a read is needed. If not, work must return.
func (f *stateFeed) startRead() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.busy = f.stale && !f.closed; f.busy {
		f.stale, f.sweeps = false, 0
		f.reads++
	}
	return f.busy
}

func (f *stateFeed) read() ([]*wedding.Wedding, error) {
	if err := f.hub.stateReads.Acquire(f.hub.ctx, 1); err != nil {
		return nil, err
	}
	defer f.hub.stateReads.Release(1)
	ctx, cancel := context.WithTimeout(f.hub.ctx, f.hub.cfg.CommandTimeout)
	defer cancel()
	return f.hub.readWeddings(ctx, f.id, f.meanings()...)
}

// meanings returns what the feed's ID means to its subscribers.
func (f *stateFeed) meanings() (all []meaning) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, state := range f.subs {
		if m := state.meaning(); !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	return all
}

// watch starts watching a record, and reports whether the feed did not watch it before. Only work calls it.
func (f *stateFeed) watch(id string) bool {
	f.mu.Lock()
	needless := f.closed || f.watches[id] != nil
	f.mu.Unlock()
	if needless {
		return false
	}
	stop := f.hub.cfg.Weddings.Watch(id, f.refresh)
	f.mu.Lock()
	closed := f.closed
	if !closed {
		f.watches[id] = stop
	}
	f.mu.Unlock()
	if closed {
		stop()
	}
	return !closed
}

// fanOut sends each subscriber the state of the wedding that it means, unless it has that state.
func (f *stateFeed) fanOut(found []*wedding.Wedding) error {
	type audience struct {
		kind    *stateKind
		wedding *wedding.Wedding
		viewer  string
	}
	states := map[audience]*frames{} // nil if the audience sees no wedding
	f.mu.Lock()
	defer f.mu.Unlock()
	for s, state := range f.subs {
		if state.after == f.reads {
			continue // another read has been requested
		}
		key := audience{state.kind, state.meaning().choose(found, f.id), state.viewer.key()}
		if _, known := states[key]; !known {
			p, err := key.kind.publication(f.hub.cfg.Weddings, f.id, key.wedding, state.viewer)
			if err != nil {
				return err
			}
			if states[key] = nil; p != nil {
				states[key] = &frames{push: &protocol.Push{Channel: s.name, Pub: p}, epoch: stateEpoch}
			}
		}
		f.send(s, states[key])
	}
	f.sweeps = recheckSweeps - rand.N(recheckSweeps/2) // spreads the reads of feeds that opened together
	return nil
}

// send brings one subscriber up to date. The caller must hold f.mu.
func (f *stateFeed) send(s *subscription, current *frames) {
	lose := func(code uint32, reason string) {
		delete(f.subs, s)
		f.hub.tasks.Go(func() { s.client.lose(s, code, reason) })
	}
	state := f.subs[s]
	if current == nil {
		if state.offset != 0 {
			lose(UnsubscribeRevoked, "the wedding is no longer available")
		}
		return
	}
	switch offset := stateOffset(current.push.Pub.Offset); {
	case offset == state.offset:
	case state.sent && offset.version() < state.offset.version(): // the wedding was erased and created again
		lose(UnsubscribeInsufficient, "insufficient state")
	default:
		state.offset, state.sent = offset, true
		s.client.out.push(current.on(s.client.wire))
	}
}
