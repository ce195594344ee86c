package actors_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// exchange carries requests between the systems in one process. Package cluster/peers tests the real transport.
type exchange struct {
	mu        sync.Mutex
	handlers  map[string]peers.Handler // by node and kind
	cut       map[string]bool
	listeners sync.Map // by node and kind
}

// end is one node's endpoint of an exchange.
type end struct {
	*exchange
	node string
}

func (e end) Handle(kind string, h peers.Handler) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.handlers[e.node+" "+kind] = h
}

func (e end) Listen(kind string, receive func(from string, body []byte)) {
	e.listeners.Store(e.node+" "+kind, receive)
}

func (e end) Tell(node, kind string, body []byte, _ time.Duration) error {
	if receive, ok := e.listeners.Load(node + " " + kind); ok {
		receive.(func(string, []byte))(e.node, body)
	}
	return nil
}

func (e end) Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error) {
	e.mu.Lock()
	h, cut := e.handlers[node+" "+kind], e.cut[node]
	e.mu.Unlock()
	if h == nil || cut {
		return nil, fmt.Errorf("node %s: %w", node, peers.ErrUnreachable)
	}
	return h(ctx, e.node, body)
}

// A command sent to any node is forwarded to the owner of the integration.
func TestClusterCommandsReachTheOwner(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1", "n2")
	x := &exchange{handlers: map[string]peers.Handler{}, cut: map[string]bool{}}
	with := func(name string) *node {
		return c.join(name, func(cfg *actors.Config) {
			cfg.Peers = end{x, name}
			cfg.Breaker.OpenFor, cfg.Breaker.MaxOpenFor = time.Hour, time.Hour // failed probes would keep the integrations degraded
		})
	}
	first, second := with("n1"), with("n2")
	s := newSink(t)
	ids := []string{"a", "b", "c", "d", "e", "f"} // over both nodes' shards
	for _, id := range ids {
		first.connect(id, s)
	}
	first.awaitShards()
	second.awaitShards()
	s.answers(always(http.StatusServiceUnavailable))
	for _, id := range ids {
		first.publish(id, "x", 0, 1)
	}
	open := func(h event.Health) bool { return h.State == event.Open }
	for _, id := range ids {
		for _, n := range []*node{first, second} { // every node gives the same result
			n.health(id, open)
		}
	}
	for _, n := range []*node{first, second} {
		n.awaitHealths("all breakers as open", open)
	}
	s.answers(always(http.StatusOK))
	for _, id := range ids {
		if err := second.ResetBreaker(t.Context(), id); err != nil {
			t.Errorf("resetting the breaker of %s: %v", id, err)
		}
		if err := second.Reinstate(t.Context(), id); err != nil {
			t.Errorf("reinstating %s: %v", id, err)
		}
		first.health(id, func(h event.Health) bool { return h.State == event.Healthy && h.Waiting == 0 })
	}
	if _, err := second.Health(t.Context(), "nobody"); !errors.Is(err, routing.ErrUnknown) {
		t.Errorf("an integration that is not there: %v, want ErrUnknown", err)
	}
	if _, _, err := first.Erase(t.Context(), erasure.Erase{Wedding: "w1"}); err != nil {
		t.Errorf("erasing: %v", err)
	}

	// If the other node is unreachable, commands for its integrations fail and their health is unknown.
	x.mu.Lock()
	x.cut["n2"] = true
	x.mu.Unlock()
	var far []string
	for _, h := range first.Healths(t.Context()) {
		if h.State == event.Unknown && strings.Contains(h.Reason, "n2") {
			far = append(far, h.Integration)
		} else if _, err := first.Health(t.Context(), h.Integration); err != nil {
			t.Errorf("health of the local integration %s: %v", h.Integration, err)
		}
	}
	if len(far) == 0 || len(far) == len(ids) {
		t.Errorf("the health of %q is unknown, want some of %q", far, ids)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond) // only for calls that must fail
	defer cancel()
	for _, id := range far {
		if _, err := first.Health(ctx, id); !errors.Is(err, peers.ErrUnreachable) && !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("health of %s on the unreachable node: %v", id, err)
		}
	}
	if _, _, err := first.Erase(t.Context(), erasure.Erase{Wedding: "w1"}); !errors.Is(err, peers.ErrUnreachable) {
		t.Errorf("erasing while a node cannot be told: %v, want ErrUnreachable", err)
	}
}

// Health reports from another node are fetched in pages, and none is lost.
func TestClusterHealthReportsArePaged(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	x := &exchange{handlers: map[string]peers.Handler{}, cut: map[string]bool{}}
	with := func(name string) *node {
		return c.join(name, func(cfg *actors.Config) { cfg.Peers, cfg.PassivateAfter = end{x, name}, time.Hour })
	}
	first, second := with("n1"), with("n2")
	first.awaitShards()
	s := newSink(t)
	const many = 1001 // one more than a page has
	for i := range many {
		in := event.Integration{ID: fmt.Sprint("i", i), Vendor: "studiocloud", Settings: json.RawMessage(fmt.Sprintf(`{"url":%q}`, s.URL))}
		if _, err := first.registry.Put(t.Context(), in); err != nil {
			t.Fatal(err)
		}
		first.health(in.ID, func(h event.Health) bool { return h.State != event.Idle }) // starts its actor
	}
	testkit.EventuallyEqual(t, "the second node to load all integrations", many, func() int { return len(second.registry.Integrations()) })
	second.awaitHealths("the reports of all actors", func(h event.Health) bool { return h.State != event.Idle && h.State != event.Unknown })
}

// Unknown or malformed requests from a node of another release are rejected.
func TestRequestsOfOtherReleases(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	x := &exchange{handlers: map[string]peers.Handler{}, cut: map[string]bool{}}
	n := c.join("n1", func(cfg *actors.Config) { cfg.Peers = end{x, "n1"} })
	n.connect("studio", newSink(t))
	n.awaitShards()
	ask := end{x, "n2"}.Ask
	if _, err := ask(t.Context(), "n1", "actors.integration", []byte(`{"integration":"studio","do":"dance"}`)); !errors.Is(err, peers.ErrUnsupported) {
		t.Errorf("an unknown command: %v, want ErrUnsupported", err)
	}
	for _, kind := range []string{"actors.integration", "actors.healths", "actors.erase"} {
		if _, err := ask(t.Context(), "n1", kind, []byte("[")); err == nil {
			t.Errorf("%s takes what is no JSON", kind)
		}
	}
}
