package e2e_test

import (
	"context"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestCrashUnderLoad kills the node at a random time, up to killWithin after it accepts an event. After every
// killEarly-th kill, it kills the node once more during startup.
const (
	kills      = 10
	killWithin = 900 * time.Millisecond
	killEarly  = 5
	lanes      = 16                    // number of channels, each with its own publisher
	lanePace   = 60 * time.Millisecond // minimum interval between events on a channel
	laneAhead  = 8                     // how many events the publishers may be ahead of the vendor, for each channel
)

// fastRetries makes circuit breakers probe quickly, so that they open and close many times in one test. It also
// allows enough retries that no delivery is dead-lettered by a flapping vendor.
var fastRetries = []string{
	"--set", "delivery.breakerWait=200ms", "--set", "delivery.breakerMaxWait=400ms",
	"--set", "delivery.retryWaits=" + strings.Repeat("500ms,", 19) + "500ms",
}

func seededRand(t *testing.T) *rand.Rand {
	t.Helper()
	seed := envNumber(t, "WEDSYNC_E2E_SEED", rand.Uint64())
	t.Logf("repeat these kill times with WEDSYNC_E2E_SEED=%d", seed)
	return rand.New(rand.NewPCG(seed, 0))
}

func pause(ctx context.Context, t *testing.T, d time.Duration) {
	t.Helper()
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
		t.Fatal(ctx.Err())
	}
}

// flap makes a vendor alternate between failing and working. Calling stop leaves it working.
func flap(s *sink, down, up time.Duration) (stop func()) {
	end := make(chan struct{})
	var done sync.WaitGroup
	done.Go(func() {
		for {
			clearFault := s.Faults().Add(vendors.Fault{Status: 503})
			for _, phase := range []struct {
				length time.Duration
				over   func()
			}{{down, clearFault}, {up, func() {}}} {
				timer := time.NewTimer(phase.length)
				select {
				case <-timer.C:
					phase.over()
				case <-end:
					timer.Stop()
					clearFault()
					return
				}
			}
		}
	})
	return sync.OnceFunc(func() { close(end); done.Wait() })
}

// TestCrashUnderLoad repeatedly kills the node while events are published. Every accepted event must reach each
// vendor and subscriber in order, and every delivery must be in ClickHouse exactly once.
func TestCrashUnderLoad(t *testing.T) {
	t.Parallel()
	begun := time.Now()
	ctx := within(t, 5*time.Minute)
	random := seededRand(t)
	db := newDatabase(t)
	node := newTestNode(t, append([]string{"--clickhouse", db.DSN()}, fastRetries...)...)
	steady, slow, flapping, lossy := newSink(t, "steady"), newSink(t, "slow"), newSink(t, "flapping"), newSink(t, "lossy")
	sinks := []*sink{steady, slow, flapping, lossy}
	slow.Faults().Add(vendors.Fault{Latency: event.Duration(60 * time.Millisecond), Jitter: event.Duration(60 * time.Millisecond)})
	lossy.Faults().Add(vendors.Fault{LoseAnswer: true, Match: everyNth(40)})
	stopFlapping := flap(flapping, 500*time.Millisecond, 300*time.Millisecond)
	defer stopFlapping()

	node.start(ctx)
	// Let the first migration finish. A kill during it leaves the schema locked for a minute, and then no later kill
	// would interrupt a write to ClickHouse.
	node.awaitComponent(ctx, "clickhouse", "ok")
	connect(ctx, t, node.API, sinks...)
	watchers := []*watcher{
		watch(ctx, t, node.WebSocketURL(), "watcher 1", lanes), watch(ctx, t, node.WebSocketURL(), "watcher 2", lanes),
	}
	l := newLoad(t, lanes, node)
	l.awaited = steady
	l.begin(ctx, lanePace)
	defer l.end()
	early := 0
	wanted := int(envNumber(t, "WEDSYNC_E2E_KILLS", kills))
	for i := range wanted {
		// Wait for one more accepted event, so that the kill interrupts real work.
		if err := l.awaitTotal(ctx, l.total()+1); err != nil {
			t.Fatal(err)
		}
		pause(ctx, t, time.Duration(random.Int64N(int64(killWithin))))
		node.Kill()
		if i%killEarly == 0 {
			node.launch()
			pause(ctx, t, time.Duration(random.Int64N(int64(killWithin))))
			node.Kill()
			early++
		}
		node.launch()
	}
	node.ready(ctx)
	killed := time.Since(begun)
	l.end()
	stopFlapping()
	accepted, total := l.byChannel(), l.total()

	for _, s := range sinks {
		if err := s.Wait(ctx, total); err != nil {
			t.Errorf("%s: %v", s.id, err)
		}
	}
	for _, w := range watchers {
		if err := w.wait(ctx, total); err != nil {
			t.Error(err)
		}
		w.verify(t, accepted)
	}
	repeats := map[string]int{}
	for _, s := range sinks {
		repeats[s.id] = s.verify(t, accepted)
	}
	checkRecords(ctx, t, db.DSN(), accepted, sinks...)
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
	t.Logf("%d kills while serving and %d while starting, %d events, %d deliveries; duplicate deliveries %v; %d duplicate publishes; "+
		"the kills took %v, the test %v",
		wanted, early, total, total*len(sinks), repeats, l.duplicates.Load(),
		killed.Round(time.Second), time.Since(begun).Round(time.Second))
}

// everyNth matches every nth call.
func everyNth(n int) func(*vendors.Receipt) bool {
	var mu sync.Mutex
	calls := 0
	return func(*vendors.Receipt) bool {
		mu.Lock()
		defer mu.Unlock()
		calls++
		return calls%n == 0
	}
}

// TestCrashWithEmbeddedClickHouse is like TestCrashUnderLoad, but the node runs its own ClickHouse, which dies with it.
func TestCrashWithEmbeddedClickHouse(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	random := seededRand(t)
	const kills, lanes = 4, 4
	node := newTestNode(t, append(engineFlags(t), fastRetries...)...)
	steady, flapping := newSink(t, "steady"), newSink(t, "flapping")
	stopFlapping := flap(flapping, 300*time.Millisecond, 300*time.Millisecond)
	defer stopFlapping()
	node.start(ctx)
	connect(ctx, t, node.API, steady, flapping)
	l := newLoad(t, lanes, node)
	l.awaited = steady
	l.begin(ctx, 20*time.Millisecond)
	defer l.end()
	for range kills {
		// Wait until the node is writing to ClickHouse, so that the kill can interrupt a write.
		node.awaitComponent(ctx, "clickhouse", "ok")
		pause(ctx, t, time.Duration(random.Int64N(int64(1500*time.Millisecond))))
		node.Kill()
		node.start(ctx)
	}
	l.end()
	stopFlapping()
	accepted, total := l.byChannel(), l.total()
	for _, s := range []*sink{steady, flapping} {
		if err := s.Wait(ctx, total); err != nil {
			t.Errorf("%s: %v", s.id, err)
		}
		s.verify(t, accepted)
	}
	node.awaitComponent(ctx, "clickhouse", "ok")
	dsn, err := embedded.Find(node.Dir)
	if err != nil {
		t.Fatal(err)
	}
	checkRecords(ctx, t, dsn, accepted, steady, flapping)
	node.stop(ctx)
	t.Logf("%d kills, %d events", kills, total)
}
