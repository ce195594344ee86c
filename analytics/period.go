package analytics

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/analytics/model"
)

// minuteRetention is the TTL of slo_minutes.
const minuteRetention = 8 * 24 * time.Hour

// Between returns the query for the period from since up to, but not including, until. q.Now must be the present.
// A zero or future until means the present, and a zero since means DefaultSLOPeriod before the end.
//
// A period of whole days in the times' location is exact, and its previous period is as many calendar months or days.
// Any other period that is too old for the rollup of minutes is widened to whole hours.
func (q SLOQuery) Between(since, until time.Time) SLOQuery {
	present := q.Now
	q.Since = since
	if q.past = !until.IsZero() && !until.After(present); q.past {
		if since.IsZero() {
			q.Since = until.Add(-DefaultSLOPeriod)
		}
		q.Now = until.UTC().Add(-time.Microsecond) // a window includes the minute or hour that contains Now
	}
	q.exact = beginsDay(q.Since) && (!q.past || beginsDay(until))
	if q.exact && beginsDay(until) {
		q.previousSince = previousStart(q.Since, until, q.past)
	}
	if q.past && !q.exact && present.Sub(q.Since) > minuteRetention && q.Since.Before(until) {
		q.hourly = true
		q.Since, q.Now = q.Since.Truncate(time.Hour), q.Now.Truncate(time.Hour).Add(time.Hour-time.Microsecond)
	}
	return q
}

// beginsDay reports whether t is the first instant of a day in its location.
func beginsDay(t time.Time) bool { return !t.IsZero() && t.Add(-time.Nanosecond).Day() != t.Day() }

// previousStart returns the start of the calendar period that precedes some whole days. It returns the zero time for
// days that are neither over nor whole months.
func previousStart(since, until time.Time, over bool) time.Time {
	const day = 24 * time.Hour
	switch {
	case since.Day() == 1 && until.Day() == 1:
		return since.AddDate(since.Year()-until.Year(), int(since.Month()-until.Month()), 0)
	case over:
		return since.AddDate(0, 0, -int(until.Sub(since).Round(day)/day))
	}
	return time.Time{}
}

// previous returns the query for the period that ends when q's period starts.
func (q SLOQuery) previous() SLOQuery {
	step, end := windowStep(q.period()), q.start()
	since := q.previousSince
	if since.IsZero() {
		since = end.Add(-max(q.period().Round(step), step))
	}
	return SLOQuery{
		By: q.By, Among: q.Among, Agency: q.Agency, Owner: q.Owner, Publisher: q.Publisher,
		Since: since, Now: end.Add(-time.Microsecond), past: true, exact: q.exact,
	}
}

// start returns the first instant that the query covers.
func (q SLOQuery) start() time.Time {
	if q.exact {
		return q.Since.UTC()
	}
	return WindowStart(q.Now, q.period())
}

// reportStart returns the first instant that a report reads from the rollups, for its period, its windows or its comparison.
func (q SLOQuery) reportStart() time.Time {
	longest := max(q.period(), slices.Max(model.SLOWindows()))
	if q.Compare {
		longest = max(longest, q.Now.Sub(q.previous().Since))
	}
	return WindowStart(q.Now, longest)
}

// end returns the first instant after those that the query covers.
func (q SLOQuery) end() time.Time {
	if q.exact && q.past {
		return q.Now.Add(time.Microsecond)
	}
	return windowEnd(q.Now, q.period())
}

// lateBefore returns the time before which a pending delivery must have been due to count as late.
func (q SLOQuery) lateBefore() time.Time {
	if q.past {
		return q.Now
	}
	return q.Now.Add(-model.LatencyLimit)
}

// parameters returns the parameters that select the query's deliveries that were due in [from, until).
func (q SLOQuery) parameters(from, until time.Time) clickhouse.Parameters {
	return clickhouse.Parameters{
		"by": string(q.By), "from": seconds(from), "until": seconds(until), "agency": param(q.Agency),
		"all": strconv.FormatBool(q.Among == nil), "among": list(q.Among), "owner": param(q.Owner),
		"publisher": param(q.Publisher), "publishers": list(PublishersNamed(q.Publisher)),
	}
}

// eachMargin calls found with the counts that the rollups' whole hours add at either end of the period. There are such
// margins only if the days of a time zone do not begin at a full hour of UTC, as in India.
func (s *Store) eachMargin(ctx context.Context, q SLOQuery, found func(key string, at time.Time, t model.Tally)) error {
	for _, margin := range []struct{ from, until time.Time }{
		{WindowStart(q.Now, q.period()), q.start()},
		{q.end(), windowEnd(q.Now, q.period())},
	} {
		if !margin.from.Before(margin.until) {
			continue
		}
		if err := s.eachTally(ctx, q, []time.Time{margin.from, margin.until}, found); err != nil {
			return err
		}
	}
	return nil
}
