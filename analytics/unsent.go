package analytics

import (
	"cmp"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/queries"
)

func sumUnsent(a, b model.Unsent) model.Unsent {
	return model.Unsent{Unreachable: a.Unreachable + b.Unreachable, Dropped: a.Dropped + b.Dropped}
}

// unsentTop is the maximum length of SLOReport.Unsent.
const unsentTop = 100

// unsentCounts has a period's unsent news, by the keys of a report and by wedding.
type unsentCounts struct{ byKey, byWedding map[string]model.Unsent }

func (s *Store) unsent(ctx context.Context, q SLOQuery) (unsentCounts, error) {
	c := unsentCounts{map[string]model.Unsent{}, map[string]model.Unsent{}}
	var key, wedding string
	var further bool
	var n model.Unsent
	dest := []any{&key, &wedding, &further, &n.Unreachable, &n.Dropped}
	err := eachRow(with(ctx, q.parameters(q.start(), q.end())), s.conn, queries.Unsent, dest, func() {
		if !further || q.By == model.ByWedding {
			c.byKey[key] = sumUnsent(c.byKey[key], n)
		}
		if wedding != "" && wedding != event.Erased {
			c.byWedding[wedding] = sumUnsent(c.byWedding[wedding], n)
		}
	})
	return c, wrap("count the news that could not be sent", err)
}

// worstWeddings returns the weddings with the most unsent news, and the number of the others.
func (c unsentCounts) worstWeddings() (worst []model.UnsentWedding, others uint64) {
	for key, n := range c.byWedding {
		worst = append(worst, model.UnsentWedding{Key: key, Unsent: n})
	}
	slices.SortFunc(worst, func(a, b model.UnsentWedding) int {
		return cmp.Or(cmp.Compare(b.Unreachable+b.Dropped, a.Unreachable+a.Dropped), cmp.Compare(a.Key, b.Key))
	})
	shown := min(len(worst), unsentTop)
	return slices.Clone(worst[:shown]), uint64(len(worst[shown:]))
}
