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
	Lost        int    `json:"lost"`
	Dead        int    `json:"dead"`
	Why         string `json:"why"`
}

// maxMissing limits the report to the integrations with the most missing deliveries.
const maxMissing = 20

// readBacklog asks the nodes how many deliveries they still have for each integration that lacks some. An event that
// is still being routed may add one to any integration. If the nodes do not respond, the deliveries count as lost.
func (r *run) readBacklog(ctx context.Context) map[string]int {
	var status struct {
		Log struct{ Shards []struct{ RouteLag int } }
	}
	if err := r.nodes[0].api.Call(ctx, http.MethodGet, "/api/status", nil, &status); err != nil {
		r.ledger.note("cannot count the unrouted events: " + err.Error())
	}
	unrouted := 0
	for _, shard := range status.Log.Shards {
		unrouted += shard.RouteLag
	}
	ids := r.ledger.unfinished()
	health := make([]event.Health, len(ids))
	_ = forEach(ctx, len(ids), func(ctx context.Context, i int) error {
		if err := r.nodes[0].api.Call(ctx, http.MethodGet, "/api/integrations/"+ids[i]+"/health", nil, &health[i]); err != nil {
			r.ledger.note("cannot count the pending deliveries of " + ids[i] + ": " + err.Error())
		}
		return nil // keep asking about the other integrations
	})
	backlog := map[string]int{}
	for i, h := range health {
		backlog[ids[i]] = unrouted + h.InFlight + int(h.Queued+h.Held)
	}
	return backlog
}

// unfinished returns the integrations that have not received all of their planned deliveries.
func (t *ledger) unfinished() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	ids := map[string]bool{}
	for id, d := range t.byDelivery {
		if !t.got[id] {
			ids[d.integration] = true
		}
	}
	return slices.Collect(maps.Keys(ids))
}

// notePending records the deliveries that the checker accepts as pending. The run must be over.
func (t *ledger) notePending(h *checker.History) {
	t.pending = map[string]bool{}
	for _, d := range checker.Pending(h) {
		t.pending[event.DeliveryID(d.Channel, d.EventID, d.Integration)] = true
	}
}

// missing returns the missing deliveries, with the reasons that the nodes report.
func (r *run) missing(ctx context.Context) []Missing {
	found, reasons := r.ledger.missing()
	for i := range found {
		m := &found[i]
		if m.Waiting+m.Lost == 0 {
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
			switch died, dead := t.ends[id]; {
			case t.pending[id]:
				all[to].Waiting++
			case !dead:
				all[to].Lost++
			default:
				all[to].Dead++
				if !slices.Contains(reasons[to], died.why) {
					reasons[to] = append(reasons[to], died.why)
				}
			}
		}
	}
	for _, m := range slices.SortedFunc(maps.Values(all), func(a, b *Missing) int {
		return cmp.Or(cmp.Compare(b.Waiting+b.Lost+b.Dead, a.Waiting+a.Lost+a.Dead), strings.Compare(a.Integration, b.Integration))
	}) {
		found = append(found, *m)
	}
	return found[:min(maxMissing, len(found))], reasons
}
