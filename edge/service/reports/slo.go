package reports

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/op/period"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// SLOFilter selects the dimension and the period of an SLO report or series.
type SLOFilter struct {
	By       string `query:"by" default:"overall" enum:"overall,vendor,category,integration,event_type,wedding,agency,owner,publisher" doc:"The dimension to group by."`
	Since    string `query:"since" doc:"An RFC 3339 time, a date such as 2027-06-12, or a duration before now, such as 24h or 7d. Default: 30 days before the end."`
	Until    string `query:"until" doc:"The end of the period, in the same format as since. A date includes that day. Default: now."`
	Month    string `query:"month" doc:"A calendar month such as 2027-06, instead of since and until."`
	TimeZone string `query:"timeZone" doc:"The time zone of the month and of dates, such as Europe/Berlin. Default: UTC."`
	visible.Parties
}

// SLOInput selects an SLO report.
type SLOInput struct {
	SLOFilter
	Compare bool `query:"compare" doc:"Adds each group's results in the period of the same length that ends at since. For a calendar month, that is the previous month."`
	Limit   int  `query:"limit" minimum:"-1" maximum:"1000" doc:"The maximum number of groups. Those with the least error budget left are returned. -1 returns all. Default: 100 when grouped by wedding or publisher, otherwise all."`
}

// worstGroups is the default limit for reports by wedding or publisher. A season has tens of thousands of weddings and users.
const worstGroups = 100

// SeriesInput selects the results of one group over time.
type SeriesInput struct {
	SLOFilter
	Key string `query:"key" doc:"The group to return, such as a vendor id. Leave it empty with by=overall."`
}

type summaryInput struct {
	Since string `query:"since" doc:"An RFC 3339 time, a date in UTC, or a duration before now, such as 24h or 7d. Default: all stored data."`
}

func (svc *Service) slo(ctx context.Context, in *SLOInput) (*model.SLOReport, error) {
	report, err := svc.sloReport(ctx, in)
	report.TimeZone = in.TimeZone
	svc.addNames(ctx, &report)
	slices.SortStableFunc(report.Rows, func(a, b model.SLORow) int { return model.CompareStandings(&a.Standing, &b.Standing) })
	return &report, err
}

// sloReport returns the report from ClickHouse, or else from the nodes' counts.
func (svc *Service) sloReport(ctx context.Context, in *SLOInput) (none model.SLOReport, err error) {
	now := svc.cfg.Now().UTC()
	q, err := svc.sloQuery(ctx, in.SLOFilter, now)
	if err != nil {
		return none, err
	}
	q.Compare = in.Compare
	if q.Worst = max(in.Limit, 0); in.Limit == 0 && q.By.HasManyKeys() {
		q.Worst = worstGroups
	}
	current := q.Now.Equal(now)
	if current && q.Agency == "" && !q.Filtered() { // the nodes count the deliveries that are late now, for each integration
		q.Late = svc.cfg.Engine.Late(ctx, q.By)
		maps.DeleteFunc(q.Late, func(key string, _ uint64) bool { return q.Among != nil && !slices.Contains(q.Among, key) })
	}
	fallBack := func(code, why string) (model.SLOReport, error) {
		if q.Agency != "" {
			return none, problem.New(code, "%s. An agency's report needs ClickHouse; use by=integration to see the last hour", why)
		}
		if q.Filtered() {
			return none, problem.New(code, "%s. A report for one owner or publisher needs ClickHouse; use by=integration without a filter to see the last hour", why)
		}
		if !current || q.Compare || in.Month != "" {
			return none, problem.New(code, "%s. Earlier periods need ClickHouse; omit month, until and compare to see the last hour", why)
		}
		return svc.sloLive(ctx, q, code, why)
	}
	s := svc.cfg.Analytics()
	if s == nil {
		return fallBack(problem.AnalyticsMissing, "this node has no ClickHouse")
	}
	report, err := s.SLO(ctx, q)
	if err != nil {
		if ctx.Err() == nil && !svc.analyticsDown.Swap(true) {
			svc.cfg.Logger.Warn().Err(err).Msg("SLO query to ClickHouse failed; using the last hour's live counts until it recovers")
		}
		return fallBack(problem.AnalyticsFailed, "ClickHouse did not respond")
	}
	if svc.analyticsDown.Swap(false) {
		svc.cfg.Logger.Info().Msg("SLO queries to ClickHouse have recovered")
	}
	report.Past = !current
	return report, nil
}

// sloQuery builds an SLO query that is limited to the caller's agency, or to the integrations that the caller can access.
func (svc *Service) sloQuery(ctx context.Context, in SLOFilter, now time.Time) (q analytics.SLOQuery, err error) {
	q = analytics.SLOQuery{By: model.Dimension(in.By), Now: now}
	if q.Owner, q.Publisher, err = in.Resolve(ctx); err != nil {
		return q, err
	}
	if c := op.CallerOf(ctx); c.Agency() != "" && q.By != model.ByIntegration && q.By != model.ByPublisher {
		q.Agency = c.Agency()
	} else {
		q.Among, err = visible.IntegrationIDs(svc.cfg.Registry, c), mayGroupBy(ctx, q.By)
	}
	since, until, invalid := period.Local{Month: in.Month, Since: in.Since, Until: in.Until, TimeZone: in.TimeZone}.Parse(now)
	if err := cmp.Or(err, invalid); err != nil {
		return q, err
	}
	q = q.Between(since, until)
	if err := q.WithDefaults().Validate(); err != nil {
		return q, problem.New(problem.FieldInvalid, "%v", err)
	}
	return q, nil
}

// mayGroupBy returns a problem if a restricted caller asks for a dimension that mixes owners.
func mayGroupBy(ctx context.Context, by model.Dimension) error {
	if by == model.ByIntegration {
		return nil
	}
	return op.RequireAllOwners(ctx, "by="+string(by)+" covers all owners (use by=integration)")
}

func (svc *Service) series(ctx context.Context, in *SeriesInput) (*analytics.SLOSeries, error) {
	s, err := op.RequireAnalytics(svc.cfg.Analytics(), svc.cfg.AnalyticsStarts())
	q, invalid := svc.sloQuery(ctx, in.SLOFilter, svc.cfg.Now().UTC())
	if err := cmp.Or(err, invalid); err != nil {
		return nil, err
	}
	if q.By == model.ByIntegration && !visible.Reachable(svc.cfg.Registry, op.CallerOf(ctx), in.Key) {
		return nil, visible.NoIntegration(in.Key)
	}
	series, err := s.Series(ctx, q, in.Key)
	return &series, op.AnalyticsFailed(err)
}

type summary struct {
	Since time.Time                      `json:"since,omitzero"`
	Items []analytics.IntegrationSummary `json:"items" nullable:"false"`
}

func (svc *Service) summary(ctx context.Context, in *summaryInput) (*summary, error) {
	s, err := op.RequireAnalytics(svc.cfg.Analytics(), svc.cfg.AnalyticsStarts())
	since, invalid := period.ParseTime("since", in.Since, svc.cfg.Now(), 0)
	if err := cmp.Or(err, invalid); err != nil {
		return nil, err
	}
	items, err := s.Summary(ctx, since)
	c := op.CallerOf(ctx)
	items = slices.DeleteFunc(append([]analytics.IntegrationSummary{}, items...), func(s analytics.IntegrationSummary) bool {
		return !visible.Reachable(svc.cfg.Registry, c, s.Integration)
	})
	return &summary{since, items}, op.AnalyticsFailed(err)
}
