package actors

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/internal/logsearch"
	obs "github.com/wedsync/wedsync/actors/internal/observer"
	"github.com/wedsync/wedsync/actors/internal/oneoff"
	"github.com/wedsync/wedsync/actors/internal/pool"
	"github.com/wedsync/wedsync/actors/internal/profiles"
	"github.com/wedsync/wedsync/actors/internal/throttle"
	"github.com/wedsync/wedsync/actors/internal/unsent"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Errors that a System returns.
var (
	// ErrNotOwned means that no reachable node currently owns the shard that the request needs.
	ErrNotOwned = errors.New("actors: no reachable node owns the shard right now; try again")
	// ErrUnknown means that there is no such integration.
	ErrUnknown = routing.ErrUnknown
	// ErrPassedOver means that an event was sent explicitly to an integration that must not receive it.
	ErrPassedOver = admission.ErrPassedOver
	// ErrSuperseded means that replaying a dead letter would undo a newer update that the recipient already has.
	ErrSuperseded = admission.ErrSuperseded
	// ErrNoProfiles means that the integration's vendor does not support client profiles.
	ErrNoProfiles = profiles.ErrNoProfiles
	// ErrSyncReused means that the sync already contains a different profile for one of the clients.
	ErrSyncReused = profiles.ErrSyncReused
	// ErrUntestable means that the integration has no external vendor, has no sample to test with, or cannot encode it.
	ErrUntestable = oneoff.ErrUntestable
	// ErrTooFar means that the search for an event ran out of time before it reached the start of the log.
	ErrTooFar = logsearch.ErrTooFar
)

// System is the supervision tree of one node. Its methods may be called concurrently.
type System struct {
	services

	cfg        Config
	log        zerolog.Logger
	metrics    *metrics
	router     *routing.Router
	live       *live.Book
	gate       *delivery.Gate
	throttle   *throttle.Throttle // of the events that are being added to their weddings
	actors     *actor.ActorSystem
	root       *actor.RootContext
	host       *actor.PID
	workers    *workers
	goroutines *pool.Pool
	shards     []atomic.Pointer[actor.PID]     // the actors of the shards that accept commands
	mailboxes  []atomic.Pointer[actor.PID]     // like shards, but includes those that are being handed over
	queues     []atomic.Pointer[journal.Shard] // the work of the shards in mailboxes
	offered    []atomic.Int64                  // number of deliveries in each shard's Outbox
	stopped    atomic.Bool
	inMemory   atomic.Int64 // bytes of the deliveries in memory
	unwatch    func()
	plain      sync.Map // by integration ID, the revision for which the missing-TLS warning was logged
	full       sync.Map // fullLog by integration
	observer   obs.Table

	inboxCache, healthCache *journal.SeenCache // for lists of healths
	unsent                  unsent.Tracker
}

// New returns a System that has not been started. It returns an error if the configuration is invalid.
func New(cfg Config) (*System, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	s := &System{
		cfg: cfg, log: cfg.Logger, router: &routing.Router{Registry: cfg.Registry, Now: cfg.Now, MaxHops: cfg.MaxHops},
		live: live.NewBook(live.Config{Now: cfg.Now}), goroutines: pool.New(),
		gate: delivery.NewOwnerGate(cfg.MaxInFlight, cfg.Owners.CallPercent), throttle: throttle.New(),
		shards: make([]atomic.Pointer[actor.PID], cfg.Journal.Shards()), mailboxes: make([]atomic.Pointer[actor.PID], cfg.Journal.Shards()),
		offered: make([]atomic.Int64, cfg.Journal.Shards()), queues: make([]atomic.Pointer[journal.Shard], cfg.Journal.Shards()),
	}
	s.workers = newWorkers(s.goroutines)
	s.inboxCache, s.healthCache = cfg.Journal.SeenCache(registry.InboxPrefix), cfg.Journal.SeenCache(healthPrefix)
	s.cfg.Caller = LogCaller{Log: cfg.Journal, Next: cfg.Caller}
	s.metrics = newMetrics(s, cfg.Metrics)
	s.wireServices()
	quiet := slog.New(slog.DiscardHandler) // logPanics logs panics; protoactor's other output is internal
	s.actors = actor.NewActorSystem(
		actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return quiet }),
		// After a message to a stopped actor, protoactor keeps a goroutine for this long to throttle its logging.
		actor.WithDeadLetterThrottleInterval(time.Millisecond),
	)
	s.root = s.actors.Root
	return s, nil
}

