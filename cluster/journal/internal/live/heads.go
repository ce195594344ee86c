package live

import (
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
)

const (
	// generationSize is the number of channels at which a generation ends early. It takes about 5 MB.
	generationSize = 200_000
	// erasedBit marks the sequence of an event that was erased.
	erasedBit = 1 << 63
	// lookupPage is the number of channels that recent looks up before it lets new events in.
	lookupPage = 1000
)

// heads remembers the newest event of every channel that has one in a range of sequences. It keeps two generations, so
// it remembers a channel for at least age or generationSize other channels, and still forgets idle ones. It is safe for
// concurrent use.
type heads struct {
	age time.Duration

	mu                sync.Mutex
	since, upTo       uint64            // the range, without since itself
	current, previous map[uint64]uint64 // sequences by channelKey; current is nil until the range is set
	rotatedAt         time.Time         // when the current generation began
	rotatedAfter      uint64            // upTo at that time
}

func channelKey(channel string) uint64 { return xxhash.Sum64String(channel) }

// restart forgets everything, and begins a new range after the given sequence.
func (h *heads) restart(after uint64, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.restartLocked(after, now)
}

func (h *heads) restartLocked(after uint64, now time.Time) {
	h.since, h.upTo, h.rotatedAfter, h.rotatedAt = after, after, after, now
	h.current, h.previous = map[uint64]uint64{}, nil
}

func (h *heads) rotate(now time.Time) {
	if now.Sub(h.rotatedAt) >= h.age || len(h.current) >= generationSize {
		h.current, h.previous = map[uint64]uint64{}, h.current
		h.since, h.rotatedAfter, h.rotatedAt = h.rotatedAfter, h.upTo, now
	}
}

func (h *heads) newest(key uint64) uint64 {
	if seq, ok := h.current[key]; ok {
		return seq
	}
	return h.previous[key]
}

// end returns the end of the range.
func (h *heads) end() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.upTo
}

// add extends the range by the log's next event, and sets the event's Prev or Since. It reports false if the range
// already includes the event.
func (h *heads) add(e *Entry, now time.Time) bool {
	key := channelKey(e.Channel)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.current == nil {
		h.restartLocked(e.Seq-1, now)
	}
	if e.Seq <= h.upTo {
		return false
	}
	h.rotate(now)
	if before := h.newest(key); before == 0 || before&erasedBit != 0 {
		e.Since = max(h.since, before&^erasedBit)
	} else {
		e.Prev = before
	}
	h.current[key], h.upTo = e.Seq, e.Seq
	return true
}

// merge extends the range by a beat. If an earlier beat is missing, the range restarts with this one.
func (h *heads) merge(b beat, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.current == nil || b.After > h.upTo {
		h.restartLocked(b.After, now)
	}
	h.rotate(now)
	for key, seq := range b.Newest {
		if seq > h.upTo {
			h.current[key] = seq
		}
	}
	h.upTo = max(h.upTo, b.UpTo)
}

// forget marks the erased events, which must be sorted. Their channels keep an entry, because they may have earlier
// events in the range.
func (h *heads) forget(erased []uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, generation := range []map[uint64]uint64{h.current, h.previous} {
		for key, seq := range generation {
			if _, found := slices.BinarySearch(erased, seq); found {
				generation[key] = seq | erasedBit
			}
		}
	}
}

// recent implements Hub.Recent.
func (h *heads) recent(channels []string, after uint64) (newest map[string]uint64, upTo uint64, ok bool) {
	newest, upTo = map[string]uint64{}, max(h.end(), after)
	for page := range slices.Chunk(channels, lookupPage) {
		if !h.lookUp(page, after, upTo, newest) {
			return nil, after, false
		}
	}
	return newest, upTo, true
}

// lookUp adds the channels that have events above after to newest. It reports false unless the range includes all
// sequences from there to upTo.
func (h *heads) lookUp(channels []string, after, upTo uint64, newest map[string]uint64) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.current == nil || after < h.since || upTo > max(h.upTo, after) {
		return false
	}
	for _, c := range channels {
		if seq := h.newest(channelKey(c)) &^ erasedBit; seq > after {
			newest[c] = seq
		}
	}
	return true
}
