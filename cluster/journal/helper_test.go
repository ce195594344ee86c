package journal_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"
	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestMain(m *testing.M) {
	if dir := os.Getenv(childDir); dir != "" {
		os.Exit(child(dir))
	}
	// A clustered server that stops while it is opening a replica leaks this loop and the stores' shared clock
	// (nats-server 2.15.2).
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/nats-io/nats-server/v2/server.(*fileStore).flushStreamStateLoop"),
		goleak.IgnoreAnyFunction("github.com/nats-io/nats-server/v2/server/ats.Register.func1"))
}

// within is the timeout for anything that should happen. It is longer than testkit.Timeout because a cluster on
// a busy machine may need several elections.
const within = 2 * time.Minute

// open opens an embedded log in a directory of its own and closes it when the test ends.
func open(tb testing.TB, change ...func(*journal.Config)) *journal.Journal {
	tb.Helper()
	cfg := journal.Config{Dir: tb.TempDir(), Logger: logger(tb)}
	for _, c := range change {
		c(&cfg)
	}
	return openWith(tb, cfg)
}

func openWith(tb testing.TB, cfg journal.Config) *journal.Journal {
	tb.Helper()
	testkit.ForgetCleanups(tb)
	if cfg.Cluster == nil { // a cluster needs the default timeouts to recover from elections
		cfg.LeaseTTL = cmp.Or(cfg.LeaseTTL, time.Hour) // a shard with an expired lease saves nothing when it is closed
		cfg.SetAckTimeout(testkit.Timeout)
	}
	j, err := journal.Open(tb.Context(), cfg)
	if err != nil {
		tb.Fatalf("opening the log: %v", err)
	}
	tb.Cleanup(func() { closeJournal(tb, j) })
	return j
}

func closeJournal(tb testing.TB, j *journal.Journal) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	if err := j.Close(ctx); err != nil {
		tb.Errorf("closing the log: %v", err)
	}
}

func logger(tb testing.TB) zerolog.Logger {
	tb.Helper()
	return zerolog.New(zerolog.NewTestWriter(tb)).Level(zerolog.WarnLevel)
}

// natsServer is an external NATS server, which the test can stop and start again.
type natsServer struct {
	*natstest.Server
	tb testing.TB
}

func startNATS(tb testing.TB) *natsServer {
	tb.Helper()
	testkit.Integration(tb)
	// Move the server to a reserved port, so that no other test can take the port while the server is stopped.
	s := natstest.Serve(tb)
	s.Stop()
	s.Options.Port = int(netip.MustParseAddrPort(freeAddr(tb)).Port())
	s.Start()
	return &natsServer{s, tb}
}

func (n *natsServer) start() { n.Start() }

func (n *natsServer) stop() { n.Stop() }

func (n *natsServer) url() string { return n.URL() }

// put publishes raw bytes to a stream, bypassing the journal.
func (n *natsServer) put(subject, data string) {
	n.tb.Helper()
	nc, err := nats.Connect(n.url(), nats.Timeout(testkit.Timeout))
	if err != nil {
		n.tb.Fatal(err)
	}
	defer nc.Close()
	if _, err := nc.Request(subject, []byte(data), within); err != nil {
		n.tb.Fatalf("putting %q into %s: %v", data, subject, err)
	}
}

// eachMode runs a test on an embedded log and on one in an external server.
func eachMode(t *testing.T, test func(t *testing.T, j *journal.Journal), change ...func(*journal.Config)) {
	t.Helper()
	t.Run("embedded", func(t *testing.T) {
		t.Parallel()
		test(t, open(t, change...))
	})
	t.Run("external", func(t *testing.T) {
		t.Parallel()
		cfg := journal.Config{URL: startNATS(t).url(), Logger: logger(t)}
		for _, c := range change {
			c(&cfg)
		}
		test(t, openWith(t, cfg))
	})
}

func newEvent(channel string) *event.Event {
	now := time.Now()
	return &event.Event{
		V: event.Version, ID: uuid.NewV7().String(), Channel: channel, Type: "timeline.updated",
		Payload:    []byte(`{"coupleId":"c1","ceremony":"16:00","note":"` + strings.Repeat("x", 200) + `"}`),
		OccurredAt: now, AcceptedAt: now, Source: "client:test", CorrelationID: "corr",
	}
}

func newDelivery(seq uint64, integration string) *event.Delivery {
	id := fmt.Sprint("event-", seq)
	return &event.Delivery{
		V: event.Version, ID: event.DeliveryID("supplier:dashboard:1", id, integration), EventID: id, EventSeq: seq,
		EventType: "timeline.updated", Channel: "supplier:dashboard:1", Integration: integration, Vendor: "slack",
		Category: event.SlackNotifications, AcceptedAt: time.Now(), RoutedAt: time.Now(),
		Body: []byte(`{"text":"` + strings.Repeat("x", 300) + `"}`),
	}
}

