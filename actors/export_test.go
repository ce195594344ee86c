package actors

import (
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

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

// BreakIntegration makes the actor of an integration, in its n-th incarnation, panic.
func (s *System) BreakIntegration(id string, n uint64) {
	s.root.Send(s.held(s.cfg.Journal.ShardOf(id)), toIntegration{id, attempted{incarnation: n}})
}

// BreakShard makes the shard's actor panic.
func (s *System) BreakShard(shard int) {
	s.root.Send(s.held(shard), worksPulled{[]*journal.Work{nil}})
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

// WriteEndings writes the pending records of direct deliveries, unless ctx is done first.
func (s *System) WriteEndings(ctx context.Context) { s.endings.write(ctx) }

// Recording reports whether records of direct deliveries are being written.
func (s *System) Recording() bool { return len(s.endings.writing) > 0 }

// TellFailuresOnce runs one iteration of TellFailures.
func (s *System) TellFailuresOnce(ctx context.Context) (told bool, err error) {
	return s.notices.NotifyFailures(ctx)
}

// TellOutagesOnce runs one iteration of TellOutages.
func (s *System) TellOutagesOnce(ctx context.Context) error { return s.notices.NotifyOutages(ctx) }

// HoldIntegration blocks an integration's actor after the messages in its mailbox. Its door must be open.
func (s *System) HoldIntegration(id string) (release func()) {
	to := newCollector()
	to.mu.Lock() // the actor needs this lock to report its health
	s.root.Send(s.door(id).pid, survey{to})
	return to.mu.Unlock
}

// door waits until an integration's door is open.
func (s *System) door(id string) *door {
	for {
		s.directs.mu.Lock()
		at := s.directs.doors[id]
		s.directs.mu.Unlock()
		if at != nil {
			return at
		}
		runtime.Gosched()
	}
}

// Entered returns the number of direct deliveries handed to an integration.
func (s *System) Entered(id string) uint64 {
	at := s.door(id)
	s.directs.mu.Lock()
	defer s.directs.mu.Unlock()
	return at.entered
}

// WorkPositions returns the newest work queue position of the integration's shard, or 0 if that is unknown, and the
// position that the shard has read up to.
func (s *System) WorkPositions(ctx context.Context, id string) (newest, read uint64) {
	own := s.door(id).own
	newest, err := s.cfg.Journal.NewestWork(ctx, own.shard)
	if err != nil {
		return 0, 0
	}
	return newest, own.arrived.Load()
}

// Directs returns the number of direct deliveries that are only in memory, or were queued and not yet read back.
func (s *System) Directs() int {
	s.directs.mu.Lock()
	defer s.directs.mu.Unlock()
	return s.directs.count + len(s.directs.queued)
}
