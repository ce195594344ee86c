package upgrade_test

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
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

func nodeName(i int) string { return fmt.Sprintf("n%d", i+1) }

func channelName(i int) string { return fmt.Sprintf("upgrade:lane:%d", i) }

// cluster is three nodes under load, and the history of their events.
type cluster struct {
	t     *testing.T
	nodes [nodes]*place
	sim   *vendors.StudioCloud

	mu      sync.Mutex
	changed chan struct{} // closed and replaced when something arrives
	history checker.History
}

// TestRollingUpgrade upgrades the nodes of the latest release one at a time, under load. It then rolls one node back.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	c := startCluster(ctx, t)
	stop := c.startPublishers(ctx)
	defer stop()
	worker := c.startWorker(ctx)
	c.more(ctx)
	c.checkWorker(ctx, worker)
	c.checkWeddings(ctx, "worker")
	worker.stop(ctx) // so that the nodes of both releases share the shards
	for i, node := range c.nodes {
		c.restart(ctx, i, current)
		if i == 0 {
			node.send(ctx, slices.Concat(sinceThird, sinceFourth, sinceFifth, sinceSeventh(c.sim.URL()))...)
		}
		c.checkPresence(ctx, fmt.Sprint("upgrade:room:", i))
		c.checkWeddings(ctx, nodeName(i))
		c.checkStrayEvents(ctx, nodeName(i), node)
		c.connect(ctx, node) // nodes of both releases must read what the new node writes
		c.more(ctx)
	}
	c.restart(ctx, 0, released)
	c.checkWeddings(ctx, "rollback")
	c.more(ctx)
	stop()
	c.check(ctx)
}

// startPublishers publishes on every channel until stop is called, which waits for the last responses.
func (c *cluster) startPublishers(ctx context.Context) (stop func()) {
	var publishers sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	for i := range channels {
		publishers.Go(func() { c.publish(ctx, i) })
	}
	return func() {
		cancel()
		publishers.Wait()
	}
}

// restart stops a node, and starts it with a program.
func (c *cluster) restart(ctx context.Context, i int, program string) {
	c.t.Helper()
	node, begun := c.nodes[i], time.Now()
	node.stop(ctx)
	node.begin(program)
	node.ready(ctx)
	c.agreed(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.history.Faults = append(c.history.Faults, checker.Window{Fault: "upgrade", From: begun, To: time.Now(), Nodes: []string{nodeName(i)}, InOrder: true})
}

// startAll starts all nodes together with a program, and waits until they serve.
func (c *cluster) startAll(ctx context.Context, program string) {
	c.t.Helper()
	for _, node := range c.nodes {
		node.begin(program)
	}
	for _, node := range c.nodes {
		node.ready(ctx)
	}
}

// startCluster starts three nodes of the latest release, each with a subscriber, and a vendor that receives every event.
func startCluster(ctx context.Context, t *testing.T) *cluster {
	t.Helper()
	c := &cluster{t: t, changed: make(chan struct{})}
	c.history = checker.History{Lenient: true, Routes: map[string][]string{}, Watchers: map[string][]string{}}
	var err error
	if c.sim, err = vendors.StartStudioCloud(ctx, vendors.Config{Notify: c.received}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.sim.Close(); err != nil {
			t.Error(err)
		}
	})
	var seeds []string
	for range nodes {
		seed, err := nodeproc.FreeBind()
		if err != nil {
			t.Fatal(err)
		}
		seeds = append(seeds, seed)
	}
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	for i, seed := range seeds {
		c.nodes[i] = newPlace(t, "--insecure", "--name", nodeName(i), "--bind", seed, "--join", strings.Join(seeds, ","),
			"--cluster-key", base64.StdEncoding.EncodeToString(key), "--clickhouse", "off")
	}
	c.startAll(ctx, released)
	c.agreed(ctx)
	c.connect(ctx, c.nodes[0])
	for i := range nodes {
		c.watch(ctx, i)
	}
	return c
}

// connect saves the vendor's integration and mapping through a node.
func (c *cluster) connect(ctx context.Context, node *place) {
	c.t.Helper()
	in, secrets := c.sim.Integration("crm")
	if err := node.api.Connect(ctx, in, secrets); err != nil {
		c.t.Fatal(err)
	}
	if err := node.api.Map(ctx, event.Mapping{ID: "lanes", Pattern: "upgrade:lane:*", Targets: []event.Target{{Integration: "crm"}}}); err != nil {
		c.t.Fatal(err)
	}
}

// agreed waits until each node lists all nodes as up, with a complete replica of the log.
func (c *cluster) agreed(ctx context.Context) {
	c.t.Helper()
	for i, node := range c.nodes {
		testkit.Eventually(c.t, "members as "+nodeName(i)+" sees them", func() (string, bool) {
			var members struct {
				Items []struct{ Name, State, Log string }
			}
			err := node.api.Call(ctx, http.MethodGet, "/api/cluster/members", nil, &members)
			well := 0
			for _, m := range members.Items {
				if m.State == "up" && (m.Log == "leader" || m.Log == "replica") {
					well++
				}
			}
			return fmt.Sprintf("%+v, %v", members, err), well == nodes
		})
	}
}

