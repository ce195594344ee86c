package node

import (
	"context"
	"encoding/json"
	"time"

	"github.com/wedsync/wedsync/analytics/alerts"
)

// strictReportKey, in the config bucket, is where releases up to 1.7 listed the events that only their lenient mode let change weddings.
const strictReportKey = "strict-findings"

// strictReportKept is how long the report remains an incident.
const strictReportKept = 7 * 24 * time.Hour

// ignoredEvents returns the types in the stored strict report that still need a declaration, and those that tokens without a
// weddingViewer have published. It deletes the report if there are none, or its incident began long enough ago.
func (n *Node) ignoredEvents(ctx context.Context, began time.Time) (ignored alerts.IgnoredEvents) {
	stored, err := n.buckets.config.Get(ctx, strictReportKey)
	if err != nil { // there usually is none, and the next call retries
		return alerts.IgnoredEvents{}
	}
	var entries []struct{ Type, Reason string }
	_ = json.Unmarshal(stored.Data, &entries) // a damaged report has no entries
	for _, e := range entries {
		if e.Reason == "token" {
			ignored.ByGuests = append(ignored.ByGuests, e.Type)
		} else if !n.types.Declared(e.Type) {
			ignored.Undeclared = append(ignored.Undeclared, e.Type)
		}
	}
	expired := !began.IsZero() && n.cfg.Clock.Now().Sub(began) > strictReportKept
	if expired || len(ignored.Undeclared)+len(ignored.ByGuests) == 0 {
		n.warn("strict report", n.buckets.config.Delete(ctx, strictReportKey))
		return alerts.IgnoredEvents{}
	}
	return ignored
}
