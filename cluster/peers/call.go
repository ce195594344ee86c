package peers

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// The log connection gives no sign that a node has frozen or a message was lost, so an outstanding request checks.
const (
	// memberPoll is how often it checks that the node is still a member, and has not restarted.
	memberPoll = 100 * time.Millisecond
	// probePolls is the number of polls between its probes, which ask whether the request is being handled.
	probePolls = 5
	// silentPolls is the number of polls without any sign of life after which it fails.
	silentPolls = 25
)

type withinKey struct{}

// Within returns a context in which Ask may delay its request for the given time, so that it shares a batch with others.
func Within(ctx context.Context, wait time.Duration) context.Context {
	return context.WithValue(ctx, withinKey{}, wait)
}

// call is an outstanding request.
type call struct {
	node     string
	response chan *frame  // buffered
	silent   atomic.Int32 // the polls since the last sign of life
}

// roundTrip sends a request and waits for the response, for as long as the node is working on it.
func (p *Peers) roundTrip(ctx context.Context, node, addr string, f *frame) (*frame, error) {
	f.ID = rand.Uint64() // unique among all nodes and their restarts
	c := &call{node: node, response: make(chan *frame, 1)}
	p.mu.Lock()
	p.calls[f.ID] = c
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.calls, f.ID)
	}()

	out := p.writerTo(node)
	within, _ := ctx.Value(withinKey{}).(time.Duration)
	if err := out.add(f, within); err != nil {
		return nil, err
	}
	poll := time.NewTicker(memberPoll)
	defer poll.Stop()
	for {
		select {
		case reply := <-c.response:
			return reply, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-p.alive.Done():
			return nil, ErrClosed
		case <-poll.C:
		}
		current, _ := p.cfg.Resolve(node)
		switch silent := c.silent.Add(1); {
		case current != addr:
			return nil, fmt.Errorf("%w: it has left the cluster or restarted", ErrUnreachable)
		case silent >= silentPolls:
			return nil, fmt.Errorf("%w: it has stopped responding", ErrUnreachable)
		case silent%probePolls == 0:
			_ = out.add(&frame{Type: probe, ID: f.ID}, responseWait) // it is repeated
		}
	}
}

// notifyCall passes a response or a sign of life to its call, if that is still outstanding.
func (p *Peers) notifyCall(f *frame) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch c := p.calls[f.ID]; {
	case c == nil:
	case f.Type == running:
		c.silent.Store(0)
	default:
		delete(p.calls, f.ID)
		c.response <- f
	}
}

// failCalls fails the outstanding requests to a node.
func (p *Peers) failCalls(node, why string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, c := range p.calls {
		if c.node == node {
			delete(p.calls, id)
			c.response <- unreachableFrame(id, why)
		}
	}
}
