// Package treetest runs one child of a shard without a node or a log. Use it inside a synctest bubble.
package treetest

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/lease"
)

// Lease is a tree.Lease that is valid unless Expired is set.
type Lease struct{ Expired atomic.Bool }

var _ tree.Lease = (*Lease)(nil)

// Valid implements tree.Lease.
func (l *Lease) Valid() bool { return !l.Expired.Load() }

// Lost implements tree.Lease.
func (l *Lease) Lost() bool { return l.Expired.Load() }

// Wait implements tree.Lease.
func (l *Lease) Wait(context.Context) error {
	if l.Lost() {
		return lease.ErrLost
	}
	return nil
}

// Context implements tree.Lease.
func (l *Lease) Context(ctx context.Context) (_ context.Context, end func()) {
	return context.WithCancel(ctx)
}

// Shard is the parent of the actor under test. It restarts the actor with the default policy.
type Shard struct {
	Lease Lease
	Own   *tree.Leasehold
	Child tree.Child

	runtime  *tree.Runtime
	props    *actor.Props
	pid      *actor.PID
	mu       sync.Mutex
	received []any
}

// Start starts an actor, and stops it when the test ends.
func Start(t *testing.T, spec tree.Spec, factory tree.Factory) *Shard {
	t.Helper()
	s := &Shard{Child: tree.Child{Spec: spec, ID: "test"}}
	s.runtime = tree.NewRuntime(tree.Config{Restart: job.RestartPolicy{}.WithDefaults(), Restarted: func(string) {}})
	s.Own = s.runtime.NewLeasehold(0, 1, &s.Lease)
	s.props = s.runtime.Props(spec, 0, s.Child.ID, factory(s.Own, &s.Child))
	self := s.runtime.Spawn(s.runtime.Props(tree.Shard, 0, "", func() actor.Actor { return s }))
	t.Cleanup(func() {
		s.runtime.Stop(self)
		s.Own.Workers.Finish(t.Context())
		s.runtime.Close()
		Pass(time.Second) // protoactor keeps a goroutine for a moment after a message to a stopped actor
	})
	synctest.Wait()
	return s
}

// Send sends a message to the actor, and waits until the actor and its workers are blocked.
func (s *Shard) Send(message any) {
	s.runtime.Send(s.pid, message)
	synctest.Wait()
}

// Received returns the messages that the actor has sent to its parent.
func (s *Shard) Received() []any {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.received)
}

// Pass advances the bubble's time, and waits for the effects of the timers that fire.
func Pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// Receive implements actor.Actor.
func (s *Shard) Receive(c actor.Context) {
	if _, ok := c.Message().(*actor.Started); ok {
		s.pid = c.Spawn(s.props)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.received = append(s.received, c.Message())
}

// HandleFailure implements actor.SupervisorStrategy.
func (s *Shard) HandleFailure(_ *actor.ActorSystem, supervisor actor.Supervisor, pid *actor.PID, rs *actor.RestartStatistics, reason, _ any) {
	s.runtime.Restart(&s.Child, tree.Failure{Supervisor: supervisor, PID: pid, History: rs, Reason: reason})
}

// Addressed returns the Runtime, and a Directory in which the actor gets the commands for every ID. stop stops the
// actor as the loss of its shard would.
func (s *Shard) Addressed() (_ *tree.Runtime, _ *tree.Directory, stop func()) {
	running, stopped := context.WithCancel(context.Background())
	directory := tree.NewDirectory("here", oneShard{}, oneShard{})
	directory.Entry(0).Commands.Store(&tree.Address{PID: s.pid, Running: running})
	return s.runtime, directory, func() {
		s.runtime.Stop(s.pid)
		stopped()
		synctest.Wait()
	}
}

type oneShard struct{}

func (oneShard) Shards() int        { return 1 }
func (oneShard) ShardOf(string) int { return 0 }
func (oneShard) Owner(int) string   { return "here" }
