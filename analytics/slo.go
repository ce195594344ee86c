package analytics

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/cluster/job"
)

// DefaultSLOPeriod is the period of an SLO report whose query has no Since.
const DefaultSLOPeriod = 30 * 24 * time.Hour

// SLOQuery selects the deliveries that were due between Since and Now. Both are rounded to whole minutes or
// hours, as described at WindowStart, so that the rollups can answer the query. See Between for whole days.
type SLOQuery struct {
	By    model.Dimension // default ByOverall
	Since time.Time       // default DefaultSLOPeriod before Now
	Now   time.Time       // required
	Among []string        // limits a query ByIntegration to these integrations; nil means all
	Worst int             // limits the result to this many groups with the least error budget left; 0 means all
	// Late counts, by key, the pending deliveries that are already late.
	// A Store uses the recorded pending deliveries if Late is nil, or if it is empty and the nodes cannot count By.
	Late map[string]uint64
	// Compare adds the previous period to a report.
	Compare bool
	// Agency limits the query to one agency's deliveries. A query ByIntegration uses Among instead.
	Agency string
	// Owner and Publisher limit the query to their deliveries. Except for an owner's totals, it then reads those
	// instead of the rollups.
	Owner, Publisher string

	// Between sets these.
	hourly        bool      // the rollup of minutes no longer covers the period
	past          bool      // the period is over
	exact         bool      // the period is whole days, and is not rounded
	previousSince time.Time // the start of the previous calendar period, if there is one

	burnOnly bool // only burn rates are needed
}

// dimension returns the query's dimension in the rollups.
func (q SLOQuery) dimension() string {
	if q.Agency == "" {
		return string(q.By)
	}
	return param(string(q.By) + "@" + q.Agency)
}

// WithDefaults returns the query with its zero fields filled in.
func (q SLOQuery) WithDefaults() SLOQuery {
	q.By = cmp.Or(q.By, model.ByOverall)
	if q.Since.IsZero() {
		q.Since = q.Now.Add(-DefaultSLOPeriod)
	}
	return q
}

// period returns the time from Since to Now.
func (q SLOQuery) period() time.Duration { return q.Now.Sub(q.Since) }

// Validate returns an error that describes the first invalid field.
func (q SLOQuery) Validate() error {
	switch {
	case !slices.Contains(model.Dimensions(), q.By):
		var names []string
		for _, d := range model.Dimensions() {
			names = append(names, string(d))
		}
		return fmt.Errorf("SLO by %.40q: use one of %s", q.By, strings.Join(names, ", "))
	case q.Now.IsZero():
		return errors.New("SLO: Now is not set")
	case q.Among != nil && q.By != model.ByIntegration:
		return fmt.Errorf("SLO by %s cannot be limited to specific integrations; group by %s instead", q.By, model.ByIntegration)
	case q.Agency != "" && q.By == model.ByIntegration:
		return fmt.Errorf("SLO by %s cannot be limited to an agency; group by %s instead", q.By, model.ByVendor)
	case q.Agency != "" && q.By == model.ByPublisher:
		return fmt.Errorf("SLO by %s cannot be limited to an agency", q.By)
	case !q.Since.Before(q.Now):
		return fmt.Errorf("SLO since %s: it must be before %s", q.Since.Format(time.RFC3339), q.Now.Format(time.RFC3339))
	}
	return nil
}

