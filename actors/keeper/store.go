package keeper

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Store reads the stored weddings. It needs only the log, so a restore can use it before a node has started. Its methods may be
// called concurrently.
type Store struct {
	journal *logparts.Log
	gaps    atomic.Pointer[wedding.Gaps]
}

// NewStore returns the Store of a log.
func NewStore(j *logparts.Log) *Store { return &Store{journal: j} }

// Gaps returns the gaps that restores have left. It reads them from the log only once.
func (st *Store) Gaps(ctx context.Context) (wedding.Gaps, error) {
	if all := st.gaps.Load(); all != nil {
		return *all, nil
	}
	stored, err := st.journal.Gaps(ctx)
	if err != nil {
		return nil, err
	}
	all := wedding.Gaps(collect.Map(stored, func(gap layout.Gap) wedding.Gap { return wedding.Gap(gap) }))
	st.gaps.Store(&all)
	return all, nil
}

// WasRestored reports whether the log is known to have a gap.
func (st *Store) WasRestored(ctx context.Context) bool {
	gaps, _ := st.Gaps(ctx)
	return len(gaps) > 0
}

// get returns the wedding with a key, without a policy, and its stored form. It returns nil if there is none.
func (st *Store) get(ctx context.Context, key string) (*wedding.Wedding, stream.Value, error) {
	gaps, err := st.Gaps(ctx)
	if err != nil {
		return nil, stream.Value{}, err
	}
	stored, err := st.fetch(ctx, key)
	if errors.Is(err, stream.ErrNotFound) {
		return nil, stream.Value{}, nil
	}
	if err != nil {
		return nil, stored, err
	}
	w, err := decodeAfter(gaps, key, stored.Data)
	return w, stored, err
}

// decodeAfter decodes a stored wedding, and takes the restores since then into account.
func decodeAfter(gaps wedding.Gaps, key string, data []byte) (*wedding.Wedding, error) {
	w, err := Decode(data)
	if err != nil {
		return nil, &UndecodableError{key, err}
	}
	w.Recover(gaps)
	return w, nil
}
