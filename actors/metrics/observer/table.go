package observer

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// Kinds of actors.
const (
	Host        = "host"
	Shard       = "shard"
	Channel     = "channel"
	Integration = "integration"
	Wedding     = "wedding"
)

// Kinds returns the kinds of actors, from the root of the supervision tree down.
func Kinds() []string { return []string{Host, Shard, Integration, Channel, Wedding} }

// maxPanicText is the number of characters that are kept of a panic's text.
const maxPanicText = 200

// Name identifies an actor on its node.
type Name struct {
	Kind  string
	Shard int    // ignored for the host
	ID    string // the channel's name or the integration's ID
}

// Calls describes whether and when an integration's actor calls its vendor.
type Calls struct {
	Breaker     string    // closed, open or half-open
	NextAttempt time.Time // when the backoff ends; zero if there is none
	Suspended   bool
	Paused      bool // paused by an admin, disabled or misconfigured
}

// Table holds the handles of a node's actors. The zero value is ready to use. It is safe for concurrent use.
type Table struct {
	handles sync.Map // *handle by the ID of the actor's PID
	shards  sync.Map // *failures by shard number
}

// handle is the observable state of one actor. The first four fields are set before the handle enters the table.
type handle struct {
	name      Name
	mailbox   actor.Mailbox
	failures  *failures
	restarted func()

	spawned   time.Time
	busySince atomic.Int64 // 1 + the nanoseconds from spawned to the start of the current message; 0 between messages
	down      atomic.Bool  // the actor has panicked and has not restarted yet
	restartAt atomic.Pointer[time.Time]
	calls     atomic.Pointer[Calls]
}

// failures is an actor's history of panics.
type failures struct {
	restarts atomic.Uint64
	last     atomic.Pointer[ActorPanic]
}

// Observe returns the option that adds an actor to the table for as long as it lives. Use the option to spawn one
// actor only. restarted is called for each restart.
func (t *Table) Observe(name Name, restarted func()) actor.PropsOption {
	h := &handle{name: name, mailbox: actor.Unbounded()(), failures: &failures{}, restarted: restarted, spawned: time.Now()}
	if name.Kind == Shard {
		inherited, _ := t.shards.LoadOrStore(name.Shard, h.failures)
		h.failures, _ = inherited.(*failures)
	}
	return func(props *actor.Props) {
		props.Configure(
			actor.WithMailbox(func() actor.Mailbox { return h.mailbox }),
			actor.WithOnInit(func(c actor.Context) { t.handles.Store(c.Self().GetId(), h) }),
			actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
				return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
					switch envelope.Message.(type) {
					case *actor.Restarting:
						h.restart()
					case *actor.Stopped:
						t.handles.Delete(c.Self().GetId())
					}
					h.busySince.Store(1 + int64(time.Since(h.spawned)))
					defer h.finishMessage()
					next(c, envelope)
				}
			}),
		)
	}
}

func (h *handle) restart() {
	h.restarted()
	h.restartAt.Store(nil)
	h.calls.Store(nil)
	h.down.Store(false)
	h.failures.restarts.Add(1)
}

// finishMessage must be deferred. It records a panic and then passes it on to the supervisor.
func (h *handle) finishMessage() {
	h.busySince.Store(0)
	if reason := recover(); reason != nil {
		h.failures.last.Store(newPanic(reason, time.Now()))
		h.down.Store(true)
		panic(reason)
	}
}

func newPanic(reason any, at time.Time) *ActorPanic {
	return &ActorPanic{Text: fmt.Sprintf("%.*s", maxPanicText, fmt.Sprint(reason)), At: at.UTC()}
}

// Recovered counts a panic that an actor has recovered from without its supervisor as a restart. It does nothing if the
// actor has stopped.
func (t *Table) Recovered(pid *actor.PID, reason any) {
	if h := t.handleOf(pid); h != nil {
		h.restarted()
		h.failures.last.Store(newPanic(reason, time.Now()))
		h.failures.restarts.Add(1)
	}
}

// SetRestart records when the supervisor will restart an actor. It does nothing if the actor has stopped.
func (t *Table) SetRestart(pid *actor.PID, at time.Time) {
	if h := t.handleOf(pid); h != nil {
		h.restartAt.Store(&at)
	}
}

// SetCalls records the state of an integration's calls. Only the integration's actor may call it.
func (t *Table) SetCalls(pid *actor.PID, calls Calls) {
	if h := t.handleOf(pid); h != nil {
		h.calls.Store(&calls)
	}
}

func (t *Table) handleOf(pid *actor.PID) *handle {
	value, _ := t.handles.Load(pid.GetId())
	h, _ := value.(*handle)
	return h
}
