package quota

import (
	"context"
	"encoding/json"
	"errors"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
)

// A counter is a small JSON value in the "seen" bucket that all nodes update with compare-and-swap. It expires
// eight days after its last update.

// counterTimeout is the timeout of one update of a counter.
const counterTimeout = 2 * time.Second

// counterLocks serializes a node's updates of each counter, so that only different nodes can conflict.
type counterLocks [64]struct {
	sync.Mutex
	failure atomic.Pointer[error] // the last error from the log
}

// updateCounter reads a counter, calls edit, and stores the result if edit returns true. After a conflict it calls
// edit again. A counter that is missing or cannot be decoded starts from its zero value.
func updateCounter[T any](ctx context.Context, a *Accounts, key string, edit func(*T) bool) error {
	lock := &a.counters[crc32.ChecksumIEEE([]byte(key))%uint32(len(a.counters))]
	before := lock.failure.Load()
	lock.Lock()
	defer lock.Unlock()
	if failure := lock.failure.Load(); failure != before {
		return *failure // the log failed while this update waited; do not let the timeouts add up
	}
	limited, cancel := context.WithTimeout(ctx, counterTimeout)
	defer cancel()
	bucket, err := a.Journal.KV(limited, "seen")
	for again := err == nil; again; again = errors.Is(err, journal.ErrConflict) {
		err = swapCounter(limited, bucket, key, edit)
	}
	if err != nil && ctx.Err() == nil {
		lock.failure.Store(&err)
	}
	return err
}

func swapCounter[T any](ctx context.Context, bucket *journal.Bucket, key string, edit func(*T) bool) error {
	stored, err := bucket.Get(ctx, key)
	if err != nil && !errors.Is(err, journal.ErrNotFound) {
		return err
	}
	value := new(T)
	if json.Unmarshal(stored.Data, value) != nil {
		value = new(T)
	}
	if !edit(value) {
		return nil
	}
	data, err := json.Marshal(value)
	switch {
	case err != nil:
	case stored.Revision == 0:
		_, err = bucket.Create(ctx, key, data)
	default:
		_, err = bucket.Update(ctx, key, data, stored.Revision)
	}
	return err
}
