package actors

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/metrics"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/host"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/actors/tree/shard"
	"github.com/wedsync/wedsync/actors/tree/wedding"
	"github.com/wedsync/wedsync/cluster/job"
)

// System is the supervision tree of one node. Its methods may be called concurrently.
type System struct {
	services
	overload

	cfg     Config
	metrics *metrics.Set
	gate    *delivery.Gate // the call slots

	runtime       *tree.Runtime
	workers       *tree.Workers // those that belong to no shard
	directory     *tree.Directory
	integrations  *integration.Client
	weddingActors *wedding.Client

	host    *actor.PID // nil before Start
	unwatch func()
	stopped atomic.Bool
}

// New returns a System that has not been started. It returns an error if the configuration is invalid.
func New(cfg Config) (*System, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Caller = LogCaller{Log: cfg.Journal, Next: cfg.Caller}
	if cfg.Jobs == nil {
		cfg.Jobs = job.NewSupervisor(job.Config{Restart: cfg.Restart, Logger: cfg.Logger, Metrics: cfg.Metrics})
	}
	s := &System{
		cfg:       cfg,
		directory: tree.NewDirectory(cfg.Node, cfg.Journal, cfg.Placement),
		gate: delivery.NewGate(delivery.GateConfig{
			Slots: cfg.MaxInFlight, OwnerPercent: cfg.Owners.CallPercent, HostCalls: cfg.CallsPerHost, MailConnections: cfg.MailConnections,
		}),
	}
	s.metrics = metrics.New(cfg.Metrics, s.gate, s.directory)
	s.wireRuntime()
	s.wireServices()
	cfg.Metrics.MustRegister(s.health)
	return s, nil
}

// Start begins claiming and processing shards, and does not wait for that. Use [System.Ready] to follow its progress.
// The first start on the log of an earlier release converts its weddings before it returns.
func (s *System) Start() {
	if err := s.ConvertWeddings(s.workers.Context()); err != nil {
		s.cfg.Logger.Warn().Err(err).Msg("cannot convert the weddings of an earlier release; retrying later")
	}
	s.cfg.Journal.Leases() // start watching leases before they are needed
	if s.cfg.Peers != nil {
		s.serve(s.cfg.Peers)
	}
	s.startJobs()
	s.host = s.spawnTree()
	moved := s.cfg.Placement.Subscribe(func() { s.runtime.Send(s.host, host.Reconcile{}) })
	edited := s.cfg.Registry.Subscribe(s.reload)
	stopCheck := s.cfg.Clock.AddCheck(s.checkSettled)
	s.unwatch = func() {
		stopCheck()
		moved()
		edited()
	}
}

// reload notifies an integration's actor of a change, if it runs on this node.
func (s *System) reload(id string) {
	if to := s.directory.Local(id); to != nil {
		s.runtime.Send(to.PID, shard.ConfigChanged{Integration: id})
	}
}

// accountChanged notifies this node's actors of a change in an account's outage. It starts the account's own actor, which
// announces the change.
func (s *System) accountChanged(id string) {
	users := s.cfg.Registry.AccountUsers(id)
	for _, user := range users {
		s.reload(user)
	}
	if to := s.directory.Local(id); to != nil && len(users) > 0 {
		s.runtime.Send(to.PID, integration.Envelope{ID: id, Message: integration.Reload{}})
	}
}

// Stop hands the shards over to other nodes. No new work starts. Calls in flight may finish until the deadline of
// ctx and are then cancelled. Unfinished work stays in the log. It is safe to call Stop more than once.
func (s *System) Stop(ctx context.Context) error {
	if s.stopped.Swap(true) || s.host == nil {
		return nil
	}
	s.unwatch()
	deadline, ok := ctx.Deadline()
	if !ok {
		deadline = time.Now().Add(s.cfg.Timeout)
	}
	// Wait slightly past the deadline, so that the actors can stop after their calls are cancelled.
	_, err := s.runtime.Ask(s.host, host.HandOver{Deadline: deadline}, time.Until(deadline)+5*time.Second)
	if err != nil {
		err = fmt.Errorf("actors: shard handover timed out; the remaining work resumes when the leases expire: %w", err)
	}
	s.workers.Cancel()
	s.workers.Finish(ctx)
	s.accounts.Flush(ctx)
	s.runtime.Stop(s.host)
	s.runtime.Close()
	return err
}

// Ready returns the number of shards that this node owns and the number assigned to it.
func (s *System) Ready() (owned, assigned int) {
	return s.directory.Count()
}

// EgressFault returns an error while this node gets neither connections nor responses from the hosts of several owners, or of a
// shared account, that one of Config.Successors reaches. It does not block.
func (s *System) EgressFault() error { return s.egress.Fault() }

// InFlight returns the number of calls to vendors in progress on this node.
func (s *System) InFlight() int { return s.gate.InUse() }
