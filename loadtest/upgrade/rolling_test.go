package upgrade_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/rig/rigtest"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

const (
	nodes    = 3
	channels = 6 // each has a publisher, and the publishers start at different nodes
	pace     = 50 * time.Millisecond
	// The publishers pause while this many events have not reached the vendor, so that a busy machine can catch up in time.
	maxBacklog = 300
)

func channelName(i int) string { return fmt.Sprintf("upgrade:lane:%d", i) }

// cluster is three nodes under load, and the history of their events.
type cluster struct {
	*rig.Cluster
	t      *testing.T
	nodes  [nodes]*place // the core nodes
	sim    *vendors.StudioCloud
	ledger rig.Ledger
}

// TestRollingUpgrade upgrades the nodes of the latest release one at a time, under load. It then rolls one node back.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	c := startCluster(ctx, t)
	traffic := &rig.Traffic{Nodes: c.cores(), Ledger: &c.ledger, Publishers: channels, Pace: pace, Event: c.event, Retry: history.Unsent}
	traffic.Start(ctx)
	defer traffic.Stop()
	worker := c.startWorker(ctx)
	c.more(ctx)
	c.checkWorker(ctx, worker)
	c.checkWeddings(ctx, "worker")
	worker.stop(ctx) // so that the nodes of both releases share the shards
	for i, node := range c.nodes {
		c.restart(ctx, i, current)
		if i == 0 {
			node.send(ctx, slices.Concat(sinceThird, sinceFourth, sinceFifth, sinceSeventh(c.sim.URL()), sinceNinth)...)
		}
		c.checkPresence(ctx, fmt.Sprint("upgrade:room:", i))
		c.checkWeddings(ctx, c.nodes[i].Name)
		c.connect(ctx, node) // nodes of both releases must read what the new node writes
		c.more(ctx)
	}
	c.restart(ctx, 0, released)
	c.checkWeddings(ctx, "rollback")
	c.more(ctx)
	traffic.Stop()
	c.check(ctx)
}

func (c *cluster) cores() []*rig.Node { return c.Nodes[:nodes] }

// restart stops a node, and starts it with a program.
func (c *cluster) restart(ctx context.Context, i int, program string) {
	c.t.Helper()
	node, begun := c.nodes[i], time.Now()
	node.stop(ctx)
	node.start(ctx, program)
	rigtest.Agree(ctx, c.t, c.cores()...)
	c.ledger.Update(func(h *checker.History) {
		h.Faults = append(h.Faults, checker.Window{Fault: "upgrade", From: begun, To: time.Now(), Nodes: []string{node.Name}, InOrder: true})
	})
}

// startAll starts all nodes together with a program, and waits until they serve.
func (c *cluster) startAll(ctx context.Context, program string) {
	c.t.Helper()
	for _, node := range c.nodes {
		node.Binary = program
	}
	rigtest.Start(ctx, c.t, c.cores()...)
}

// startCluster starts three nodes of the latest release, each with a subscriber, and a vendor that receives every event.
func startCluster(ctx context.Context, t *testing.T) *cluster {
	t.Helper()
	c := &cluster{t: t}
	var err error
	if c.sim, err = vendors.StartStudioCloud(ctx, vendors.Config{Notify: c.ledger.Receipts("crm", channelOf)}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.sim.Close(); err != nil {
			t.Error(err)
		}
	})

	c.Cluster = rigtest.New(t, rig.Config{Cores: nodes, Flags: []string{"--insecure", "--clickhouse", "off", "--log-format", "json"}})
	for i, n := range c.Nodes {
		c.nodes[i] = &place{n, t}
	}
	c.startAll(ctx, released)
	rigtest.Agree(ctx, t, c.cores()...)
	c.connect(ctx, c.nodes[0])

	var names []string
	routes := map[string][]string{}
	for i := range channels {
		names = append(names, channelName(i))
		routes[channelName(i)] = []string{"crm"}
	}
	c.ledger.Update(func(h *checker.History) { h.Lenient, h.Routes = true, routes })
	for _, n := range c.Nodes {
		client, err := c.ledger.Watch(ctx, "the subscriber at "+n.Name, wsclient.Config{URL: n.WebSocketURL(), MaxDelay: 200 * time.Millisecond}, names)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = client.Close() })
	}
	return c
}

// connect saves the vendor's integration and mapping through a node.
func (c *cluster) connect(ctx context.Context, node *place) {
	c.t.Helper()
	in, secrets := c.sim.Integration("crm")
	if err := node.API.Connect(ctx, in, secrets); err != nil {
		c.t.Fatal(err)
	}
	if err := node.API.Map(ctx, event.Mapping{ID: "lanes", Pattern: "upgrade:lane:*", Targets: []event.Target{{Integration: "crm"}}}); err != nil {
		c.t.Fatal(err)
	}
}

// event returns a channel's nth event, once the backlog allows it.
func (c *cluster) event(ctx context.Context, publisher, n int) rig.Event {
	// After an error, the event is not sent.
	_ = c.ledger.Await(ctx, func(h *checker.History) bool { return backlog(h) < maxBacklog })
	channel := channelName(publisher)
	id := eventID(channel, n)
	// The note keeps the CRM's equal writes from being skipped.
	const body = `{"id":%q,"type":"timeline.updated","payload":{"coupleId":"c1","ceremonyTime":"2091-06-12T16:00:00+02:00","notes":"No flash"}}`
	return rig.HTTPEvent(channel, id, fmt.Appendf(nil, body, id))
}

// backlog returns how many accepted events have not reached the vendor.
func backlog(h *checker.History) int {
	accepted := 0
	for i := range h.Ops {
		if h.Ops[i].Seq != 0 {
			accepted++
		}
	}
	return accepted - len(h.Receipts)
}

// channelOf returns an event's channel, with which its ID begins.
func channelOf(eventID string) string {
	channel, _, _ := strings.Cut(eventID, "-")
	return channel
}

// wait waits until the history satisfies wanted.
func (c *cluster) wait(ctx context.Context, what string, wanted func(*checker.History) bool) {
	c.t.Helper()
	if err := c.ledger.Await(ctx, wanted); err != nil {
		c.t.Errorf("%s: %v", what, err)
	}
}

// more waits until the vendor has received 20 more events per channel.
func (c *cluster) more(ctx context.Context) {
	c.t.Helper()
	enough := len(c.ledger.History().Receipts) + 20*channels
	c.wait(ctx, "deliveries go on", func(h *checker.History) bool { return len(h.Receipts) >= enough })
}

// check fails unless every accepted event has arrived everywhere, in order.
func (c *cluster) check(ctx context.Context) {
	c.t.Helper()
	c.wait(ctx, "all has arrived", func(h *checker.History) bool { return checker.Missing(h) == 0 })
	report := checker.Check(c.ledger.History())
	if !report.Clean() || report.Accepted == 0 {
		c.t.Errorf("%d events were accepted, %d lost, %d reordered, %d wrong, %d with an unexpected response:\n%s",
			report.Accepted, report.Lost, report.Reordered, report.Wrong, report.NotAllowed,
			strings.Join(slices.Concat(report.Findings, c.ledger.Notes()), "\n"))
	}
	c.t.Logf("%d events; %d duplicate deliveries", report.Accepted, report.Duplicates)
}
