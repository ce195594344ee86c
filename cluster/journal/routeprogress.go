package journal

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// A shard's routing progress is saved at most once per interval. After a crash, the events since the last save are
	// routed again. A save costs more in a replicated log. All shards of a node save at the same moments.
	saveEveryAlone  = 50 * time.Millisecond
	saveEveryShared = 100 * time.Millisecond
	// saveTimeout limits one attempt to save it.
	saveTimeout = 2 * time.Second
)

func decodeMark(data []byte) (progress.Mark, error) {
	m, err := progress.Decode(data)
	switch {
	case m.V > event.Version:
		err = fmt.Errorf("%w: version %d", ErrNewer, m.V)
	case errors.Is(err, progress.ErrInvalid):
		err = fmt.Errorf("%w: %w", ErrForeign, err)
	}
	return m, err
}

// routeProgress tracks and saves how far a shard's events are routed. A durable consumer would cost several Raft
// entries for each event. This costs one for many events.
type routeProgress struct {
	s        *Shard
	tip      uint64 // the last event at the takeover; no other node has processed later ones
	revision uint64 // of the last mark that was saved
	*debouncer

	mu      sync.Mutex
	tracker *progress.Tracker
	dirty   bool
}

// openProgress reads a shard's progress and saves it under the new lease, which fences off the previous owner.
func (j *Journal) openProgress(ctx context.Context, s *Shard) (_ *routeProgress, err error) {
	r := &routeProgress{s: s}
	if _, r.tip, err = j.bounds(ctx, streamEvents); err != nil {
		return nil, err
	}
	for saved := false; !saved; {
		m, revision, err := j.readMark(ctx, s.number)
		if err == nil && revision == 0 {
			m.Next, err = j.routedBefore(ctx, s.number)
		}
		if err == nil && !m.Offers && m.Next > 1 { // the last owner was of a release without weddings
			err = j.weddings.AddToBacklog(ctx, progress.Span{From: 1, To: m.Next - 1, Cause: progress.Earlier})
		}
		if err != nil {
			return nil, err
		}
		r.tracker = progress.Resume(m)
		r.revision, err = j.buckets[bucketRouted].Update(ctx, strconv.Itoa(s.number), r.encode(), revision)
		if saved = err == nil; !saved && !errors.Is(err, ErrConflict) { // a conflict is a late save by the previous owner
			return nil, err
		}
	}
	every := saveEveryShared
	if j.Alone() {
		every = saveEveryAlone
	}
	r.debouncer = newDebouncer(&j.markRounds, every, r.save)
	return r, nil
}

// clampMarks moves back the marks that are ahead of the events, because a power cut took the end of the event stream.
// It must run before any event is appended. A replicated log syncs every write, so it needs no check.
func (j *Journal) clampMarks(ctx context.Context) error {
	if j.jet.Replicated() && j.cfg.Replicas > 1 || j.restoring {
		return nil
	}
	for shard := range j.Shards() {
		m, revision, err := j.readMark(ctx, shard)
		if err != nil && !errors.Is(stream.KindOf(err), ErrUnavailable) {
			continue // the takeover reports a mark that cannot be decoded
		}
		var last uint64
		if err == nil && revision > 0 {
			_, last, err = j.bounds(ctx, streamEvents)
		}
		if err == nil && m.Next > last+1 {
			j.log.Warn().Int("shard", shard).Uint64("routed", m.Next-1).Uint64("last", last).
				Msg("the log has lost its newest events, probably in a power cut; routing continues after the last one it has")
			data, _ := json.Marshal(m.Clamp(last)) // numbers and strings always encode
			_, err = j.buckets[bucketRouted].Update(ctx, strconv.Itoa(shard), data, revision)
		}
		if err != nil {
			return j.storeError(fmt.Errorf("routing progress of shard %d: %w", shard, err))
		}
	}
	return nil
}

// encodedMark reads a shard's encoded mark from the leader. Its sequence is 0 if there is none.
func (j *Journal) encodedMark(ctx context.Context, shard int) (jsclient.Message, error) {
	return j.jet.Find(ctx, streamOf(bucketRouted), jsclient.Last(subjectOf(bucketRouted, strconv.Itoa(shard))))
}

