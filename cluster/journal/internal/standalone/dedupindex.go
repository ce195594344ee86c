package standalone

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
)

// dedupIndex maps the ids of recent events to their sequences. JetStream has such an index too, but it allocates
// several objects for each id. At 1,000 events a second, those use more memory than the rest of the node, so a single
// node lets JetStream remember an id only while the same write may be retried.
type dedupIndex struct {
	window time.Duration

	mu      sync.Mutex
	minutes []minute // oldest first
	last    uint64   // highest sequence added
}

// minute contains the ids that arrived within one minute. It is stored in the index file.
type minute struct {
	Begun time.Time
	IDs   map[uint64]uint64 // sequences by the hash of the id; collisions of 64 bits are negligible
}

func (x *dedupIndex) add(id string, seq uint64, at time.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if n := len(x.minutes); n == 0 || at.Sub(x.minutes[n-1].Begun) >= time.Minute {
		x.minutes = append(x.minutes, minute{at, map[uint64]uint64{}})
	}
	x.minutes[len(x.minutes)-1].IDs[xxhash.Sum64String(id)] = seq
	x.last = max(x.last, seq)
}

// find returns the sequence of the event with this id, or 0. It also drops the minutes that have expired.
func (x *dedupIndex) find(id string, now time.Time) (seq uint64) {
	hash := xxhash.Sum64String(id)
	x.mu.Lock()
	defer x.mu.Unlock()
	for len(x.minutes) > 0 && now.Sub(x.minutes[0].Begun) > x.window+time.Minute {
		x.minutes[0].IDs = nil
		x.minutes = x.minutes[1:]
	}
	for _, m := range x.minutes {
		seq = max(seq, m.IDs[hash])
	}
	return seq
}

// snapshot returns the contents of the index, and the last sequence that they include.
func (x *dedupIndex) snapshot() (minutes []minute, upTo uint64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	minutes = slices.Clone(x.minutes)
	if n := len(minutes); n > 0 {
		minutes[n-1].IDs = maps.Clone(minutes[n-1].IDs) // only the newest minute still changes
	}
	return minutes, x.last
}

// restore replaces the contents of the index with a snapshot.
func (x *dedupIndex) restore(minutes []minute, upTo uint64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.minutes, x.last = minutes, upTo
}
