package peers_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// limit is the value of both MaxHandled and MaxAsked.
const limit = 8

var errTaken = errors.New("taken")

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// network is an in-memory stand-in for the log and for cluster membership.
type network struct {
	addrs     sync.Map // node name to Addr
	receivers sync.Map // node name to receiver
	absent    sync.Map // node name to the function that it gave to HandlePosts
}

type receiver = func(message []byte)

// link is one node's connection to a network.
type link struct {
	*network
	node string
	err  error // returned by every Post, if set
}

func (l link) HandlePosts(handle receiver, absent func(node string)) error {
	l.receivers.Store(l.node, handle)
	l.absent.Store(l.node, absent)
	return nil
}

func (l link) Post(to string, message []byte) error {
	if l.err != nil {
		return l.err
	}
	node, _, _ := strings.Cut(to, ".")
	if handle, ok := l.receivers.Load(node); ok {
		handle.(receiver)(message)
	} else if absent, ok := l.absent.Load(l.node); ok {
		absent.(func(string))(to)
	}
	return nil
}

type testNode struct {
	*peers.Peers
	metrics *prometheus.Registry
}

// add creates a node that is a member but is not connected yet.
func (n *network) add(tb testing.TB, name string) testNode {
	tb.Helper()
	reg := prometheus.NewRegistry()
	p := peers.New(peers.Config{
		Node: name, Errors: map[string]error{"taken": errTaken}, MaxHandled: limit, MaxAsked: limit, Metrics: reg,
		Resolve: func(node string) (string, bool) {
			found, _ := n.addrs.Load(node)
			addr, ok := found.(string)
			return addr, ok
		},
	})
	tb.Cleanup(func() { _ = p.Close(context.Background()) })
	p.Handle("echo", func(_ context.Context, from string, body []byte) ([]byte, error) {
		return []byte(from + ":" + string(body)), nil
	})
	p.Handle("fail", func(context.Context, string, []byte) ([]byte, error) { return nil, errors.New("no such thing") })
	p.Handle("taken", func(context.Context, string, []byte) ([]byte, error) { return nil, fmt.Errorf("wrapped: %w", errTaken) })
	p.Handle("panic", func(context.Context, string, []byte) ([]byte, error) { panic("oh") })
	p.Handle("large", func(context.Context, string, []byte) ([]byte, error) { return make([]byte, peers.MaxBody+1), nil })
	p.Handle("block", func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	})
	n.addrs.Store(name, p.Addr())
	return testNode{p, reg}
}

// start creates a node and connects it to the network.
func (n *network) start(tb testing.TB, name string) testNode {
	tb.Helper()
	return n.add(tb, name).use(tb, link{network: n, node: name})
}

func (n testNode) use(tb testing.TB, log peers.Log) testNode {
	tb.Helper()
	if err := n.UseLog(log); err != nil {
		tb.Fatal(err)
	}
	return n
}

func (n testNode) ask(ctx context.Context, node, kind string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, testkit.Timeout)
	defer cancel()
	return n.Ask(ctx, node, kind, body)
}

// block starts a request that gets no response, and returns once its handler runs. It needs a synctest bubble.
func (n testNode) block(ctx context.Context, node string) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := n.ask(ctx, node, "block", nil)
		result <- err
	}()
	synctest.Wait()
	return result
}

// checkCounts compares the request counters, keyed "kind outcome", and the histogram counts, keyed "kind".
func (n testNode) checkCounts(t *testing.T, want map[string]float64) {
	t.Helper()
	families, err := n.metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			var labels []string
			for _, l := range m.GetLabel() {
				labels = append(labels, l.GetValue())
			}
			counts[strings.Join(labels, " ")] = m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount())
		}
	}
	for series, value := range want {
		if got, ok := counts[series]; !ok || got != value {
			t.Errorf("series %q = %v (exported: %t), want %v", series, got, ok, value)
		}
	}
}

// startOverJetStream returns node "a" of two nodes, "a" and "b", that share a real log.
func startOverJetStream(tb testing.TB) testNode {
	tb.Helper()
	server := natstest.Serve(tb)
	server.Stop()
	server.Options.MaxPayload = 4 << 20 // as in the embedded server
	server.Options.Port = -1            // any free port, because another test may have taken the old one
	server.Start()
	n := &network{}
	start := func(name string) testNode {
		j, err := journal.Open(tb.Context(), journal.Config{URL: server.URL(), Node: name})
		if err != nil {
			tb.Fatal(err)
		}
		tb.Cleanup(func() { _ = j.Close(context.Background()) })
		return n.add(tb, name).use(tb, j.Bus)
	}
	start("b")
	n.add(tb, "disconnected")
	return start("a")
}

func TestRequestsOverJetStream(t *testing.T) {
	t.Parallel()
	a := startOverJetStream(t)
	for _, node := range []string{"a", "b"} {
		if got, err := a.ask(t.Context(), node, "echo", []byte("hello")); err != nil || string(got) != "a:hello" {
			t.Errorf("echo from %s = %q, %v", node, got, err)
		}
	}
	if got, err := a.ask(t.Context(), "b", "echo", bytes.Repeat([]byte("x"), peers.MaxBody-2)); err != nil || len(got) != peers.MaxBody {
		t.Errorf("largest body: got %d bytes, %v", len(got), err)
	}
	if _, err := a.ask(t.Context(), "disconnected", "echo", nil); !errors.Is(err, peers.ErrUnreachable) {
		t.Errorf("disconnected node: %v, want ErrUnreachable", err)
	}
}

