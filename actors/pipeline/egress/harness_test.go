package egress_test

import (
	"context"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/pipeline/egress"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

const callTimeout = 30 * time.Second

// route simulates a node's attempt to connect to a host.
type route func(ctx context.Context, address string) error

func works(context.Context, string) error { return nil }

func noDNS(context.Context, string) error {
	return &net.OpError{Op: "dial", Err: &net.DNSError{Err: "server misbehaving"}}
}

func drops(ctx context.Context, _ string) error {
	<-ctx.Done()
	return ctx.Err()
}

func takes(d time.Duration) route {
	return func(ctx context.Context, _ string) error { return waits.Await(ctx, time.After(d)) }
}

// network describes the surroundings of the node n1.
type network struct {
	own, peer route
	latency   time.Duration // of a vendor's response
	connected string        // the owner whose calls need no new connection
	alone     bool
	oldPeer   bool // it does not know the request
}

// cluster is the HostChecker of n1, with the peer n2. It runs in a synctest bubble, and opens no socket.
type cluster struct {
	*egress.HostChecker
	t    *testing.T
	peer *egress.HostChecker

	mu                    sync.Mutex
	network               network
	ownProbes, peerProbes int
}

func newCluster(t *testing.T, n network) *cluster {
	t.Helper()
	c := &cluster{t: t, network: n}
	c.peer = egress.New(egress.Config{Connect: func(ctx context.Context, address string) error {
		return c.count(&c.peerProbes).peer(ctx, address)
	}})
	c.HostChecker = egress.New(egress.Config{
		Node: "n1", Do: c.respond, Peers: c, Successors: c.successors,
		Connect: func(ctx context.Context, address string) error { return c.count(&c.ownProbes).own(ctx, address) },
	})
	var running sync.WaitGroup
	running.Go(func() { c.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return c
}

func (c *cluster) set(n network) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.network = n
}

func (c *cluster) current() network {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.network
}

// count counts a probe, and returns the network for it.
func (c *cluster) count(probes *int) network {
	c.mu.Lock()
	defer c.mu.Unlock()
	*probes++
	return c.network
}

func (c *cluster) probes() (own, peer int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ownProbes, c.peerProbes
}

func (c *cluster) successors() []string {
	if c.current().alone {
		return nil
	}
	return []string{"n2"}
}

func (c *cluster) Ask(ctx context.Context, _, _ string, body []byte) ([]byte, error) {
	if c.current().oldPeer {
		return nil, peers.ErrUnsupported
	}
	return remote.Serve(c.peer.Serve)(ctx, "n1", body)
}

func (c *cluster) respond(ctx context.Context, call *event.Call) *event.Answer {
	n := c.current()
	if string(call.HTTP.Body) == n.connected {
		n.own = works
	}
	for _, stage := range []route{n.own, takes(n.latency)} {
		if err := stage(ctx, delivery.Address(call)); err != nil {
			return &event.Answer{Err: err}
		}
	}
	return &event.Answer{Status: http.StatusOK}
}

// send makes an owner's call. The host "mail" belongs to a shared account.
func (c *cluster) send(owner, host string) (*event.Answer, *egress.Attempt) {
	ctx, attempt := c.Begin(c.t.Context(), egress.Origin{Owner: owner, Shared: host == "mail"})
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return c.Do(ctx, &event.Call{HTTP: &event.HTTPCall{URL: "https://" + host + ".test/hook", Body: []byte(owner)}}), attempt
}

// call is like send, and then waits for the diagnosis.
func (c *cluster) call(owner, host string) (answer *event.Answer, blocked error) {
	answer, attempt := c.send(owner, host)
	return answer, c.Diagnose(c.t.Context(), attempt)
}

// wantFaultAfter lets time pass, and then checks whether the node has a fault.
func (c *cluster) wantFaultAfter(d time.Duration, want bool) {
	c.t.Helper()
	<-time.After(d)
	if err := c.Fault(); (err != nil) != want {
		c.t.Fatalf("the fault is %v; want a fault: %v", err, want)
	}
}
