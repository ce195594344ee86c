// Package retention removes old events, makes room for new ones, and reports how full the log is. Start begins its only goroutine.
package retention

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/standalone"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Config has the arguments of New.
type Config struct {
	EventAge time.Duration
	Capacity int64       // the configured size of the event stream; 0 if it is automatic
	Active   func() bool // reports whether this node checks the event stream periodically
	Leads    func() bool // reports whether this node is the first to remove events

	Conns     *natsconn.Conns
	Jet       *jsclient.Client
	Space     *space.Manager
	Syncer    *durability.Syncer
	Disk      *datadir.Disk
	Offsets   *offsets.Store
	Scheduled *scheduled.Store
	Routed    *buckets.Bucket
	Follower  *standalone.Follower // nil in a shared log
	Statuses  func(context.Context) ([]layout.StreamStatus, error)
	Logger    zerolog.Logger
}

// Enforcer removes events for one node. It is safe for concurrent use.
type Enforcer struct {
	Config

	running sync.WaitGroup
	fills   fills

	turn      *semaphore.Weighted // guards the fields below
	work      workIndex
	copied    bool      // this node has made copies, and some may still exist
	blocked   error     // why the last attempt to make room removed nothing
	blockedAt time.Time // when that attempt began
	warnedAt  time.Time
}

// New returns an Enforcer. Until Start, it removes events only to make room for a write.
func New(cfg Config) *Enforcer { return &Enforcer{Config: cfg, turn: semaphore.NewWeighted(1)} }

// Wait waits until the goroutine of Start has ended.
func (en *Enforcer) Wait() { en.running.Wait() }

// JetStream cannot tell whether an event has been routed, so it must not remove events by age or by size.
// The journal removes events itself: when they are older than Config.EventAge, and earlier if the stream is nearly
// full (room.go).
//
// It always removes a prefix of the stream. A reader can then compare its position with Bounds to find out whether it
// has missed anything, and JetStream can drop whole files. The prefix ends before the oldest unrouted event. Events
// in the prefix that pending deliveries need are copied to the work stream first (copies.go).
//
// Any node may remove events at any time, because a decision that has become stale only removes too little.

const (
	// retentionEvery is how often a node checks the size and age of the event stream.
	retentionEvery = 5 * time.Second
	// retentionTimeout limits one check. An interrupted check keeps its progress.
	retentionTimeout = time.Minute
	// expiryEvery is how often expired events and unneeded copies are removed. Each removal rewrites the stream's index.
	expiryEvery = time.Minute
)

// thresholds say when a node starts to remove events.
type thresholds struct {
	fill    float64       // the fill ratio of the event stream
	overdue time.Duration // the time since the oldest event expired
}

// The leader of the event stream acts first. The other core nodes step in if it does not.
const (
	leaderFill, followerFill       = 0.9, 0.95
	leaderOverdue, followerOverdue = 0, 5 * time.Minute
)

// exclusive calls do while no other goroutine of this node removes events or copies.
func (en *Enforcer) exclusive(ctx context.Context, do func() error) error {
	if err := en.turn.Acquire(ctx, 1); err != nil {
		return err
	}
	defer en.turn.Release(1)
	return do()
}

// Start checks the event stream in the background, until ctx is done.
func (en *Enforcer) Start(ctx context.Context, jobs *job.Supervisor) {
	en.running.Go(func() { jobs.Loop(ctx, "retention", en.run) })
}

// run checks the event stream until ctx is done.
func (en *Enforcer) run(ctx context.Context) {
	var expiredAt time.Time
	for open, failed := true, false; open; open = backoff.Sleep(ctx, retentionEvery) {
		var err error
		if en.Active() {
			ctx, cancel := context.WithTimeout(ctx, retentionTimeout)
			err = en.CheckEvents(ctx)
			if now := time.Now(); now.Sub(expiredAt) >= expiryEvery {
				expiredAt, err = now, cmp.Or(en.Expire(ctx, now), err)
				if en.Leads() {
					err = cmp.Or(err, en.Offsets.RemoveUnusedBundles(ctx))
				}
			}
			cancel()
		}
		// An unavailable log is reported elsewhere.
		reportable := err != nil && en.Conns.Alive() == nil && !errors.Is(en.Jet.Fail("", err), stream.ErrUnavailable)
		if reportable && !failed {
			en.Logger.Warn().Err(err).Msg("failed to remove old events; retrying")
		}
		failed = reportable
	}
}

func (en *Enforcer) thresholds() thresholds {
	if en.Leads() {
		return thresholds{leaderFill, leaderOverdue}
	}
	return thresholds{followerFill, followerOverdue}
}

