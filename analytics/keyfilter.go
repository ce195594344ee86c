package analytics

import (
	"context"
	"fmt"
	"math/bits"
	"sync/atomic"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/cluster/job"
)

const (
	// maxFilterBytes limits the size of a keyFilter. With more keys than bytes, it rules out fewer lookups.
	maxFilterBytes = 128 << 20
	// minFilterRoom is the number of keys that can be added to a keyFilter of an empty index.
	minFilterRoom = 1 << 20
)

// keyFilter is a Bloom filter of the keys in result_index. The keys are hashes, so a large batch touches most of that
// table. The filter rules out about 97% of new keys without a query. A nil filter rules out none.
//
// All bits of a key are in one word, which the key's high bits select. Loading a sorted table therefore writes memory
// in order. load may run concurrently with the other methods.
type keyFilter struct {
	words  []atomic.Uint64
	room   int // how many more keys the filter was sized for
	loaded atomic.Bool
}

// newKeyFilter returns a filter with one byte for each stored key, and room for a quarter more.
func newKeyFilter(stored int) *keyFilter {
	room := max(stored/4, minFilterRoom)
	return &keyFilter{words: make([]atomic.Uint64, min(stored+room, maxFilterBytes)/8), room: room}
}

func (f *keyFilter) locate(key uint64) (word *atomic.Uint64, mask uint64) {
	i, _ := bits.Mul64(key, uint64(len(f.words)))
	return &f.words[i], 1<<(key&63) | 1<<(key>>6&63) | 1<<(key>>12&63) | 1<<(key>>18&63)
}

func (f *keyFilter) set(key uint64) {
	word, mask := f.locate(key)
	word.Or(mask)
}

// mayHave reports false only if result_index does not have the key.
func (f *keyFilter) mayHave(key uint64) bool {
	if f == nil || !f.loaded.Load() {
		return true
	}
	word, mask := f.locate(key)
	return word.Load()&mask == mask
}

// add adds results. The caller must add them before it inserts them into result_index.
func (f *keyFilter) add(results []result) {
	if f == nil {
		return
	}
	for _, res := range results {
		f.set(res.id.key())
	}
	f.room -= len(results)
}

// load adds all keys in result_index, which has at least the given number of rows. The filter rules out no key until
// load has succeeded.
func (f *keyFilter) load(ctx context.Context, conn driver.Conn, stored uint64) error {
	var key, read uint64
	if err := eachRow(ctx, conn, queries.IndexKeys, []any{&key}, func() {
		f.set(key)
		read++
	}); err != nil {
		return err
	}
	if read < stored { // a limit in the user's settings can cut a result short without an error
		return fmt.Errorf("the query returned %d of %d rows", read, stored)
	}
	f.loaded.Store(true)
	return nil
}

// renewFilter replaces the session's filter if it is missing or full, and loads the new one in the background.
// All earlier batches must be complete. ctx must end with the session.
func (r *Recorder) renewFilter(ctx context.Context, loaders *job.Group) error {
	if f := r.filter.Load(); f != nil && f.room > 0 {
		return nil
	}
	server := r.server
	var stored uint64
	if err := server.conn.QueryRow(ctx, queries.IndexSize).Scan(&stored); err != nil {
		return fmt.Errorf("count the rows of result_index: %w", err)
	}
	f := newKeyFilter(int(stored))
	r.filter.Store(f)
	loaders.Go(func() error {
		if err := f.load(ctx, server.slow, stored); err != nil && ctx.Err() == nil {
			r.log.Warn().Err(err).Msg("cannot read result_index; the recorder looks up every result, which is slower")
		}
		return nil
	})
	return nil
}
