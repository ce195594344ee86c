package load

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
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
	unrouted := r.unrouted(ctx)
	ids := r.ledger.unfinished()
	health := make([]event.Health, len(ids))
	_ = forEach(ctx, len(ids), func(ctx context.Context, i int) (err error) {
		if health[i], err = r.nodes[0].api.Health(ctx, ids[i]); err != nil {
			r.ledger.note("cannot count the pending deliveries of " + ids[i] + ": " + err.Error())
		}
		return nil // keep asking about the other integrations
	})
	backlog := map[string]int{}
	for i, h := range health {
		backlog[ids[i]] = unrouted + h.InFlight + int(h.Queued+h.Scheduled)
	}
	return backlog
}

// unrouted returns the number of events that the nodes have yet to route.
func (r *run) unrouted(ctx context.Context) (n int) {
	var status struct {
		Log struct{ Shards []struct{ RouteLag int } }
	}
	if err := r.nodes[0].api.Call(ctx, http.MethodGet, "/api/status", nil, &status); err != nil {
		r.ledger.note("cannot count the unrouted events: " + err.Error())
	}
	for _, shard := range status.Log.Shards {
		n += shard.RouteLag
	}
	return n
}

// unfinished returns the integrations that have not received all of their planned deliveries, or may lack a passed-on event.
func (t *ledger) unfinished() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	ids := map[string]bool{}
	for _, d := range t.deliveries {
		if !d.finished() {
			ids[d.integration] = true
		}
	}
	for _, p := range t.passedOn {
		for _, id := range p.To {
			ids[id] = true
		}
	}
	return slices.Collect(maps.Keys(ids))
}

// missing returns the missing deliveries, with the reasons that the nodes report.
func (r *run) missing(ctx context.Context) []Missing {
	found := r.ledger.missing()
	for i, m := range found {
		if m.Waiting+m.Lost == 0 {
			continue
		}
		switch h, err := r.nodes[0].api.Health(ctx, m.Integration); {
		case err != nil:
			found[i].Why = err.Error()
		case h.State == event.Open:
			found[i].Why = "its circuit breaker is open; last error: " + cmp.Or(h.LastError, "none")
		default:
			found[i].Why = "its state is " + string(h.State) + "; last error: " + cmp.Or(h.LastError, "none")
		}
	}
	return found
}

// missing returns the integrations with the most missing deliveries. Why lists the reasons for their dead letters.
func (t *ledger) missing() []Missing {
	all, reasons := map[string]Missing{}, map[string][]string{}
	for _, d := range t.deliveries {
		if !d.needed() || d.delivered() {
			continue
		}
		m := cmp.Or(all[d.integration], Missing{Integration: d.integration, Vendor: d.vendor})
		switch {
		case d.pending:
			m.Waiting++
		case !d.dead():
			m.Lost++
		default:
			if m.Dead++; !slices.Contains(reasons[d.integration], d.why) {
				reasons[d.integration] = append(reasons[d.integration], d.why)
				m.Why = strings.Join(reasons[d.integration], ", ")
			}
		}
		all[d.integration] = m
	}
	found := slices.SortedFunc(maps.Values(all), func(a, b Missing) int {
		return cmp.Or(cmp.Compare(b.Waiting+b.Lost+b.Dead, a.Waiting+a.Lost+a.Dead), strings.Compare(a.Integration, b.Integration))
	})
	return found[:min(maxMissing, len(found))]
}
