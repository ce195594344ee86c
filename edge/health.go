package edge

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/cluster/job"
)

// checkTime is the timeout for a component's health check.
const checkTime = time.Second

// Readiness is the body of /readyz.
type Readiness struct {
	Status     string                    `json:"status"` // "ready", "degraded", "unready" or "draining"
	Components map[string]ComponentState `json:"components"`
}

// ComponentState is the health of one component.
type ComponentState struct {
	Status string `json:"status"` // "ok", "degraded" or "down"
	Detail string `json:"detail,omitempty"`
}

// healthz reports only that the process is alive.
func healthz(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = w.Write([]byte("ok\n"))
}

// filePath matches an absolute file path and the character before it. It does not match the path of a URL.
var filePath = regexp.MustCompile(`(^|[^\w:/.])/[^\s/"',:;)]+/[^\s"',:;)]*`)

// readyz responds with 200 if the node is ready or degraded, and with 503 if a vital component is down or the
// node is draining.
func (s *Server) readyz(w http.ResponseWriter, r *http.Request) {
	ready := s.Readiness(r.Context())
	for name, c := range ready.Components { // the endpoint is public, so hide file paths
		c.Detail = filePath.ReplaceAllString(c.Detail, "$1(a file)")
		ready.Components[name] = c
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	if !ready.Serves() {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(w).Encode(ready)
}

// Readiness runs all checks. The result feeds /readyz, the metrics, the member list and the node's log.
func (s *Server) Readiness(ctx context.Context) Readiness {
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	states := make([]string, len(s.cfg.Checks))
	var checks job.Group
	for i, c := range s.cfg.Checks {
		checks.Go(func() error {
			states[i] = c.State(ctx)
			return nil
		})
	}
	_ = checks.Wait() // the goroutines return no errors
	ready := Readiness{Status: "ready", Components: make(map[string]ComponentState, len(states))}
	for i, c := range s.cfg.Checks {
		state := ComponentState{Status: "ok", Detail: states[i]}
		switch {
		case states[i] == "":
		case c.Vital:
			state.Status, ready.Status = "down", "unready"
		default:
			state.Status = "degraded"
			if ready.Status == "ready" {
				ready.Status = "degraded"
			}
		}
		ready.Components[c.Name] = state
	}
	if s.draining.Load() {
		ready.Status = "draining"
	}
	return ready
}

// Serves reports whether the node can serve requests, that is, whether it is ready or degraded.
func (r Readiness) Serves() bool { return r.Status == "ready" || r.Status == "degraded" }

// Troubles returns "name: detail" for each unhealthy component, sorted by name.
func (r Readiness) Troubles() []string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(r.Components)) {
		if c := r.Components[name]; c.Status != "ok" {
			all = append(all, name+": "+c.Detail)
		}
	}
	return all
}

// readinessMetric is a collector that runs the health checks on each scrape.
type readinessMetric struct {
	s    *Server
	desc *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (m *readinessMetric) Describe(to chan<- *prometheus.Desc) { to <- m.desc }

// Collect implements prometheus.Collector.
func (m *readinessMetric) Collect(to chan<- prometheus.Metric) {
	values := map[string]float64{"degraded": 1, "down": 2}
	for name, c := range m.s.Readiness(context.Background()).Components {
		to <- prometheus.MustNewConstMetric(m.desc, prometheus.GaugeValue, values[c.Status], name)
	}
}
