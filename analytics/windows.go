package analytics

import (
	"context"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/cluster/job"
)

// minuteWindow is the longest window that is counted by the minute. Longer windows are counted by the hour.
const minuteWindow = 6 * time.Hour

// WindowStart returns the start of a window that ends at now. It rounds down to the minute, or to the hour if the
// window is longer than six hours. The window includes the whole minute or hour that contains now.
func WindowStart(now time.Time, window time.Duration) time.Time {
	// A past period has its last microsecond as now, and its windows must not begin a whole step early.
	return now.Add(time.Microsecond - window).Truncate(windowStep(window))
}

// windowEnd returns the end of the minute or hour that contains now.
func windowEnd(now time.Time, window time.Duration) time.Time {
	step := windowStep(window)
	return now.Truncate(step).Add(step)
}

func windowStep(window time.Duration) time.Duration {
	if window <= minuteWindow {
		return time.Minute
	}
	return time.Hour
}

// groups holds the tally of each group in each window.
type groups struct {
	windows []time.Duration // ascending
	mu      sync.Mutex
	tallies map[string][]model.Tally // one tally per window
	late    lateCounts
	others  uint64 // number of groups omitted because they have more error budget left
}

// finished returns a group's tally in a window, without pending deliveries.
func (g *groups) finished(key string, window time.Duration) model.Tally {
	if in := g.tallies[key]; in != nil {
		return withRecoveries(in[slices.Index(g.windows, window)])
	}
	return model.Tally{}
}

// standing returns a group's standing in a window that starts at from.
func (g *groups) standing(key string, window time.Duration, from time.Time) model.Standing {
	t := g.finished(key, window)
	t.Waiting = g.late.since(key, from)
	return model.NewStanding(t)
}

// burning returns a group's tallies for burn rates. Each includes all late pending deliveries, so that an alert lasts as long as its outage.
func (g *groups) burning(key string) func(window time.Duration) model.Tally {
	return func(window time.Duration) model.Tally {
		t := g.finished(key, window)
		t.Waiting = g.late.all[key]
		return t
	}
}

// add adds t to a group's tallies, using the weight of each window.
func (g *groups) add(key string, windows []time.Duration, in weights, t model.Tally) {
	g.mu.Lock()
	defer g.mu.Unlock()
	all := g.tallies[key]
	if all == nil {
		all = make([]model.Tally, len(g.windows))
		g.tallies[key] = all
	}
	for i, w := range windows {
		if in[i] != 0 {
			addTimes(&all[slices.Index(g.windows, w)], t, in[i])
		}
	}
}

// count tallies each group's deliveries in windows that end at q.Now.
func (s *Store) count(ctx context.Context, q SLOQuery, windows []time.Duration) (*groups, error) {
	if row, ok := q.ownerRow(); ok {
		return s.countOwner(ctx, row, windows)
	}
	windows = slices.Compact(slices.Sorted(slices.Values(windows)))
	g := &groups{windows: windows, tallies: map[string][]model.Tally{}}
	var err error
	if q.Filtered() {
		q.Worst = 0
	}
	if q.Worst > 0 { // the ranking depends on the late deliveries
		if g.late, err = s.late(ctx, q); err != nil {
			return nil, err
		}
		if q.Among, err = s.worst(ctx, q, g); err != nil {
			return nil, err
		}
		windows = slices.DeleteFunc(slices.Clone(windows), func(w time.Duration) bool { return w == q.period() })
	}
	byHours, _ := slices.BinarySearch(windows, minuteWindow+1)
	all, asking := job.WithContext(ctx)
	if q.Worst <= 0 {
		all.Go(func() (err error) {
			g.late, err = s.late(asking, q)
			return err
		})
	}
	if q.Filtered() {
		all.Go(func() error { return s.countFiltered(asking, q, g) })
	}
	for _, part := range [][]time.Duration{windows[:byHours], windows[byHours:]} {
		if len(part) > 0 && !q.Filtered() {
			all.Go(func() error { return s.countPart(asking, q, g, part) })
		}
	}
	if err := all.Wait(); err != nil {
		return nil, err
	}
	for key := range g.late.all {
		if g.tallies[key] == nil && (q.Worst == 0 || slices.Contains(q.Among, key)) {
			g.tallies[key] = make([]model.Tally, len(g.windows)) // the group has only pending deliveries
		}
	}
	if q.burnOnly || q.Filtered() {
		return g, nil
	}
	return g, s.eachMargin(ctx, q, func(key string, _ time.Time, t model.Tally) {
		if g.tallies[key] != nil {
			g.add(key, []time.Duration{q.period()}, weights{-1}, t)
		}
	})
}

