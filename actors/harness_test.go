package actors_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m,
		// A background goroutine of nats-server that runs until the process exits.
		goleak.IgnoreTopFunction("github.com/nats-io/nats-server/v2/server.(*fileStore).syncBlocks"),
		// Started by glog, which protoactor imports indirectly.
		goleak.IgnoreTopFunction("github.com/golang/glog.(*fileSink).flushDaemon"),
	)
}

const whsec = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

// owner is a placement that the test changes.
type owner struct {
	mu      sync.Mutex
	of      func(shard int) string
	changed []func()
}

// sharedShards is the number of shards in multi-node tests.
const sharedShards = 8

func newOwner(name string) *owner {
	o := &owner{}
	o.set(name)
	return o
}

func (o *owner) Owner(shard int) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.of(shard)
}

func (o *owner) Subscribe(changed func()) func() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.changed = append(o.changed, changed)
	return func() {}
}

// set gives all shards to one node.
func (o *owner) set(name string) { o.place(func(int) string { return name }) }

func (o *owner) place(of func(shard int) string) {
	o.mu.Lock()
	o.of = of
	changed := o.changed
	o.mu.Unlock()
	for _, f := range changed {
		f()
	}
}

// all returns the owner of each shard in a multi-node test.
func (o *owner) all() []string {
	owners := make([]string, sharedShards)
	for shard := range owners {
		owners[shard] = o.Owner(shard)
	}
	return owners
}

// node is a system on a real log, with a real registry and real calls.
type node struct {
	*actors.System
	t            testing.TB
	journal      *journal.Journal
	registry     *registry.Registry
	placement    *owner
	sender       *delivery.Sender
	keyset       []byte
	name         string
	dir          string
	url          string // URL of a shared NATS server; if empty, the node runs its own log in dir
	metrics      *prometheus.Registry
	workBytes    int64         // size of the work queue; 0 for the default
	eventBytes   int64         // 0 means the default
	deadBytes    int64         // size of the dead letter stream; 0 for the default
	records      int64         // size of the record stream; 0 for the default
	weddingBytes int64         // size of the wedding store; 0 for the default
	leaseTTL     time.Duration // 0 for the default
	now          func() time.Time
	clock        *clock.Clock // if it is set, it replaces now
	wall         *wall        // likewise, but timers run in real time
	cluster      *nodes       // nil for a single node

	registryNow func() time.Time // dates the end of a pause; nil is the real time
	lag         *laggingBucket   // if it is set, the registry reads its configuration through it
}

// fast shortens retry and circuit breaker delays to milliseconds.
func fast(cfg *actors.Config) {
	cfg.Breaker = delivery.BreakerConfig{Threshold: 5, OpenFor: 100 * time.Millisecond, MaxOpenFor: 300 * time.Millisecond}
	cfg.Retry = delivery.RetryPolicy{Waits: []time.Duration{5 * time.Millisecond, 10 * time.Millisecond, 20 * time.Millisecond}}
}

func start(tb testing.TB, options ...func(*actors.Config)) *node {
	tb.Helper()
	return startSmall(tb, 0, options...)
}

// startSmall starts a node whose work queue is limited to workBytes.
func startSmall(tb testing.TB, workBytes int64, options ...func(*actors.Config)) *node {
	tb.Helper()
	return startAs(tb, node{workBytes: workBytes, now: time.Now}, options...)
}

func startAs(tb testing.TB, n node, options ...func(*actors.Config)) *node {
	tb.Helper()
	testkit.ForgetCleanups(tb)
	keyset, err := registry.GenerateKey()
	if err != nil {
		tb.Fatal(err)
	}
	n.t, n.name, n.dir, n.keyset, n.placement = tb, "n1", tb.TempDir(), keyset, newOwner("n1")
	n.boot(options...)
	tb.Cleanup(n.shut)
	n.awaitShards() // until a wedding has an actor, every pending delivery counts as possibly sent
	return &n
}

