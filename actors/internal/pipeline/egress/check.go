package egress

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"time"

	"github.com/wedsync/wedsync/actors/internal/base/remote"
	"github.com/wedsync/wedsync/actors/internal/base/waits"
	"github.com/wedsync/wedsync/cluster/job"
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
	// confirmAfter is the least time between the two comparisons that find a host blocked. An outage may reach one node before the others.
	confirmAfter = time.Second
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
func (m *Monitor) Serve(ctx context.Context, r Request) (bool, error) {
	select {
	case m.serving <- struct{}{}:
		defer func() { <-m.serving }()
		return m.connect(ctx, r.Address, peerSteps) == nil, nil
	default:
		return false, errBusy
	}
}

// check returns a host's next finding.
func (m *Monitor) check(ctx context.Context, address string, last finding) finding {
	peers := m.cfg.Successors()
	if len(peers) == 0 {
		return finding{}
	}
	if last.blocked != nil || m.Fault() != nil {
		return m.compare(ctx, address, peers, last)
	}
	confirmAt := time.Now().Add(confirmAfter)
	first := m.compare(ctx, address, peers, finding{})
	if first.blocked == nil {
		return first
	}
	waits.Pause(ctx, time.Until(confirmAt))
	if m.Fault() != nil { // other hosts have confirmed it meanwhile
		return first
	}
	return m.compare(ctx, address, []string{first.peer}, finding{}) // the vendor may have recovered between the two connections
}

// compare connects to a host from this node and, if that fails, from the peers.
func (m *Monitor) compare(ctx context.Context, address string, peers []string, last finding) finding {
	failure := m.connect(ctx, address, ownSteps)
	if failure == nil {
		return finding{reachable: true}
	}
	if time.Since(last.compared) < compareEvery {
		return last
	}
	responded := false
	for _, i := range rand.Perm(len(peers))[:min(len(peers), peersAsked)] {
		reached, err := m.ask(ctx, peers[i], address)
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

func (m *Monitor) ask(ctx context.Context, peer, address string) (reached bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return remote.Ask[bool](ctx, m.cfg.Peers, peer, Kind, Request{Address: address})
}

// connect tries to connect to a host for the given number of steps.
func (m *Monitor) connect(ctx context.Context, address string, steps int) error {
	ctx, cancel := context.WithCancel(ctx)
	var dialing job.Group
	dialing.Go(func() error {
		defer cancel()
		err := m.cfg.Connect(ctx, address)
		if err != nil && ctx.Err() != nil {
			return errNoResponse
		}
		return err
	})
	for range steps {
		waits.Pause(ctx, step)
	}
	cancel()
	return dialing.Wait()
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
