package privacy

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// relatedIDs returns the IDs of the wedding that a caller means by id, beginning with id, and the keys of the stored wedding and of
// those that point to it. It makes the subject's candidates cover the result, and reads the store again only if the index lacks one of
// the IDs.
func (s *Service) relatedIDs(ctx context.Context, who *Subject, id string) (ids, keys []string, err error) {
	s.seekIDs(who, id)
	if e := s.Weddings.Index.Lookup(id); e != nil {
		s.seekIDs(who, append([]string{e.ID, e.Key}, e.Aliases...)...)
	}
	for {
		ids, keys, err = relatedAmong(ctx, who.candidates, id)
		if err != nil || !s.seekIDs(who, slices.Concat(ids, keys)...) {
			return ids, keys, err
		}
	}
}

func relatedAmong(ctx context.Context, weddings candidates, id string) (ids, keys []string, err error) {
	var linked []*wedding.Wedding
	named, n := keeper.KeysOf(event.ParseWeddingName(id).ID), event.ParseWeddingName(id)
	err = weddings.Each(ctx, func(key string, data []byte) error {
		if key != facts.PublicID(key) || !bytes.Contains(data, []byte(`"alias`)) && !slices.Contains(named[:], key) {
			return nil
		}
		w, err := keeper.Decode(data)
		if err != nil {
			w = &wedding.Wedding{ID: key}
		}
		linked = append(linked, &wedding.Wedding{ID: w.ID, Aliases: w.Aliases, AliasOf: w.AliasOf, Stored: w.Stored, Kinds: w.Kinds})
		return nil
	})
	at := slices.IndexFunc(linked, func(w *wedding.Wedding) bool { return w.AliasOf == "" && w.Named(id) })
	if at < 0 && n.Kind == event.BareID {
		at = slices.IndexFunc(linked, func(w *wedding.Wedding) bool { return w.AliasOf == "" && w.Named(named[2]) })
	}
	ids, keys = []string{id}, []string{id}
	if at >= 0 {
		keys[0] = linked[at].Key()
		ids[0] = ownForm(linked[at], n)
	}
	for i := 0; i < len(keys); i++ { // the loop appends to keys
		for _, w := range linked {
			if slices.Contains(w.Keys(), keys[i]) || w.AliasOf == keys[i] {
				keys = collect.AppendNew(keys, append(w.Keys(), cmp.Or(w.AliasOf, w.Key()))...)
				if w.AliasOf == "" || at < 0 {
					ids = collect.AppendNew(ids, append([]string{w.ID}, w.Aliases...)...)
				}
			}
		}
	}
	if at < 0 {
		ids = collect.AppendNew(ids, keys...)
	}
	return ids, keys, err
}

// ownForm returns the form that a name has among a wedding's IDs.
func ownForm(w *wedding.Wedding, n event.WeddingName) string {
	if w.Named(n.ID) {
		return n.ID
	}
	return keeper.KeysOf(n.ID)[2]
}
