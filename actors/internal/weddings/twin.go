package weddings

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Twins returns the weddings that may be the same as w, beginning with those on its date. They all have w's agency.
func (c *Client) Twins(ctx context.Context, w *wedding.Wedding) ([]*wedding.Entry, error) {
	own := w.Entry()
	twins, err := c.Find(ctx, wedding.Query{Agency: w.Agency, Match: own.IsTwin})
	sameDay := func(e *wedding.Entry) bool { return e.Day() == own.Day() }
	first := collect.Filter(twins, sameDay)
	return append(first, slices.DeleteFunc(twins, sameDay)...), err
}

// MisleadingTwins returns the twins of a wedding that have sent anybody away.
func (d *directory) MisleadingTwins(w *wedding.Wedding) []*wedding.Entry {
	return d.Index.misleadingTwins(w.Key())
}

func (x *Index) misleadingTwins(key string) []*wedding.Entry {
	x.mu.RLock()
	defer x.mu.RUnlock()
	at, ok := x.at[key]
	if !ok || len(x.misleading) == 0 {
		return nil
	}
	own := x.entries[at].Entry
	return collect.Filter(x.misleading[own.TwinKey()], own.IsTwin)
}

// addMisleading lists an entry that has sent somebody away. The caller must hold mu.
func (x *Index) addMisleading(e *wedding.Entry) {
	if key := misleadingKey(e); key != "" {
		collect.Put(&x.misleading, key, append(x.misleading[key], e))
	}
}

// removeMisleading undoes addMisleading.
func (x *Index) removeMisleading(e *wedding.Entry) {
	key := misleadingKey(e)
	if rest := slices.DeleteFunc(x.misleading[key], func(other *wedding.Entry) bool { return other == e }); len(rest) > 0 {
		x.misleading[key] = rest
	} else {
		delete(x.misleading, key)
	}
}

// misleadingKey returns an entry's key in Index.misleading, or "" if it does not belong there.
func misleadingKey(e *wedding.Entry) string {
	if len(e.SentAway) == 0 {
		return ""
	}
	return e.TwinKey()
}
