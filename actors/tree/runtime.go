package tree

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/logops"
)

// Config configures a Runtime. All fields except Clock are required.
type Config struct {
	Clock     *clock.Clock
	Log       zerolog.Logger
	Persist   logops.RetryFunc
	Restart   job.RestartPolicy
	Restarted func(kind string) // counts a restart
}

// Runtime runs the actors and workers of one node. Its methods may be called concurrently.
type Runtime struct {
	Clock    *clock.Clock // runs the timers; a manual clock also knows of all mail and workers
	Log      zerolog.Logger
	Persist  logops.RetryFunc // repeats a worker's request to the log
	Observer observer.Table

	policy     job.RestartPolicy
	restarted  func(kind string)
	system     *actor.ActorSystem
	goroutines *pool
}

// NewRuntime returns a Runtime without actors.
func NewRuntime(cfg Config) *Runtime {
	quiet := slog.New(slog.DiscardHandler) // logPanics logs panics; protoactor's other output is internal
	system := actor.NewActorSystem(
		actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return quiet }),
		// After a message to a stopped actor, protoactor keeps a goroutine for this long to throttle its logging.
		actor.WithDeadLetterThrottleInterval(time.Millisecond),
	)
	return &Runtime{
		Clock:      cfg.Clock,
		Log:        cfg.Log,
		Persist:    cfg.Persist,
		policy:     cfg.Restart,
		restarted:  cfg.Restarted,
		system:     system,
		goroutines: new(pool),
	}
}

// Props returns the properties for spawning one actor. The observer lists the actor under its shard and ID.
func (r *Runtime) Props(spec Spec, shard int, id string, produce actor.Producer) *actor.Props {
	var dispatcher actor.Dispatcher = r.goroutines
	if spec.inline {
		dispatcher = actor.NewSynchronizedDispatcher(throughput)
	}
	if r.Clock.Manual() {
		dispatcher = trackedDispatcher{dispatcher, r.Clock, fmt.Sprintf("the %s actor %q of shard %d", spec.kind, id, shard)}
	}
	name := observer.Name{Kind: spec.kind, Shard: shard, ID: id}
	return actor.PropsFromProducer(produce,
		r.Observer.Observe(name, func() { r.restarted(spec.kind) }),
		actor.WithReceiverMiddleware(logPanics(r.Log)),
		actor.WithDispatcher(dispatcher),
	)
}

// trackedDispatcher reports an actor to the clock as busy, from the arrival of a message until its mailbox is empty.
type trackedDispatcher struct {
	actor.Dispatcher
	clock *clock.Clock
	name  string
}

// Schedule implements actor.Dispatcher.
func (d trackedDispatcher) Schedule(process func()) {
	d.Dispatcher.Schedule(d.clock.Track(d.name, process))
}

// Spawn starts an actor that has no parent.
func (r *Runtime) Spawn(props *actor.Props) *actor.PID { return r.system.Root.Spawn(props) }

// Send sends a message to an actor. A message to an actor that is stopping is lost.
func (r *Runtime) Send(to *actor.PID, message any) { r.system.Root.Send(to, message) }

// Ask sends a message to an actor and waits for the reply. An actor must not call it.
func (r *Runtime) Ask(to *actor.PID, message any, timeout time.Duration) (reply any, err error) {
	return r.system.Root.RequestFuture(to, message, timeout).Result()
}

// AskShard sends a command to a shard and waits for the reply. It fails with actor.ErrDeadLetter if the shard stops first.
func (r *Runtime) AskShard(to *Address, message any, timeout time.Duration) (reply any, err error) {
	future := r.system.Root.RequestFuture(to.PID, message, timeout)
	defer context.AfterFunc(to.Running, func() { r.Send(future.PID(), &actor.DeadLetterResponse{}) })()
	return future.Result()
}

// Stop stops an actor and its children, and waits for them. An actor must not call it.
func (r *Runtime) Stop(pid *actor.PID) { _ = r.system.Root.StopFuture(pid).Wait() }

// Close ends the Runtime's goroutines. Stop the actors and finish the workers first.
func (r *Runtime) Close() {
	r.system.Shutdown()
	r.goroutines.Stop()
}
