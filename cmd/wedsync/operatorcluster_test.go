package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// busyCluster is three core nodes with ClickHouse, on a bad day. These integrations get the couples' changes:
//
//	crm, hook, chat, mail, sms  are down, with pending deliveries
//	paused                      is paused, with pending deliveries
//	digest                      has scheduled deliveries
//	venue                       rejects the changes, which become dead letters
//	studio                      is healthy
//
// Besides those, orders gets a steady flow of other events, forms has sent a webhook that cannot be read, and billing had the
// oldest and the newest entry of the work queue, which have both finished.
type busyCluster struct {
	t       *testing.T
	configs [3]node.Config
	nodes   [3]atomic.Pointer[testnode.Node] // nil while a node is stopped
	vendors map[string]vendors.Vendor        // by integration
	day     time.Time                        // of the weddings

	// These fields say what is true. A row that changes the cluster updates them.
	weddings map[string]coupleChange // the newest change of each
	pending  []string                // "integration event"
	dead     []string                // "integration event"
	backedUp []string                // the pending deliveries when the backup was made

	orders     atomic.Int64 // how many have been accepted
	stopOrders func()

	// These fields pass from one row to a later one.
	manifest, backup string // paths
	keyID, key       string
	oldKey, newKey   cluster.Key

	turn int      // selects the node for the next command
	ran  []string // the command lines of the current row
}

// coupleChange is an event on a couple's channel, which moves their wedding to another time and place.
type coupleChange struct {
	id, wedding, place string
	hour               int
}

var (
	downIntegrations = []string{"crm", "hook", "chat", "mail", "sms"}

	// earlyChanges happen while all vendors work, and lateChanges afterwards.
	earlyChanges = []coupleChange{{"ana-1", "ana", "Mill", 10}, {"bo-1", "bo", "Pier", 11}, {"cy-1", "cy", "Loft", 12}}
	lateChanges  = []coupleChange{{"ana-2", "ana", "Barn", 13}, {"bo-2", "bo", "Castle", 14}, {"cy-2", "cy", "Abbey", 15}, {"ana-3", "ana", "Orangery", 16}}
)

func idsOf(changes ...coupleChange) (ids []string) {
	for _, change := range changes {
		ids = append(ids, change.id)
	}
	return ids
}

func startBusyCluster(t *testing.T) *busyCluster {
	t.Helper()
	c := &busyCluster{t: t, weddings: map[string]coupleChange{}, day: time.Now().UTC().AddDate(0, 0, 60).Truncate(24 * time.Hour)}
	c.configs = cores(t, recordingTo(newDatabase(t)), patientNode)
	up, down := startSimulators(t), startSimulators(t)
	c.vendors = map[string]vendors.Vendor{
		"crm": down.StudioCloud, "hook": down.AnySystem, "chat": down.Slack, "mail": down.Email, "sms": down.SMS,
		"paused": up.IrisWorks, "digest": up.WhatsApp, "venue": up.VenueMaster, "studio": up.StudioCloud,
		"orders": up.AnySystem, "forms": up.AnySystem, "billing": up.AnySystem,
	}
	c.start(0, 1, 2)
	c.connectVendors()

	c.once(exitOK, "integrations pause billing")
	c.includes("integrations health billing", "state", "paused")
	c.once(exitOK, "publish shop:invoices invoice.paid --id oldest")
	c.waitQueued(1)
	c.change(earlyChanges...)
	c.pending = combinations([]string{"digest"}, idsOf(earlyChanges...)...)
	for _, id := range append([]string{"paused", "venue"}, downIntegrations...) {
		c.waitCurrent(id)
	}
	c.waitQueued(len(c.pending) + 1)

	c.breakVendors()
	c.change(lateChanges...)
	c.pending = append(c.pending, combinations(append([]string{"paused", "digest"}, downIntegrations...), idsOf(lateChanges...)...)...)
	c.dead = combinations([]string{"venue"}, idsOf(lateChanges...)...)
	c.includes("integrations health", "id,state", combinations(downIntegrations, "down")...)
	c.waitEntries(layout.Dead, len(c.dead))
	c.waitQueued(len(c.pending) + 1)
	c.sendUnreadableForm()

	c.once(exitOK, "publish shop:invoices invoice.paid --id newest")
	c.waitQueued(len(c.pending) + 2)
	c.once(exitOK, "integrations resume billing")
	c.waitQueued(len(c.pending))
	c.startOrders()
	return c
}

