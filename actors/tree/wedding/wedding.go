package wedding

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/tree"
)

// New returns the factory for a node's wedding actors.
func New(cfg Config) tree.Factory {
	return func(own *tree.Leasehold, child *tree.Child) actor.Producer {
		return func() actor.Actor {
			epoch := own.Epoch
			if child.Seen > 0 { // the actor is restarting, so its unsaved changes are lost
				epoch = 0
			}
			return &weddingActor{Incarnation: tree.NewIncarnation(own), cfg: &cfg, child: child, keeper: cfg.NewKeeper(child.ID, epoch)}
		}
	}
}

type weddingActor struct {
	*tree.Incarnation
	cfg    *Config
	child  *tree.Child
	keeper Keeper
	queue  queue
	busy   bool // a worker is using the keeper
	asked  bool // the shard wants to know when the actor is idle
	// abandoned is set if a handover could not store the keeper's changes. The next leaseholder has another epoch, so it
	// assumes that they are missing.
	abandoned bool
}

// Receive implements actor.Actor.
func (w *weddingActor) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *actor.Started:
		w.Begin(c)
		w.cfg.Actors.Inc()
	case *actor.Stopped, *actor.Restarting:
		w.cfg.Actors.Dec()
		w.StopAlarm()
		return
	case Request:
		w.child.Seen++
		w.queue.add(m, time.Now())
		w.asked = false
	case tree.Callback:
		w.Run(m)
	case tree.AskIdle, tree.Drain:
		w.asked = true
	default:
		return
	}
	if !w.busy {
		w.proceed()
	}
}

// proceed starts the requests that are due. If none is left and the actor is to stop, it saves the wedding first.
func (w *weddingActor) proceed() {
	now := time.Now()
	leaving := w.asked || w.Own.Draining()
	hurry := leaving || w.Runtime.Clock.Manual() // Settle waits for the senders of the requests
	switch requests, next := w.queue.take(now, w.keeper, hurry); {
	case len(requests) > 0:
		w.process(requests)
	case !next.IsZero():
		w.SetAlarm(next, now, func() {})
	case !leaving:
	case w.keeper.Dirty() && !w.abandoned:
		w.flush()
	default:
		w.asked = false
		w.Runtime.Send(w.Parent, w.child.Idle())
	}
}

// flush tries once to store the keeper's changes, so that a full store delays neither commands nor a handover. After a
// failure the actor stays, and tries again when the shard next asks whether it is idle.
func (w *weddingActor) flush() {
	w.busy = true
	w.Work(func(ctx context.Context) func() {
		err := keeper.ErrNoActor
		if w.Own.MayAct() {
			ctx, end := w.Own.Lease.Context(ctx)
			defer end()
			err = w.keeper.Flush(ctx)
			w.reportPanic(err)
		}
		return func() {
			w.busy = false
			if err != nil {
				w.Runtime.Log.Warn().Err(err).Msg("cannot save a wedding's attempts; some values may be sent again")
				w.asked = false
				w.abandoned = w.Own.Draining()
			}
		}
	})
}

// process handles the requests whose senders are still waiting.
func (w *weddingActor) process(requests []Request) {
	requests = slices.DeleteFunc(requests, func(r Request) bool { return waits.IsClosed(r.Cancelled) })
	w.busy = true
	w.Work(func(ctx context.Context) func() {
		commands, split := keeper.JoinParts(collect.Map(requests, func(r Request) keeper.Request { return r.Request }))
		results := make([]keeper.Result, len(commands))
		err := keeper.ErrNoActor
		var lapsed tree.Lease
		if w.Own.MayAct() {
			results, err = w.keeper.Process(ctx, commands)
			w.reportPanic(err)
			if ctx.Err() != nil && err != nil { // the actor was stopped, possibly during its write
				err = keeper.ErrOutcomeUnknown
			}
		} else if !w.Own.Over() {
			lapsed = w.Own.Lease
		}
		results = split(results)
		for i, r := range requests {
			reply := Reply{Err: err, Lapsed: lapsed}
			if err == nil || results[i].Unsaved {
				reply = Reply{Result: results[i]}
			}
			r.Reply <- reply
		}
		deferred := slices.ContainsFunc(results, func(r keeper.Result) bool { return r.Deferred })
		return func() {
			w.busy = false
			if deferred {
				w.queue.ensureCheckpoint(time.Now())
			}
		}
	})
}

// reportPanic counts a panic in the keeper as a restart of the actor. A worker may call it.
func (w *weddingActor) reportPanic(err error) {
	if panicked, ok := errors.AsType[*keeper.PanicError](err); ok {
		w.Runtime.Observer.Recovered(w.Self, panicked.Reason)
	}
}
