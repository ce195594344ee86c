package export

import (
	"context"
	"fmt"
	"io"

	"github.com/wedsync/wedsync/analytics"
)

// WriteSLO writes a row for each group of a report. It refuses a live report, which covers at most an hour of the
// requested period.
func WriteSLO(ctx context.Context, out io.Writer, report *analytics.SLOReport) error {
	if report.Source == analytics.Live {
		return fmt.Errorf("the report cannot be exported without ClickHouse: %s", report.Why)
	}
	type row = analytics.SLORow
	return Table[row]{
		{string(report.By), func(r *row) any { return r.Key }},
		{"since", func(*row) any { return timestamp(report.Since) }},
		{"until", func(*row) any { return timestamp(report.Now) }},
		{"total", func(r *row) any { return r.Total }},
		{"delivered", func(r *row) any { return r.Delivered }},
		{"dead", func(r *row) any { return r.Dead }},
		{"in_time", func(r *row) any { return r.InTime }},
		{"recovered", func(r *row) any { return r.Recovered }},
		{"late_pending", func(r *row) any { return r.Waiting }},
		{"excluded", func(r *row) any { return r.Excluded }},
		{"success_rate", func(r *row) any { return share(r.Success.Rate, r.Of(analytics.ForSuccess)) }},
		{"success_budget_left", func(r *row) any { return share(r.Success.BudgetLeft, r.Of(analytics.ForSuccess)) }},
		{"latency_rate", func(r *row) any { return share(r.Latency.Rate, r.Of(analytics.ForLatency)) }},
		{"latency_budget_left", func(r *row) any { return share(r.Latency.BudgetLeft, r.Of(analytics.ForLatency)) }},
	}.Write(ctx, out, func(context.Context, string) ([]row, string, error) { return report.Rows, "", nil })
}

// share returns an empty cell if the share applies to no deliveries.
func share(value float64, deliveries uint64) any {
	if deliveries == 0 {
		return nil
	}
	return value
}
