package weddings

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// link makes the other ID in the product's statement an alias of this wedding, and absorbs the record with that ID if
// there is one. The result has a redirect if that record must absorb this one instead.
//
// The other record first becomes a pointer that keeps its contents. That stops its own actor from changing it, and
// lets a repeated statement finish the work after a crash. Two records cannot point to each other: each is stored
// before it reads the other, and the one with the smaller ID then prevails.
func (k *Keeper) link(ctx context.Context, s *wedding.Statement) (Result, error) {
	at := slices.IndexFunc(s.IDs, func(id string) bool { return !k.w.Named(id) })
	if s.Author != nil || at < 0 || !k.w.HasRoomForAlias() {
		return Result{}, nil
	}
	if err := k.verify(ctx); err != nil {
		return Result{}, err
	}
	if err := k.save(ctx); err != nil {
		return Result{}, err
	}
	other, stored, err := k.read(ctx, s.IDs[at])
	switch {
	case err != nil:
		return Result{}, err
	case other == nil:
		other = &wedding.Wedding{V: event.Version, ID: s.IDs[at]}
	case other.AliasOf == k.id:
	case other.AliasOf != "" || len(other.Aliases) > 0:
		return Result{}, nil // another wedding of the same couple
	case len(k.w.Aliases) == 0 && other.ID < k.id:
		return Result{Redirect: other.ID}, nil
	}
	other.AliasOf = k.id
	revision, err := k.savePointer(ctx, other, stored.Revision)
	if err != nil {
		return Result{}, err
	}
	k.w.Absorb(other, k.Now())
	if err := k.save(ctx); err != nil || other.Changed.IsZero() {
		return Result{}, err
	}
	var result Result
	for _, r := range k.w.Recipients {
		result.Corrections = append(result.Corrections, k.w.Corrections(r, nil)...)
	}
	_, err = k.savePointer(ctx, &wedding.Wedding{V: event.Version, ID: other.ID, AliasOf: k.id}, revision)
	return result, err
}

func (k *Keeper) savePointer(ctx context.Context, pointer *wedding.Wedding, revision uint64) (uint64, error) {
	data, err := event.Encode(pointer)
	if err == nil {
		revision, err = k.Journal.Weddings().Save(ctx, pointer.ID, data, revision)
	}
	if err == nil && !pointer.Changed.IsZero() { // it was a wedding, so the index has it
		err = k.Journal.Weddings().SaveEntry(ctx, pointer.ID, []byte(aliasEntry))
	}
	return revision, err
}