func (n *node) boot(options ...func(*actors.Config)) {
	n.t.Helper()
	if n.clock != nil {
		n.now = n.clock.Now
	} else if n.wall != nil {
		n.now = n.wall.now
	}
	ctx := n.t.Context()
	log := zerolog.New(zerolog.NewTestWriter(n.t)).Level(zerolog.WarnLevel)
	if os.Getenv("WEDSYNC_TEST_DEBUG") != "" {
		log = log.Level(zerolog.DebugLevel)
	} else if !testing.Verbose() {
		log = zerolog.Nop()
	}
	var err error
	c := journal.Config{Dir: n.dir, URL: n.url, Node: n.name, Shards: 2, EventBytes: n.eventBytes, WorkBytes: n.workBytes, DeadBytes: n.deadBytes, RecordBytes: n.records, WeddingBytes: n.weddingBytes, LeaseTTL: n.leaseTTL, Logger: log}
	if n.url != "" {
		c.Dir, c.Shards = "", sharedShards
	}
	if n.journal, err = journal.Open(ctx, c); err != nil {
		n.t.Fatal(err)
	}
	sealer, err := registry.NewSealer(n.keyset)
	if err != nil {
		n.t.Fatal(err)
	}
	config, err := n.journal.KV(ctx, "config")
	if err != nil {
		n.t.Fatal(err)
	}
	secrets, err := n.journal.KV(ctx, "secrets")
	if err != nil {
		n.t.Fatal(err)
	}
	store := registry.Store{Config: config, Secrets: secrets}
	if n.lag != nil {
		n.lag.Bucket, store.Config = config, n.lag
	}
	if n.registry, err = registry.Open(ctx, registry.Config{Store: store, Sealer: sealer, Logger: log, Now: n.registryNow}); err != nil {
		n.t.Fatal(err)
	}
	n.sender = delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})})
	cfg := actors.Config{Direct: true, Node: n.name, Journal: n.journal, Registry: n.registry, Caller: n.sender, Placement: n.placement, Clock: n.clock, Now: n.now, Logger: log}
	n.metrics = prometheus.NewRegistry()
	cfg.Metrics = n.metrics
	fast(&cfg)
	for _, o := range options {
		o(&cfg)
	}
	if n.cluster != nil && cfg.Peers == nil {
		cfg.Peers = n.cluster.connect(n)
	}
	if n.System, err = actors.New(cfg); err != nil {
		n.t.Fatal(err)
	}
	n.Start()
}

func (n *node) shut() {
	ctx, cancel := context.WithTimeout(context.Background(), testkit.Timeout)
	defer cancel()
	if err := n.Stop(ctx); err != nil {
		n.t.Errorf("stop: %v", err)
	}
	n.registry.Close()
	n.sender.Close()
	if err := n.journal.Close(ctx); err != nil {
		n.t.Errorf("close the log: %v", err)
	}
}

func (n *node) restart(options ...func(*actors.Config)) {
	n.t.Helper()
	n.shut()
	n.boot(options...)
}

// connect adds a studio's integration that calls the sink, and a mapping of its channel to it.
func (n *node) connect(id string, s *sink, change ...func(*event.Integration)) {
	n.t.Helper()
	in := event.Integration{
		ID: id, Vendor: "studiocloud", Owner: map[string]string{"supplierId": id},
		Settings: json.RawMessage(fmt.Sprintf(`{"url":%q}`, s.URL+"/"+id)),
	}
	for _, c := range change {
		c(&in)
	}
	if _, err := n.registry.Put(n.t.Context(), in); err != nil {
		n.t.Fatal(err)
	}
	if err := n.registry.SetSecrets(n.t.Context(), id, map[string]event.Secret{"signing": event.SecretOf(whsec), "webhook": event.SecretOf(whsec)}); err != nil {
		n.t.Fatal(err)
	}
	_, err := n.registry.PutMapping(n.t.Context(), event.Mapping{
		ID: "crm", Pattern: "supplier:dashboard:{supplierId}:**", Targets: []event.Target{{Category: event.PhotographyCRM}},
	})
	if err != nil {
		n.t.Fatal(err)
	}
	if n.cluster == nil {
		return
	}
	for _, other := range n.cluster.joined { // any node may route the next event
		testkit.Eventually(n.t, other.name+" to load "+id+", its secrets and the mapping", func() (*registry.Entry, bool) {
			entry, known := other.registry.Lookup(id)
			return entry, known && entry.SecretsRevision > 0 && len(other.registry.Mappings()) > 0
		})
	}
}

// weddingDay returns the date of the wedding c1. The tests set their clocks to the days around it.
func (n *node) weddingDay() string {
	if n.clock != nil || n.wall != nil {
		return "2027-06-12"
	}
	return testkit.NextYear("YYYY-06-12")
}

// publish appends count numbered events to one of the integration's lanes.
func (n *node) publish(id, lane string, from, count int) {
	n.t.Helper()
	for i := from; i < from+count; i++ {
		n.append(id, lane, fmt.Sprintf("%s-%s-%d", id, lane, i),
			fmt.Sprintf(`{"coupleId":"c1","ceremonyTime":"%sT16:00:00+02:00","notes":"%s/%d"}`, n.weddingDay(), lane, i))
	}
}

