package lease

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/internal/retrybudget"
	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Leases manages the leases of this node and tracks those of other nodes.
type Leases struct {
	store  Store
	log    zerolog.Logger
	node   string
	ttl    time.Duration
	alone  bool
	now    func() time.Duration // keeps running while the machine is suspended, because other nodes may claim the leases meanwhile
	closed <-chan struct{}

	until   atomic.Int64  // expiry of this node's leases, as now counts
	grace   atomic.Int64  // see graceLeft
	changed signal.Signal // a lease may have become free, valid, invalid or lost
	wake    chan struct{} // wakes renewLoop
	stop    context.CancelFunc
	tasks   sync.WaitGroup
	ending  sync.Mutex // held while ending another node's session

	mu       sync.Mutex
	view     view
	session  uint64            // this node's session number, or 0
	revision uint64            // revision of the session key
	owned    map[string]*Lease // by name
	claiming map[string]int    // number of running Claim calls, by lease name
}

// Lease is the exclusive right to work on something while the lease is valid. It is safe for concurrent use.
type Lease struct {
	Name  string
	Epoch uint64 // fencing token that increases with every claim

	of       *Leases
	revision uint64
	lost     atomic.Bool
}

// New returns the lease manager for this node and starts watching the store.
func New(cfg Config) *Leases {
	l := &Leases{
		store: cfg.Store, log: cfg.Logger, node: cfg.Node, ttl: cfg.TTL, alone: cfg.Alone, now: cfg.Clock, closed: cfg.Closed,
		wake: make(chan struct{}, 1), owned: map[string]*Lease{}, claiming: map[string]int{},
		view: view{claims: map[string]claim{}, sessions: map[string]session{}},
	}
	if l.now == nil {
		l.now = Uptime()
	}
	ctx, stop := context.WithCancel(retrybudget.Exempt(context.Background()))
	l.stop = stop
	if l.alive() == nil { // after the log has closed, Close would not be called to stop these goroutines
		l.tasks.Go(func() { l.watch(ctx) })
		l.tasks.Go(func() { l.renewLoop(ctx) })
	}
	return l
}

// alive returns ErrClosed once the log is closed.
func (l *Leases) alive() error {
	select {
	case <-l.closed:
		return stream.ErrClosed
	default:
		return nil
	}
}

// Close invalidates all leases and waits for the background goroutines to exit.
func (l *Leases) Close() {
	l.stop()
	l.tasks.Wait()
	l.until.Store(0)
	l.changed.Notify()
}

// left returns the time until the leases expire. It is zero or negative if they have expired.
func (l *Leases) left() time.Duration { return time.Duration(l.until.Load()) - l.now() }

// graceLeft returns how much longer other nodes get to renew after a failure of this node's own renewal. The log was
// probably unavailable to them too.
func (l *Leases) graceLeft() time.Duration { return time.Duration(l.grace.Load()) - l.now() }

// Valid reports whether this node has renewed its leases in time. A node renews only while it owns or claims a lease.
func (l *Leases) Valid() bool { return l.left() > 0 }

// Claim waits until the named lease is available and takes it. Given a valid name, it fails only with the
// context's error or stream.ErrClosed. If this node already owns the lease, the earlier Lease is lost.
func (l *Leases) Claim(ctx context.Context, name string) (*Lease, error) {
	return l.claim(ctx, name, false)
}

// claim does the work of Claim. A patient claim has no reason to suspect the owner, and so respects Leases.graceLeft.
func (l *Leases) claim(ctx context.Context, name string, patient bool) (*Lease, error) {
	if err := event.CheckID(name); err != nil {
		return nil, fmt.Errorf("claiming the lease %q: %w", name, err)
	}
	l.claims(name, 1)
	defer l.claims(name, -1)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		if err := cmp.Or(ctx.Err(), l.alive()); err != nil {
			return nil, fmt.Errorf("claiming the lease %s: %w", name, err)
		}
		changed := l.changed.Wait()
		lease, again := l.try(ctx, name, patient)
		if lease != nil {
			return lease, nil
		}
		timer.Reset(again)
		select {
		case <-changed:
		case <-timer.C:
		case <-ctx.Done():
		case <-l.closed:
		}
	}
}

