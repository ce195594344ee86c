package buckets

import (
	"cmp"
	"context"
	"hash/maphash"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// listEvery is roughly how often a watch lists all keys again, to catch any change that it missed.
const listEvery = 10 * time.Minute

// Watch calls change with the current value of every key, calls ready once, and then calls change for every
// update. All calls are made in order, on the calling goroutine. Watch returns the context's error or ErrClosed.
// Before ready has been called, it can also fail with ErrUnavailable if the log stays unavailable for
// Config.Patience.
//
// Watch misses no keys, because it reads from the stream's leader and never from a lagging replica. After a
// leader change or a reconnect, it resumes after the last reported revision. A key is deleted only if change
// reports its deletion.
func (b *Bucket) Watch(ctx context.Context, change func(stream.Change), ready func()) error {
	return b.WatchKeys(ctx, ">", change, ready)
}

// WatchKeys is like Watch, for the keys that match filter. In the filter, "*" matches one dot-separated segment
// and a final ">" matches all remaining segments.
func (b *Bucket) WatchKeys(ctx context.Context, filter string, change func(stream.Change), ready func()) error {
	f := &follower{set: b.set, bucket: b.kv.Bucket(), filter: filter, change: change, ready: ready, seed: maphash.MakeSeed(), reported: map[uint64]uint64{}}
	if f.bucket != layout.BucketShards { // leases are renewed all the time
		defer b.set.Cursors.Open(layout.StreamOf(f.bucket), layout.SubjectOf(f.bucket, filter), f.passed.Load)()
	}
	for {
		err := f.follow(ctx)
		if end := cmp.Or(ctx.Err(), b.set.Conns.Alive()); end != nil {
			return end
		}
		if err == nil {
			continue
		}
		if !f.complete {
			return b.fail("watching", filter, err)
		}
		if !b.set.CutOff(b.set.Node) { // which has been logged
			b.set.Logger.Warn().Err(err).Str("bucket", f.bucket).Msg("failed to watch a bucket for changes; using the last known values and retrying")
		}
		backoff.Sleep(ctx, jsclient.RetryEvery)
	}
}

// follower is the state of one Watch call.
type follower struct {
	set            *Set
	bucket, filter string
	change         func(stream.Change)
	ready          func()

	complete bool              // ready was called
	last     uint64            // all revisions up to this one have been reported
	passed   atomic.Uint64     // a copy of last for Journal.CaughtUp, made when change has returned
	listed   time.Time         // when all keys were last listed
	missed   uint64            // an unreported revision at or below this one was missed earlier
	seed     maphash.Seed      // for hashing keys
	reported map[uint64]uint64 // last reported revision, by key hash
}

// follow reports the changes from one consumer. It returns nil when the consumer must be replaced.
func (f *follower) follow(ctx context.Context) error {
	ctx, end := context.WithCancel(ctx)
	defer end()
	c, err := f.begin(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	for caughtUp := false; ; {
		caughtUp = caughtUp || c.Delivered >= c.Pending
		if caughtUp && !f.complete {
			f.complete = true
			f.ready()
		}
		if caughtUp && time.Since(f.listed) >= cmp.Or(f.set.ListEvery, listEvery) { // heartbeats are frequent enough for this check
			f.last, f.missed = 0, f.last
			return nil
		}
		m, err := c.Next(ctx)
		if m == nil {
			return err
		}
		caughtUp = f.take(c.Consumer, m) || caughtUp
		f.passed.Store(f.last)
	}
}

// begin creates a consumer for the changes after f.last or, if f.last is 0, for the latest value of each key.
func (f *follower) begin(ctx context.Context) (*jsclient.Feed, error) {
	policy := jsclient.From(f.last + 1)
	if f.last == 0 {
		policy, f.listed = map[string]any{"deliver_policy": "last_per_subject"}, time.Now()
	}
	return f.set.Jet.Feed(ctx, layout.StreamOf(f.bucket), layout.SubjectOf(f.bucket, f.filter), policy)
}

// take reports the change in m, unless it has already been reported. It returns true if m shows that the consumer has
// sent everything.
func (f *follower) take(c *jsclient.Consumer, m *nats.Msg) bool {
	if !c.Take(m) {
		// A heartbeat means that the consumer has sent everything. That can be fewer messages than it counted at
		// the start, if a key was replaced or has expired since.
		c.Over = c.Over || m.Header.Get("Nats-Consumer-Stalled") != "" // our flow control response was lost
		return !c.Over
	}
	revision, key := c.Passed, strings.TrimPrefix(m.Subject, layout.SubjectOf(f.bucket, ""))
	f.last = max(f.last, revision)
	hash := maphash.String(f.seed, key)
	if f.reported[hash] >= revision {
		return false
	}
	f.reported[hash] = revision
	if revision <= f.missed {
		f.set.Logger.Error().Str("bucket", f.bucket).Str("key", key).Uint64("revision", revision).Msg("found a change that the watch had missed; applying it now")
	}
	f.change(stream.Change{
		Key: key, Data: m.Data, Revision: revision,
		Deleted: isDeletion(m.Header),
	})
	return false
}

// List returns the entries whose keys match filter, which has the syntax of [Bucket.WatchKeys]. On error, the
// result may be incomplete.
func (b *Bucket) List(ctx context.Context, filter string) ([]stream.Value, error) {
	return Listed(ctx, func(ctx context.Context, change func(stream.Change), ready func()) error {
		return b.WatchKeys(ctx, filter, change, ready)
	})
}

// Listed runs a watch, such as [Bucket.Watch], until it is ready, and returns the initial values. On error, the
// result may be incomplete.
func Listed(ctx context.Context, watch func(ctx context.Context, change func(stream.Change), ready func()) error) (all []stream.Value, err error) {
	ctx, done := context.WithCancel(ctx)
	defer done()
	complete := false
	err = watch(ctx, func(c stream.Change) {
		if !complete && !c.Deleted {
			all = append(all, c.Value)
		}
	}, func() {
		complete = true
		done()
	})
	if complete {
		return all, nil
	}
	return all, err
}

// Follow starts a watch in a goroutine that running tracks, and returns once the watch is ready. The watch runs
// until life is done. ctx limits only the wait for it to become ready.
func Follow(ctx, life context.Context, running *sync.WaitGroup, watch func(ctx context.Context, ready func()) error) error {
	loaded := make(chan error, 2)
	running.Go(func() { loaded <- watch(life, func() { loaded <- nil }) })
	select {
	case err := <-loaded:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
