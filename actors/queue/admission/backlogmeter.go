package admission

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster/backoff"
)

const (
	topic = "backlog"
	// measureEvery is how often a node measures its backlog, and reports it if it has one.
	measureEvery = 500 * time.Millisecond
	// reportLife is how long a report is valid.
	reportLife = 3 * measureEvery
	// mostDelays keeps a report within the size of a message.
	mostDelays = 100
)

// BacklogMeter knows the backlogs and delays of all nodes. Its methods may be called concurrently.
type BacklogMeter struct {
	*deps.Common
	// Unrouted returns the oldest unrouted event of each of this node's shards, or nil for a shard that has none.
	Unrouted func() []*event.Event
	// SlotsFull is delivery.Gate.Full.
	SlotsFull func() bool

	Publishers       *Publishers
	Routing, Sending *Window
	Waits            Waits

	mu      sync.Mutex
	reports map[string]report // by node
}

type report struct {
	Backlog
	Delays []alerts.Delay `json:"delays,omitempty"`
	at     time.Time
}

// Run measures this node's backlog and follows the other nodes' reports, until ctx is done.
func (m *BacklogMeter) Run(ctx context.Context) {
	for ctx.Err() == nil {
		joining, cancel := context.WithTimeout(ctx, measureEvery)
		others, err := m.Journal.Bus.Join(joining, topic, m.receive, func() [][]byte { return nil })
		cancel()
		if err == nil {
			defer others.Leave() //nolint:gocritic // the loop ends here
			m.measure(ctx, others.Tell)
			return
		}
		m.Log.Warn().Err(err).Msg("cannot follow the other nodes' backlogs; retrying")
		backoff.Sleep(ctx, reportLife)
	}
}

func (m *BacklogMeter) measure(ctx context.Context, broadcast func([]byte) error) {
	var s sensors
	for backoff.Sleep(ctx, measureEvery) {
		if m.Clock.Manual() { // it jumps between two measurements, which would look like a delay
			continue
		}
		found := m.sense(&s)
		r := report{Backlog: found.backlog, Delays: s.detector.observe(found, time.Now(), m.Now())}
		if r.Oldest == 0 && len(r.Delays) == 0 {
			continue
		}
		r.Node = m.Node
		r.Delays = r.Delays[:min(len(r.Delays), mostDelays)]
		for i := range r.Delays {
			r.Delays[i].Node = m.Node
		}
		m.note(r)
		data, _ := json.Marshal(r) // numbers, strings and times always encode
		_ = broadcast(data)        // the next report follows soon
	}
}

// sensors is the state that a BacklogMeter keeps between measurements.
type sensors struct {
	gauge     gauge
	cpu       cpuMeter
	detector  detector
	refused   uint64 // the publishes so far
	refusedAt time.Time
}

func (m *BacklogMeter) sense(s *sensors) (found measurement) {
	if refused := m.Publishers.refused.Load(); refused > s.refused {
		s.refused, s.refusedAt = refused, time.Now()
	}
	found.refusing = time.Since(s.refusedAt) < retryAfter
	found.publishWait = min(m.Publishers.Window.State().Wait, longestWait)
	found.backlog = s.gauge.measure(m.Unrouted(), m.Journal.LastSeen(), m.Now())
	found.slots = m.SlotsFull()
	found.waits = m.Waits.delays(found.slots, m.Now())
	if found.backlog.Oldest == 0 && len(found.waits) == 0 && !found.slowsPublishers() {
		return found
	}
	found.cpu = s.cpu.full()
	found.shared = m.Routing.State().Full
	found.otherNode = slices.ContainsFunc(m.Delays(), func(d alerts.Delay) bool {
		return d.Node != m.Node && (d.Limit == alerts.LimitCPU || d.Limit == alerts.LimitSlots)
	})
	return found
}

func (m *BacklogMeter) receive(data []byte) {
	var r report
	if json.Unmarshal(data, &r) == nil {
		m.note(r)
	}
}

func (m *BacklogMeter) note(r report) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r.at = time.Now()
	collect.Put(&m.reports, r.Node, r)
}

// each calls use with every valid report.
func (m *BacklogMeter) each(use func(report)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.reports, func(_ string, r report) bool { return time.Since(r.at) > reportLife })
	for _, r := range m.reports {
		use(r)
	}
}

// Longest returns the backlog that will take longest to work off, or the zero Backlog.
func (m *BacklogMeter) Longest() (longest Backlog) {
	m.each(func(r report) {
		if r.Remaining > longest.Remaining {
			longest = r.Backlog
		}
	})
	return longest
}

// Delays returns the delays of all nodes, in no particular order. With a manual clock, it returns this node's at the moment.
func (m *BacklogMeter) Delays() (all []alerts.Delay) {
	if m.Clock.Manual() {
		return slices.Collect(maps.Values(m.Waits.delays(false, m.Now())))
	}
	m.each(func(r report) { all = append(all, r.Delays...) })
	return all
}

// Delayed reports whether an integration's account or any node has a delay. Every node may route events to the integration.
func (m *BacklogMeter) Delayed(in *event.Integration) (delayed bool) {
	applies := func(d alerts.Delay) bool { return d.Account == "" || d.Account == cmp.Or(in.Account, in.ID) }
	m.each(func(r report) { delayed = delayed || slices.ContainsFunc(r.Delays, applies) })
	return delayed
}
