package analytics

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/cluster/job"
)

// SLOSeries is a time series of one group's tallies.
type SLOSeries struct {
	By     Dimension      `json:"by"`
	Key    string         `json:"key"`
	Since  time.Time      `json:"since"`
	Now    time.Time      `json:"now"`
	Step   event.Duration `json:"step"` // from one point to the next
	Points []SLOPoint     `json:"points" nullable:"false"`
}

// SLOPoint is the tally of the step that starts at At. Waiting counts the pending deliveries that became late in
// the step; the first step includes earlier ones. A series omits steps without deliveries.
type SLOPoint struct {
	At time.Time `json:"at"`
	Tally
}

// maxPoints is the number of points above which a series uses a larger step.
const maxPoints = 200

// seriesStep returns the rollup's step for the window, or a multiple of it if there would be too many points.
func seriesStep(window time.Duration) time.Duration {
	step := windowStep(window)
	for _, times := range []int{1, 6, 24} {
		if several := time.Duration(times) * step; window <= maxPoints*several {
			return several
		}
	}
	return 7 * 24 * step
}

// Series returns the time series for one key of the query's dimension. For ByOverall the key is "".
func (s *Store) Series(ctx context.Context, q SLOQuery, key string) (SLOSeries, error) {
	q = q.WithDefaults()
	if err := q.Validate(); err != nil {
		return SLOSeries{}, err
	}
	window := q.period()
	out := SLOSeries{By: q.By, Key: key, Since: WindowStart(q.Now, window), Now: q.Now, Step: event.Duration(seriesStep(window)), Points: []SLOPoint{}}
	query := queries.SeriesMinutes
	if q.hourly || windowStep(window) == time.Hour {
		query, out.Step = queries.SeriesHours, max(out.Step, event.Duration(time.Hour))
	}
	step, late := time.Duration(out.Step), map[time.Time]uint64{}
	q.Among = []string{key}
	all, asking := job.WithContext(ctx)
	all.Go(func() error { return s.addPoints(asking, query, &out) })
	all.Go(func() error {
		return s.eachLate(asking, q, step, func(_ string, at time.Time, n uint64) { late[at] = n })
	})
	if err := all.Wait(); err != nil {
		return SLOSeries{}, fmt.Errorf("SLO over time: %w", err)
	}
	for at, n := range late {
		i, found := slices.BinarySearchFunc(out.Points, at, func(p SLOPoint, at time.Time) int { return p.At.Compare(at) })
		if !found {
			out.Points = slices.Insert(out.Points, i, SLOPoint{At: at})
		}
		out.Points[i].Waiting = n
	}
	return out, nil
}

// addPoints adds the finished deliveries to a series that has no points yet.
func (s *Store) addPoints(ctx context.Context, query string, out *SLOSeries) error {
	ctx = with(ctx, clickhouse.Parameters{
		"by": string(out.By), "key": param(out.Key), "step": strconv.Itoa(int(time.Duration(out.Step) / time.Second)),
		"start": seconds(out.Since), "now": seconds(out.Now),
	})
	var at uint32
	var t Tally
	return eachRow(ctx, s.conn, query, []any{&at, &t.Delivered, &t.Dead, &t.InTime, &t.Recovered, &t.Excluded}, func() {
		out.Points = append(out.Points, SLOPoint{time.Unix(int64(at), 0).UTC(), t.withRecoveries()})
	})
}
