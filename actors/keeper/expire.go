package keeper

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// privateKeptFor is how long an unchanged private copy is kept, whatever its date. Its owner may be long gone.
	privateKeptFor = 5 * 365 * 24 * time.Hour
	// unknownKeptFor is how long the recipients of an integration are kept if this node neither has it nor has seen its
	// deletion.
	unknownKeptFor = 30 * 24 * time.Hour
)

// expired reports whether a wedding is no longer kept.
func (s *Service) expired(w *wedding.Wedding) bool {
	return w.Entry().Expired(s.Now()) || w.Private != nil && s.Now().Sub(w.Changed) > privateKeptFor
}

// orphaned reports whether a recipient's integration has been deleted.
func (s *Service) orphaned(r *tracking.Recipient) bool {
	_, exists := s.Registry.Lookup(r.Integration)
	return !exists && (s.Registry.Deleted(r.Integration) || s.Now().Sub(r.DeliveredAt) > unknownKeptFor)
}

// sweep deletes expired weddings, contacts and delete markers, and the remains of deleted integrations and interrupted writes. It also
// repairs index entries, and converts the lists of release 1.2 in the weddings that have not changed since.
func (mt Maintainer) sweep(ctx context.Context) error {
	if err := mt.s.Index.Await(ctx); err != nil {
		return err
	}
	store, deleted := mt.s.Journal.Weddings(), 0
	var failed error // one wedding must not keep the others from expiring
	err := store.Each(ctx, func(id string, data []byte) error {
		expired, err := mt.sweepWedding(ctx, id, data)
		if err != nil {
			failed = err
		} else if expired {
			deleted++
		}
		return ctx.Err()
	})
	if deleted > 0 {
		mt.s.Log.Info().Int("weddings", deleted).Msg("deleted expired weddings")
	}
	if err != nil {
		return err
	}
	for _, e := range mt.s.Index.Find(wedding.Query{AllPrivate: true, Match: func(e *wedding.Entry) bool { return e.Expired(mt.s.Now()) }}) {
		if _, err = store.Get(ctx, e.Key); errors.Is(err, stream.ErrNotFound) { // the entry was stored, but its wedding was not
			err = store.Delete(ctx, e.Key)
		}
		if err != nil {
			return err
		}
	}
	if mt.s.ExpireContacts != nil {
		failed = errors.Join(failed, mt.s.ExpireContacts(ctx))
	}
	return errors.Join(failed, mt.s.Journal.Buckets.ExpireDeletions(ctx, mt.s.Now()))
}

func (mt Maintainer) sweepWedding(ctx context.Context, id string, data []byte) (expired bool, err error) {
	w, err := Decode(data)
	switch {
	case err != nil:
		err = mt.rebuild(ctx, id)
	case w.AliasOf != "":
		if _, err = mt.s.Journal.Weddings().Get(ctx, w.AliasOf); errors.Is(err, stream.ErrNotFound) {
			err = mt.s.Journal.Weddings().Delete(ctx, id)
		} else if err == nil && mt.s.Index.At(id) != nil {
			err = mt.s.Journal.Weddings().SaveEntry(ctx, id, []byte(index.AliasEntry))
		}
	case mt.s.expired(w):
		result, err := mt.s.Do(ctx, id, &Delete{IfExpired: true})
		return result.Err() == nil, err
	case slices.ContainsFunc(w.Recipients, mt.s.orphaned), mt.s.hasOldList(ctx, w), !mt.s.Index.Agrees(id, w, data):
		_, err = mt.s.Do(ctx, id, &Prune{})
	}
	return false, err
}

// Prune removes the recipients of deleted integrations, converts the data of earlier releases, and rewrites the index entry.
type Prune struct{}

func (*Prune) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.entry = nil
	k.scopeOldList(ctx)
	if slices.ContainsFunc(k.w.Recipients, k.orphaned) {
		k.w.Messenger().DistrustReplaced(k.w.Bind(k.Directory()), k.Now())
		k.w.Recipients = slices.DeleteFunc(k.w.Recipients, k.orphaned)
	}
	return Result{}, nil
}
