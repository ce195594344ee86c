package analytics

import (
	"context"
	"time"
)

// minuteRetention is the TTL of slo_minutes.
const minuteRetention = 8 * 24 * time.Hour

// Between returns the query for the period from since up to, but not including, until. q.Now must be the present.
// A zero or future until means the present, and a zero since means DefaultSLOPeriod before the end. A period that
// is too old for the rollup of minutes is widened to whole hours.
func (q SLOQuery) Between(since, until time.Time) SLOQuery {
	present := q.Now
	q.Since = since
	if until.IsZero() || until.After(present) {
		return q
	}
	if since.IsZero() {
		q.Since = until.Add(-DefaultSLOPeriod)
	}
	q.Now = until.UTC().Add(-time.Microsecond) // a window includes the minute or hour that contains Now
	if q.hourly = present.Sub(q.Since) > minuteRetention && q.Since.Before(until); q.hourly {
		q.Since, q.Now = q.Since.Truncate(time.Hour), q.Now.Truncate(time.Hour).Add(time.Hour-time.Microsecond)
	}
	return q
}

// previous returns the query for the period of the same length that ends when q's period starts.
func (q SLOQuery) previous() SLOQuery {
	step, end := windowStep(q.period()), WindowStart(q.Now, q.period())
	length := max(q.period().Round(step), step)
	return SLOQuery{By: q.By, Among: q.Among, Since: end.Add(-length), Now: end.Add(-time.Microsecond)}
}

// addPrevious adds to each row its results in the previous period.
func (s *Store) addPrevious(ctx context.Context, q SLOQuery, report *SLOReport) error {
	before := q.previous()
	report.PreviousSince = before.Since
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
		var t Tally
		if g.tallies[row.Key] != nil {
			t = g.of(row.Key)(before.period())
		}
		row.Previous = new(NewStanding(t))
	}
	return nil
}