// Start begins claiming and processing shards, and returns immediately. Use [System.Ready] to follow its progress.
func (s *System) Start() {
	s.cfg.Journal.Leases() // start watching leases before they are needed
	if s.cfg.Peers != nil {
		s.serve(s.cfg.Peers)
	}
	s.workers.Go(s.syncs.Recorder.Run)
	s.workers.Go(s.weddings.Index.Follow)
	s.workers.Go(s.weddings.Maintain)
	s.workers.Go(s.preflight.Run)
	s.workers.Go(s.weddings.Marks.Follow)
	s.workers.Go(s.reminders.Run)
	s.workers.Go(s.adoptContacts)
	s.workers.Go(s.repairContacts)
	h := newHost(s) // it keeps its leases across restarts
	s.host = s.root.Spawn(s.props(obs.Host, 0, "", func() actor.Actor { return h }))
	moved := s.cfg.Placement.Subscribe(func() { s.root.Send(s.host, reconcile{}) })
	edited := s.cfg.Registry.Subscribe(func(id string) {
		if pid := s.shardOf(id); pid != nil {
			s.root.Send(pid, configChanged{id})
		}
	})
	s.unwatch = func() { moved(); edited() }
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
	err := s.root.RequestFuture(s.host, handOver{deadline}, time.Until(deadline)+5*time.Second).Wait()
	if err != nil {
		err = fmt.Errorf("actors: shard handover timed out; the remaining work resumes when the leases expire: %w", err)
	}
	s.workers.cancel()
	s.workers.finish(ctx)
	_ = s.root.StopFuture(s.host).Wait()
	s.actors.Shutdown()
	s.goroutines.Stop()
	return err
}

// Ready returns the number of shards that this node owns and the number assigned to it.
func (s *System) Ready() (held, wanted int) {
	for shard := range s.shards {
		if s.shards[shard].Load() != nil {
			held++
		}
		if s.cfg.Placement.Owner(shard) == s.cfg.Node {
			wanted++
		}
	}
	return held, wanted
}

// countOffered returns the number of deliveries that keep their events open.
func (s *System) countOffered() (n int64) {
	for i := range s.offered {
		n += s.offered[i].Load()
	}
	return n
}

// InFlight returns the number of calls to vendors in progress on this node.
func (s *System) InFlight() int { return s.gate.InUse() }

// ResetBreaker closes the integration's circuit breaker, so that its pending deliveries are retried immediately.
func (s *System) ResetBreaker(ctx context.Context, id string) error {
	return s.command(ctx, id, doResetBreaker)
}

// Reinstate resumes a suspended integration.
func (s *System) Reinstate(ctx context.Context, id string) error {
	return s.command(ctx, id, doReinstate)
}

// Health returns the health of an integration, including its held deliveries and recent webhooks.
func (s *System) Health(ctx context.Context, id string) (event.Health, error) {
	h, err := ask[event.Health](ctx, s, command{Integration: id, Do: doHealth})
	if err != nil {
		return event.Health{}, err
	}
	held := s.heldCounts(ctx, id)[id]
	h.AddHeld(held.Count, held.Next)
	h.Hear(s.inbox(ctx, id), s.cfg.Now())
	s.checkSettings(&h)
	return s.withUnsent(ctx, []event.Health{h})[0], nil
}

func (s *System) command(ctx context.Context, id, do string) error {
	_, err := ask[any](ctx, s, command{Integration: id, Do: do})
	return err
}

// ask sends a command to an integration's actor on any node, and starts the actor if necessary. It waits for the
// reply until ctx is done or askTimeout has passed, because a message to a stopping actor is lost. It retries while
// the shard is moving to another node, so commands must be idempotent.
func ask[T any](ctx context.Context, s *System, m command) (answer T, err error) {
	if _, ok := s.cfg.Registry.Lookup(m.Integration); !ok {
		return answer, fmt.Errorf("%w: %q", ErrUnknown, m.Integration)
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	for {
		answer, err = askHere[T](ctx, s, m)
		if errors.Is(err, ErrNotOwned) && s.cfg.Peers != nil {
			answer, err = askRemote[T](ctx, s, m)
		}
		if !errors.Is(err, ErrNotOwned) || s.cfg.Peers == nil || !deps.Pause(ctx, movePause) {
			return answer, err
		}
	}
}

// askHere is like ask, but returns ErrNotOwned unless this node owns the integration's shard.
func askHere[T any](ctx context.Context, s *System, m command) (answer T, err error) {
	pid := s.shardOf(m.Integration)
	if pid == nil {
		return answer, ErrNotOwned
	}
	limit := askTimeout
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline))
	}
	reply, err := s.root.RequestFuture(pid, toIntegration{m.Integration, m}, limit).Result()
	if err != nil {
		return answer, fmt.Errorf("actors: integration %s did not respond: %w", m.Integration, err)
	}
	answer, _ = reply.(T) // the reply has the type that belongs to the command, unless it is an error
	err, _ = reply.(error)
	return answer, err
}

func (s *System) shardOf(id string) *actor.PID {
	return s.shards[s.cfg.Journal.ShardOf(id)].Load()
}
