package main

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net/http"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// bench holds the settings with which a measurement starts nodes.
type bench struct {
	*must.Scope
	binary string
	flags  []string // extra flags for nodes
	env    []string // extra environment for nodes: NAME=value

	before   string  // an earlier binary to compare with
	profile  string  // the file that -only profile writes
	cases    string  // of -only compare or surge
	rounds   int     // of each case of -only compare; 0 for the case's own number
	weddings int     // how many weddings to store
	rooms    int     // how many channels edge-rooms opens
	size     float64 // the factor for the size and the load; see -size
	quiet    quietSize
	surge    surgeOptions
}

// with returns a bench whose nodes have additional settings, such as "log.syncAlways=false".
func (b *bench) with(settings ...string) *bench {
	c := *b
	for _, s := range settings {
		c.flags = append(slices.Clip(c.flags), "--set", s)
	}
	return &c
}

// withEnv returns a bench whose nodes have the given environment variable.
func (b *bench) withEnv(variable string) *bench {
	c := *b
	c.env = []string{variable}
	return &c
}

// tempDir returns a new directory, which is removed like any other resource of the scope.
func (b *bench) tempDir() string {
	dir := must.Get(os.MkdirTemp("", "wedsync-bench-*"))
	b.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// sectionContext returns a context that is cancelled when the current section ends.
func (b *bench) sectionContext() context.Context {
	ctx, cancel := context.WithCancel(b.Ctx)
	b.Cleanup(cancel)
	return ctx
}

// node is a wedsync process under measurement.
type node struct {
	*rig.Node
	*bench
	cluster *rig.Cluster
	up      time.Duration // from its start until it was ready
}

// start starts a single node, and waits until it is ready.
func (b *bench) start() *node { return b.startCluster(1)[0] }

// onNode returns a measurement that runs on a new node.
func onNode(measure func(*node) []row) func(*bench) []row {
	return func(b *bench) []row { return measure(b.start()) }
}

// startCluster starts nodes with empty stores and without ClickHouse, and waits until they are ready. The scope kills them,
// and removes their data.
func (b *bench) startCluster(cores int) (nodes []*node) {
	flags := append([]string{"--clickhouse", "off", "--log-level", "error", "--insecure"}, b.flags...)
	c := must.Get(rig.New(rig.Config{Binary: b.binary, Cores: cores, Flags: flags, Env: b.env, Stderr: os.Stderr}))
	b.Cleanup(func() { _ = c.Close() })
	for _, n := range c.Nodes {
		must.Do(n.Launch())
		nodes = append(nodes, &node{Node: n, bench: b, cluster: c})
	}
	for _, n := range nodes {
		n.await()
	}
	return nodes
}

// restart starts a node that does not run, on its address and data, and waits until it is ready.
func (n *node) restart() {
	must.Do(n.Launch())
	n.await()
}

// await waits until the node is ready.
func (n *node) await() {
	must.Do(must.Within(n.Ctx, 30*time.Second, n.Ready))
	n.up = time.Since(n.Process.Started())
}

// stop stops the node, even if the measurement was cancelled.
func (n *node) stop() error { return must.Within(context.Background(), time.Minute, n.Stop) }

const signing = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

// integration returns a supplier's integration that delivers to address.
func integration(id, vendor, supplier, address string) event.Integration {
	return event.Integration{ID: id, Vendor: vendor, Owner: map[string]string{"supplierId": supplier}, Settings: json.RawMessage(fmt.Sprintf(`{"url":%q}`, address))}
}

// connectWebhook adds a generic webhook integration, and a mapping that sends it the channels of its supplier.
func (n *node) connectWebhook(in event.Integration, quiet *event.QuietHours) {
	must.Do(n.API.Connect(n.Ctx, in, event.Secrets{"signing": {event.SecretOf(signing)}}))
	must.Do(n.API.Map(n.Ctx, event.Mapping{ID: in.ID, Pattern: "supplier:dashboard:" + in.ID + ":**", Targets: []event.Target{{Integration: in.ID, QuietHours: quiet}}}))
}

// connectAll adds count integrations that deliver to v, and maps their suppliers' channels to them.
func (n *node) connectAll(v *vendor, count int) {
	n.connectMany(count, v.url)
	n.mapAll()
	v.integrations = count
}

// connect adds an integration that delivers to address. It belongs to the supplier with the same ID.
func (n *node) connect(id, address string) {
	must.Do(n.API.Connect(n.Ctx, integration(id, "studiocloud", id, address), secrets()))
}

// connectMany adds count integrations, named s0, s1 and so on.
func (n *node) connectMany(count int, address string) {
	n.Parallel(32, count, func(i int) { n.connect("s"+strconv.Itoa(i), address) })
}

func secrets() event.Secrets {
	secret := event.SecretOf(signing)
	return event.Secrets{"signing": {secret}, "webhook": {secret}}
}

func (n *node) mapAll() {
	must.Do(n.API.Map(n.Ctx, event.Mapping{ID: "all", Pattern: "supplier:dashboard:{supplierId}:**", Targets: []event.Target{{Category: event.PhotographyCRM}}}))
}

const notes = "Grandmother Odile needs step-free access. The ceremony begins an hour later, since the registrar is held up. " +
	"Portraits move to the rose garden and are taken before it, at three. Dinner stays at seven; please tell the kitchen and the band. " +
	"Call Jonas if anything is uncertain."

// eventBody is an event whose payload has about 512 bytes and states no facts. Each channel has its own couple.
func eventBody(channel, id string) string {
	return messageBody(id, fmt.Sprintf("cpl_%08x", crc32.ChecksumIEEE([]byte(channel))))
}

// messageBody is like eventBody, for the given couple.
func messageBody(id, couple string) string {
	return fmt.Sprintf(`{"id":%q,"type":"client.message","payload":{"coupleId":%q,"from":"Amélie & Jonas",`+
		`"subject":"Château de Vaux, Orangerie","sentAt":"2027-06-19T16:00:00+02:00","inReplyToMessageSentAt":"2027-06-19T15:00:00+02:00",`+
		`"readers":140,"language":"en-GB","text":"`+notes+`"}}`, id, couple)
}

// publish appends an event for a supplier.
func (n *node) publish(supplier, lane, id string) {
	must.Do(n.API.Publish(n.Ctx, "supplier:dashboard:"+supplier+":"+lane, []byte(eventBody(supplier+":"+lane, id))))
}

// get returns the body of a successful response.
func (n *node) get(path string) string {
	return string(must.Get(n.API.Send(n.Ctx, http.MethodGet, path, nil)))
}

// call sends a request to the node's API. in and out may be nil.
func (n *node) call(method, path string, in, out any) {
	must.Do(n.API.Call(n.Ctx, method, path, in, out))
}

// metric returns the value of a metric, which the node must export.
func (n *node) metric(name string) float64 {
	value, found, err := n.Metric(n.Ctx, name)
	must.Do(err)
	if !found {
		must.Failf("%s exports no metric %s", n.Name, name)
	}
	return value
}

// awaitRouted waits until the node has routed count events.
func (n *node) awaitRouted(count int) {
	n.Until("all events are routed", 500*time.Millisecond, func() bool { return n.metric("wedsync_events_routed_total") >= float64(count) })
}

// awaitIdleWeddings waits until no wedding has an actor or the time is up, and returns the number of actors.
func (n *node) awaitIdleWeddings(limit time.Duration) (actors float64) {
	end := time.Now().Add(limit)
	n.Until("the weddings are idle", 500*time.Millisecond, func() bool {
		actors = n.metric("wedsync_wedding_actors")
		return actors == 0 || time.Now().After(end)
	})
	return actors
}

// rss returns the node's resident memory in MB.
func (n *node) rss() float64 { return rssOf(n.PID()) }