// countPart tallies windows that all have the same step: a minute or an hour.
func (s *Store) countPart(ctx context.Context, q SLOQuery, g *groups, windows []time.Duration) error {
	b := newBlocks(q.Now, windows)
	var key string
	var part uint8
	var t model.Tally
	dest := []any{&key, &part, &t.Delivered, &t.Dead, &t.InTime, &t.Recovered, &t.Excluded}
	return eachRow(with(ctx, b.parameters(q)), s.conn, b.within(queries.ByParts), dest, func() { g.add(key, windows, b.parts[part], t) })
}

// withRecoveries converts a rollup's counts to final outcomes: recovered deliveries move from Dead to Delivered.
func withRecoveries(t model.Tally) model.Tally {
	if max(t.Delivered, t.Dead, t.InTime, t.Recovered, t.Excluded) > math.MaxInt64 {
		return model.Tally{} // a correction has outlived the rows that it corrects
	}
	t.Total = t.Delivered + t.Dead
	// During a rebuild, a correction can precede the rows that it corrects.
	t.Recovered = min(t.Recovered, t.Dead)
	t.InTime = min(t.InTime, t.Delivered)
	t.Delivered, t.Dead = t.Delivered+t.Recovered, t.Dead-t.Recovered
	return t
}

// worst returns the keys with the least error budget left since q.Since, and stores the number of other keys in g.
// If that period is one of g's windows, it also adds their tallies.
func (s *Store) worst(ctx context.Context, q SLOQuery, g *groups) ([]string, error) {
	period := []time.Duration{q.period()}
	b := newBlocks(q.Now, period)
	parameters := b.parameters(q)
	parameters["worst"] = strconv.Itoa(q.Worst)
	in := make([]int8, len(b.parts))
	for i, part := range b.parts {
		in[i] = part[0]
	}
	parameters["weights"] = numbers(in)
	for _, o := range []model.Objective{model.ForSuccess, model.ForLatency} {
		parameters[string(o)] = strconv.FormatFloat(o.Budget(), 'g', -1, 64)
	}
	late, err := lateTable(g.late, q.start())
	if err != nil {
		return nil, err
	}
	ctx = clickhouse.Context(with(ctx, parameters), clickhouse.WithExternalTable(late))
	keys, everybody := []string{}, uint64(0)
	var key string
	var t model.Tally
	err = eachRow(ctx, s.conn, b.within(queries.Worst), []any{&key, &t.Delivered, &t.Dead, &t.InTime, &t.Recovered, &t.Excluded, &everybody}, func() {
		keys = append(keys, key)
		if slices.Contains(g.windows, period[0]) {
			g.add(key, period, weights{1}, t)
		}
	})
	g.others = everybody - min(everybody, uint64(len(keys)))
	return keys, err
}

// addPrevious adds to each row its results in the previous period.
func (s *Store) addPrevious(ctx context.Context, q SLOQuery, report *model.SLOReport) error {
	before := q.previous()
	report.PreviousSince = before.Since.UTC()
	if q.Worst > 0 {
		before.Among = make([]string, len(report.Rows))
		for i := range report.Rows {
			before.Among[i] = report.Rows[i].Key
		}
	}
	g, err := s.count(ctx, before, []time.Duration{before.period()})
	if err != nil {
		return err
	}
	for i := range report.Rows {
		row := &report.Rows[i]
		row.Previous = new(g.standing(row.Key, before.period(), before.start()))
	}
	return nil
}

// addTimes adds the counts of more to t, multiplied by times. A factor of -1 subtracts them.
func addTimes(t *model.Tally, more model.Tally, times int8) {
	n := uint64(int64(times)) // sums wrap around
	t.Delivered += n * more.Delivered
	t.Dead += n * more.Dead
	t.InTime += n * more.InTime
	t.Recovered += n * more.Recovered
	t.Excluded += n * more.Excluded
}
