package egress

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// Kind is the kind of the request that asks another node to connect to a host.
const Kind = "actors.connect"

const (
	// A connection's timeout is counted in steps, so that it stretches while the process is paused or gets no CPU time. Another
	// node has fewer steps, so that a host that is equally slow for all nodes is not blocked.
	step      = 100 * time.Millisecond
	ownSteps  = 12 // allows for one lost packet
	peerSteps = 6

	peersAsked = 3
	askTimeout = 3 * time.Second
	// peerConfirmations is how many further connections in a row another node must make before a host counts as blocked.
	peerConfirmations = 3
	// compareEvery is how often another node connects to a host that stays blocked. Mail servers ban clients that often send nothing.
	compareEvery = time.Minute
)

var (
	errNoResponse = errors.New("no response")
	errBusy       = errors.New("too many hosts are being checked")
)

// Request asks another node to connect to a host.
type Request struct {
	Address string `json:"address"` // host:port
}

// Serve reports whether this node can connect to a host.
func (hc *HostChecker) Serve(ctx context.Context, r Request) (bool, error) {
	select {
	case hc.serving <- struct{}{}:
		defer func() { <-hc.serving }()
		return hc.connect(ctx, r.Address, peerSteps) == nil, nil
	default:
		return false, errBusy
	}
}

// check returns a host's next finding. If doubt is set, it confirms a blocked host.
func (hc *HostChecker) check(ctx context.Context, address string, last finding, doubt bool) finding {
	peers := hc.cfg.Successors()
	if len(peers) == 0 {
		return finding{}
	}
	next := hc.compare(ctx, address, peers, last)
	if next.blocked == nil || !doubt || hc.Fault() != nil {
		return next
	}
	// One comparison may be chance: a vendor can lose some connections of every node, and an outage can reach this node first.
	if hc.everConnects(ctx, address) {
		return finding{reachable: true}
	}
	for range peerConfirmations {
		reached, err := hc.ask(ctx, next.peer, address)
		if err != nil {
			return last
		}
		if !reached {
			return finding{}
		}
	}
	return next
}

// compare connects to a host from this node and, if that fails, from the peers.
func (hc *HostChecker) compare(ctx context.Context, address string, peers []string, last finding) finding {
	failure := hc.connect(ctx, address, ownSteps)
	if failure == nil {
		return finding{reachable: true}
	}
	if time.Since(last.compared) < compareEvery {
		return last
	}
	responded := false
	for _, i := range rand.Perm(len(peers))[:min(len(peers), peersAsked)] {
		reached, err := hc.ask(ctx, peers[i], address)
		if reached {
			blocked := fmt.Errorf("cannot connect to %s, which %s reaches: %s", address, peers[i], cause(failure))
			return finding{blocked: blocked, peer: peers[i], compared: time.Now()}
		}
		responded = responded || err == nil
	}
	if !responded && last.blocked != nil {
		return last
	}
	return finding{}
}

func (hc *HostChecker) ask(ctx context.Context, peer, address string) (reached bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return remote.Ask[bool](ctx, hc.cfg.Peers, peer, Kind, Request{Address: address})
}

// connect tries to connect to a host for the given number of steps.
func (hc *HostChecker) connect(ctx context.Context, address string, steps int) error {
	ctx, cancel := context.WithCancel(ctx)
	var dialing job.Group
	dialing.Go(func() error {
		defer cancel()
		err := hc.cfg.Connect(ctx, address)
		if err != nil && ctx.Err() != nil {
			return errNoResponse
		}
		return err
	})
	for range steps {
		backoff.Sleep(ctx, step)
	}
	cancel()
	return dialing.Wait()
}

// everConnects begins a new connection at each of ownSteps steps, and reports whether any has succeeded.
func (hc *HostChecker) everConnects(ctx context.Context, address string) bool {
	dialing, ctx := job.WithContext(ctx)
	var connected atomic.Bool
	for i := 0; i < ownSteps && !connected.Load() && ctx.Err() == nil; i++ {
		dialing.Go(func() error {
			if hc.cfg.Connect(ctx, address) == nil {
				connected.Store(true)
			}
			return nil
		})
		backoff.Sleep(ctx, step)
	}
	dialing.Stop()
	return connected.Load()
}

// cause describes a failed connection without its addresses.
func cause(err error) string {
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return "DNS: " + lookup.Err
	}
	if system, ok := errors.AsType[*os.SyscallError](err); ok {
		return system.Err.Error()
	}
	return err.Error()
}
