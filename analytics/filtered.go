package analytics

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/queries"
)

// Filtered reports whether the query is for one owner or publisher. The rollups cannot answer it, because rows for each of
// them in each dimension would multiply their size.
func (q SLOQuery) Filtered() bool { return q.Owner != "" || q.Publisher != "" }

// ownerRow returns the query for the one row of the report by owner that has the totals of q, if there is such a row. That spares
// the most common filtered query from reading the deliveries.
func (q SLOQuery) ownerRow() (row SLOQuery, ok bool) {
	row = q
	row.By, row.Among, row.Owner, row.Worst = model.ByOwner, []string{q.Owner}, "", 0
	return row, q.By == model.ByOverall && q.Owner != "" && q.Owner != event.Erased && q.Publisher == ""
}

// countOwner is like count, for the result of ownerRow. Its only group gets the overall report's empty key.
func (s *Store) countOwner(ctx context.Context, row SLOQuery, windows []time.Duration) (*groups, error) {
	g, err := s.count(ctx, row, windows)
	owner := row.Among[0]
	if err != nil || g.tallies[owner] == nil {
		return g, err
	}
	g.tallies = map[string][]model.Tally{"": g.tallies[owner]}
	g.late = lateCounts{all: map[string]uint64{"": g.late.all[owner]}, recorded: map[string][]SLOPoint{"": g.late.recorded[owner]}}
	return g, nil
}

// PublishersNamed returns the publishers that a filter matches. An API key's name needs no prefix.
func PublishersNamed(filter string) []string {
	return []string{filter, "key:" + filter, "admin:" + filter}
}

// eachTally calls found with the counts of each key between each two neighboring times, which must ascend. It reads the
// deliveries instead of the rollups.
func (s *Store) eachTally(ctx context.Context, q SLOQuery, times []time.Time, found func(key string, from time.Time, t model.Tally)) error {
	starts := make([]int64, len(times))
	for i, at := range times {
		starts[i] = instant(at).Unix()
	}
	p := q.parameters(times[0], times[len(times)-1])
	p["starts"] = numbers(starts)
	var key string
	var start uint32
	var t model.Tally
	dest := []any{&key, &start, &t.Delivered, &t.Dead, &t.InTime, &t.Recovered, &t.Excluded}
	err := eachRow(with(ctx, p), s.conn, queries.Tallies, dest, func() { found(key, time.Unix(int64(start), 0), t) })
	return wrap("count deliveries", err)
}

// countFiltered fills in the tallies of a filtered query.
func (s *Store) countFiltered(ctx context.Context, q SLOQuery, g *groups) error {
	bounds := func(window time.Duration) (from, until time.Time) {
		if window == q.period() {
			return q.start(), q.end()
		}
		return WindowStart(q.Now, window), windowEnd(q.Now, window)
	}
	var times []time.Time
	for _, w := range g.windows {
		from, until := bounds(w)
		times = append(times, from, until)
	}
	slices.SortFunc(times, time.Time.Compare)
	return s.eachTally(ctx, q, times, func(key string, at time.Time, t model.Tally) {
		for _, w := range g.windows {
			if from, until := bounds(w); !at.Before(instant(from)) && at.Before(until) {
				g.add(key, []time.Duration{w}, weights{1}, t)
			}
		}
	})
}

// filteredPoints is like points, for a filtered query whose Among has the one key.
func (s *Store) filteredPoints(ctx context.Context, q SLOQuery, step int64) (map[int64]model.Tally, error) {
	times := []time.Time{instant(q.start())}
	for at := (times[0].Unix()/step + 1) * step; at < q.end().Unix(); at += step {
		times = append(times, time.Unix(at, 0))
	}
	points := map[int64]model.Tally{}
	err := s.eachTally(ctx, q, append(times, q.end()), func(_ string, from time.Time, t model.Tally) { points[from.Unix()/step*step] = t })
	return points, err
}
