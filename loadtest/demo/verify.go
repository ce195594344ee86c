package demo

import (
	"context"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// poll calls complete until it reports true, for as long as the delivery records may take.
func (s *stage) poll(complete func(context.Context) (bool, error)) error {
	return must.Poll(s.Ctx, 15*time.Second, 100*time.Millisecond, complete)
}

// verify counts the arrivals and compares them with the delivery records.
func (s *stage) verify() {
	r := &s.result
	s.arrivals(r)
	wanted, _ := s.due.now()
	read, keeper := s.readClickHouse, "ClickHouse"
	if s.ClickHouse == nil {
		read, keeper = s.readNodeCounts, "the node"
	}
	s.story.scene("Delivery records", "read back from "+keeper)
	read(uint64(len(wanted)), r)
	if r.Lost > 0 || r.Deliveries != uint64(len(wanted)) || r.Delivered != r.Deliveries {
		must.Failf("demo: expected %d deliveries, but %d did not arrive; %s recorded %d, of which %d were delivered", len(wanted), r.Lost, keeper, r.Deliveries, r.Delivered)
	}
}

// readClickHouse fills in r from ClickHouse. It waits a limited time for the wanted number of deliveries.
func (s *stage) readClickHouse(wanted uint64, r *Result) {
	var rows []analytics.IntegrationSummary
	var skipped int
	err := s.poll(func(ctx context.Context) (_ bool, err error) {
		rows, err = s.ClickHouse.Summary(ctx, s.begun)
		skipped, r.Delivered, r.Dead = 0, 0, 0
		for _, row := range rows {
			skipped += int(row.Skipped) // #nosec G115 -- the counts are small
			r.Delivered += row.Delivered
			r.Dead += row.Dead
		}
		r.Deliveries = r.Delivered + r.Dead
		return r.Delivered >= wanted && skipped >= r.Superseded, err
	})
	if err != nil && len(rows) == 0 { // otherwise the caller reports missing deliveries
		must.Failf("demo: ClickHouse: %w", err)
	}
	printTable(s.Out, "integration\tvendor\tsent\tdelivered\tdead\tattempts\tp50\tp99", rows, func(r analytics.IntegrationSummary) string {
		return fmt.Sprintf("%s\t%s\t%d\t%d\t%d\t%d\t%v\t%v", r.Integration, r.Vendor, r.Sent, r.Delivered, r.Dead, r.Attempts, round(r.P50), round(r.P99))
	})
	if skipped < r.Superseded { // a wedding's own events can add more, if their recipients already have the change
		must.Failf("demo: ClickHouse recorded %d skipped deliveries, want at least %d", skipped, r.Superseded)
	}
	err = s.poll(func(ctx context.Context) (bool, error) { // until the rate includes the replay
		report, err := s.ClickHouse.SLO(ctx, analytics.SLOQuery{By: model.ByOverall, Since: s.begun, Now: time.Now().Add(time.Second)})
		if err != nil || len(report.Rows) != 1 {
			return false, err
		}
		r.SuccessRate = report.Rows[0].Success.Rate
		return report.Rows[0].Delivered >= wanted, nil
	})
	if err != nil && r.SuccessRate == 0 {
		must.Failf("demo: success rate: %w", err)
	}
	if r.ClickHouse, err = s.ClickHouse.Version(s.Ctx); err != nil {
		must.Failf("demo: ClickHouse's version: %w", err)
	}
}

// arrivals counts events, duplicates and losses at the clients and vendors.
func (s *stage) arrivals(r *Result) {
	events, _ := s.events.now()
	distinct := map[string]bool{}
	for _, e := range events {
		if e.Source == event.SystemSource || e.OwnIntent().Cause != nil { // how many changes a wedding's own event combines depends on timing
			continue
		}
		if distinct[e.ID] {
			r.Duplicates++
		}
		distinct[e.ID] = true
	}
	r.Events = len(distinct)
	receipts, _ := s.Receipts.now()
	for _, receipt := range receipts {
		if receipt.Taken && receipt.Repeat > 0 {
			r.Duplicates++
		}
	}
	wanted, _ := s.due.now()
	for _, d := range wanted {
		if !slices.ContainsFunc(receipts, d.is) {
			r.Lost++
		}
	}
}

// printTable prints a table. header and the results of cells separate their columns by tabs.
func printTable[T any](out io.Writer, header string, rows []T, cells func(T) string) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "\n  %s\t\n", header)
	for _, row := range rows {
		fmt.Fprintf(w, "  %s\t\n", cells(row))
	}
	_ = w.Flush()
	fmt.Fprintln(out)
}

func round(d event.Duration) time.Duration { return time.Duration(d).Round(100 * time.Microsecond) }
