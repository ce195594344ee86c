package keeper

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/rules/facts"
	"github.com/wedsync/wedsync/actors/wedding"
)

// deletionsBucket remembers deleted weddings for as long as webhooks' IDs, which covers the senders' retries.
const deletionsBucket = "seen"

func deletionKey(name event.WeddingName) string {
	name.Kind = cmp.Or(name.Kind, event.WeddingID)
	return "deleted." + facts.Hash(name.String())
}

// NoteDeleted remembers the IDs of a wedding that is about to be deleted.
func (s *Service) NoteDeleted(ctx context.Context, w *wedding.Wedding) error {
	bucket, err := s.Journal.KV(ctx, deletionsBucket)
	for _, name := range w.Entry().Names() {
		if err == nil {
			_, err = bucket.Put(ctx, deletionKey(name), []byte("1"))
		}
	}
	return err
}

// WasDeleted reports whether a wedding with a name is known to have been deleted in the last days.
func (s *Service) WasDeleted(ctx context.Context, name event.WeddingName) bool {
	bucket, err := s.Journal.KV(ctx, deletionsBucket)
	if err == nil {
		_, err = bucket.Get(ctx, deletionKey(name))
	}
	return err == nil
}
