package keeper

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// link gives the wedding the names in the product's statement. The result has a redirect if another wedding has
// taken the statement's wedding ID meanwhile.
func (k *Keeper) link(ctx context.Context, s *facts.Statement) (result Result, err error) {
	names := s.Named()
	if s.Author != nil || k.w.Unchecked() {
		return Result{}, nil
	}
	addsKind := len(names) == 1 && names[0].Kind == event.WeddingID && k.w.Named(names[0].String())
	if len(names) == 1 && !addsKind {
		return Result{}, nil
	}
	for _, n := range names {
		switch {
		case k.w.Knows(n):
		case k.w.Named(n.String()):
			k.w.Learn(n, true)
		case k.sharesCouplesNumber(n, names[len(names)-1]):
			k.w.Learn(n, true)
		case !k.w.HasRoomForAlias():
			k.w.Problems.NoteSurplus(wedding.LimitAliases, n.ID, s)
		default:
			if result, err = k.addName(ctx, s, n); result.Redirect != "" || err != nil {
				return result, err
			}
		}
	}
	return result, nil
}

// sharesCouplesNumber reports whether a name gives the wedding the same number as its couple, whose wedding this is.
func (k *Keeper) sharesCouplesNumber(n, couple event.WeddingName) bool {
	firstWeddingID := n.Kind == event.WeddingID && k.w.WeddingID == ""
	return firstWeddingID && k.w.Named(n.ID) && couple.ID == n.ID
}

// addName makes a name lead to this wedding, unless it is a couple's that leads to another wedding of theirs.
func (k *Keeper) addName(ctx context.Context, s *facts.Statement, n event.WeddingName) (Result, error) {
	if err := k.verify(ctx); err != nil {
		return Result{}, err
	}
	if err := k.save(ctx); err != nil {
		return Result{}, err
	}
	at, err := k.search(ctx, n, func(w *wedding.Wedding) bool {
		if n.Kind == event.WeddingID {
			return w.Takes(s)
		}
		if !w.Named(n.String()) {
			return false
		}
		linked := w.WeddingID != n.ID && len(w.Aliases) > 0 || w.AliasOf != ""
		return w.Knows(n) || w.Adopts(s) || linked
	})
	isOwnID := n.ID == k.w.WeddingID && !k.w.Yielded
	switch other := at.Found; {
	case err != nil:
		return Result{}, err
	case other == nil && isOwnID && slices.Contains(k.w.Keys(), n.ID):
		k.w.Learn(n, true) // the wedding and its couple have the same ID
		return Result{}, nil
	case other == nil:
		return k.absorb(ctx, at.free, n, k.absorbAll)
	case other.Key() == k.id: // an earlier attempt has stored the pointer
		return k.resume(ctx, n)
	case n.Kind == event.WeddingID:
		return Result{Redirect: other.Key()}, nil
	case other.Adopts(s) && len(other.Aliases) == 0:
		return k.absorb(ctx, other.Key(), n, k.absorbAll)
	case other.MayRelease(n):
		if _, err := k.NewKeeper(other.Key(), 0).ProcessOne(ctx, Request{Command: &Repair{Changes: wedding.Repair{Aliases: []string{n.ID}}}}); err != nil {
			return Result{}, err
		}
		return k.addName(ctx, s, n)
	}
	k.w.Learn(n, false)
	return Result{}, nil
}

// resume absorbs the wedding with a name that already points to this wedding.
func (k *Keeper) resume(ctx context.Context, n event.WeddingName) (Result, error) {
	explicit, _, err := k.Read(ctx, n.String())
	switch {
	case err != nil:
		return Result{}, err
	case explicit != nil && explicit.AliasOf == k.id:
		return k.absorb(ctx, n.String(), n, k.absorbAll)
	}
	return k.absorb(ctx, n.ID, n, k.absorbAll)
}

// absorb turns the wedding with a key into a pointer to this wedding, and adds its contents. It creates the pointer if
// there is no such wedding. add decides which contents are wanted.
//
// The pointer keeps its contents at first. That stops its own actor from changing it, and lets a repeated statement
// finish the work after a crash. Two stored weddings cannot point to each other: each is stored with its wedding ID before it
// reads the other, and a wedding with a wedding ID is never absorbed.
func (k *Keeper) absorb(ctx context.Context, key string, n event.WeddingName, add func(*wedding.Wedding)) (Result, error) {
	other, stored, err := k.Read(ctx, key)
	switch {
	case err != nil:
		return Result{}, err
	case other == nil && key != n.ID:
		if err := k.displace(ctx, n); err != nil {
			return Result{}, err
		}
		fallthrough
	case other == nil:
		other = &wedding.Wedding{V: event.Version, ID: key}
		other.Claim(n)
	case other.AliasOf != k.id && (hasOtherIDs(other) || n.Kind == event.WeddingID):
		return Result{}, stream.ErrConflict // it has changed since the search
	}
	other.AliasOf = k.id
	revision, err := k.savePointer(ctx, other, stored.Revision)
	if err != nil {
		return Result{}, err
	}
	add(other)
	k.seeOff(other.Participants.Roster(), nil) // those who stay removed have heard from the other wedding
	k.w.Learn(n, true)
	if err := k.save(ctx); err != nil || other.Changed.IsZero() {
		return Result{}, err
	}
	var result Result
	for _, r := range k.w.Recipients {
		result.Corrections = append(result.Corrections, k.w.Tracker().Corrections(r, nil)...)
	}
	_, err = k.savePointer(ctx, &wedding.Wedding{V: event.Version, ID: key, AliasOf: k.id}, revision)
	return result, err
}

func (k *Keeper) absorbAll(other *wedding.Wedding) { k.w.Absorb(other, k.Now()) }

// hasOtherIDs reports whether a wedding points to another, or has IDs that must keep leading to it.
func hasOtherIDs(w *wedding.Wedding) bool {
	return w.AliasOf != "" || w.WeddingID != "" || len(w.Aliases) > 0
}

func (k *Keeper) savePointer(ctx context.Context, pointer *wedding.Wedding, revision uint64) (uint64, error) {
	data, err := encode(pointer)
	if err == nil {
		revision, err = k.Journal.Weddings().SaveCompressed(ctx, pointer.Key(), data, revision)
	}
	if err == nil && !pointer.Changed.IsZero() { // it was a wedding, so the index has it
		err = k.Journal.Weddings().SaveEntry(ctx, pointer.Key(), []byte(index.AliasEntry))
	}
	return revision, err
}

// deletePointers deletes the stored weddings with the given keys that point to this wedding.
func (k *Keeper) deletePointers(ctx context.Context, keys []string) error {
	if err := k.verify(ctx); err != nil {
		return err
	}
	for _, alias := range keys {
		pointer, _, err := k.Read(ctx, alias)
		if err == nil && pointer != nil && pointer.AliasOf == k.id {
			err = k.Journal.Weddings().Delete(ctx, alias)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