// CheckEvents corrects the event stream's definition, and makes room if the stream is nearly full.
func (en *Enforcer) CheckEvents(ctx context.Context) error {
	info, err := en.Jet.Info(ctx, layout.Events)
	if err != nil {
		return err
	}
	err = en.upgradeEventStream(ctx, info.Config)
	if fill := en.thresholds().fill; en.exceeds(info, 0, fill) {
		err = errors.Join(err, en.makeRoom(ctx, 0, fill, time.Now()))
	}
	return err
}

// Expire removes the routed events that are older than EventAge, and the copies that are no longer needed.
func (en *Enforcer) Expire(ctx context.Context, now time.Time) error {
	return en.exclusive(ctx, func() error {
		info, err := en.Jet.Info(ctx, layout.Events)
		if err != nil {
			return err
		}
		state, cutoff := info.State, now.Add(-en.EventAge)
		if en.Leads() || en.copied { // first, because new copies may need the room
			if err := en.removeUnneededCopies(ctx, state.FirstSeq); err != nil {
				return err
			}
		}
		if state.Msgs == 0 || !state.FirstTime.Before(cutoff.Add(-en.thresholds().overdue)) {
			return nil
		}
		end := state.LastSeq + 1
		if !state.LastTime.Before(cutoff) {
			if end, err = en.Jet.Since(ctx, layout.Events, "ev.>", cutoff); err != nil {
				return err
			}
		}
		_, err = en.removeEvents(ctx, state.FirstSeq, end)
		return err
	})
}

// removeEvents removes as many of the events from first to end-1 as it safely can, and returns their number. first
// is the start of the stream. If it cannot remove any, the error says why. The caller must have the turn.
func (en *Enforcer) removeEvents(ctx context.Context, first, end uint64) (removed uint64, err error) {
	if end <= first {
		return 0, nil
	}
	// Read the offsets before the work stream. The deliveries of a routed event are then either finished or stored.
	unrouted, err := en.Offsets.OldestUnrouted(ctx, first, end)
	if err != nil {
		return 0, err
	}
	if unrouted != nil {
		if end = unrouted.Seq; end <= first {
			return 0, unrouted
		}
	}
	if end, err = en.copyNeededEvents(ctx, first, end); end <= first {
		return 0, err
	}
	if err := en.preserveIDs(ctx, end); err != nil {
		return 0, err
	}
	return en.Space.PurgeRange(ctx, layout.Events, first, end)
}

// preserveIDs saves a single node's deduplication index before the events below end are removed. After a restart, the
// index could not be rebuilt from those events.
func (en *Enforcer) preserveIDs(ctx context.Context, end uint64) error {
	if !en.Jet.Alone {
		return nil
	}
	recent, err := en.Jet.Since(ctx, layout.Events, "ev.>", time.Now().Add(-layout.DedupWindow))
	if err != nil || recent == 0 || recent >= end {
		return err
	}
	return en.Follower.SaveIndex(ctx, end-1)
}

// Retention describes how long the log actually keeps events.
type Retention struct {
	Seconds           int64 `json:"seconds" doc:"Age of the oldest stored event, or 0 if there is none."`
	ConfiguredSeconds int64 `json:"configuredSeconds" doc:"This node's log.eventAge."`
	Shortened         bool  `json:"shortened" doc:"Whether events younger than log.eventAge were removed to make room."`
}

// removedKey is the key, in the routed bucket, of the time before which events were removed to make room.
const removedKey = "removed"

// noteRemoval records that events were removed to make room, so that every node can report it.
func (en *Enforcer) noteRemoval(ctx context.Context, state jetstream.StreamState) error {
	_, err := en.Routed.Put(ctx, removedKey, []byte(state.FirstTime.UTC().Format(time.RFC3339Nano)))
	return err
}

// Actual returns the retention at the given time.
func (en *Enforcer) Actual(ctx context.Context, now time.Time) (Retention, error) {
	const doing = "reading the retention of events"
	r := Retention{ConfiguredSeconds: int64(en.EventAge / time.Second)}
	info, err := en.Jet.Info(ctx, layout.Events)
	if err != nil || info.State.Msgs == 0 {
		return r, en.Jet.Fail(doing, err)
	}
	r.Seconds = int64(max(now.Sub(info.State.FirstTime), 0) / time.Second)
	v, err := en.Routed.Get(ctx, removedKey)
	if errors.Is(err, stream.ErrNotFound) {
		return r, nil
	}
	if err != nil {
		return r, err
	}
	before, err := time.Parse(time.RFC3339Nano, string(v.Data))
	r.Shortened = now.Sub(before) < en.EventAge
	return r, en.Jet.Fail(doing, err)
}
