package analytics

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/cluster/job"
)

// SLOSeries is a time series of one group's tallies.
type SLOSeries struct {
	By     model.Dimension `json:"by"`
	Key    string          `json:"key"`
	Since  time.Time       `json:"since"`
	Now    time.Time       `json:"now"`
	Step   event.Duration  `json:"step"` // from one point to the next
	Points []SLOPoint      `json:"points" nullable:"false"`
	// IncompleteBefore is set while the rollups are rebuilt, if that affects the period.
	IncompleteBefore time.Time `json:"incompleteBefore,omitzero" doc:"Set while an upgrade rebuilds the figures of the period. Deliveries that were due before this time may be missing."`
}

// SLOPoint is the tally of the deliveries that were due in the step that starts at At. A series omits steps without deliveries.
type SLOPoint struct {
	At time.Time `json:"at"`
	model.Tally
}

// maxPoints limits the points of an SLO series; if exceeded: the series uses a larger step.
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
	out := SLOSeries{By: q.By, Key: key, Since: q.start(), Now: q.Now, Step: event.Duration(seriesStep(window)), Points: []SLOPoint{}}
	var err error
	if out.IncompleteBefore, err = s.incompleteBefore(ctx, WindowStart(q.Now, window)); err != nil {
		return SLOSeries{}, fmt.Errorf("SLO over time: %w", err)
	}
	query := queries.SeriesMinutes
	if q.hourly || windowStep(window) == time.Hour {
		query, out.Step = queries.SeriesHours, max(out.Step, event.Duration(time.Hour))
	}
	step := int64(time.Duration(out.Step) / time.Second)
	q.Among = []string{key}
	var points map[int64]model.Tally
	late := map[int64]uint64{}
	all, asking := job.WithContext(ctx)
	all.Go(func() (err error) {
		points, err = s.points(asking, q, query, key, step)
		return err
	})
	all.Go(func() error {
		return s.eachLate(asking, q, func(_ string, at time.Time, n uint64) {
			if !at.Before(out.Since) {
				late[at.Unix()/step*step] += n
			}
		})
	})
	if err := all.Wait(); err != nil {
		return SLOSeries{}, fmt.Errorf("SLO over time: %w", err)
	}
	for at, n := range late {
		t := points[at]
		t.Waiting = n
		points[at] = t
	}
	for _, at := range slices.Sorted(maps.Keys(points)) {
		if t := withRecoveries(points[at]); t != (model.Tally{}) {
			out.Points = append(out.Points, SLOPoint{time.Unix(at, 0).UTC(), t})
		}
	}
	return out, nil
}

// points returns the rollup's counts for one key, by the start of each step in Unix seconds.
func (s *Store) points(ctx context.Context, q SLOQuery, query, key string, step int64) (map[int64]model.Tally, error) {
	if row, ok := q.ownerRow(); ok && key == "" {
		return s.points(ctx, row, query, q.Owner, step)
	}
	if q.Filtered() {
		return s.filteredPoints(ctx, q, step)
	}
	parameters := clickhouse.Parameters{
		"by": q.dimension(), "key": param(key), "step": strconv.FormatInt(step, 10),
		"start": seconds(WindowStart(q.Now, q.period())), "now": seconds(q.Now),
	}
	points := map[int64]model.Tally{}
	var at uint32
	var t model.Tally
	dest := []any{&at, &t.Delivered, &t.Dead, &t.InTime, &t.Recovered, &t.Excluded}
	if err := eachRow(with(ctx, parameters), s.conn, query, dest, func() { points[int64(at)] = t }); err != nil {
		return nil, err
	}
	return points, s.eachMargin(ctx, q, func(of string, from time.Time, margin model.Tally) {
		start := from.Unix() / step * step
		if point, ok := points[start]; ok && of == key {
			addTimes(&point, margin, -1)
			points[start] = point
		}
	})
}
