package keeper

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// MayAwaitReview reports false if a delivery certainly waits for no review. It does not use the log.
func (st *Store) MayAwaitReview(d *event.Delivery) bool {
	if d.WeddingID == "" || d.Profile != "" {
		return false
	}
	gaps := st.gaps.Load()
	if gaps == nil {
		return true
	}
	return len(*gaps) > 0 && d.AcceptedAt.Before((*gaps)[len(*gaps)-1].To)
}

// ReviewCheck applies the rule for restores: a delivery from before the last one waits while any of its weddings awaits review. It
// reads each wedding only once, and is not safe for concurrent use.
type ReviewCheck struct {
	store   *Store
	results map[string]string // of unreviewedAt
}

// NewReviewCheck returns a ReviewCheck.
func (st *Store) NewReviewCheck() *ReviewCheck { return &ReviewCheck{store: st} }

// Awaited returns the key of a wedding for whose review a delivery must wait, or "".
func (c *ReviewCheck) Awaited(ctx context.Context, d *event.Delivery) (key string, err error) {
	if _, err := c.store.Gaps(ctx); err != nil || !c.store.MayAwaitReview(d) {
		return "", err
	}
	for _, key := range weddingKeys(d) {
		awaited, known := c.results[key]
		if !known {
			if awaited, err = c.unreviewedAt(ctx, key); err != nil {
				return "", err
			}
			collect.Put(&c.results, key, awaited)
		}
		if awaited != "" {
			return awaited, nil
		}
	}
	return "", nil
}

// weddingKeys returns the keys under which a delivery's weddings may be stored.
func weddingKeys(d *event.Delivery) (keys []string) {
	if len(d.Contents) > 0 {
		return collect.Map(d.Contents, func(c event.Content) string { return c.Wedding })
	}
	for _, id := range slices.Concat([]string{d.WeddingID}, d.OtherWeddings) {
		own := KeysOf(id)
		keys = append(keys, own[:]...)
	}
	return keys
}

// unreviewedAt follows a key to its wedding, and returns that wedding's own key if it awaits review. A damaged wedding cannot be
// reviewed, so nothing waits for it.
func (c *ReviewCheck) unreviewedAt(ctx context.Context, key string) (string, error) {
	for range mostRedirects {
		w, _, err := c.store.get(ctx, key)
		switch {
		case IsTransient(err):
			return "", err
		case w == nil:
			return "", ctx.Err()
		case w.AliasOf != "":
			key = w.AliasOf
		case w.Recovery.Gap != nil:
			return key, nil
		default:
			return "", nil
		}
	}
	return "", nil
}
