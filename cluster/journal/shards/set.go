// Package shards hands out the events and the queue entries of the shards that this node has taken over. In a shared log, two
// goroutines read for all of them.
package shards

import (
	"context"
	"fmt"
	"strconv"
	"sync"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/standalone"
	"github.com/wedsync/wedsync/cluster/journal/internal/unread"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/lease"
)

// Config has the arguments of New.
type Config struct {
	Life    context.Context // ends when the log is closed
	Conns   *natsconn.Conns
	Jet     *jsclient.Client
	Offsets *offsets.Store
	Queue   *workqueue.Store
	Syncer  *durability.Syncer
	Cursors *unread.Cursors
	Cache   *standalone.Cache // of a single node's new events; nil in a shared log
	Logger  zerolog.Logger
}

// Set has the shards of one node. It is safe for concurrent use.
type Set struct {
	Config

	places             []place     // by shard
	newEvents, newWork *sharedFeed // unused on a single node
}

// New returns a Set for a log with the given number of shards. It has taken over none of them.
func New(count int, cfg Config) *Set {
	set := &Set{Config: cfg, places: make([]place, count)}
	set.newEvents = &sharedFeed{set: set, stream: layout.Events, filter: evsubject.ShardFilter}
	set.newWork = &sharedFeed{set: set, stream: layout.Work, filter: layout.WorkOf, headersOnly: true}
	return set
}

// place holds the Shard that this node last opened for a shard number.
type place struct {
	mu    sync.Mutex // held during a takeover
	shard *Shard
}

// TakeOver takes over shard n under its lease.
func (set *Set) TakeOver(ctx context.Context, n int, l *lease.Lease) (*Shard, error) {
	if n < 0 || n >= len(set.places) || l.Name != ShardLease(n) {
		return nil, fmt.Errorf("shard %d with lease %s: the shard number must be below %d and match the lease", n, l.Name, len(set.places))
	}
	place := &set.places[n]
	place.mu.Lock()
	defer place.mu.Unlock()
	if err := set.Conns.Alive(); err != nil {
		return nil, err
	}
	if place.shard != nil {
		place.shard.Close()
	}
	if !l.Valid() {
		return nil, fmt.Errorf("taking over shard %d: %w", n, lease.ErrLost)
	}
	ctx, cancel := context.WithTimeout(ctx, offsets.TakeOverTry)
	defer cancel()
	s, err := set.takeOver(ctx, n, l)
	if err != nil {
		return nil, set.Jet.Fail("taking over shard "+strconv.Itoa(n), err)
	}
	place.shard = s
	return s, nil
}

func (set *Set) takeOver(ctx context.Context, n int, l *lease.Lease) (_ *Shard, err error) {
	s := &Shard{number: n, set: set, lease: l}
	s.life, s.end = context.WithCancelCause(set.Life)
	defer func() {
		if err != nil {
			s.end(err)
		}
	}()
	if _, s.nextQueued, err = set.Jet.ReadBounds(ctx, layout.Work); err != nil {
		return nil, err
	}
	s.nextQueued++
	if s.Shard, err = set.Queue.Scheduled.Open(s.life, n); err != nil {
		return nil, err
	}
	if s.routed, err = set.Offsets.Open(ctx, s.life, s.end, n, l.Epoch); err != nil {
		return nil, err
	}
	s.events = &reader{s: s, stream: layout.Events, filter: evsubject.ShardFilter(n), from: s.routed.From}
	s.queued = &reader{s: s, stream: layout.Work, filter: layout.WorkOf(n), from: func() uint64 { return s.nextQueued }, headersOnly: true}
	if set.Jet.Alone {
		s.events.buffer = set.Cache.Open(n)
	} else {
		s.events.buffer, s.queued.buffer = set.newEvents.open(n, s.routed.Tip+1), set.newWork.open(n, s.nextQueued)
	}
	scheduledFilter, scheduledRead := scheduled.Cursor(s.Shard)
	context.AfterFunc(s.life, set.Cursors.Open(layout.Events, s.events.filter, s.eventsPassed.Load))
	context.AfterFunc(s.life, set.Cursors.Open(layout.Work, s.queued.filter, s.queuedPassed.Load))
	context.AfterFunc(s.life, set.Cursors.Open(layout.Work, scheduledFilter, scheduledRead))
	return s, nil
}

// Close closes all shards, and waits for their goroutines.
func (set *Set) Close() {
	var closing sync.WaitGroup
	for i := range set.places {
		closing.Go(set.places[i].close) // saves the pending acknowledgements
	}
	closing.Wait()
	set.newEvents.running.Wait()
	set.newWork.running.Wait()
}

// Owns reports whether this node has taken over a shard and not closed it.
func (set *Set) Owns(n int) bool {
	p := &set.places[n]
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.shard != nil && p.shard.life.Err() == nil
}

// OwnsAny reports whether Owns is true for any shard.
func (set *Set) OwnsAny() bool {
	for n := range set.places {
		if set.Owns(n) {
			return true
		}
	}
	return false
}

// LastSeen returns a sequence that the event stream has recently reached, if this node has a shard.
func (set *Set) LastSeen() uint64 {
	if set.Jet.Alone {
		return set.Cache.Last()
	}
	return max(set.newEvents.position(), 1) - 1
}

// ShardLease returns the name of a shard's lease.
func ShardLease(shard int) string { return strconv.Itoa(shard) }