// watch subscribes to every channel at a node.
func (c *cluster) watch(ctx context.Context, node int) {
	c.t.Helper()
	who := "the subscriber at " + nodeName(node)
	client, err := wsclient.Config{URL: c.nodes[node].WebSocketURL(), MaxDelay: 200 * time.Millisecond}.Dial(ctx)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = client.Close() })
	for i := range channels {
		c.history.Routes[channelName(i)] = []string{"crm"}
		c.history.Watchers[channelName(i)] = append(c.history.Watchers[channelName(i)], who)
		err := client.Subscribe(ctx, wsclient.Subscribe{
			Channel: channelName(i),
			Publication: func(p wsclient.Publication) {
				c.arrived(func(h *checker.History) {
					h.Sightings = append(h.Sightings, checker.Sighting{Subscriber: who, Channel: p.Channel, EventID: idOf(p.Data), Seq: p.Offset, At: time.Now()})
				})
			},
		})
		if err != nil {
			c.t.Fatal(err)
		}
	}
}

func idOf(data []byte) string {
	var e struct{ ID string }
	_ = json.Unmarshal(data, &e) // the checker reports an empty id as an unknown event
	return e.ID
}

// received records a call to the vendor. An event's id begins with its channel.
func (c *cluster) received(r vendors.Receipt) {
	if !r.Taken {
		return
	}
	channel, _, _ := strings.Cut(r.EventID, "-")
	c.arrived(func(h *checker.History) {
		h.Receipts = append(h.Receipts, checker.Receipt{Integration: "crm", Channel: channel, EventID: r.EventID, DeliveryID: r.ID, At: r.At})
	})
}

// arrived updates the history and wakes the goroutines that wait for it.
func (c *cluster) arrived(note func(*checker.History)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	note(&c.history)
	close(c.changed)
	c.changed = make(chan struct{})
}

// publish publishes on a channel, one event at a time, until ctx ends. After an error it switches to the next
// node. It repeats an event only if the request was never sent.
func (c *cluster) publish(ctx context.Context, channel int) {
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for n, node := 0, channel%nodes; ctx.Err() == nil; n++ {
		op := checker.Op{Channel: channelName(channel), ID: eventID(channelName(channel), n), Client: channel, Start: time.Now()}
		e := map[string]any{"id": op.ID, "type": "timeline.updated", "payload": map[string]string{"coupleId": "c1", "ceremonyTime": "2027-06-12T16:00:00+02:00"}}
		var at struct{ Seq uint64 }
		for op.Node == "" || op.Outcome == checker.Unsent {
			op.Node = nodeName(node)
			err := c.nodes[node].api.Call(c.t.Context(), http.MethodPost, "/api/channels/"+op.Channel+"/publish", e, &at)
			if op.Outcome = history.Outcome(err); err != nil {
				node = (node + 1) % nodes
			}
		}
		op.End, op.Seq = time.Now(), at.Seq
		c.arrived(func(h *checker.History) { h.Ops = append(h.Ops, op) })
		c.pause(ctx, tick.C)
	}
}

// pause waits for the next tick at which the backlog allows another event.
func (c *cluster) pause(ctx context.Context, ticks <-chan time.Time) {
	for {
		select {
		case <-ticks:
			if c.backlog() < maxBacklog {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// backlog estimates how many accepted events have not reached the vendor.
func (c *cluster) backlog() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	accepted := 0
	for _, op := range c.history.Ops {
		if op.Seq != 0 {
			accepted++
		}
	}
	return accepted - len(c.history.Receipts)
}

// wait waits until the history satisfies wanted.
func (c *cluster) wait(ctx context.Context, what string, wanted func(*checker.History) bool) {
	c.t.Helper()
	for {
		c.mu.Lock()
		done, changed := wanted(&c.history), c.changed
		c.mu.Unlock()
		if done {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			c.t.Errorf("%s: %v", what, ctx.Err())
			return
		}
	}
}

// more waits until the vendor has received 20 more events per channel.
func (c *cluster) more(ctx context.Context) {
	c.t.Helper()
	c.mu.Lock()
	enough := len(c.history.Receipts) + 20*channels
	c.mu.Unlock()
	c.wait(ctx, "deliveries go on", func(h *checker.History) bool { return len(h.Receipts) >= enough })
}

// check fails unless every accepted event has arrived everywhere, in order.
func (c *cluster) check(ctx context.Context) {
	c.t.Helper()
	c.wait(ctx, "all has arrived", func(h *checker.History) bool { return checker.Missing(h) == 0 })
	c.mu.Lock()
	defer c.mu.Unlock()
	report := checker.Check(&c.history)
	if !report.Clean() || report.Accepted == 0 {
		c.t.Errorf("%d events were accepted, %d lost, %d reordered, %d wrong, %d with an unexpected response:\n%s",
			report.Accepted, report.Lost, report.Reordered, report.Wrong, report.NotAllowed, strings.Join(report.Findings, "\n"))
	}
	c.t.Logf("%d events; %d duplicate deliveries", report.Accepted, report.Duplicates)
}
