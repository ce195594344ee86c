package node

import (
	"context"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
)

// Kill stops the node as a crash would, for tests that cannot run it in a process of its own. The node loses what it has only
// in memory, abandons its calls to vendors, keeps its leases and does not announce that it leaves. Only the embedded log server
// closes in order, so Kill does not test the recovery of its files.
func (n *Node) Kill() {
	n.killed.Store(true)
	n.Journal.Disconnect()
	if n.gossip != nil {
		n.gossip.Close()
	}
	_ = n.Close() // the components fail without the log
}

// shutdownDeadline returns a context that is done when the components have had their time to stop.
func (n *Node) shutdownDeadline() context.Context {
	grace := n.cfg.Shutdown
	if n.killed.Load() {
		grace = 0
	}
	ctx, cancel := context.WithTimeout(context.Background(), grace)
	context.AfterFunc(ctx, cancel)
	return ctx
}

// killableCaller starts no call once the node is killed.
type killableCaller struct {
	next   actors.Caller
	killed *atomic.Bool
}

// Do implements actors.Caller. It blocks after a kill, because a failure could still be recorded.
func (c killableCaller) Do(ctx context.Context, call *event.Call) *event.Answer {
	if c.killed.Load() {
		<-ctx.Done()
		return &event.Answer{Err: ctx.Err()}
	}
	return c.next.Do(ctx, call)
}
