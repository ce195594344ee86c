package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"text/tabwriter"
	"time"

	"github.com/wedsync/wedsync/analytics"
)

// readNodeCounts fills in r from the node's own counts, for runs without ClickHouse. It waits a limited time for
// the wanted number of deliveries. The node must have started with the demo. The node counts only a delivery's
// first outcome, so the dead letter list is used to find out which failures were replayed.
func (s *stage) readNodeCounts(ctx context.Context, _ time.Time, wanted uint64, r *Result) error {
	var report analytics.SLOReport
	err := poll(ctx, func(ctx context.Context) (bool, error) {
		report = analytics.SLOReport{}
		if err := s.cfg.Node.Call(ctx, http.MethodGet, "/api/slo?by="+string(analytics.ByIntegration), nil, &report); err != nil {
			return false, err
		}
		var dead struct{ Items []json.RawMessage }
		err := s.cfg.Node.Call(ctx, http.MethodGet, "/api/dead-letters", nil, &dead)
		r.Deliveries, r.Dead = 0, uint64(len(dead.Items))
		for _, row := range report.Rows {
			r.Deliveries += row.Total
		}
		r.Delivered = r.Deliveries - min(r.Dead, r.Deliveries)
		return r.Delivered >= wanted, err
	})
	if r.Deliveries == 0 {
		return err
	}
	r.SuccessRate = float64(r.Delivered) / float64(r.Deliveries)
	w := tabwriter.NewWriter(s.cfg.Out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "\n  integration\tdelivered without replay\tdead-lettered\t")
	for _, row := range report.Rows {
		fmt.Fprintf(w, "  %s\t%d\t%d\t\n", row.Key, row.Delivered, row.Dead)
	}
	_ = w.Flush()
	fmt.Fprintln(s.cfg.Out)
	return nil // the caller reports missing deliveries
}