// SLO computes a report from the recorded deliveries, which lag behind by a few seconds.
func (s *Store) SLO(ctx context.Context, q SLOQuery) (model.SLOReport, error) {
	q = q.WithDefaults()
	if err := q.Validate(); err != nil {
		return model.SLOReport{}, err
	}
	incomplete, err := s.incompleteBefore(ctx, q.reportStart())
	if err != nil {
		return model.SLOReport{}, fmt.Errorf("SLO: %w", err)
	}
	period := q.period()
	report := model.SLOReport{Source: model.Recorded, By: q.By, Since: q.start(), Now: q.Now, Rows: []model.SLORow{}, IncompleteBefore: incomplete}
	var g *groups
	all, asking := job.WithContext(ctx)
	all.Go(func() (err error) {
		g, err = s.count(asking, q, append(burnWindows(), append(model.SLOWindows(), period)...))
		return err
	})
	all.Go(func() (err error) {
		report.Burnt, err = s.burnt(asking, q)
		return err
	})
	var unsent unsentCounts
	all.Go(func() (err error) {
		unsent, err = s.unsent(asking, q)
		return err
	})
	if err := all.Wait(); err != nil {
		return model.SLOReport{}, fmt.Errorf("SLO: %w", err)
	}
	report.Others = g.others
	report.Unsent, report.UnsentOthers = unsent.worstWeddings()
	for _, key := range slices.Sorted(maps.Keys(g.tallies)) {
		row := model.SLORow{Key: key, Standing: g.standing(key, period, q.start()), Unsent: unsent.byKey[key]}
		if row.Tally == (model.Tally{}) && (q.past || g.late.all[key] == 0) { // an outage that began earlier still burns
			continue
		}
		row.Burn = model.NewBurns(g.burning(key))
		for _, w := range model.SLOWindows() {
			row.Windows = append(row.Windows, model.SLOWindow{Window: event.Duration(w), Standing: g.standing(key, w, WindowStart(q.Now, w))})
		}
		report.Rows = append(report.Rows, row)
	}
	if q.Worst > 0 && len(report.Rows) > q.Worst { // only the rollups rank their groups
		keepWorst(&report, q.Worst)
	}
	if q.Compare {
		if err := s.addPrevious(ctx, q, &report); err != nil {
			return model.SLOReport{}, fmt.Errorf("SLO of the previous period: %w", err)
		}
	}
	return report, nil
}

// keepWorst omits all rows but the n with the least error budget left.
func keepWorst(r *model.SLOReport, n int) {
	slices.SortStableFunc(r.Rows, func(a, b model.SLORow) int { return model.CompareStandings(&a.Standing, &b.Standing) })
	r.Rows, r.Others = r.Rows[:n], uint64(len(r.Rows)-n)
	slices.SortFunc(r.Rows, func(a, b model.SLORow) int { return cmp.Compare(a.Key, b.Key) })
}

// Burn returns the burn rates of each group with deliveries in the last three days, ordered by key.
// q.Since is used only to rank groups for q.Worst. Burn fails until a rebuild of the rollups has covered those days.
func (s *Store) Burn(ctx context.Context, q SLOQuery) ([]model.BurnRow, error) {
	q = q.WithDefaults()
	if err := q.Validate(); err != nil {
		return nil, err
	}
	incomplete, err := s.incompleteBefore(ctx, WindowStart(q.Now, slices.Max(burnWindows())))
	if err != nil {
		return nil, fmt.Errorf("burn: %w", err)
	}
	if !incomplete.IsZero() {
		return nil, fmt.Errorf("burn: the figures before %s are still being rebuilt", incomplete.Format(time.RFC3339))
	}
	q.burnOnly = true
	g, err := s.count(ctx, q, burnWindows())
	if err != nil {
		return nil, fmt.Errorf("burn: %w", err)
	}
	var rows []model.BurnRow
	for _, key := range slices.Sorted(maps.Keys(g.tallies)) {
		if in := g.burning(key); in(slices.Max(g.windows)) != (model.Tally{}) {
			rows = append(rows, model.BurnRow{Key: key, Burn: model.NewBurns(in)})
		}
	}
	return rows, nil
}

func burnWindows() []time.Duration {
	var all []time.Duration
	for _, p := range model.BurnPairs() {
		all = append(all, p.Short, p.Long)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// burntTop is the maximum length of each list in Burnt.
const burntTop = 10

// burnt groups the failed deliveries in the query's period.
func (s *Store) burnt(ctx context.Context, q SLOQuery) (model.Burnt, error) {
	b := model.NewBurnt()
	parameters := q.parameters(q.start(), q.end())
	parameters["top"] = strconv.Itoa(burntTop)
	ctx = with(ctx, parameters)
	into := map[string]*[]model.BurntBy{"vendor": &b.Vendors, "reason": &b.Reasons, "wedding": &b.Weddings}
	var what string
	var by model.BurntBy
	var all uint64
	err := eachRow(ctx, s.conn, queries.Burnt, []any{&what, &by.Key, &by.Dead, &all}, func() {
		by.Share = float64(by.Dead) / float64(max(all, by.Dead))
		*into[what] = append(*into[what], by)
	})
	return b, wrap("find the causes of error budget use", err)
}
