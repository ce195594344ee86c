package peers

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"
)

// The log connection gives no sign that a node has frozen or a message was lost, so an outstanding request checks.
const (
	// memberPoll is how often it checks that the node is still a member, and has not restarted.
	memberPoll = 100 * time.Millisecond
	// probePolls is the number of polls between its probes, which ask whether the request is being handled.
	probePolls = 5
	// silentPolls is the number of polls after which it fails if the node has responded to nothing. A node that responds
	// to other requests is only late.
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
	response chan *frame // buffered
	out      *writer
}

// roundTrip sends a request and waits for the response, for as long as the node is working on it.
func (p *Peers) roundTrip(ctx context.Context, node, addr string, f *frame) (*frame, error) {
	f.ID = rand.Uint64() // unique among all nodes and their restarts
	out := p.writerTo(node)
	c := &call{node: node, out: out, response: make(chan *frame, 1)}
	p.mu.Lock()
	p.calls[f.ID] = c
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.calls, f.ID)
	}()

	within, _ := ctx.Value(withinKey{}).(time.Duration)
	if err := out.add(f, within); err != nil {
		return nil, err
	}
	poll := time.NewTicker(memberPoll)
	defer poll.Stop()
	responses, lastHeard := out.responses.Load(), 0
	for polls := 1; ; polls++ {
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
		if n := out.responses.Load(); n != responses {
			responses, lastHeard = n, polls-1
		}
		switch {
		case current != addr:
			return nil, fmt.Errorf("%w: it has left the cluster or restarted", ErrUnreachable)
		case polls-lastHeard >= silentPolls:
			return nil, fmt.Errorf("%w: it has stopped responding", ErrUnreachable)
		case polls%probePolls == 0:
			_ = out.add(&frame{Type: probe, ID: f.ID}, responseWait) // it is repeated
		}
	}
}

// notifyCall passes a response or a sign of life to its call, if that is still outstanding.
func (p *Peers) notifyCall(f *frame) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.calls[f.ID]
	if c == nil {
		return
	}
	c.out.responses.Add(1)
	if f.Type != running {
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