// patientNode keeps a node's state still while the rows compare it, even on a slow machine.
func patientNode(c *node.Config) {
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	c.Delivery.BreakerWait, c.Delivery.BreakerMaxWait = time.Hour, time.Hour // only a reset closes a breaker
	c.Cluster.ProbeInterval = 2 * time.Second
	c.Log.Shards = 8 // each one adds to the cost of every takeover
}

// startSimulators starts a simulator of each vendor. They outlive the nodes that start after them.
func startSimulators(t *testing.T) *vendors.Set {
	t.Helper()
	sims := succeeded(vendors.StartAll(t.Context(), vendors.Config{}))(t)
	t.Cleanup(func() {
		if err := sims.Close(); err != nil {
			t.Error(err)
		}
	})
	return sims
}

// start starts nodes, and waits until every running node is ready.
func (c *busyCluster) start(which ...int) {
	c.t.Helper()
	var configs []node.Config
	for _, i := range which {
		configs = append(configs, c.configs[i])
	}
	for i, n := range startAll(c.t, configs...) {
		c.nodes[which[i]].Store(n)
	}
	for _, n := range c.running() {
		waitReady(c.t, n.URL())
	}
}

func (c *busyCluster) stop(which ...int) {
	c.t.Helper()
	var nodes []*testnode.Node
	for _, i := range which {
		nodes = append(nodes, c.nodes[i].Swap(nil))
	}
	stopAll(c.t, nodes)
}

