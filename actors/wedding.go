package actors

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Weddings reads and changes weddings; see [System.Weddings].
type Weddings = weddings.Client

// PublishedEvent identifies an event that [Weddings.Patch] has published.
type PublishedEvent = weddings.Published

// WeddingEdit is the argument of [Weddings.Draft].
type WeddingEdit = weddings.Edit

// WeddingDraft is the result of [Weddings.Draft].
type WeddingDraft = weddings.Draft

// ErrNoChannel means that a wedding has no channel on which a change could be published.
var ErrNoChannel = weddings.ErrNoChannel

// Weddings returns the weddings that the events have described.
func (s *System) Weddings() *Weddings { return weddings.NewClient(s.weddings) }

// Busy reports whether events are waiting for the CPU. Work that is not urgent should then be put off.
func (s *System) Busy() bool { return s.throttle.Busy() }

// SetLinkPrefix replaces Config.LinkPrefix, for a server whose address is known only once it listens.
func (s *System) SetLinkPrefix(prefix string) { s.weddings.SetLinkPrefix(prefix) }

// weddingActor is the actor that owns the record of one wedding. It handles the commands that arrive during one write
// together, with the next write. Some commands also wait for others; see weddingbatch.go.
type weddingActor struct {
	*incarnation
	child  *child
	parent *actor.PID
	keeper *weddings.Keeper
	queue  weddingQueue
	busy   bool // a worker is using the keeper
	asked  bool // the shard wants to know when the actor is idle
	// abandoned is set if a handover could not store the keeper's changes. The next owner has another epoch, so it
	// assumes that they are missing.
	abandoned bool
}

// weddingRequest is a command for a wedding's actor. It gets at most one reply.
type weddingRequest struct {
	id        string
	command   *weddings.Command
	cancelled <-chan struct{}
	reply     chan<- weddingReply // has room for the reply
}

type weddingReply struct {
	result weddings.Result
	err    error
}

func newWeddingActor(own *ownership, ch *child) *weddingActor {
	epoch := own.lease.Epoch
	if ch.seen > 0 { // the actor is restarting, so its unsaved changes are lost
		epoch = 0
	}
	return &weddingActor{incarnation: newIncarnation(own), child: ch, keeper: own.sys.weddings.NewKeeper(ch.id, epoch)}
}

// Receive implements actor.Actor.
func (w *weddingActor) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *actor.Started:
		w.self, w.parent = c.Self(), c.Parent()
		w.sys.metrics.weddings.Inc()
	case *actor.Stopped, *actor.Restarting:
		w.sys.metrics.weddings.Dec()
		w.stopAlarm()
		return
	case weddingRequest:
		w.child.seen++
		w.queue.add(m, time.Now())
		w.asked = false
	case callback:
		w.handle(m)
	case askIdle, drain:
		w.asked = true
	default:
		return
	}
	if w.busy {
		return
	}
	now, leaving := time.Now(), w.asked || w.own.draining.Load()
	w.queue.busy = w.sys.Busy()
	switch requests, next := w.queue.take(now, w.keeper, leaving); {
	case len(requests) > 0:
		w.process(requests)
	case !next.IsZero():
		w.setAlarm(next, now, func() {})
	case !leaving:
	case w.keeper.Dirty() && !w.abandoned:
		w.flush()
	default:
		w.asked = false
		c.Send(w.parent, idle{child: w.child, seen: w.child.seen})
	}
}

// flush tries once to store the keeper's changes, so that a full store delays neither commands nor a handover. After a
// failure the actor stays, and tries again when the shard next asks whether it is idle.
func (w *weddingActor) flush() {
	w.busy = true
	w.work(func(ctx context.Context) func() {
		err := weddings.ErrNoActor
		if w.own.mayAct() {
			ctx, end := w.own.lease.Context(ctx)
			defer end()
			err = w.keeper.Flush(ctx)
		}
		return func() {
			if w.busy = false; err != nil {
				w.sys.log.Warn().Err(err).Msg("cannot save a wedding's attempts; some values may be sent again")
				w.asked, w.abandoned = false, w.own.draining.Load()
			}
		}
	})
}

// process handles the requests whose senders are still waiting.
func (w *weddingActor) process(requests []weddingRequest) {
	requests = slices.DeleteFunc(requests, func(r weddingRequest) bool { return deps.IsClosed(r.cancelled) })
	w.busy = true
	w.work(func(ctx context.Context) func() {
		commands := collect.Map(requests, func(r weddingRequest) *weddings.Command { return r.command })
		results, err := make([]weddings.Result, len(commands)), weddings.ErrNoActor
		if w.own.mayAct() {
			results, err = w.keeper.Process(ctx, commands)
		}
		if ctx.Err() != nil && err != nil {
			err = weddings.ErrNoActor
		}
		for i, r := range requests {
			reply := weddingReply{err: err}
			if err == nil || results[i].Unsaved {
				reply = weddingReply{result: results[i]}
			}
			r.reply <- reply
		}
		return func() { w.busy = false }
	})
}

// kindWedding is the kind of the request that carries a command to a wedding's actor on another node.
const kindWedding = "actors.wedding"

type remoteWeddingRequest struct {
	ID      string            `json:"id"`
	Command *weddings.Command `json:"command"`
}

// askWedding sends a command to a wedding's actor on any node, and starts the actor if necessary.
func (s *System) askWedding(ctx context.Context, id string, cmd *weddings.Command) (weddings.Result, error) {
	owner := s.cfg.Placement.Owner(s.cfg.Journal.ShardOf(id))
	if s.cfg.Peers == nil || owner == "" || owner == s.cfg.Node {
		return s.askWeddingHere(ctx, id, cmd)
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var result weddings.Result
	body, err := event.Encode(remoteWeddingRequest{id, cmd})
	if err == nil {
		body, err = s.cfg.Peers.Ask(ctx, owner, kindWedding, body)
	}
	if err == nil {
		err = event.Decode(body, &result)
	}
	if err != nil { // if the fault is in the log, this node finds the same error
		return result, fmt.Errorf("%w: %w", weddings.ErrNoActor, err)
	}
	return result, nil
}

// weddingTimeout is how long a wedding's actor on this node has to reply. It is generous, because a caller that gives up
// competes with the actor for the record.
const weddingTimeout = 20 * time.Second

func (s *System) askWeddingHere(ctx context.Context, id string, cmd *weddings.Command) (weddings.Result, error) {
	pid := s.shardOf(id)
	if pid == nil {
		return weddings.Result{}, weddings.ErrNoActor
	}
	ctx, cancel := context.WithTimeout(ctx, weddingTimeout)
	defer cancel()
	reply := make(chan weddingReply, 1)
	s.root.Send(pid, weddingRequest{id: id, command: cmd, cancelled: ctx.Done(), reply: reply})
	select {
	case r := <-reply:
		return r.result, r.err
	case <-ctx.Done(): // a message to a stopping actor is lost
		return weddings.Result{}, errors.Join(weddings.ErrNoActor, journal.ErrUnavailable)
	}
}

func (s *System) serveWedding(ctx context.Context, _ string, body []byte) ([]byte, error) {
	var r remoteWeddingRequest
	if err := event.Decode(body, &r); err != nil {
		return nil, err
	}
	result, err := s.askWeddingHere(ctx, r.ID, r.Command)
	if err != nil {
		return nil, err
	}
	return event.Encode(result)
}