func newRecord(target string) *event.Record {
	return &event.Record{V: event.Version, Node: "n1", Audit: &event.Audit{At: time.Now(), Action: "test", Target: target}}
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func mustAppend(tb testing.TB, j *journal.Journal, ev *event.Event) journal.Appended {
	tb.Helper()
	a, err := j.Append(tb.Context(), ev)
	if err != nil {
		tb.Fatalf("Append(%s): %v", ev.Channel, err)
	}
	return a
}

// mustShard claims a shard's lease and takes the shard over.
func mustShard(tb testing.TB, j *journal.Journal, n int) *ownedShard {
	tb.Helper()
	lease := mustClaim(tb, j, shards.ShardLease(n))
	var s *shards.Shard
	awaitSuccess(tb, fmt.Sprint("the takeover of shard ", n), func() (err error) {
		// Both errors are part of Shard's contract when the machine is slow, and real callers retry too.
		if s, err = j.Shard(tb.Context(), n, lease); err != nil && !errors.Is(err, journal.ErrLost) && !errors.Is(err, journal.ErrUnavailable) {
			tb.Fatalf("Shard(%d): %v", n, err)
		}
		return err
	})
	return newOwnedShard(tb, j, s)
}

func mustClaim(tb testing.TB, j *journal.Journal, name string) *lease.Lease {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), within)
	defer cancel()
	l, err := j.Leases().Claim(ctx, name)
	if err != nil {
		tb.Fatalf("Claim(%s): %v", name, err)
	}
	return l
}

// events reads n events to route, in as many calls as it takes.
func events(tb testing.TB, s *ownedShard, n int) []*shards.RoutedEvent {
	tb.Helper()
	return take(tb, n, s.NextEvents)
}

func take[T any](tb testing.TB, n int, next func(context.Context, int) ([]T, error)) []T {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), within)
	defer cancel()
	var all []T
	for len(all) < n {
		items, err := next(ctx, n-len(all))
		if err != nil {
			tb.Fatalf("after %d of %d: %v", len(all), n, err)
		}
		if len(items) == 0 || len(items) > n-len(all) {
			tb.Fatalf("%d items, want 1 to %d", len(items), n-len(all))
		}
		all = append(all, items...)
	}
	return all
}

// expectNothing fails the test if next returns anything within a short time.
func expectNothing[T any](tb testing.TB, next func(context.Context, int) ([]T, error)) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), 100*time.Millisecond)
	defer cancel()
	if items, err := next(ctx, 10); !errors.Is(err, context.DeadlineExceeded) {
		tb.Fatalf("got %d items, %v; want nothing", len(items), err)
	}
}

func receive[T any](tb testing.TB, from <-chan T) T {
	tb.Helper()
	select {
	case v := <-from:
		return v
	case <-time.After(within):
		tb.Fatal("timed out waiting for a value on the channel")
		panic("unreachable")
	}
}

// awaitSuccess calls do until it succeeds. A timeout prints the last error.
func awaitSuccess(tb testing.TB, description string, do func() error) {
	tb.Helper()
	testkit.EventuallyWithin(tb, within, description, func() (any, bool) {
		err := do()
		return err, err == nil
	})
}

// awaitAppend appends a new event as soon as the log accepts one.
func awaitAppend(tb testing.TB, j *journal.Journal) (at journal.Appended) {
	tb.Helper()
	awaitSuccess(tb, "Append", func() (err error) {
		at, err = j.Append(tb.Context(), newEvent("a:b"))
		if err != nil && !errors.Is(err, journal.ErrUnavailable) && !errors.Is(err, journal.ErrFull) && !errors.Is(err, journal.ErrClosed) {
			tb.Fatal(err)
		}
		return err
	})
	return at
}

func awaitQueued(tb testing.TB, j *journal.Journal, want uint64) {
	tb.Helper()
	testkit.EventuallyEqual(tb, "stored deliveries", want, func() uint64 { return streamStatus(tb, j, "DL").Messages })
}

func awaitRouteLag(tb testing.TB, j *journal.Journal, shard int, want uint64) {
	tb.Helper()
	testkit.EventuallyEqual(tb, "unrouted events", want, func() uint64 { return status(tb, j).Shards[shard].RouteLag })
}

func status(tb testing.TB, j *journal.Journal) journal.Status {
	tb.Helper()
	s, err := j.Status(tb.Context())
	if err != nil {
		tb.Fatalf("Status: %v", err)
	}
	return s
}

func streamStatus(tb testing.TB, j *journal.Journal, name string) layout.StreamStatus {
	tb.Helper()
	for _, s := range status(tb, j).Streams {
		if s.Name == name {
			return s
		}
	}
	tb.Fatalf("there is no stream %s", name)
	return layout.StreamStatus{}
}

func fill(tb testing.TB, j *journal.Journal, events, channels int) {
	tb.Helper()
	var n atomic.Int64
	var wg sync.WaitGroup
	for range 256 {
		wg.Go(func() {
			for i := int(n.Add(1)); i <= events; i = int(n.Add(1)) {
				if _, err := j.Append(tb.Context(), newEvent(fmt.Sprintf("supplier:dashboard:%d", i%channels))); err != nil {
					tb.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
}

// relayed opens the log as the named node, connected through its own relay.
func relayed(tb testing.TB, n *natsServer, node string, change ...func(*journal.Config)) (*journal.Journal, *natstest.Relay) {
	tb.Helper()
	relay := natstest.Between(tb, n.Addr())
	cfg := journal.Config{URL: relay.URL(), Node: node, LeaseTTL: time.Hour, Logger: logger(tb).Level(5)}
	for _, c := range change {
		c(&cfg)
	}
	return openWith(tb, cfg), relay
}

func mustAck(t *testing.T, w queueEntry) {
	t.Helper()
	must(t, w.Ack())
}
