package logparts

import (
	"context"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// WeddingStore stores one record and one index entry for each wedding. It is safe for concurrent use.
// Package weddingstore documents the methods for records and entries.
type WeddingStore struct {
	*weddingstore.Store
	jet *jsclient.Client
}

// Weddings returns the store of wedding records and their index.
func (l *Log) Weddings() *WeddingStore { return &l.weddings }

// Capacity returns the size limit of all records together, in bytes.
func (s *WeddingStore) Capacity() int64 { return s.jet.Capacity(layout.Weddings) }

// Revision returns a hash that changes when a wedding is saved or removed, or the configuration changes. It is 0 before the first of those.
func (s *WeddingStore) Revision(ctx context.Context) (hash uint64, err error) {
	for _, name := range []string{layout.Weddings, layout.WeddingIndex, layout.StreamOf(layout.BucketConfig)} {
		last, err := s.jet.LastSequence(ctx, name)
		if err != nil {
			return 0, err
		}
		hash = hash*1_000_003 + last
	}
	return hash, nil
}
