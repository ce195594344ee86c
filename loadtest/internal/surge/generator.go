package surge

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// MaxConnections limits concurrent publishes. Further changes wait in the generator, and count as backlog.
const MaxConnections = 4096

const (
	publishTimeout = 25 * time.Second // longer than a node waits for its log
	signingSecret  = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3"
)

// Config configures a Generator.
type Config struct {
	Name     string             // all IDs begin with it
	Nodes    []*nodeproc.Client // they take turns to get the publishes
	Host     string             // the address on which the webhooks listen; default 127.0.0.1
	Weddings int                // how many weddings are months away; at least 1
}

// Generator publishes changes and receives their deliveries. It runs one measurement at a time.
type Generator struct {
	name           string
	nodes          []*nodeproc.Client
	distant, today rotation

	url     string
	sink    *rig.Sink
	latency atomic.Int64           // of the webhooks, in nanoseconds
	ledger  atomic.Pointer[ledger] // of the current measurement
}

// rotation changes its weddings in turn.
type rotation struct {
	weddings []*wedding
	turns    atomic.Int64
}

// next returns a change that is due at the given time.
func (r *rotation) next(due time.Time) *change {
	turn := int(r.turns.Add(1)) - 1
	w, version := r.weddings[turn%len(r.weddings)], turn/len(r.weddings)
	return &change{wedding: w, id: fmt.Sprintf("%s-%d", w.id, version), turn: turn, version: version, due: due, done: make(chan struct{})}
}

// Start starts the webhooks. Call [Generator.Populate] before the first measurement, and [Generator.Close] after the last.
func Start(cfg Config) *Generator {
	g := &Generator{name: cfg.Name, sink: &rig.Sink{Host: cfg.Host}}
	now := time.Now().UTC().Truncate(time.Minute)
	g.distant.weddings = distantWeddings(cfg.Name, cfg.Weddings, now)
	g.today.weddings = imminentWeddings(cfg.Name, now)
	for _, n := range cfg.Nodes {
		pool := &http.Transport{MaxIdleConnsPerHost: MaxConnections, IdleConnTimeout: 3 * time.Second}
		g.nodes = append(g.nodes, &nodeproc.Client{URL: n.URL, Key: n.Key, HTTP: &http.Client{Timeout: publishTimeout, Transport: pool}})
	}
	g.newLedger()
	g.url = must.Get(g.sink.Webhooks(g.receive))
	return g
}

// Close stops the webhooks. The nodes keep the generator's data.
func (g *Generator) Close() {
	g.sink.Close()
	for _, n := range g.nodes {
		n.Close()
	}
}

// SetLatency sets how long the webhooks take to respond.
func (g *Generator) SetLatency(d time.Duration) { g.latency.Store(int64(d)) }

// receive accepts every call, unless the node hangs up before the response.
func (g *Generator) receive(c *rig.Call) (status int) {
	if c.Delay(time.Duration(g.latency.Load())) {
		g.ledger.Load().received(c.DeliveryID)
	}
	return http.StatusOK
}

// newLedger begins a measurement.
func (g *Generator) newLedger() *ledger {
	l := &ledger{deliveries: map[string]*delivery{}}
	g.ledger.Store(l)
	return l
}

// Populate creates the suppliers' integrations, their mapping and the weddings.
func (g *Generator) Populate(ctx context.Context) {
	var suppliers []string
	for _, w := range slices.Concat(g.distant.weddings, g.today.weddings) {
		suppliers = append(suppliers, w.team[:]...)
	}
	slices.Sort(suppliers)
	suppliers = slices.Compact(suppliers)
	writing := context.WithoutCancel(ctx) // a node could complete a cancelled write after the caller has removed the data
	inParallel(ctx, len(suppliers), func(_ context.Context, i int) {
		in := event.Integration{
			ID: suppliers[i], Vendor: "webhook", Category: event.PhotographyCRM, Owner: map[string]string{"supplierId": suppliers[i]},
			Settings: fmt.Appendf(nil, `{"url":%q}`, g.url), Limits: event.Limits{PerSecond: 1_000_000, Burst: 1_000_000},
		}
		must.Do(g.nodes[0].Connect(writing, in, event.Secrets{"signing": {event.SecretOf(signingSecret)}}))
	})
	m := event.Mapping{ID: g.name + "-surge", Pattern: channelPrefix + "{supplierId}", Targets: []event.Target{{Category: event.PhotographyCRM}}}
	for _, n := range g.nodes {
		must.Do(n.Map(writing, m)) // a node knows its own writes
	}
	for _, r := range []*rotation{&g.today, &g.distant} {
		inParallel(ctx, len(r.weddings), func(ctx context.Context, _ int) { g.deliver(ctx, r) })
	}
}

// publish sends a change once. If it cannot connect, nothing was sent, so it fails over to the next node.
func (g *Generator) publish(ctx context.Context, l *ledger, c *change) error {
	request := c.wedding.request(c.id, c.version)
	var body []byte
	var err error
	for k := range g.nodes {
		n := g.nodes[(c.turn+k)%len(g.nodes)]
		body, err = n.Send(context.WithoutCancel(ctx), http.MethodPost, "/api/events", request)
		if !history.Unsent(err) {
			break
		}
	}
	var response struct{ Channels []position }
	if err == nil {
		err = json.Unmarshal(body, &response)
	}
	if err == nil && len(response.Channels) != teamSize {
		err = fmt.Errorf("the response lists %d channels, want %d: %.200s", len(response.Channels), teamSize, body)
	}
	l.published(c, response.Channels, err)
	return err
}
