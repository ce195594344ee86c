package load

import (
	"bufio"
	"bytes"
	"context"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// NodeSeries holds the chart data for one node, with one value per element of Series.Seconds. A value is -1 if
// the node did not respond.
type NodeSeries struct {
	CPU         []float64 `json:"cpu"`         // cores in use
	Memory      []float64 `json:"memory"`      // resident, in MB
	Connections []float64 `json:"connections"` // of WebSocket clients
	InFlight    []float64 `json:"inFlight"`    // vendor calls in flight
	Queued      []float64 `json:"queued"`      // integrations waiting for a call slot
}

// The metrics that are sampled from each node's /metrics.
const (
	metricCPU         = "process_cpu_seconds_total"
	metricMemory      = "process_resident_memory_bytes"
	metricConnections = "wedsync_ws_connections"
	metricInFlight    = "wedsync_calls_in_flight"
	metricQueued      = "wedsync_integrations_queued"
)

// scrapeEvery is the least time between two requests for a node's metrics. Each wakes all of its integrations, and would
// otherwise be a noticeable part of the load.
const scrapeEvery = 1900 * time.Millisecond

// sampler periodically samples the nodes and this process.
type sampler struct {
	nodes []*node
	crowd *crowd
	begun time.Time
	step  time.Duration

	Seconds []float64
	Nodes   map[string]*NodeSeries
	Clients []float64 // active subscriptions
	CPU     []float64 // cores used by this process: clients, vendors and bookkeeping
	Machine []float64 // cores in use on the whole machine; -1 if unknown
	last    map[string]float64

	scraped   map[string]map[string]float64 // each node's last metrics, in the units of NodeSeries
	scrapedAt float64                       // in seconds
}

func newSampler(nodes []*node, c *crowd, begun time.Time, step time.Duration) *sampler {
	s := &sampler{nodes: nodes, crowd: c, begun: begun, step: step, Nodes: map[string]*NodeSeries{}, last: map[string]float64{}}
	s.scraped = map[string]map[string]float64{}
	for _, n := range nodes {
		s.Nodes[n.name] = &NodeSeries{}
	}
	return s
}

// run samples until ctx is done.
func (s *sampler) run(ctx context.Context) {
	tick := time.NewTicker(s.step)
	defer tick.Stop()
	for {
		s.look(ctx)
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

func (s *sampler) look(ctx context.Context) {
	now := time.Since(s.begun).Seconds()
	elapsed := s.step.Seconds()
	if n := len(s.Seconds); n > 0 {
		elapsed = now - s.Seconds[n-1]
	}
	s.Seconds = append(s.Seconds, now)
	s.Clients = append(s.Clients, float64(s.crowd.subscribed.Load()))
	s.CPU = append(s.CPU, s.rate("load", ownCPU(), elapsed))
	machine := -1.0
	if busy, ok := machineCPU(); ok {
		machine = s.rate("machine", busy, elapsed)
	}
	s.Machine = append(s.Machine, machine)
	if since := now - s.scrapedAt; len(s.scraped) == 0 || since >= scrapeEvery.Seconds() {
		s.scrapedAt = now
		for _, n := range s.nodes {
			m := n.metrics(ctx)
			if total, ok := m[metricCPU]; ok {
				m[metricCPU], m[metricMemory] = s.rate("node "+n.name, total, since), m[metricMemory]/1e6
			}
			s.scraped[n.name] = m
		}
	}
	for name, m := range s.scraped {
		series := s.Nodes[name]
		series.CPU, series.Memory = append(series.CPU, value(m, metricCPU)), append(series.Memory, value(m, metricMemory))
		series.Connections = append(series.Connections, value(m, metricConnections))
		series.InFlight = append(series.InFlight, value(m, metricInFlight))
		series.Queued = append(series.Queued, value(m, metricQueued))
	}
}

// evenly returns a function that resamples a series into n equal steps, using the last sample before each step's
// end. On a busy machine, samples can be late or missing.
func (s *sampler) evenly(n int) func(samples []float64) []float64 {
	of := make([]int, n)
	for i, k := 0, 0; i < n; i++ {
		for k+1 < len(s.Seconds) && s.Seconds[k+1] < float64(i+1)*s.step.Seconds() {
			k++
		}
		of[i] = k
	}
	return func(samples []float64) []float64 {
		even := make([]float64, n)
		for i, k := range of {
			even[i] = samples[k]
		}
		return even
	}
}

func value(m map[string]float64, name string) float64 {
	if v, ok := m[name]; ok {
		return v
	}
	return -1
}

// rate returns a counter's increase per second. It returns 0 for the first sample and after a counter reset.
func (s *sampler) rate(name string, total, elapsed float64) float64 {
	before, known := s.last[name]
	s.last[name] = total
	if !known || total < before || elapsed <= 0 {
		return 0
	}
	return (total - before) / elapsed
}

// metrics fetches a node's metrics. It returns nil if the node does not respond.
func (n *node) metrics(ctx context.Context) map[string]float64 {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	text, err := n.api.Send(ctx, http.MethodGet, "/metrics", nil)
	if err != nil {
		return nil
	}
	return parseMetrics(text)
}

// parseMetrics returns the unlabeled samples in Prometheus's text format.
func parseMetrics(text []byte) map[string]float64 {
	found := map[string]float64{}
	for lines := bufio.NewScanner(bytes.NewReader(text)); lines.Scan(); {
		name, number, ok := strings.Cut(lines.Text(), " ")
		if !ok || strings.HasPrefix(name, "#") || strings.Contains(name, "{") {
			continue
		}
		if v, err := strconv.ParseFloat(number, 64); err == nil {
			found[name] = v
		}
	}
	return found
}

// ownCPU returns this process's CPU time in seconds.
func ownCPU() float64 {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
}

// userHertz is the number of /proc/stat ticks per second (sysconf(3), _SC_CLK_TCK).
const userHertz = 100

// machineCPU returns the whole machine's busy CPU time in seconds. ok is false if it is unavailable.
func machineCPU() (seconds float64, ok bool) {
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, false
	}
	return busyIn(text)
}

// busyIn sums the busy times in the first line of proc_stat(5): user, nice, system, irq, softirq and steal.
func busyIn(text []byte) (seconds float64, ok bool) {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	fields := strings.Fields(string(line))
	const idle, iowait, steal = 4, 5, 8
	if len(fields) <= steal || fields[0] != "cpu" {
		return 0, false
	}
	for i, field := range fields[1 : steal+1] {
		ticks, err := strconv.ParseUint(field, 10, 64)
		if err != nil {
			return 0, false
		}
		if i+1 != idle && i+1 != iowait {
			seconds += float64(ticks) / userHertz
		}
	}
	return seconds, true
}
