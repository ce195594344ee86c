package load

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
)

// Missing counts the deliveries of accepted events that did not reach an integration's vendor.
type Missing struct {
	Integration string `json:"integration"`
	Vendor      string `json:"vendor"`
	Waiting     int    `json:"waiting"` // deliveries still pending at the end of the run
	Dead        int    `json:"dead"`
	Why         string `json:"why"`
}

// maxMissing limits the report to the integrations with the most missing deliveries.
const maxMissing = 20

// missing returns the missing deliveries, with the reasons that the nodes report.
func (r *run) missing(ctx context.Context) []Missing {
	found, reasons := r.ledger.missing()
	for i := range found {
		m := &found[i]
		if m.Waiting == 0 {
			m.Why = strings.Join(reasons[m.Integration], ", ")
			continue
		}
		var h event.Health
		if err := r.nodes[0].api.Call(ctx, http.MethodGet, "/api/integrations/"+m.Integration+"/health", nil, &h); err != nil {
			m.Why = err.Error()
			continue
		}
		is := "its state is " + string(h.State)
		if h.State == event.Open {
			is = "its circuit breaker is open"
		}
		m.Why = is + "; last error: " + cmp.Or(h.LastError, "none")
	}
	return found
}

// missing returns the integrations with the most missing deliveries, and their dead letter reasons.
func (t *ledger) missing() (found []Missing, reasons map[string][]string) {
	taken := map[string]bool{}
	for _, one := range t.calls {
		taken[one.receipt.DeliveryID] = taken[one.receipt.DeliveryID] || one.taken
	}
	all := map[string]*Missing{}
	reasons = map[string][]string{}
	for i, op := range t.ops {
		if op.Outcome != checker.Accepted {
			continue
		}
		a := &t.plan.arrivals[t.of[i]]
		for _, to := range t.needed(a) {
			id := event.DeliveryID(a.channel, a.id, to)
			if taken[id] {
				continue
			}
			if all[to] == nil {
				all[to] = &Missing{Integration: to, Vendor: t.byDelivery[id].vendor}
			}
			died, dead := t.ends[id]
			if !dead {
				all[to].Waiting++
				continue
			}
			all[to].Dead++
			if !slices.Contains(reasons[to], died.why) {
				reasons[to] = append(reasons[to], died.why)
			}
		}
	}
	for _, m := range slices.SortedFunc(maps.Values(all), func(a, b *Missing) int {
		return cmp.Or(cmp.Compare(b.Waiting+b.Dead, a.Waiting+a.Dead), strings.Compare(a.Integration, b.Integration))
	}) {
		found = append(found, *m)
	}
	return found[:min(maxMissing, len(found))], reasons
}
