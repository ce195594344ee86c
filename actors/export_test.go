package actors

import (
	"context"
	"runtime"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/actors/tree/shard"
	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// BreakIntegration makes the actor of an integration panic.
func (s *System) BreakIntegration(id string) {
	s.runtime.Send(s.held(s.cfg.Journal.ShardOf(id)), integration.Envelope{ID: id, Message: core.Finish{}})
}

// BreakShard makes the shard's actor panic.
func (s *System) BreakShard(number int) {
	s.runtime.Send(s.held(number), shard.EventsPulled{Events: []*shards.RoutedEvent{nil}})
}

// held waits until this node owns the shard.
func (s *System) held(number int) *actor.PID {
	for {
		if shard := s.directory.Entry(number).Commands.Load(); shard != nil {
			return shard.PID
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
func (s *System) Offered() int64 { return s.directory.Offered() }

// Mailboxes returns the number of shards whose actors are running, including those that are being handed over.
func (s *System) Mailboxes() (n int) {
	for i := range s.directory.Shards() {
		if s.directory.Entry(i).Mail.Load() != nil {
			n++
		}
	}
	return n
}

// RewriteCommands passes each command to a wedding through rewrite. Call it before there is any wedding.
func (s *System) RewriteCommands(rewrite func(keeper.Command) (keeper.Command, error)) {
	s.weddings.Ask = func(ctx context.Context, id string, r keeper.Request) (keeper.Result, error) {
		var err error
		if r.Command, err = rewrite(r.Command); err != nil {
			return keeper.Result{}, err
		}
		return s.weddingActors.Ask(ctx, id, r)
	}
}

// AskWedding sends a command to a wedding's actor.
func (s *System) AskWedding(ctx context.Context, id string, c keeper.Command) (keeper.Result, error) {
	return s.weddingActors.Ask(ctx, id, keeper.Request{Command: c})
}
