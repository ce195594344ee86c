package weddings

import (
	"cmp"
	"context"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
)

// reviewers is the number of weddings that ReviewAll changes at a time.
const reviewers = 32

// Review notes that a planner has checked a wedding after a restore, and resumes its messages. It reports whether the
// wedding was awaiting review, or returns facts.ErrNotFound.
func (c *Client) Review(ctx context.Context, id string) (bool, error) {
	result, err := c.s.Run(ctx, id, &keeper.Review{})
	return result.Reviewed, cmp.Or(err, result.Err())
}

// Unreviewed returns the upcoming weddings that await review, ordered by start, and the period that they lack. See
// [wedding.Query] for after, which may be nil.
func (c *Client) Unreviewed(ctx context.Context, after *wedding.Entry) ([]*wedding.Entry, wedding.Gap, error) {
	return c.s.Unreviewed(ctx, c.agency, after)
}

// ReviewAll calls Review for every wedding that awaits it, and returns their number. After an error, call it again.
func (c *Client) ReviewAll(ctx context.Context) (int, error) {
	keys, err := c.toReview(ctx)
	if err != nil {
		return 0, err
	}
	var count atomic.Int64
	var g errgroup.Group // without a context, so that one failure does not stop the others
	g.SetLimit(reviewers)
	for key := range keys {
		g.Go(func() error {
			result, err := c.s.Do(ctx, key, &keeper.Review{}) // the wedding may have been erased meanwhile
			if result.Reviewed {
				count.Add(1)
			}
			return err
		})
	}
	err = g.Wait()
	return int(count.Load()), err
}

// toReview returns the keys of the weddings that await review according to their stored state or their index entry. The two
// can disagree after a crash.
func (c *Client) toReview(ctx context.Context) (map[string]bool, error) {
	gaps, err := c.s.Gaps(ctx)
	if len(gaps) == 0 {
		return nil, err
	}
	listed, _, err := c.Unreviewed(ctx, nil)
	if err != nil {
		return nil, err
	}
	keys := map[string]bool{}
	for _, e := range listed {
		keys[e.Key] = true
	}
	return keys, c.s.Journal.Weddings().Each(ctx, func(key string, data []byte) error {
		if w, err := keeper.Decode(data); err == nil && w.AliasOf == "" && cmp.Or(c.agency, w.Agency) == w.Agency { // the sweep rebuilds a damaged wedding
			w.Recover(gaps)
			if w.Recovery.Gap != nil {
				keys[key] = true
			}
		}
		return nil
	})
}