func TestAskReturnsHandlerErrors(t *testing.T) {
	t.Parallel()
	n := &network{}
	a := n.start(t, "a")
	n.start(t, "b")
	a.checkCounts(t, map[string]float64{"echo": 0, "echo answered": 0, "echo failed": 0, "echo busy": 0, "echo late": 0, "echo unreachable": 0})
	for kind, want := range map[string]error{"taken": errTaken, "unknown": peers.ErrUnsupported, "large": peers.ErrTooLarge} {
		if _, err := a.ask(t.Context(), "b", kind, nil); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", kind, err, want)
		}
	}
	for kind, want := range map[string]string{"fail": "node b: no such thing", "panic": "panicked"} {
		if _, err := a.ask(t.Context(), "b", kind, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", kind, err, want)
		}
	}
	if _, err := a.ask(t.Context(), "b", "echo", make([]byte, peers.MaxBody+1)); !errors.Is(err, peers.ErrTooLarge) {
		t.Errorf("oversized request: %v, want ErrTooLarge", err)
	}
	if _, err := a.Ask(context.Background(), "b", "echo", nil); err == nil {
		t.Error("a request without a deadline succeeded")
	}
	a.checkCounts(t, map[string]float64{"taken failed": 1, "unknown failed": 1, "echo failed": 2, "echo": 2})
}

func TestAskFailsWithoutAConnection(t *testing.T) {
	t.Parallel()
	n := &network{}
	a := n.start(t, "a")
	for name, c := range map[string]struct {
		from testNode
		to   string
	}{
		"not a member":  {a, "stranger"},
		"before UseLog": {n.add(t, "b"), "a"},
		"log is down":   {n.add(t, "c").use(t, link{n, "c", journal.ErrUnavailable}), "a"},
	} {
		if _, err := c.from.ask(t.Context(), c.to, "echo", nil); !errors.Is(err, peers.ErrUnreachable) {
			t.Errorf("%s: %v, want ErrUnreachable", name, err)
		}
		c.from.checkCounts(t, map[string]float64{"echo unreachable": 1})
	}
}

func TestOutstandingRequestFailsWhenTheNodeGoesAway(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &network{}
		a := n.start(t, "a")
		for name, fault := range map[string]func(){
			"killed":    func() { n.receivers.Delete("b") },
			"frozen":    func() { n.receivers.Store("b", func([]byte) {}) },
			"restarted": func() { n.start(t, "b") },
		} {
			n.start(t, "b")
			result := a.block(t.Context(), "b")
			select {
			case err := <-result:
				t.Fatalf("a slow request to a healthy node failed: %v", err)
			case <-time.After(10 * time.Second):
			}
			fault()
			if err := <-result; !errors.Is(err, peers.ErrUnreachable) {
				t.Errorf("%s: %v, want ErrUnreachable", name, err)
			}
		}
	})
}

// laggingLink delivers each batch later than the one before, up to four seconds.
type laggingLink struct {
	link
	since time.Time
}

func (l laggingLink) Post(to string, message []byte) error {
	time.AfterFunc(min(time.Since(l.since), 4*time.Second), func() { _ = l.link.Post(to, message) })
	return nil
}

func TestANodeThatRespondsToOtherRequestsIsReachable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &network{}
		n.start(t, "b")
		a := n.add(t, "a").use(t, laggingLink{link{network: n, node: "a"}, time.Now()})
		a.block(t.Context(), "b")
		<-time.After(5 * time.Second)
		if _, err := a.ask(t.Context(), "b", "echo", nil); err != nil {
			t.Errorf("a late request: %v", err)
		}
	})
}

func TestConcurrencyLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &network{}
		a, _, c := n.start(t, "a"), n.start(t, "b"), n.start(t, "c")
		ctx, cancel := context.WithCancel(t.Context())
		results := make([]<-chan error, limit)
		for i := range results {
			results[i] = a.block(ctx, "b")
		}
		for setting, from := range map[string]testNode{"MaxAsked": a, "MaxHandled": c} {
			if _, err := from.ask(ctx, "b", "echo", nil); !errors.Is(err, peers.ErrBusy) {
				t.Errorf("beyond %s: %v, want ErrBusy", setting, err)
			}
		}
		if _, err := a.ask(ctx, "c", "echo", nil); err != nil {
			t.Errorf("request to an idle node: %v", err)
		}
		cancel()
		for _, result := range results {
			if err := <-result; !errors.Is(err, context.Canceled) {
				t.Errorf("cancelled request: %v", err)
			}
		}
		a.checkCounts(t, map[string]float64{"block late": limit, "echo busy": 1, "echo answered": 1})
	})
}

func TestCloseFailsRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &network{}
		a, b := n.start(t, "a"), n.start(t, "b")
		result := a.block(t.Context(), "b")
		if err := errors.Join(a.Close(t.Context()), a.Close(t.Context())); err != nil {
			t.Error(err)
		}
		if err := <-result; !errors.Is(err, peers.ErrClosed) {
			t.Errorf("outstanding request: %v, want ErrClosed", err)
		}
		if _, err := a.ask(t.Context(), "b", "echo", nil); !errors.Is(err, peers.ErrClosed) {
			t.Errorf("request after Close: %v, want ErrClosed", err)
		}
		if _, err := b.ask(t.Context(), "a", "echo", nil); !errors.Is(err, peers.ErrUnreachable) {
			t.Errorf("request to a closed node: %v, want ErrUnreachable", err)
		}
	})
}

func BenchmarkAsk(b *testing.B) {
	a, body := startOverJetStream(b), make([]byte, 256)
	for b.Loop() {
		if _, err := a.ask(b.Context(), "b", "echo", body); err != nil {
			b.Fatal(err)
		}
	}
}
