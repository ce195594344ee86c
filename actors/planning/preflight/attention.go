package preflight

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// spareCandidates is how many more weddings than its limit Attention reads at a time, because some turn out to need nothing.
const spareCandidates = 20

// Attention returns the first weddings that need the planner, whatever their dates; see [readiness.Checker.Attention]. more reports
// whether there may be others than these limit.
func (c Checker) Attention(ctx context.Context, limit int) (all []*readiness.Readiness, more bool, err error) {
	return c.attention(ctx, limit, true)
}

// FlaggedAttention is a quicker [Checker.Attention], which reads only the weddings that the index has flagged. It misses
// a wedding whose only problem is a missing address, or one that another wedding has found unreachable.
func (c Checker) FlaggedAttention(ctx context.Context, limit int) (all []*readiness.Readiness, more bool, err error) {
	return c.attention(ctx, limit, false)
}

// attention also looks for suppliers without a working address if addresses is set.
func (c Checker) attention(ctx context.Context, limit int, addresses bool) (all []*readiness.Readiness, more bool, err error) {
	recently := c.s.Now().UTC().AddDate(0, 0, -2).Format(time.DateOnly) // a wedding may have begun yesterday
	current := func(e *wedding.Entry) bool { return e.Day() == "" || e.Day() >= recently }
	entries, err := c.s.Index.FindCurrent(ctx, wedding.Query{Agency: c.agency, Match: func(e *wedding.Entry) bool {
		return e.Unread > 0 || current(e) && (e.Attention || addresses)
	}})
	if err != nil {
		return nil, false, err
	}
	dir := c.s.Directory()
	unreachable := unreachableOwners(dir)
	needsNothing := func(e *wedding.Entry) bool {
		return e.Unread == 0 && !e.Attention && !slices.ContainsFunc(e.Owners, func(owner string) bool { return unreachable(e.Agency, owner) })
	}
	for len(entries) > 0 {
		var batch []*wedding.Entry
		for ; len(entries) > 0 && len(batch) < max(limit, 0)+spareCandidates; entries = entries[1:] {
			if !needsNothing(entries[0]) {
				batch = append(batch, entries[0])
			}
		}
		found := make([]*readiness.Readiness, len(batch))
		damaged, err := c.s.ReadEach(ctx, batch, func(i int, w *wedding.Wedding) { found[i] = w.Checker().Attention(w.Bind(dir), c.s.Now()) })
		if err != nil {
			return nil, false, err
		}
		for i, r := range found {
			if damaged[i] != nil {
				r = damagedReadiness(batch[i])
			}
			if len(all) == limit {
				return all, true, nil
			}
			if r != nil {
				all = append(all, r)
			}
		}
	}
	return all, false, nil
}

// unreachableOwners returns a function that reports whether an agency has no working address of a supplier. Systems count
// only if the supplier has no address.
func unreachableOwners(dir wedding.Directory) func(agency, owner string) bool {
	known := map[[2]string]bool{}
	return func(agency, owner string) bool {
		unreachable, ok := known[[2]string{agency, owner}]
		if !ok {
			methods := dir.Methods(&wedding.Wedding{Agency: agency}, &team.Participant{Owner: event.OwnerOfTenant(owner)})
			unreachable = messaging.Unreachable(methods)
			known[[2]string{agency, owner}] = unreachable
		}
		return unreachable
	}
}
