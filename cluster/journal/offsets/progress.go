package offsets

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/debounce"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// A shard's routing progress is saved at most once per interval. After a crash, the events since the last save are
	// routed again. A save costs more in a replicated log.
	saveEveryAlone  = 50 * time.Millisecond
	saveEveryShared = 100 * time.Millisecond
	// SaveTimeout limits one attempt to save it.
	SaveTimeout = 2 * time.Second
)

// Progress tracks and saves how far a shard's events are routed. A durable consumer would cost several Raft
// entries for each event. This costs one for many events.
type Progress struct {
	store *Store
	shard int
	epoch uint64            // of the shard's lease
	life  context.Context   // of the shard
	end   func(cause error) // ends life

	Tip      uint64              // the last event at the takeover; no other node has processed later ones
	revision uint64              // of the shard's key
	ref      bundleRef           // in the shard's key
	saver    *debounce.Debouncer // writes the shard's key

	mu      sync.Mutex
	tracker *progress.Tracker
	dirty   bool
	bundled bool // the offsetSaver saves the next offset
}

func (st *Store) saveEvery() time.Duration {
	if st.Jet.Alone {
		return saveEveryAlone
	}
	return saveEveryShared
}

// Open reads a shard's progress and saves it under the new lease, which fences off the previous leaseholder.
// life ends with the shard. The progress calls end if another node takes the shard over.
func (st *Store) Open(ctx, life context.Context, end func(error), shard int, epoch uint64) (_ *Progress, err error) {
	r := &Progress{store: st, shard: shard, epoch: epoch, life: life, end: end}
	if _, r.Tip, err = st.Jet.ReadBounds(ctx, layout.Events); err != nil {
		return nil, err
	}
	for saved := false; !saved; {
		m, revision, err := st.readOffsetFrom(ctx, shard, st.sealBundle)
		if err == nil && revision == 0 {
			m.Next, err = st.routedBefore(ctx, shard)
		}
		if err == nil && !m.Offers && m.Next > 1 { // the last owner was of a release without weddings
			err = st.AddToBacklog(ctx, progress.Span{From: 1, To: m.Next - 1, Cause: progress.Earlier})
		}
		if err != nil {
			return nil, err
		}
		r.tracker = progress.Resume(m)
		first := r.takeForKey()
		r.ref = first.bundleRef
		r.revision, err = st.Bucket.Update(ctx, strconv.Itoa(shard), first.encode(), revision)
		if saved = err == nil; !saved && !errors.Is(err, stream.ErrConflict) { // a conflict is a late save by the previous leaseholder
			return nil, err
		}
	}
	r.saver = debounce.New(&st.offsetRounds, st.saveEvery(), r.save)
	st.bundler.assign(r, r.ref)
	return r, nil
}

// From returns the sequence at which reading continues.
func (r *Progress) From() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tracker.From()
}

// Give returns false if an event must not be handed out, and otherwise its settled deliveries.
func (r *Progress) Give(seq uint64) (settled []string, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if settled, ok = r.tracker.Give(seq); !ok { // the offset may have passed an event that was routed ahead
		r.scheduleSave()
	}
	return settled, ok
}

// GiveAhead returns the result of Give for an event that is routed before its turn.
func (r *Progress) GiveAhead(seq uint64) (settled []string, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tracker.GiveAhead(seq)
}

// Routed reports whether an event has been acknowledged, by any leaseholder.
func (r *Progress) Routed(seq uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tracker.Routed(seq)
}

// Close saves the final offset, for up to limit.
func (r *Progress) Close(limit time.Duration) { r.saver.Close(limit) }

// RoomAhead returns the number of further events that may be routed before their turn.
func (r *Progress) RoomAhead() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tracker.RoomAhead()
}

// Settle marks one of an event's deliveries as finished.
func (r *Progress) Settle(seq uint64, delivery string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.tracker.Settle(seq, delivery)
	r.scheduleSave()
}

// Done marks an event as routed.
func (r *Progress) Done(seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tracker.Done(seq) {
		r.scheduleSave()
	}
}

// scheduleSave notes that the offset has changed. The caller must hold mu.
func (r *Progress) scheduleSave() {
	r.dirty = true
	if r.bundled {
		r.store.bundler.saver.Trigger()
	} else {
		r.saver.Trigger()
	}
}

// joinBundle lets the offsetSaver save the next offsets.
func (r *Progress) joinBundle() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.bundled = true
	if r.dirty {
		r.scheduleSave()
	}
}

// leaveBundle schedules a write of the shard's key.
func (r *Progress) leaveBundle() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.bundled = false
	r.scheduleSave()
}

// offset returns the current offset. The caller must hold mu.
func (r *Progress) offset() shardOffset {
	m := shardOffset{Mark: r.tracker.Mark()}
	m.V, m.Epoch, m.Offers = layout.Format, r.epoch, true
	return m
}

// takeForBundle returns the encoded offset that the offsetSaver must save, or nil if there is none.
func (r *Progress) takeForBundle() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.bundled || !r.dirty {
		return nil
	}
	data := r.offset().encode()
	if !r.store.bundler.fits(data) {
		r.bundled = false
		r.scheduleSave()
		return nil
	}
	r.dirty = false
	return data
}

// takeForKey returns the next value of the shard's key, which the caller must save.
func (r *Progress) takeForKey() shardOffset {
	r.mu.Lock()
	r.dirty, r.bundled = false, false
	m := r.offset()
	r.mu.Unlock()
	if saver := r.store.bundler; r.life.Err() == nil && saver.fits(m.encode()) {
		m.bundleRef = saver.reserve()
	}
	return m
}

// mustWriteKey reports whether the shard's key is outdated. A closed shard's key must not refer to a bundle.
func (r *Progress) mustWriteKey() bool {
	if r.life.Err() != nil && r.ref.Bundle != "" {
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.dirty && !r.bundled
}

// save writes the shard's key if necessary, and retries until the outcome is known. It ends the shard if another node
// has taken it over.
func (r *Progress) save(ctx context.Context) {
	if errors.Is(context.Cause(r.life), logerr.ErrTaken) || !r.mustWriteKey() {
		return
	}
	m := r.takeForKey()
	for tries := 0; ctx.Err() == nil; tries++ {
		switch err := r.store.swapRouted(ctx, strconv.Itoa(r.shard), m.encode(), &r.revision); {
		case err == nil:
			r.ref = m.bundleRef
			r.store.bundler.assign(r, r.ref)
			return
		case errors.Is(err, lease.ErrLost):
			r.store.Logger.Warn().Int("shard", r.shard).Msg("another node has taken over the shard and saved its routing progress")
			r.end(logerr.ErrTaken)
			return
		case errors.Is(err, stream.ErrTooLarge), errors.Is(err, stream.ErrFull): // a later offset has fewer open events
			r.store.Logger.Warn().Err(err).Int("shard", r.shard).Msg("the log has no room for the shard's routing progress; retrying")
			backoff.Sleep(ctx, jsclient.RetryEvery)
			m = r.takeForKey()
		case tries == 1:
			r.store.Logger.Warn().Err(err).Int("shard", r.shard).Msg("failed to save the shard's routing progress; retrying")
		}
		backoff.Sleep(ctx, jsclient.RetryEvery)
	}
}
