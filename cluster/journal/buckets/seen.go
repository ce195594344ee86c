package buckets

import (
	"cmp"
	"context"
	"errors"
	"math"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// An id is claimed in the "seen" bucket before its event is appended, which reserves space for it. The claim is
// replaced by the event's sequence afterward. A claim is stored as a delete marker, so nodes of earlier releases
// treat the id as new.

// claimMargin is the allowed clock skew between nodes.
const claimMargin = time.Minute

// Claim records that an event with the given id is about to be appended to the channel. If such an event was
// already appended, it returns the event's sequence and true. After appending, the caller must Put the sequence
// under the id.
//
// A crash can leave a claim without a sequence. If that claim is too old for Append to deduplicate the event,
// Claim searches the channel for it.
func (b *Bucket) Claim(ctx context.Context, id, channel string) (seq uint64, known bool, err error) {
	subject := "$KV." + b.kv.Bucket() + "." + id
	claim := &nats.Msg{Subject: subject, Header: nats.Header{"KV-Operation": []string{"DEL"}}}
	err = b.call(ctx, func(ctx context.Context) error {
		_, err := b.set.Conns.JS.PublishMsg(ctx, claim, jetstream.WithExpectLastSequencePerSubject(0))
		return err
	})
	if !errors.Is(err, stream.ErrConflict) && !errors.Is(stream.KindOf(err), stream.ErrConflict) {
		return 0, false, b.fail("claiming", id, err)
	}
	before, err := b.set.Jet.GetFromLeader(ctx, layout.StreamOf(b.kv.Bucket()), jsclient.Last(subject))
	switch {
	case errors.Is(stream.KindOf(err), stream.ErrNotFound): // evicted in the meantime
		return 0, false, nil
	case err != nil:
		return 0, false, b.fail("reading", id, err)
	case len(before.Data) > 0:
		seq, err = strconv.ParseUint(string(before.Data), 10, 64)
		return seq, true, b.fail("reading", id, err)
	case time.Since(before.Time) < layout.DedupWindow-claimMargin:
		return 0, false, nil // Append will detect a duplicate
	}
	seq, err = b.set.AppendedSince(ctx, channel, id, before.Time.Add(-claimMargin))
	return seq, seq > 0, b.fail("looking for the event of", id, err)
}

// AppendedSince returns the sequence of the channel's first event with the given id since a time, or 0.
func (s *Set) AppendedSince(ctx context.Context, channel, id string, since time.Time) (seq uint64, err error) {
	from, err := s.Jet.Since(ctx, layout.Events, ">", since)
	if err != nil {
		return 0, err
	}
	return s.findEvent(ctx, channel, id, from, time.Now().Add(claimMargin))
}

// Lacking returns those of some channels that have no event with the given id since a time. It may overlook the events after until.
func (s *Set) Lacking(ctx context.Context, channels []string, id string, since, until time.Time) (lacking []string, err error) {
	from, err := s.Jet.Since(ctx, layout.Events, ">", since)
	if err != nil {
		return nil, err
	}
	for _, channel := range channels {
		seq, err := s.findEvent(ctx, channel, id, from, until)
		if err != nil {
			return nil, err
		}
		if seq == 0 {
			lacking = append(lacking, channel)
		}
	}
	return lacking, nil
}

// findEvent returns the sequence of the channel's first event with the given id, or 0. It searches from the sequence next, unless
// that is 0, and stops soon after until.
func (s *Set) findEvent(ctx context.Context, channel, id string, next uint64, until time.Time) (seq uint64, err error) {
	const page = 64
	subject := s.Shards().EventSubject(channel)
	for more := next > 0; more && seq == 0 && err == nil; {
		read, last := 0, time.Time{}
		err = s.Jet.Scan(ctx, layout.Events, subject, next-1, page, func(m *jetstream.RawStreamMsg) {
			read++
			next, last = m.Sequence+1, m.Time
			if ev, err := layout.DecodeEvent(m.Data); err == nil && ev.ID == id {
				seq = cmp.Or(seq, m.Sequence)
			}
		})
		more = read == page && !last.After(until)
	}
	return seq, err
}

// SeenCache is a copy of those entries of the "seen" bucket whose keys are a prefix and an ID. It reads each change once, and
// only when asked to. It is safe for concurrent use.
type SeenCache struct {
	set    *Set
	prefix string // of the subjects

	updating *semaphore.Weighted
	read     uint64 // the last revision that was read; guarded by updating

	mu      sync.Mutex
	entries map[string]seenEntry // by ID
}

type seenEntry struct {
	data    []byte
	expires time.Time
}

// SeenCache returns an empty cache for the keys with the given prefix, which must end in a dot.
func (s *Set) SeenCache(prefix string) *SeenCache {
	return &SeenCache{set: s, prefix: layout.SubjectOf(layout.BucketSeen, prefix), updating: semaphore.NewWeighted(1), entries: map[string]seenEntry{}}
}

// Update reads the changes since the last call. If it fails, the next call continues where it stopped.
func (c *SeenCache) Update(ctx context.Context) error {
	if err := c.updating.Acquire(ctx, 1); err != nil {
		return err
	}
	defer c.updating.Release(1)
	err := c.set.Jet.Scan(ctx, layout.StreamOf(layout.BucketSeen), c.prefix+"*", c.read, math.MaxInt32, func(m *jetstream.RawStreamMsg) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.read = m.Sequence
		if id := strings.TrimPrefix(m.Subject, c.prefix); isDeletion(m.Header) {
			delete(c.entries, id)
		} else {
			c.entries[id] = seenEntry{m.Data, m.Time.Add(layout.SeenAge)}
		}
	})
	return c.set.Jet.Fail("reading "+c.prefix+"*", err)
}

// Get returns the value for an ID as of the last update, or nil if there is none. The caller must not change it.
func (c *SeenCache) Get(id string) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e, ok := c.entries[id]; ok && time.Now().Before(e.expires) {
		return e.data
	}
	delete(c.entries, id)
	return nil
}
