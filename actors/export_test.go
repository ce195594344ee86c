package actors

import (
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// What tests outside the package look into.
var (
	NewCredit = newCredit
	Timely    = retryOnClockSkew
)

// NewWorkers returns some whose goroutines end with the test.
func NewWorkers(t *testing.T) *workers {
	t.Helper()
	g := newGoroutines()
	t.Cleanup(g.stop)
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

// held waits until the shard is held.
func (s *System) held(shard int) *actor.PID {
	for {
		if pid := s.shards[shard].Load(); pid != nil {
			return pid
		}
		runtime.Gosched()
	}
}

// WriteEndings writes the records of what was delivered, until ctx ends.
func (s *System) WriteEndings(ctx context.Context) { s.endings.write(ctx) }

// Recording reports whether records of direct deliveries are being written.
func (s *System) Recording() bool { return len(s.endings.writing) > 0 }

// TellFailuresOnce looks once for what was given up.
func (s *System) TellFailuresOnce(ctx context.Context) (told bool, err error) {
	return s.notifyFailures(ctx)
}

// TellOutagesOnce looks once for systems that take nothing.
func (s *System) TellOutagesOnce(ctx context.Context) error { return s.notifyOutages(ctx) }

// Outage is what is known of one.
type Outage = outage

// After is what is known after a look at the system, and what its owner is told.
func (o outage) After(h event.Health, now time.Time) (Outage, string) { return o.next(&h, now) }

// HoldIntegration keeps the actor of an integration whose door is open from going on behind the messages that it has.
func (s *System) HoldIntegration(id string) (release func()) {
	to := newCollector()
	to.mu.Lock() // which it wants to tell its health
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

// Entered is how many deliveries have come through an integration's open door.
func (s *System) Entered(id string) uint64 {
	at := s.door(id)
	s.directs.mu.Lock()
	defer s.directs.mu.Unlock()
	return at.entered
}

// HasCome reports whether something is in the work queue, and all of it has come to the actors of the integration's shard.
func (s *System) HasCome(ctx context.Context, id string) bool {
	own := s.door(id).own
	newest, err := s.cfg.Journal.NewestWork(ctx, own.shard)
	return err == nil && newest > 0 && newest <= own.arrived.Load()
}

// Directs is how many deliveries are in memory only, or have been put into the work queue and not come from there.
func (s *System) Directs() int {
	s.directs.mu.Lock()
	defer s.directs.mu.Unlock()
	return s.directs.count + len(s.directs.queued)
}
