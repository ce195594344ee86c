package admission

import (
	"context"
	"encoding/json"
	"maps"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/base/collect"
	"github.com/wedsync/wedsync/actors/internal/base/deps"
	"github.com/wedsync/wedsync/actors/internal/base/waits"
)

const (
	topic = "backlog"
	// measureEvery is how often a node measures its backlog, and reports it if it has one.
	measureEvery = 500 * time.Millisecond
	// reportLife is how long a report is valid.
	reportLife = 3 * measureEvery
)

// Monitor knows the backlogs of all nodes. Its methods may be called concurrently.
type Monitor struct {
	*deps.Common
	// Unrouted returns the oldest unrouted event of each of this node's shards, or nil for a shard that has none.
	Unrouted func() []*event.Event

	mu      sync.Mutex
	reports map[string]report // by node
}

type report struct {
	Backlog
	at time.Time
}

// Run measures this node's backlog and follows the other nodes' reports, until ctx is done.
func (m *Monitor) Run(ctx context.Context) {
	for ctx.Err() == nil {
		joining, cancel := context.WithTimeout(ctx, measureEvery)
		others, err := m.Journal.Join(joining, topic, m.receive, func() [][]byte { return nil })
		cancel()
		if err == nil {
			defer others.Leave() //nolint:gocritic // the loop ends here
			m.measure(ctx, others.Tell)
			return
		}
		m.Log.Warn().Err(err).Msg("cannot follow the other nodes' backlogs; retrying")
		waits.Pause(ctx, reportLife)
	}
}

func (m *Monitor) measure(ctx context.Context, broadcast func([]byte) error) {
	var g gauge
	for waits.Pause(ctx, measureEvery) {
		b := g.measure(m.Unrouted(), m.Journal.LastSeen(), m.Now())
		if b.Oldest == 0 {
			continue
		}
		b.Node = m.Node
		m.note(b)
		data, _ := json.Marshal(b) // numbers and strings always encode
		_ = broadcast(data)        // the next report follows soon
	}
}

func (m *Monitor) receive(data []byte) {
	var b Backlog
	if json.Unmarshal(data, &b) == nil {
		m.note(b)
	}
}

func (m *Monitor) note(b Backlog) {
	m.mu.Lock()
	defer m.mu.Unlock()
	collect.Put(&m.reports, b.Node, report{b, time.Now()})
}

// Backlogs returns the backlogs of the nodes that have one, in no particular order.
func (m *Monitor) Backlogs() (all []Backlog) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.reports, func(_ string, r report) bool { return time.Since(r.at) > reportLife })
	for _, r := range m.reports {
		all = append(all, r.Backlog)
	}
	return all
}

// Longest returns the backlog that will take longest to work off, or the zero Backlog.
func (m *Monitor) Longest() (longest Backlog) {
	for _, b := range m.Backlogs() {
		if b.Remaining > longest.Remaining {
			longest = b
		}
	}
	return longest
}