// park publishes to an integration whose vendor is failing. The first event opens the breaker and the rest are parked.
func (n *node) park(id, lane string, count int) {
	n.t.Helper()
	n.publish(id, lane, 0, 1)
	n.health(id, func(h event.Health) bool { return h.State == event.Open })
	n.publish(id, lane, 1, count-1)
	n.health(id, func(h event.Health) bool { return int(h.Parked) == count-1 })
}

func (n *node) append(id, lane, eventID, payload string) {
	n.t.Helper()
	now := n.now().UTC()
	_, err := n.journal.Append(n.t.Context(), &event.Event{
		V: event.Version, ID: eventID, Channel: "supplier:dashboard:" + id + ":" + lane, Type: "timeline.updated",
		Payload: json.RawMessage(payload), OccurredAt: now, AcceptedAt: now, Source: "api",
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

// awaitRetriedWrite waits until the node has had to retry a write to the log.
func (n *node) awaitRetriedWrite() {
	n.t.Helper()
	testkit.Eventually(n.t, "a write to be retried", func() (float64, bool) {
		retries := n.counts("wedsync_log_write_retries_total")
		return retries, retries > 0
	})
}

// health waits until the integration's health satisfies want, and returns it.
func (n *node) health(id string, want func(event.Health) bool) event.Health {
	n.t.Helper()
	type response struct {
		Health event.Health
		Error  string
	}
	return testkit.Eventually(n.t, "the expected health of "+id, func() (response, bool) {
		h, err := n.Health(n.t.Context(), id)
		if err != nil {
			return response{Error: err.Error()}, false
		}
		return response{Health: h}, want(h)
	}).Health
}

// awaitAnnounced waits until the last published state of the integration is want. Health reports a new state earlier,
// with the Since of the previous state.
func (n *node) awaitAnnounced(id string, want event.State) {
	n.t.Helper()
	testkit.EventuallyEqual(n.t, "the published state of "+id, want, func() event.State {
		var h event.Health
		if all := n.history(event.HealthChannel + id); len(all) > 0 {
			if err := json.Unmarshal(all[len(all)-1].Payload, &h); err != nil {
				n.t.Fatal(err)
			}
		}
		return h.State
	})
}

// awaitHealths waits until the list of healths is not empty and all of its entries satisfy want. A single list is not
// reliable, because it leaves out the reports that take longer than a second.
func (n *node) awaitHealths(description string, want func(event.Health) bool) {
	n.t.Helper()
	testkit.Eventually(n.t, n.name+" to list "+description, func() ([]event.Health, bool) {
		all := n.Healths(n.t.Context())
		count := len(all)
		others := slices.DeleteFunc(all, want)
		return others, count > 0 && len(others) == 0
	})
}

// awaitIdle waits until the actor of the node's only integration has stopped.
func (n *node) awaitIdle() {
	n.t.Helper()
	testkit.EventuallyEqual(n.t, "the actor to stop", event.Idle, func() event.State { return n.Healths(n.t.Context())[0].State })
}

// awaitShards waits until the node owns exactly as many shards as are assigned to it.
func (n *node) awaitShards() {
	n.t.Helper()
	testkit.Eventually(n.t, n.name+" to own its shards", func() (string, bool) {
		owned, assigned := n.Ready()
		return fmt.Sprintf("owns %d, assigned %d", owned, assigned), owned == assigned
	})
}

// awaitNoShards waits until the node owns no shards.
func (n *node) awaitNoShards() {
	n.t.Helper()
	testkit.EventuallyEqual(n.t, n.name+" to release its shards", 0, func() int { owned, _ := n.Ready(); return owned })
}

// awaitStream waits until the status of a stream in the log satisfies want.
func (n *node) awaitStream(name, description string, want func(layout.StreamStatus) bool) {
	n.t.Helper()
	testkit.Eventually(n.t, "stream "+name+" "+description, func() (any, bool) {
		status, err := n.journal.Status(n.t.Context())
		at := slices.IndexFunc(status.Streams, func(s layout.StreamStatus) bool { return s.Name == name })
		if err != nil || at < 0 {
			return err, false
		}
		return status.Streams[at], want(status.Streams[at])
	})
}

// awaitParked waits until the integration has at least count deliveries in its queue.
func (n *node) awaitParked(id string, count uint64) {
	n.t.Helper()
	testkit.Eventually(n.t, fmt.Sprint(count, " parked deliveries"), func() (string, bool) {
		page, err := n.journal.Work.Queue(id).Read(n.t.Context(), 0, 0)
		return fmt.Sprintf("%d stored, error %v", page.Total, err), err == nil && page.Total >= count
	})
}

// emptied waits until the deliveries that this node has routed are stored or recorded, and the log contains none.
func (n *node) emptied() {
	n.t.Helper()
	testkit.EventuallyEqual(n.t, "the number of offered deliveries", 0, n.Offered)
	n.awaitStream("DL", "to be empty", func(s layout.StreamStatus) bool { return s.Messages == 0 })
}

// awaitRouted waits until the saved progress of the shards includes all events.
func (n *node) awaitRouted() {
	n.t.Helper()
	_, last, err := n.journal.Bounds(n.t.Context())
	if err != nil {
		n.t.Fatal(err)
	}
	testkit.Eventually(n.t, "all events to be routed", func() (uint64, bool) {
		routed, err := n.journal.Routing.RoutedUpTo(n.t.Context())
		return routed, err == nil && routed >= last
	})
}

// results waits for the final records of count deliveries, by delivery id and replay.
func (n *node) results(count int) map[string]event.DeliveryRecord {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), testkit.Timeout)
	defer cancel()
	found := map[string]event.DeliveryRecord{}
	for after := uint64(0); len(found) < count; {
		entries, err := n.journal.Records(ctx, after, 1000, time.Second)
		if err != nil {
			n.t.Fatalf("%d of %d results: %v", len(found), count, err)
		}
		for _, e := range entries {
			after = e.Seq
			if d := e.Record.Delivery; d != nil && d.Result != nil {
				key := event.ResultID(d.ID, d.Replay)
				switch first, repeated := found[key]; {
				case !repeated:
					found[key] = *d
				case n.journal.Alone() || first.Result.FinishedAt.Equal(d.Result.FinishedAt): // a takeover may send it again
					n.t.Errorf("the result of %s was recorded twice", key)
				}
			}
		}
	}
	return found
}

// letters waits for at least count dead letters and returns them.
func (n *node) letters(count int) (found []journal.StoredDeadLetter) {
	n.t.Helper()
	testkit.Eventually(n.t, fmt.Sprint(count, " dead letters"), func() (int, bool) {
		var err error
		if found, err = n.journal.DeadLetters(n.t.Context(), journal.DeadQuery{Limit: 1000}); err != nil {
			n.t.Fatal(err)
		}
		return len(found), len(found) >= count
	})
	return found
}

// sink is a fake vendor whose responses the test controls.
type sink struct {
	*httptest.Server
	mu     sync.Mutex
	answer func(r receipt) int
	got    []receipt
	header http.Header
}

// receipt is one call that arrived.
type receipt struct {
	n      int // from 1
	path   string
	id     string
	note   string // lane/number
	status int
}

func (r receipt) lane() string { lane, _, _ := strings.Cut(r.note, "/"); return lane }

func newSink(t *testing.T) *sink {
	t.Helper()
	s := &sink{answer: func(receipt) int { return http.StatusOK }, header: http.Header{}}
	s.Server = httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(func() {
		if t.Failed() {
			go s.Close() // Close would block on handlers that the failed test never releases
			return
		}
		s.Close()
	})
	return s
}

func (s *sink) serve(w http.ResponseWriter, r *http.Request) {
	raw, _ := io.ReadAll(r.Body)
	var body struct {
		Note string `json:"special_requests"`
	}
	_ = json.Unmarshal(raw, &body)
	s.mu.Lock()
	rec := receipt{n: len(s.got) + 1, path: r.URL.Path, id: r.Header.Get("Webhook-Id"), note: body.Note}
	answer := s.answer
	maps.Copy(w.Header(), s.header)
	s.mu.Unlock()
	rec.status = answer(rec)
	s.mu.Lock()
	s.got = append(s.got, rec)
	s.mu.Unlock()
	w.WriteHeader(rec.status)
}

func (s *sink) answers(f func(receipt) int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.answer = f
}

func always(status int) func(receipt) int { return func(receipt) int { return status } }

func (s *sink) receipts() []receipt {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]receipt(nil), s.got...)
}

// wait waits for at least ok calls that got status 200, and returns all such calls.
func (s *sink) wait(t *testing.T, ok int) (good []receipt) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprint(ok, " successful calls"), func() (string, bool) {
		all := s.receipts()
		calls := len(all)
		good = slices.DeleteFunc(all, func(r receipt) bool { return r.status != http.StatusOK })
		return fmt.Sprintf("%d of %d calls succeeded", len(good), calls), len(good) >= ok
	})
	return good
}

// inOrder checks that each lane's receipts are numbered from zero upwards, without gaps or repeats.
func inOrder(t *testing.T, receipts []receipt) {
	t.Helper()
	next := map[string]int{}
	for _, r := range receipts {
		if want := fmt.Sprintf("%s/%d", r.lane(), next[r.lane()]); r.note != want {
			t.Errorf("%s arrived where %s was due", r.note, want)
			return
		}
		next[r.lane()]++
	}
}