// readMark returns a shard's mark and its revision. If there is none, the revision is 0.
func (j *Journal) readMark(ctx context.Context, shard int) (m progress.Mark, revision uint64, err error) {
	v, err := j.encodedMark(ctx, shard)
	if err != nil || v.Seq == 0 {
		return progress.Mark{Next: 1}, 0, err
	}
	m, err = decodeMark(v.Data)
	return m, v.Seq, err
}

// routedBefore returns where routing starts for a shard without a mark. An earlier release kept its progress in a
// consumer.
func (j *Journal) routedBefore(ctx context.Context, shard int) (next uint64, err error) {
	c, err := j.js.Consumer(ctx, streamEvents, "route_"+strconv.Itoa(shard))
	if errors.Is(err, jetstream.ErrConsumerNotFound) {
		return 1, nil
	}
	if err != nil {
		return 0, err
	}
	return c.CachedInfo().AckFloor.Stream + 1, nil
}

func (r *routeProgress) from() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tracker.From()
}

func (r *routeProgress) give(seq uint64) (settled []string, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tracker.Give(seq)
}

func (r *routeProgress) settle(seq uint64, delivery string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.tracker.Settle(seq, delivery)
	r.dirty = true
	r.trigger()
}

func (r *routeProgress) done(seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tracker.Done(seq) {
		r.dirty = true
		r.trigger()
	}
}

// encode returns the current mark. The caller must hold mu once the shard is in use.
func (r *routeProgress) encode() []byte {
	m := r.tracker.Mark()
	m.V, m.Epoch, m.Offers = event.Version, r.s.lease.Epoch, true
	data, _ := json.Marshal(m) // numbers and strings always encode
	return data
}

// save writes the mark if it has changed, and retries until the outcome is known. It ends the shard if another node
// has taken it over.
func (r *routeProgress) save(ctx context.Context) {
	r.mu.Lock()
	var data []byte
	if r.dirty {
		r.dirty, data = false, r.encode()
	}
	r.mu.Unlock()
	for tries := 0; data != nil && ctx.Err() == nil; tries++ {
		err := stream.Bounded(ctx, saveTimeout, func(ctx context.Context) error { return r.write(ctx, data) })
		switch {
		case err == nil:
			return
		case errors.Is(err, ErrLost):
			r.s.j.log.Warn().Int("shard", r.s.number).Msg("another node has taken over the shard and saved its routing progress")
			r.s.end(ErrTaken)
			return
		case errors.Is(err, ErrTooLarge), errors.Is(err, ErrFull): // a later mark has fewer open events
			r.s.j.log.Warn().Err(err).Int("shard", r.s.number).Msg("the log has no room for the shard's routing progress; retrying")
			signal.Sleep(ctx.Done(), retryEvery)
			r.mu.Lock()
			data = r.encode()
			r.mu.Unlock()
		case tries == 1:
			r.s.j.log.Warn().Err(err).Int("shard", r.s.number).Msg("failed to save the shard's routing progress; retrying")
		}
		signal.Sleep(ctx.Done(), retryEvery)
	}
}

func (r *routeProgress) write(ctx context.Context, data []byte) error {
	revision, err := r.s.j.buckets[bucketRouted].Update(ctx, strconv.Itoa(r.s.number), data, r.revision)
	if errors.Is(err, ErrConflict) { // an earlier attempt may have succeeded without a response
		var v jsclient.Message
		if v, err = r.s.j.encodedMark(ctx, r.s.number); err == nil && !bytes.Equal(v.Data, data) {
			err = ErrLost
		}
		revision = v.Seq
	}
	if err == nil {
		r.revision = revision
	}
	return err
}

// routeLag returns the number of a shard's events that are not routed.
func (j *Journal) routeLag(ctx context.Context, shard int) (uint64, error) {
	m, _, err := j.readMark(ctx, shard)
	if err != nil {
		return 0, err
	}
	n, err := j.countFrom(ctx, streamEvents, evsubject.ShardFilter(shard), m.Next)
	return n + uint64(len(m.Open)), err
}

// countFrom returns the number of a subject's messages, starting at a sequence.
func (j *Journal) countFrom(ctx context.Context, name, subject string, from uint64) (uint64, error) {
	n, last, err := j.jet.Page(ctx, name, subject, from-1, 1, func(*jetstream.RawStreamMsg) {})
	return uint64(n) + last.Pending, err
}
