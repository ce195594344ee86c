package keeper

import (
	"bytes"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/wedding"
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

// upcomingDays is how far ahead weddings are compared with their entries before the first sweep.
const upcomingDays = 30

// upcomingCheckedKey exists in the config bucket once suspectUpcoming has found no wrong entry, so that later starts skip it.
const upcomingCheckedKey = "upcoming-checked-1.8"

func (s *Service) wasUpcomingChecked(ctx context.Context) bool {
	_, err := s.ConfigBucket().Get(ctx, upcomingCheckedKey)
	return err == nil
}

// checkUpcomingOnce calls suspectUpcoming until that has succeeded while no node of an earlier release runs.
func (s *Service) checkUpcomingOnce(ctx context.Context, checked *bool) (err error) {
	if s.BesideEarlierRelease() {
		*checked = false
	} else if !*checked {
		err = s.suspectUpcoming(ctx)
		*checked = err == nil
	}
	return err
}

// suspectUpcoming finds the upcoming weddings that need the planner although their entries do not say so. Earlier releases
// leave such an entry, for example if a supplier has missed a change.
func (s *Service) suspectUpcoming(ctx context.Context) error {
	day := func(n int) string { return s.Now().UTC().AddDate(0, 0, n).Format(time.DateOnly) }
	unmarked := func(e *wedding.Entry) bool { return !e.Attention }
	entries, err := s.Index.FindCurrent(ctx, wedding.Query{From: day(-1), To: day(upcomingDays + 1), Match: unmarked})
	if err != nil || len(entries) == 0 {
		return err
	}
	var found atomic.Bool
	_, err = s.ReadEach(ctx, entries, func(i int, w *wedding.Wedding) {
		if w.MayNeedPlanner() {
			s.suspectEntry(entries[i].Key)
			found.Store(true)
		}
	})
	if err == nil && !found.Load() {
		_, _ = s.ConfigBucket().Put(ctx, upcomingCheckedKey, []byte(`{"v":1}`)) // otherwise the next start checks again
	}
	return err
}

// checkSuspects repairs the suspected index entries that differ from their weddings.
func (s *Service) checkSuspects(ctx context.Context) {
	for stored := range s.suspects.Range {
		key, _ := stored.(string)
		s.suspects.Delete(key)
		err := s.checkEntry(ctx, key)
		if err != nil { // the request that raised the suspicion has reported the cause
			s.suspectEntry(key)
		}
		if errors.Is(err, journal.ErrUnavailable) {
			return
		}
	}
}

// checkEntry repairs the index entry of the wedding with a key. The entry of a wedding that is not stored may be a moment ahead.
func (s *Service) checkEntry(ctx context.Context, key string) error {
	if err := s.Index.Await(ctx); err != nil {
		return err
	}
	w, stored, err := s.readStored(ctx, key)
	if w == nil || s.Index.Agrees(key, w, stored.Data) {
		return err
	}
	if w.AliasOf != "" {
		return s.Journal.Weddings().SaveEntry(ctx, key, []byte(index.AliasEntry))
	}
	_, err = s.Do(ctx, key, &Prune{})
	return err
}