func (c *busyCluster) running() (nodes []*testnode.Node) {
	for i := range c.nodes {
		if n := c.nodes[i].Load(); n != nil {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

const busyMappings = `
eventTypes:
  - {name: invoice.paid, title: Invoice paid}
mappings:
  - id: changes
    pattern: couple:updates:*
    targets: [{integration: crm}, {integration: hook}, {integration: chat}, {integration: mail}, {integration: sms},
      {integration: paused}, {integration: venue}, {integration: studio}, {integration: digest, digest: {window: 6h}}]
  - {id: orders, pattern: "shop:orders:*", targets: [{integration: orders}]}
  - {id: invoices, pattern: "shop:invoices", targets: [{integration: billing}]}
`

func (c *busyCluster) connectVendors() {
	c.t.Helper()
	text := "integrations:\n"
	for _, id := range slices.Sorted(maps.Keys(c.vendors)) {
		in, secrets := c.vendors[id].Integration(id)
		revealed := map[string]string{}
		for name := range secrets {
			revealed[name] = secrets.Current(name).Reveal()
		}
		entry := map[string]any{"id": id, "vendor": in.Vendor, "category": in.Category, "everybody": true, "settings": in.Settings, "secrets": revealed}
		if id == "forms" {
			entry["channel"] = "shop:forms"
			entry["settings"] = map[string]string{"incoming": formExpression("guest")}
		}
		text += fmt.Sprintf("  - %s\n", succeeded(json.Marshal(entry))(c.t))
	}
	c.manifest = c.writeFile(text + busyMappings)
	c.once(exitOK, "apply --yes -f "+c.manifest)
	c.prints(exitOK, "apply --check -f "+c.manifest)
}

// formExpression reads a form's answer from one of its fields.
func formExpression(field string) string {
	return `{"type": "form.submitted", "payload": {"menu": upper(body.data.` + field + `.menu)}}`
}

// writeFile returns the path of a new file, quoted for a command line.
func (c *busyCluster) writeFile(text string) string {
	c.t.Helper()
	path := filepath.Join(c.t.TempDir(), "file.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return "'" + path + "'"
}

func (c *busyCluster) breakVendors() {
	c.t.Helper()
	for _, id := range downIntegrations {
		fault := vendors.Fault{Status: http.StatusServiceUnavailable}
		if id == "mail" {
			fault = vendors.Fault{Reset: true}
		}
		c.vendors[id].Faults().Add(fault)
	}
	c.vendors["venue"].Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity})
	c.once(exitOK, "integrations pause paused --reason moving")
	c.includes("integrations health paused", "state", "paused")
}

func (c *busyCluster) sendUnreadableForm() {
	c.t.Helper()
	form := vendors.Webhook{Type: "answer", Data: map[string]any{"client": map[string]string{"menu": "trout"}}}
	sent, err := c.vendors["forms"].(vendors.Sender).Send(c.t.Context(), c.running()[1].URL()+"/api/webhooks/webhook/forms", form)
	if err != nil || sent[0].Status != http.StatusUnprocessableEntity {
		c.t.Fatalf("the form got %+v, %v", sent, err)
	}
}

func (c *busyCluster) startOf(change coupleChange) string {
	return c.day.Add(time.Duration(change.hour) * time.Hour).Format(time.RFC3339)
}

func (c *busyCluster) payloadOf(change coupleChange) string {
	return fmt.Sprintf(`{"coupleId":%q,"coupleName":"Zoë and %[1]s","venue":%q,"ceremonyTime":%q}`, change.wedding, change.place, c.startOf(change))
}

// change publishes each change through another node.
func (c *busyCluster) change(changes ...coupleChange) {
	c.t.Helper()
	for _, change := range changes {
		c.once(exitOK, fmt.Sprintf("publish couple:updates:%s timeline.updated '%s' --id %s", change.wedding, c.payloadOf(change), change.id))
		c.weddings[change.wedding] = change
		c.waitAccepted("studio", change.id) // otherwise this write could have the next change too, whose own would be skipped
	}
}

// hasAccepted reports whether a vendor has accepted a change. Systems get its time, and people its place.
func (c *busyCluster) hasAccepted(integration string, change coupleChange) bool {
	return slices.ContainsFunc(c.vendors[integration].Received(), func(r vendors.Receipt) bool {
		return r.Taken && (strings.Contains(string(r.Body), c.startOf(change)) || strings.Contains(string(r.Body), change.place))
	})
}

// waitCurrent waits until a vendor has accepted the newest change of every wedding.
func (c *busyCluster) waitCurrent(integration string) {
	c.t.Helper()
	for _, change := range c.weddings {
		testkit.Eventually(c.t, integration+" to accept "+change.id, func() (vendors.Counts, bool) {
			return c.vendors[integration].Counts(), c.hasAccepted(integration, change)
		})
	}
}

// requests returns the requests for an event that an integration's vendor has received.
func (c *busyCluster) requests(integration, eventID string) []vendors.Receipt {
	return slices.DeleteFunc(c.vendors[integration].Received(), func(r vendors.Receipt) bool { return r.EventID != eventID })
}

// waitAccepted waits until a vendor has accepted an event, and returns the delivery's ID.
func (c *busyCluster) waitAccepted(integration, eventID string) string {
	c.t.Helper()
	return testkit.Eventually(c.t, integration+" to accept "+eventID, func() (string, bool) {
		for _, r := range c.requests(integration, eventID) {
			if r.Taken {
				return r.ID, true
			}
		}
		return "", false
	})
}

// waitQueued waits until the work queue has n entries.
func (c *busyCluster) waitQueued(n int) {
	c.t.Helper()
	c.waitEntries(layout.Work, n)
}

func (c *busyCluster) waitEntries(stream string, n int) {
	c.t.Helper()
	testkit.Eventually(c.t, fmt.Sprintf("%d entries in %s", n, stream), func() (any, bool) {
		status, err := c.running()[0].Journal.Status(c.t.Context())
		for _, s := range status.Streams {
			if s.Name == stream {
				return s, s.Messages == uint64(n)
			}
		}
		return err, false
	})
}

// The flow of orders is bounded, and outlasts the test on all but a stalled machine.
const (
	orderInterval = 200 * time.Millisecond
	maxOrders     = 3000
)

// startOrders publishes orders through the running nodes in turn. It repeats an order until a node accepts it.
func (c *busyCluster) startOrders() {
	ctx, cancel := context.WithCancel(c.t.Context())
	var publishing sync.WaitGroup
	publishing.Go(func() {
		for turn := 0; turn < maxOrders && backoff.Sleep(ctx, orderInterval); turn++ {
			n, next := c.nodes[turn%len(c.nodes)].Load(), c.orders.Load()
			if n == nil {
				continue
			}
			order := ingest.Draft{ID: fmt.Sprint("order-", next), Channel: fmt.Sprint("shop:orders:", next%8), Type: "order.placed", Payload: []byte(`{}`), Source: "api"}
			if _, err := n.Ingest.Publish(ctx, order); err == nil {
				c.orders.Add(1)
			}
		}
	})
	c.stopOrders = func() {
		cancel()
		publishing.Wait()
	}
	c.t.Cleanup(c.stopOrders)
}

// waitOrders waits until the vendor has every order that the cluster has accepted so far, and returns their number.
func (c *busyCluster) waitOrders() int {
	c.t.Helper()
	accepted := int(c.orders.Load())
	for i := range accepted {
		c.waitAccepted("orders", fmt.Sprint("order-", i))
	}
	return accepted
}
