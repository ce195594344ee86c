package actors

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/channel"
	"github.com/wedsync/wedsync/actors/tree/host"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/actors/tree/shard"
	"github.com/wedsync/wedsync/actors/tree/wedding"
	"github.com/wedsync/wedsync/cluster/journal/logops"
)

// wireRuntime creates the runtime, and the clients through which the services reach the actors.
func (s *System) wireRuntime() {
	cfg := &s.cfg
	s.runtime = tree.NewRuntime(tree.Config{
		Clock:     cfg.Clock,
		Log:       cfg.Logger,
		Persist:   logops.NewRetry(cfg.Journal, cfg.Logger, s.metrics.Retries),
		Restart:   cfg.Restart,
		Restarted: s.metrics.CountRestart,
	})
	s.workers = s.runtime.NewWorkers()
	s.integrations = &integration.Client{Runtime: s.runtime, Directory: s.directory, Registry: cfg.Registry, Peers: cfg.Peers}
	s.weddingActors = &wedding.Client{Runtime: s.runtime, Directory: s.directory, Peers: cfg.Peers}
}

// spawnTree gives each kind of actor its dependencies, and starts the host.
func (s *System) spawnTree() *actor.PID {
	shards := s.shardConfig()
	shards.Listen()
	return host.Spawn(host.Config{
		Runtime:   s.runtime,
		Workers:   s.workers,
		Directory: s.directory,
		Journal:   s.cfg.Journal.Log,
		Shard:     shards,
		Timeout:   s.cfg.Timeout,

		AwaitLoaded: s.weddings.AwaitLoaded,
	})
}

func (s *System) shardConfig() shard.Config {
	return shard.Config{
		Jobs:           s.cfg.Jobs,
		Runtime:        s.runtime,
		Directory:      s.directory,
		Journal:        s.cfg.Journal.Log,
		Peers:          s.cfg.Peers,
		Joiner:         s.composer,
		Remapped:       s.cfg.Registry.Remapped,
		Window:         s.routing,
		IsUrgent:       s.routes.IsUrgent,
		Routed:         s.metrics.Routed,
		Now:            s.cfg.Now,
		PassivateAfter: s.cfg.PassivateAfter,

		Channel:     channel.New(s.routes, s.routing),
		Integration: integration.New(s.integrationConfig()),
		Wedding:     wedding.New(s.weddingConfig()),
	}
}

func (s *System) integrationConfig() integration.Config {
	cfg := &s.cfg
	return integration.Config{
		Direct:         cfg.Direct,
		Capacity:       cfg.Buffer,
		CapacityBytes:  cfg.BufferBytes,
		Timeout:        cfg.Timeout,
		ParkLimit:      cfg.ParkLimit,
		ProbeEvery:     cfg.ProbeEvery,
		Breaker:        cfg.Breaker,
		Retry:          cfg.Retry,
		Registry:       cfg.Registry,
		Queues:         s.syncs,
		Gate:           s.gate,
		Window:         s.sending,
		Waits:          &s.backlogs.Waits,
		Delayed:        s.backlogs.Delayed,
		Shares:         s.shares,
		Accounts:       s.accounts,
		Circuits:       s.circuits,
		Egress:         s.egress,
		Composer:       s.composer,
		Vendors:        s.exchange,
		Rights:         s.exchange,
		Weddings:       s.weddings.Reporter(),
		Healths:        s.health.Store,
		Erased:         s.erased.Has,
		ErasureVersion: s.erased.Version,
		Now:            cfg.Now,
		Metrics:        s.metrics,
		Tracer:         cfg.Tracer,
	}
}

func (s *System) weddingConfig() wedding.Config {
	return wedding.Config{
		NewKeeper: func(id string, epoch uint64) wedding.Keeper { return s.weddings.NewKeeper(id, epoch) },
		Actors:    s.metrics.Weddings,
	}
}
