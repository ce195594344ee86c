package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/edge/internal/batch"
	"github.com/wedsync/wedsync/edge/internal/window"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	// budgetTopic is the topic on which nodes share their counts.
	budgetTopic = "webhooks"
	// broadcastInterval is how long counts accumulate before they are sent to the other nodes.
	broadcastInterval = 50 * time.Millisecond
	// joinTimeout limits how long a starting node waits for the other nodes' counts.
	joinTimeout = time.Second
)

// Peers connects a node to the other nodes. *journal.Journal implements it.
type Peers interface {
	Join(ctx context.Context, topic string, merge func([]byte), snapshot func() [][]byte) (*bus.Topic, error)
}

// budgets enforces each integration's hourly webhook limit across all nodes. Each node decides from the counts
// it has and broadcasts what it allowed, so the limit can be exceeded by the counts that are still in transit.
type budgets struct {
	*window.Counter[string]
	now    func() time.Time
	topic  *bus.Topic // nil on a single node
	unsent batch.Queue[webhookCount]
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
	b := &budgets{Counter: window.New[string](time.Hour), now: now}
	b.unsent.Delay, b.unsent.Send = broadcastInterval, b.broadcast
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
	if b.topic != nil {
		b.unsent.Close()
		b.topic.Leave()
	}
}

// spend counts one webhook against an integration's limit, and schedules a broadcast of the new count.
func (b *budgets) spend(id string, limit int, now time.Time) error {
	if ok, after := b.Allow(id, limit, now); !ok {
		return problem.New(problem.RateLimited, "the integration %q has reached its limit of %d webhooks per hour", id, limit).After(after)
	}
	if b.topic != nil {
		b.unsent.Add(webhookCount{ID: id, Limit: limit})
	}
	return nil
}

// broadcast sends the number of each integration's allowed webhooks to the other nodes. Lost messages are not resent.
func (b *budgets) broadcast(allowed []webhookCount) {
	sums := map[string]webhookCount{}
	for _, c := range allowed {
		c.N = sums[c.ID].N + 1
		sums[c.ID] = c
	}
	for _, message := range encodeCounts(slices.Collect(maps.Values(sums))) {
		_ = b.topic.Tell(message) // fails only without a connection to the log, when this node accepts no webhooks anyway
	}
}

// encodeCounts encodes counts in as many messages as necessary.
func encodeCounts(counts []webhookCount) (messages [][]byte) {
	for _, part := range batch.Split(counts, func(c webhookCount) int { return len(c.ID) + 64 }) {
		data, _ := json.Marshal(countsMessage{event.Version, part}) // text and numbers cannot fail
		messages = append(messages, data)
	}
	return messages
}

// merge adds another node's counts. It ignores messages that it cannot read, such as those of a newer version.
func (b *budgets) merge(data []byte) {
	var m countsMessage
	if json.Unmarshal(data, &m) != nil || m.V != event.Version {
		return
	}
	now := b.now()
	for _, c := range m.Counts {
		plausible := c.Limit > 0 && c.N > 0 && c.Age >= 0
		if event.CheckID(c.ID) == nil && plausible {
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
