package export

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/problem"
)

// WriteSLO writes a row for each group of a report. It refuses a live report, which covers at most an hour of the
// requested period, and a period that is still being rebuilt. In a comparison, each group has a second row for the previous period.
func WriteSLO(ctx context.Context, out io.Writer, report *model.SLOReport) error {
	if report.Source == model.Live {
		return fmt.Errorf("the report cannot be exported without ClickHouse: %s", report.Why)
	}
	if report.IncompleteBefore.After(cmp.Or(report.PreviousSince, report.Since)) {
		return problem.New(problem.UpgradeUnfinished, "the figures before %s are still being rebuilt after an upgrade; export them later, or choose a later period",
			report.IncompleteBefore.UTC().Format(time.RFC3339))
	}
	type row struct {
		*model.Standing
		key, name            string
		since, until         time.Time
		unreachable, dropped any // nil for the previous period
	}
	var rows []row
	for i := range report.Rows {
		r := &report.Rows[i]
		rows = append(rows, row{&r.Standing, r.Key, r.Name, report.Since, report.Now, r.Unreachable, r.Dropped})
		if r.Previous != nil {
			rows = append(rows, row{r.Previous, r.Key, r.Name, report.PreviousSince, report.Since, nil, nil})
		}
	}
	return Table[row]{
		{string(report.By), func(r *row) any { return r.key }},
		{"since", func(r *row) any { return timestamp(r.since) }},
		{"until", func(r *row) any { return timestamp(r.until) }},
		{"total", func(r *row) any { return r.Total }},
		{"delivered", func(r *row) any { return r.Delivered }},
		{"dead", func(r *row) any { return r.Dead }},
		{"in_time", func(r *row) any { return r.InTime }},
		{"recovered", func(r *row) any { return r.Recovered }},
		{"late_pending", func(r *row) any { return r.Waiting }},
		{"excluded", func(r *row) any { return r.Excluded }},
		{"success_rate", func(r *row) any { return share(r.Success.Rate, r.Of(model.ForSuccess)) }},
		{"success_budget_left", func(r *row) any { return share(r.Success.BudgetLeft, r.Of(model.ForSuccess)) }},
		{"latency_rate", func(r *row) any { return share(r.Latency.Rate, r.Of(model.ForLatency)) }},
		{"latency_budget_left", func(r *row) any { return share(r.Latency.BudgetLeft, r.Of(model.ForLatency)) }},
		{"unreachable", func(r *row) any { return r.unreachable }},
		{"dropped", func(r *row) any { return r.dropped }},
		{"name", func(r *row) any { return r.name }},
	}.Write(ctx, out, func(context.Context, string) ([]row, string, error) { return rows, "", nil })
}

// share returns an empty cell if the share applies to no deliveries.
func share(value float64, deliveries uint64) any {
	if deliveries == 0 {
		return nil
	}
	return value
}
