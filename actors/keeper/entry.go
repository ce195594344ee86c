package keeper

import (
	"bytes"
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/cluster/stream"
)

// restoreEntry takes back an index entry if the store has refused its wedding, so that lists do not show unsaved values.
func (k *Keeper) restoreEntry(ctx context.Context, entry []byte, cause error) error {
	conflict := errors.Is(cause, stream.ErrConflict)
	noRoom := errors.Is(cause, stream.ErrFull) || errors.Is(cause, stream.ErrTooLarge)
	if !conflict && (k.stored == nil || !noRoom) {
		return nil
	}
	w, saved, err := k.Read(ctx, k.id)
	switch {
	case err != nil:
		return err
	case w == nil: // another Keeper has deleted it
		return k.Journal.Weddings().DeleteEntry(ctx, k.id)
	case w.AliasOf != "": // another wedding has absorbed this one
		return k.Journal.Weddings().SaveEntry(ctx, k.id, []byte(index.AliasEntry))
	case conflict:
		// The next attempt must save even if it changes nothing. Writing only the entry here could replace a third Keeper's.
		k.dirty = true
		return nil
	}
	stored, err := index.EncodeEntry(w, saved.Data)
	if err != nil || bytes.Equal(stored, entry) {
		return err
	}
	return k.Journal.Weddings().SaveEntry(ctx, k.id, stored)
}

// suspectEntry makes this node compare a wedding with its index entry soon. If the node stops first, the sweep does.
func (s *Service) suspectEntry(key string) { s.suspects.Store(key, nil) }

// checkSuspects repairs the suspected index entries that differ from their weddings.
func (mt Maintainer) checkSuspects(ctx context.Context) {
	for stored := range mt.s.suspects.Range {
		key, _ := stored.(string)
		mt.s.suspects.Delete(key)
		err := mt.checkEntry(ctx, key)
		if err != nil { // the request that raised the suspicion has reported the cause
			mt.s.suspectEntry(key)
		}
		if errors.Is(err, stream.ErrUnavailable) {
			return
		}
	}
}

// checkEntry repairs the index entry of the wedding with a key. The entry of a wedding that is not stored may be a moment ahead.
func (mt Maintainer) checkEntry(ctx context.Context, key string) error {
	if err := mt.s.Index.Await(ctx); err != nil {
		return err
	}
	w, stored, err := mt.s.readStored(ctx, key)
	if w == nil || mt.s.Index.Agrees(key, w, stored.Data) {
		return err
	}
	if w.AliasOf != "" {
		return mt.s.Journal.Weddings().SaveEntry(ctx, key, []byte(index.AliasEntry))
	}
	_, err = mt.s.Do(ctx, key, &Prune{})
	return err
}
