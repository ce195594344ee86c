package reports

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// LiveInput selects live counts.
type LiveInput struct {
	By      string `query:"by" default:"overall" enum:"overall,vendor,integration" doc:"The dimension to group by."`
	Key     string `query:"key" doc:"Filters by vendor or integration."`
	Last    int    `query:"last" default:"60" minimum:"1" maximum:"60" doc:"The number of minutes to cover, including the current one."`
	Minutes bool   `query:"minutes" doc:"Also returns the counts for each minute. With by=integration, key is required."`
}

// LiveReport is like the /api/slo report, but built from the nodes' in-memory counts.
type LiveReport struct {
	Source string          `json:"source" enum:"live" doc:"The counts come from the nodes' memory. A node's counts are lost when it restarts."`
	By     model.Dimension `json:"by"`
	Since  time.Time       `json:"since" doc:"The start of the period that the counts cover."`
	Now    time.Time       `json:"now"`
	Silent []string        `json:"silent" nullable:"false" doc:"Nodes that did not respond. Their counts are missing."`
	Pace   *live.Pace      `json:"pace,omitempty" doc:"Throughput over the last one to two minutes. Only with by=overall."`
	Rows   []LiveRow       `json:"rows" nullable:"false"`
}

// LiveRow is a row of a [LiveReport].
type LiveRow struct {
	Key string `json:"key"`
	liveCounts
	Success model.SLI    `json:"success"`
	Latency model.SLI    `json:"latency"`
	Minutes []liveMinute `json:"minutes,omitempty"`
}

type liveMinute struct {
	At time.Time `json:"at"`
	liveCounts
}

type liveCounts struct {
	live.Counts
	P50 event.Duration `json:"p50" doc:"Median latency of successful deliveries. Percentiles may be up to one sixteenth too high."`
	P95 event.Duration `json:"p95"`
	P99 event.Duration `json:"p99"`
}

func (svc *Service) live(ctx context.Context, in *LiveInput) (*LiveReport, error) {
	q := live.Query{By: model.Dimension(in.By), Key: in.Key, Last: in.Last, Series: in.Minutes}
	if err := q.Validate(); err != nil {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	if q.By == model.ByIntegration && q.Series && q.Key == "" {
		return nil, problem.New(problem.FieldInvalid, "minutes=true with by=integration requires key; set it to an integration id")
	}
	if err := mayGroupBy(ctx, q.By); err != nil {
		return nil, err
	}
	report, silent := svc.cfg.Engine.Live(ctx, q)
	out := LiveReport{Source: "live", By: q.By, Since: report.Since, Now: svc.cfg.Now().UTC(), Silent: append([]string{}, silent...), Rows: []LiveRow{}}
	if q.By == model.ByOverall {
		last, _ := svc.cfg.Engine.Live(ctx, live.Query{By: q.By, Last: live.PaceMinutes})
		out.Pace = new(last.Pace(out.Now))
	}
	// Overdue pending deliveries already count as late, even in groups that have no finished deliveries.
	late := svc.cfg.Engine.Late(ctx, q.By)
	for key := range late {
		if (q.Key == "" || q.Key == key) && !slices.ContainsFunc(report.Rows, func(r live.Row) bool { return r.Key == key }) {
			report.Rows = append(report.Rows, live.Row{Key: key})
		}
	}
	c := op.CallerOf(ctx)
	for _, r := range report.Rows {
		if q.By != model.ByIntegration || visible.Reachable(svc.cfg.Registry, c, r.Key) {
			out.Rows = append(out.Rows, liveRowOf(&r, late[r.Key], in.Minutes))
		}
	}
	slices.Sort(out.Silent)
	return &out, nil
}

// sloLive builds an SLO report from the nodes' live counts when ClickHouse is unavailable. The report includes why.
func (svc *Service) sloLive(ctx context.Context, q analytics.SLOQuery, code, why string) (model.SLOReport, error) {
	if (live.Query{By: q.By, Last: 1}).Validate() != nil {
		return model.SLOReport{}, problem.New(code, "%s. Reports by %s need ClickHouse; reports by overall, vendor and integration are available for the last hour", why, q.By)
	}
	c, silent := op.CallerOf(ctx), map[string]bool{}
	report := live.Objectives(live.SLOQuery{By: cmp.Or(q.By, model.ByOverall), Since: q.Since, Now: q.Now, Late: q.Late}, func(q live.Query) live.Report {
		counted, missing := svc.cfg.Engine.Live(ctx, q)
		for _, node := range missing {
			silent[node] = true
		}
		counted.Rows = slices.DeleteFunc(counted.Rows, func(r live.Row) bool {
			return q.By == model.ByIntegration && !visible.Reachable(svc.cfg.Registry, c, r.Key)
		})
		return counted
	})
	report.Why, report.Silent = why, slices.Sorted(maps.Keys(silent))
	return report, nil
}

func liveRowOf(r *live.Row, late uint64, minutes bool) LiveRow {
	sum := r.Sum()
	sum.Waiting = late
	out := LiveRow{Key: r.Key, liveCounts: liveCountsOf(&sum), Success: sum.Success(), Latency: sum.Latency()}
	if minutes {
		for i := range r.Minutes {
			m := &r.Minutes[i]
			out.Minutes = append(out.Minutes, liveMinute{time.Unix(60*m.At, 0).UTC(), liveCountsOf(&m.Figures)})
		}
	}
	return out
}

func liveCountsOf(t *live.Figures) liveCounts {
	q := t.Quantiles(50, 95, 99)
	counts := t.Counts
	counts.Tally = t.Outcomes()
	return liveCounts{counts, event.Duration(q[0]), event.Duration(q[1]), event.Duration(q[2])}
}

func (svc *Service) incidents(ctx context.Context, _ *op.None) (*op.Page[alerts.Incident], error) {
	return op.Listed(svc.cfg.Incidents.Visible(ctx, svc.incidentViewer(op.CallerOf(ctx)), svc.cfg.Burning), ""), nil
}

// incidentViewer describes what a caller may learn from incidents.
func (svc *Service) incidentViewer(c op.Caller) incidents.Viewer {
	v := visible.IncidentViewer(c.Caller)
	v.System = c.Has(access.StatusRead)
	if c.Limited() {
		v.Integrations = visible.IntegrationIDs(svc.cfg.Registry, c)
		v.Manages = c.ManagesIntegration
	}
	return v
}
