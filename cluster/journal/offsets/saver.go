package offsets

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nuid"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/debounce"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// bundleBytes limits the offsets in a bundle. Each shard has an equal share, and saves a larger offset under its own key.
const bundleBytes = 128 << 10

// bundleDelay is how long a changed offset waits for others in a shared log, where the acknowledgements for one change come from
// several nodes.
const bundleDelay = 200 * time.Millisecond

// offsetSaver saves the offsets of a node's shards in a bundle (store.go).
type offsetSaver struct {
	store    *Store
	revision uint64 // of the bundle; only save uses it
	saver    *debounce.Debouncer

	mu       sync.Mutex // taken before Progress.mu
	id       string     // of the bundle
	lastSlot uint64
	// slots has an entry for each shard whose key may refer to the bundle. That includes a closed shard whose final save
	// has failed, because its next leaseholder needs the offset.
	slots map[int]*offsetSlot
}

type offsetSlot struct {
	number uint64
	of     *Progress
	offset json.RawMessage // nil while the shard's key has the latest offset
}

// Start starts the goroutine that writes the bundle.
func (st *Store) Start() {
	s := &offsetSaver{store: st, id: nuid.Next(), slots: map[int]*offsetSlot{}}
	pace := new(debounce.Rounds)
	if !st.Jet.Alone {
		pace.Delay = bundleDelay
	}
	s.saver = debounce.New(pace, st.saveEvery(), s.save)
	st.bundler = s
}

// Close stops that goroutine, if it runs. The shards must have saved their own offsets.
func (st *Store) Close() {
	if st.bundler != nil {
		st.bundler.saver.Close(0)
	}
}

// WithoutSaving calls do while the node cannot write its bundle. It is for tests.
func (st *Store) WithoutSaving(do func()) {
	st.bundler.mu.Lock()
	defer st.bundler.mu.Unlock()
	do()
}

// fits reports whether an encoded offset is small enough for the bundle.
func (s *offsetSaver) fits(offset []byte) bool { return len(offset) <= bundleBytes/int(s.store.Shards) }

// reserve returns a reference to a new slot.
func (s *offsetSaver) reserve() bundleRef {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastSlot++
	return bundleRef{s.id, s.lastSlot}
}

// assign notes the reference that a shard's key has now. If it is to the current bundle, the shard's next offsets go there.
func (s *offsetSaver) assign(r *Progress, ref bundleRef) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.slots, r.shard)
	if ref.Bundle == s.id {
		s.slots[r.shard] = &offsetSlot{number: ref.Slot, of: r}
		r.joinBundle()
	}
}

// collect returns the bundle's key and its new value, which is nil if no offset has changed.
func (s *offsetSaver) collect() (key string, data []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b, changed := bundle{Offsets: map[uint64]json.RawMessage{}}, false
	for _, slot := range s.slots {
		if offset := slot.of.takeForBundle(); offset != nil {
			slot.offset, changed = offset, true
		}
		if slot.offset != nil {
			b.Offsets[slot.number] = slot.offset
		}
	}
	if !changed {
		return "", nil
	}
	return bundlePrefix + s.id, b.encode()
}

// save writes the bundle if an offset has changed, and retries until the outcome is known.
func (s *offsetSaver) save(ctx context.Context) {
	key, data := s.collect()
	for tries := 0; data != nil && ctx.Err() == nil; tries++ {
		switch err := s.store.swapRouted(ctx, key, data, &s.revision); {
		case err == nil:
			return
		case errors.Is(err, lease.ErrLost), errors.Is(err, stream.ErrFull), errors.Is(err, stream.ErrTooLarge):
			s.abandon()
			return
		case tries == 1:
			s.store.Logger.Warn().Err(err).Msg("failed to save the routing progress; retrying")
		}
		backoff.Sleep(ctx, jsclient.RetryEvery)
	}
}

// abandon starts a new bundle. Each shard first writes its own key again, which shows whether it has been taken over.
func (s *offsetSaver) abandon() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.id, s.revision = nuid.Next(), 0
	for _, slot := range s.slots {
		slot.of.leaveBundle()
	}
	clear(s.slots)
}
