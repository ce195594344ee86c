package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/internal/window"
)

const (
	// budgetTopic is the topic on which nodes share their counts.
	budgetTopic = "webhooks"
	// broadcastInterval is how long counts accumulate before they are sent to the other nodes.
	broadcastInterval = 50 * time.Millisecond
	// joinTimeout limits how long a starting node waits for the other nodes' counts.
	joinTimeout = time.Second
	// maxMessageBytes is the approximate size limit of one message. It leaves ample room for one more count.
	maxMessageBytes = journal.MaxTold / 2
)

// Peers connects a node to the other nodes. *journal.Journal implements it.
type Peers interface {
	Join(ctx context.Context, topic string, merge func([]byte), snapshot func() [][]byte) (*journal.Topic, error)
}

// budgets enforces each integration's hourly webhook limit across all nodes. Each node decides from the counts
// it has and broadcasts what it allowed, so the limit can be exceeded by the counts that are still in transit.
type budgets struct {
	*window.Counter[string]
	now   func() time.Time
	topic *journal.Topic // nil on a single node

	mu         sync.Mutex
	unsent     map[string]*webhookCount
	timer      *time.Timer // runs while unsent is not empty
	broadcasts sync.WaitGroup
	closed     bool
}

// countsMessage is a message on budgetTopic.
type countsMessage struct {
	V      int            `json:"v"`
	Counts []webhookCount `json:"counts"`
}

// webhookCount is the number of an integration's webhooks that were allowed at one time. Limit is used only if
// the receiving node has no window for the integration yet.
type webhookCount struct {
	ID    string `json:"id"`
	Limit int    `json:"limit"`
	N     int    `json:"n"`
	Age   int    `json:"age,omitempty"` // in seconds
}

// newBudgets returns budgets that start with the other nodes' current counts.
func newBudgets(peers Peers, now func() time.Time) (*budgets, error) {
	b := &budgets{Counter: window.New[string](time.Hour), now: now, unsent: map[string]*webhookCount{}}
	if peers == nil {
		return b, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
	defer cancel()
	var err error
	if b.topic, err = peers.Join(ctx, budgetTopic, b.merge, b.snapshot); err != nil {
		return nil, fmt.Errorf("webhook: %w", err)
	}
	return b, nil
}

// close broadcasts any unsent counts and leaves the topic.
func (b *budgets) close() {
	b.mu.Lock()
	b.closed = true
	if b.timer != nil && b.timer.Stop() {
		b.broadcasts.Done()
	}
	b.mu.Unlock()
	b.broadcasts.Wait()
	if b.topic != nil {
		b.broadcast()
		b.topic.Leave()
	}
}

// spend is like allow, and also schedules a broadcast of the new count.
func (b *budgets) spend(id string, limit int, now time.Time) (ok bool, after time.Duration) {
	ok, after = b.Allow(id, limit, now)
	if !ok || b.topic == nil {
		return ok, after
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	c := b.unsent[id]
	if c == nil {
		c = &webhookCount{ID: id, Limit: limit}
		b.unsent[id] = c
	}
	c.N++
	if b.timer == nil && !b.closed {
		b.broadcasts.Add(1)
		b.timer = time.AfterFunc(broadcastInterval, func() {
			defer b.broadcasts.Done()
			b.broadcast()
		})
	}
	return ok, after
}

// broadcast sends the unsent counts to the other nodes. Lost messages are not resent.
func (b *budgets) broadcast() {
	b.mu.Lock()
	counts := make([]webhookCount, 0, len(b.unsent))
	for _, c := range b.unsent {
		counts = append(counts, *c)
	}
	clear(b.unsent)
	b.timer = nil
	b.mu.Unlock()
	for _, message := range encodeCounts(counts) {
		_ = b.topic.Tell(message) // fails only without a connection to the log, when this node accepts no webhooks anyway
	}
}

// encodeCounts encodes counts as messages of at most about maxMessageBytes each.
func encodeCounts(counts []webhookCount) [][]byte {
	var out [][]byte
	for size, from, i := 0, 0, 0; i < len(counts); i++ {
		size += len(counts[i].ID) + 64
		if size < maxMessageBytes && i < len(counts)-1 {
			continue
		}
		data, err := json.Marshal(countsMessage{event.Version, counts[from : i+1]})
		if err == nil {
			out = append(out, data)
		}
		size, from = 0, i+1
	}
	return out
}

// merge adds another node's counts. It ignores messages that it cannot read, such as those of a newer version.
func (b *budgets) merge(data []byte) {
	var m countsMessage
	if json.Unmarshal(data, &m) != nil || m.V != event.Version {
		return
	}
	now := b.now()
	for _, c := range m.Counts {
		if event.CheckID(c.ID) == nil && c.Limit > 0 && c.N > 0 && c.Age >= 0 {
			b.Add(c.ID, c.Limit, c.N, time.Duration(min(c.Age, int(2*time.Hour/time.Second)))*time.Second, now)
		}
	}
}

// snapshot returns all current counts, for a node that is starting.
func (b *budgets) snapshot() [][]byte {
	var counts []webhookCount
	b.Each(b.now(), func(id string, limit, n int, age time.Duration) {
		counts = append(counts, webhookCount{id, limit, n, int(age / time.Second)})
	})
	return encodeCounts(counts)
}
