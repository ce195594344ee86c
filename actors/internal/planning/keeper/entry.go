package keeper

import (
	"bytes"
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/internal/planning/index"
	"github.com/wedsync/wedsync/cluster/journal"
)

// restoreEntry takes back an index entry if the store has refused its wedding, so that lists do not show unsaved values.
func (k *Keeper) restoreEntry(ctx context.Context, entry []byte, cause error) error {
	conflict := errors.Is(cause, journal.ErrConflict)
	noRoom := errors.Is(cause, journal.ErrFull) || errors.Is(cause, journal.ErrTooLarge)
	if !conflict && (k.stored == nil || !noRoom) {
		return nil
	}
	w, saved, err := k.Read(ctx, k.id)
	switch {
	case w == nil || err != nil:
		return err
	case w.AliasOf != "": // another wedding has absorbed this one
		return k.Journal.Weddings().SaveEntry(ctx, k.id, []byte(index.AliasEntry))
	case conflict: // the next attempt writes the entry
		return nil
	}
	stored, err := index.EncodeEntry(w, saved.Data)
	if err != nil || bytes.Equal(stored, entry) {
		return err
	}
	return k.Journal.Weddings().SaveEntry(ctx, k.id, stored)
}

// checkFailedWrites removes the index entries that failed writes have left for merged weddings. No later write would replace
// them. If the node stops first, the sweep removes them.
func (s *Service) checkFailedWrites(ctx context.Context) {
	for stored := range s.failedWrites.Range {
		key, _ := stored.(string)
		s.failedWrites.Delete(key)
		err := s.unlistIfMerged(ctx, key)
		if err != nil { // the write's caller has reported the cause
			s.failedWrites.Store(key, nil)
		}
		if errors.Is(err, journal.ErrUnavailable) {
			return
		}
	}
}

// unlistIfMerged removes a wedding from the index if another has absorbed it.
func (s *Service) unlistIfMerged(ctx context.Context, key string) error {
	if err := s.Index.Await(ctx); err != nil || s.Index.At(key) == nil {
		return err
	}
	w, _, err := s.Read(ctx, key)
	if w == nil || w.AliasOf == "" {
		return err
	}
	return s.Journal.Weddings().SaveEntry(ctx, key, []byte(index.AliasEntry))
}