// claims adds n to the number of running Claim calls for a lease.
func (l *Leases) claims(name string, n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.claiming[name] += n; l.claiming[name] == 0 {
		delete(l.claiming, name)
	}
	l.wakeRenewLoop()
}

// try makes one attempt to claim a lease. On failure it returns the longest time to wait before retrying.
func (l *Leases) try(ctx context.Context, name string, patient bool) (lease *Lease, again time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, l.ttl/2) // a response may be lost when the log changes leader
	defer cancel()
	l.mu.Lock()
	old, session := l.view.claims[name], l.session
	ready := l.view.ready && l.left() > 0 // our own session must be valid
	free, ends := l.alone || l.view.free(old, l.node), l.view.ends(old, l.ttl)
	l.mu.Unlock()
	if !ready {
		return nil, l.ttl
	}
	if !free {
		if wait := ends - l.now(); wait > 0 {
			return nil, wait
		}
		if wait := l.graceLeft(); patient && wait > 0 {
			return nil, wait
		}
		return nil, l.end(ctx, name, old)
	}
	next := claim{V: event.Version, Holder: l.node, Session: session, Epoch: old.Epoch + 1}
	revision, err := l.write(ctx, name, next, old.revision)
	if err != nil {
		return nil, l.failed(ctx, name, err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.session != session || l.view.claims[name].revision != revision {
		return nil, 0 // lost again already
	}
	lease = &Lease{Name: name, Epoch: next.Epoch, of: l, revision: revision}
	l.owned[name] = lease
	return lease, 0
}

// end ends the expired session of a claim's owner and returns the delay before the next attempt.
func (l *Leases) end(ctx context.Context, name string, c claim) (again time.Duration) {
	l.ending.Lock() // concurrent callers wait here and then find the session ended
	defer l.ending.Unlock()
	l.mu.Lock()
	over, ends := l.view.free(c, l.node), l.view.ends(c, l.ttl)
	s := l.view.sessions[c.Holder]
	l.mu.Unlock()
	if over || ends > l.now() {
		return 0
	}
	key := SessionPrefix + c.Holder
	next := session{V: event.Version, Number: max(s.Number, c.Session) + 1, TTL: event.Duration(l.ttl)}
	if _, err := l.write(ctx, key, next, s.revision); err != nil {
		again = l.failed(ctx, key, err)
		l.mu.Lock()
		over = l.view.free(c, l.node)
		l.mu.Unlock()
		if !over { // the owner renewed unseen, so the watch is stale and may also have missed a release
			l.refresh(ctx, name)
		}
		return again
	}
	l.log.Info().Str("holder", c.Holder).Dur("unchanged", l.now()-s.seen).Msg("a node stopped renewing its leases; they can now be claimed")
	return 0
}

// write stores value if the key is at the given revision. Revision 0 means that the key must not exist.
func (l *Leases) write(ctx context.Context, key string, value any, revision uint64) (uint64, error) {
	data, err := event.Encode(value)
	if err != nil {
		return 0, err
	}
	if revision, err = l.store.Update(ctx, key, data, revision); err == nil {
		l.observe(stream.Change{Key: key, Data: data, Revision: revision})
	}
	return revision, err
}

// failed handles a failed write and returns the delay before retrying. After a conflict it rereads the key.
func (l *Leases) failed(ctx context.Context, key string, err error) (again time.Duration) {
	switch {
	case errors.Is(err, stream.ErrConflict):
		l.refresh(ctx, key)
	case ctx.Err() == nil && l.alive() == nil:
		l.log.Warn().Err(err).Str("key", key).Msg("failed to write a lease; retrying")
	}
	return l.retryDelay()
}

// retryDelay returns the delay before a failed request is repeated. A long TTL does not make an outage last longer.
func (l *Leases) retryDelay() time.Duration { return min(l.ttl/16, time.Second) }

// refresh rereads a key. It uses a short timeout and ignores errors, because the log may have no leader,
// and the watch will deliver the value eventually.
func (l *Leases) refresh(ctx context.Context, key string) {
	_ = stream.Bounded(retrybudget.Exempt(ctx), l.ttl/8, func(ctx context.Context) error {
		v, err := l.store.Get(ctx, key)
		if err == nil {
			l.observe(stream.Change{Value: v})
		}
		return err
	})
}

// observe updates the view with a key's value.
func (l *Leases) observe(c stream.Change) {
	l.mu.Lock()
	defer l.mu.Unlock()
	news, err := l.view.see(c, l.now())
	if err != nil {
		l.log.Error().Err(err).Str("key", c.Key).Msg("cannot decode a lease; treating it as unowned")
	}
	if c.Key == SessionPrefix+l.node {
		l.checkOwnSession()
	}
	if !news {
		return
	}
	if lease := l.owned[c.Key]; lease != nil && l.view.claims[c.Key].revision > lease.revision {
		lease.lose()
	}
	l.changed.Notify()
}

// watch keeps the view up to date until ctx is done.
func (l *Leases) watch(ctx context.Context) {
	ready := func() {
		l.mu.Lock()
		l.view.ready = true
		l.mu.Unlock()
		l.wakeRenewLoop()
	}
	for ctx.Err() == nil && l.alive() == nil {
		if err := l.store.Watch(ctx, l.observe, ready); ctx.Err() == nil && l.alive() == nil {
			l.log.Warn().Err(err).Msg("failed to load the leases; retrying")
			backoff.Sleep(ctx, 4*l.retryDelay())
		}
	}
}

// lose marks the lease as lost. The caller must hold mu.
func (le *Lease) lose() {
	le.lost.Store(true)
	if le.of.owned[le.Name] == le {
		delete(le.of.owned, le.Name)
	}
}

// Lost reports whether the lease is permanently lost. Another node may own it.
func (le *Lease) Lost() bool { return le.lost.Load() }

// Valid reports whether the owner may act on the lease now.
func (le *Lease) Valid() bool {
	if le.lost.Load() {
		return false
	}
	valid := le.of.left() > 0
	if !valid {
		le.of.wakeRenewLoop() // its timer does not advance while the machine is suspended
	}
	return valid
}

// Changed returns a channel that is closed when the result of Valid or Lost may have changed.
func (le *Lease) Changed() <-chan struct{} { return le.of.changed.Wait() }

// Wait blocks until the lease is valid. It fails with ErrLost, stream.ErrClosed or the context's error.
func (le *Lease) Wait(ctx context.Context) error {
	for {
		changed := le.Changed()
		switch {
		case le.Valid():
			return nil
		case le.Lost():
			return fmt.Errorf("lease %s: %w", le.Name, ErrLost)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-le.of.closed:
			return stream.ErrClosed
		}
	}
}

// Context returns a context that is cancelled when ctx is done or the lease becomes invalid, even temporarily.
// The caller must call end.
func (le *Lease) Context(ctx context.Context) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for ctx.Err() == nil {
			changed := le.Changed()
			if !le.Valid() {
				cancel()
			}
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}()
	return ctx, func() { cancel(); <-ended }
}

// Release gives up the lease so that another node can claim it immediately. If the log is unavailable, the
// release is retried in the background until it succeeds or this node stops.
func (le *Lease) Release(ctx context.Context) error {
	l := le.of
	l.mu.Lock()
	if le.Lost() {
		l.mu.Unlock()
		return nil
	}
	le.lose()
	l.mu.Unlock()
	l.changed.Notify()
	return l.release(ctx, le.Name, claim{Epoch: le.Epoch, revision: le.revision})
}

func (l *Leases) release(ctx context.Context, name string, c claim) error {
	ctx, cancel := context.WithTimeout(ctx, l.ttl)
	defer cancel()
	_, err := l.write(ctx, name, claim{V: event.Version, Epoch: c.Epoch}, c.revision)
	if errors.Is(err, stream.ErrConflict) {
		return nil // another node already owns it
	}
	return err
}
