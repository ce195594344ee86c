package journal

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/stream"
)

// known are the ids of the last ten minutes' events, for a log that only this process writes to. JetStream has several objects for each
// id, which the garbage collector goes through again and again: at 1,000 events a second they take more memory than all else. So there it
// knows an id only while the same write may be tried again.
type known struct {
	reading sync.Mutex // held while the log is read

	mu      sync.Mutex
	minutes []minute // the oldest first
	read    uint64   // events up to this one are known from the log
	first   uint64   // those from this one on are known since they were acknowledged; 0: there may be others
	last    uint64   // the last of them
}

// minute are the ids that came in a minute, by their hashes, of which two will not be the same.
type minute struct {
	Begun time.Time
	IDs   map[uint64]uint64 // sequences
}

// alone reports whether only this process writes to the log.
func (c Config) alone() bool { return c.URL == "" && c.Cluster == nil }

// retryWindow is for how long such a log has to know an id. A disk that hangs may have it answer only after the same was written again,
// for as long as Patience, and the last try may take ackTimeout.
func (c Config) retryWindow() time.Duration { return min(c.Patience+2*c.ackTimeout, dedupWindow) }

// stored takes every acknowledgement that the log gives, in order; nil: that of an unknown message.
func (k *known) stored(m *nats.Msg, at stream.Ack) {
	if m == nil {
		k.missed()
		return
	}
	if at.Duplicate || !strings.HasPrefix(m.Subject, "ev.") {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if at.Seq != k.last+1 {
		k.doubt()
	}
	if k.first == 0 {
		k.first = at.Seq
	}
	k.last = at.Seq
	k.add(m.Header.Get(jetstream.MsgIDHeader), at.Seq, time.Now())
}

// missed has the log read: there may be events whose acknowledgement did not come.
func (k *known) missed() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.doubt()
}

// doubt is missed for who holds mu.
func (k *known) doubt() {
	if k.complete() {
		k.read = k.last
	}
	k.first, k.last = 0, 0
}

func (k *known) complete() bool { return k.first > 0 && k.first <= k.read+1 }

// add notes an id. The caller holds mu.
func (k *known) add(id string, seq uint64, at time.Time) {
	n := len(k.minutes)
	if n == 0 || at.Sub(k.minutes[n-1].Begun) >= time.Minute {
		k.minutes = append(k.minutes, minute{at, map[uint64]uint64{}})
		n++
	}
	k.minutes[n-1].IDs[xxhash.Sum64String(id)] = seq
}

// find returns the sequence of the event that has an id, or 0. complete is false where that is not certain.
func (k *known) find(id string, now time.Time) (seq uint64, complete bool) {
	hash := xxhash.Sum64String(id)
	k.mu.Lock()
	defer k.mu.Unlock()
	for len(k.minutes) > 0 && now.Sub(k.minutes[0].Begun) > dedupWindow+time.Minute {
		k.minutes[0].IDs = nil
		k.minutes = k.minutes[1:]
	}
	for _, m := range k.minutes {
		seq = max(seq, m.IDs[hash])
	}
	return seq, seq > 0 || k.complete()
}

// all returns the ids of all events up to one; up to 0 where some may be missing.
func (k *known) all() (minutes []minute, upTo uint64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.complete() || len(k.minutes) == 0 {
		return nil, 0
	}
	minutes = slices.Clone(k.minutes)
	latest := &minutes[len(minutes)-1]
	latest.IDs = maps.Clone(latest.IDs) // there will be more
	return minutes, k.last
}
