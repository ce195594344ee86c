package actors

import (
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/actors/internal/pool"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Internals that the external tests use.
var (
	NewCredit = newCredit
	Timely    = retryOnClockSkew
)

// NewWorkers returns a worker group whose goroutines exit when the test ends.
func NewWorkers(t *testing.T) *workers {
	t.Helper()
	g := pool.New()
	t.Cleanup(g.Stop)
	return newWorkers(g)
}

func (w *workers) Finish(ctx context.Context)                 { w.finish(ctx) }
func (c *credit) Take(ctx context.Context, limit int) int     { return c.take(ctx, limit) }
func (c *credit) Give(n int)                                  { c.give(n) }
func (p RestartPolicy) Wait(n int, rnd float64) time.Duration { return p.wait(n, rnd) }

// BreakIntegration makes the actor of an integration panic.
func (s *System) BreakIntegration(id string) {
	s.root.Send(s.held(s.cfg.Journal.ShardOf(id)), toIntegration{id, core.Finish{}})
}

// BreakShard makes the shard's actor panic.
func (s *System) BreakShard(shard int) {
	s.root.Send(s.held(shard), eventsPulled{[]*journal.RoutedEvent{nil}})
}

// held waits until this node owns the shard.
func (s *System) held(shard int) *actor.PID {
	for {
		if pid := s.shards[shard].Load(); pid != nil {
			return pid
		}
		runtime.Gosched()
	}
}

// TellFailuresOnce runs one iteration of TellFailures.
func (s *System) TellFailuresOnce(ctx context.Context) (told bool, err error) {
	return s.notices.NotifyFailures(ctx)
}

// TellOutagesOnce runs one iteration of TellOutages.
func (s *System) TellOutagesOnce(ctx context.Context) error { return s.notices.NotifyOutages(ctx) }

// Offered returns the number of deliveries that keep their events open.
func (s *System) Offered() int64 { return s.countOffered() }

// Mailboxes returns the number of shards whose actors are running, including those that are being handed over.
func (s *System) Mailboxes() (n int) {
	for i := range s.mailboxes {
		if s.mailboxes[i].Load() != nil {
			n++
		}
	}
	return n
}

// NewRecheck returns the due method of a new recheck.
func NewRecheck() func(version uint64) bool { return new(recheck).due }
