package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// readNodeCounts fills in r from the node's own counts, for runs without ClickHouse. It waits a limited time for
// the wanted number of deliveries. The node must have started with the demo. The node counts only a delivery's
// first outcome, so the dead letter list is used to find out which failures were replayed.
func (s *stage) readNodeCounts(wanted uint64, r *Result) {
	var report model.SLOReport
	err := s.poll(func(ctx context.Context) (bool, error) {
		report = model.SLOReport{}
		if err := s.Node.Call(ctx, http.MethodGet, "/api/slo?by="+string(model.ByIntegration), nil, &report); err != nil {
			return false, err
		}
		var dead struct{ Items []json.RawMessage }
		err := s.Node.Call(ctx, http.MethodGet, "/api/dead-letters", nil, &dead)
		r.Deliveries, r.Dead = 0, uint64(len(dead.Items))
		for _, row := range report.Rows {
			r.Deliveries += row.Total
		}
		r.Delivered = r.Deliveries - min(r.Dead, r.Deliveries)
		return r.Delivered >= wanted, err
	})
	if r.Deliveries == 0 { // otherwise the caller reports missing deliveries
		must.Do(err)
	}
	r.SuccessRate = float64(r.Delivered) / float64(max(1, r.Deliveries))
	printTable(s.Out, "integration\tdelivered without replay\tdead-lettered", report.Rows, func(row model.SLORow) string {
		return fmt.Sprintf("%s\t%d\t%d", row.Key, row.Delivered, row.Dead)
	})
}
