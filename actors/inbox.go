package actors

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/cluster/journal"
)

// busySweeps is how many times longer sweeps are apart while the CPU is full.
const busySweeps = 5

// maxMemory limits the size of the deliveries that a node's integrations keep in memory beyond Config.Hold.
const maxMemory = 64 << 20

// exclusiveWorkers are the workers of an integration that call the vendor or write to its queue. They must not overlap
// with those of the actor's next incarnation.
type exclusiveWorkers struct {
	ctx      context.Context
	cancel   context.CancelFunc
	running  *sync.WaitGroup
	previous *sync.WaitGroup // nil in the first incarnation
}

func (in *integration) openInbox() {
	cfg := &in.sys.cfg
	in.inbox = core.NewInbox(core.InboxConfig{
		ID: rand.Uint64() | 1, Hold: cfg.Hold, HoldBytes: cfg.HoldBytes, HoldKey: journal.HoldKey, Quiet: in.holdQuiet,
		Reserve: func(d *event.Delivery) (func(bool), bool) {
			room, ok := in.sys.shares.TryReserve(d)
			return room.Release, ok
		},
	})
	in.store = in.sys.syncs.Open(in.id, in.own.persist)
	ctx, cancel := context.WithCancel(in.own.workers.ctx)
	in.exclusive = exclusiveWorkers{ctx: ctx, cancel: cancel, running: new(sync.WaitGroup), previous: in.child.exclusive}
	in.child.exclusive = in.exclusive.running
}

func (in *integration) closeInbox() {
	in.exclusive.cancel()
	in.inbox.Discard()
	in.sys.inMemory.Add(-int64(in.bytes))
	in.bytes = 0
}

// workExclusively is like work, for an exclusive worker.
func (in *integration) workExclusively(do func(ctx context.Context) (then func())) bool {
	w := in.exclusive
	w.running.Add(1)
	started := in.work(func(context.Context) func() {
		defer w.running.Done()
		if w.previous != nil {
			w.previous.Wait()
		}
		return do(w.ctx)
	})
	if !started {
		w.running.Done()
	}
	return started
}

func (in *integration) conditions() core.Conditions {
	_, over := in.over()
	_, why := in.resting()
	return core.Conditions{
		Lease:   in.own.mayAct(),
		Load:    over || why == "" || in.asks(),
		Accept:  in.sys.cfg.Direct && (over || why == "" && in.breaker.State() == delivery.Closed),
		Spare:   in.sys.inMemory.Load() < maxMemory,
		Closing: in.own.closing.Load(),
	}
}

// step applies an input to the Inbox and carries out the effects.
func (in *integration) step(input core.InboxInput) {
	for _, effect := range in.inbox.Step(input, in.sys.cfg.Now()) {
		switch e := effect.(type) {
		case core.Reply:
			in.own.reply(e)
		case core.Sync:
			in.sync(e)
		case core.ScheduleSweep:
			wait := core.SweepEvery
			if in.sys.Busy() { // spilling every delivery would make the node slower still
				wait *= busySweeps
			}
			if in.sweep == nil {
				in.sweep = time.AfterFunc(wait, func() { in.call(func() { in.step(core.Sweep{}) }) })
			} else {
				in.sweep.Reset(wait)
			}
		case core.CancelSweep:
			in.sweep.Stop()
		}
	}
	if bytes := in.inbox.Bytes(); bytes != in.bytes {
		in.sys.inMemory.Add(int64(bytes - in.bytes))
		in.bytes = bytes
	}
}

// sync starts a worker that uses the log for the Inbox. The first one also reads the previous actor's state.
func (in *integration) sync(op core.Sync) {
	if in.store.StartRecording(in.exclusive.ctx, op, func() { in.call(func() { in.step(core.Synced{}) }) }) {
		return
	}
	first := !in.inbox.Ready()
	var waiting []func()
	if op.Look {
		waiting, in.whenLooked = in.whenLooked, nil
	}
	in.workExclusively(func(ctx context.Context) func() {
		var retries core.Retries
		var health *event.Health
		result, err := in.store.Sync(ctx, op)
		if first && err == nil {
			stored, _ := in.sys.common.Seen().Get(ctx, healthPrefix+in.id) // without it, the next call shows the vendor's health
			health = readHealth(stored.Data)
			retries, err = in.store.Retries(ctx)
		}
		if err != nil {
			return nil // the actor is stopping
		}
		return func() {
			if first {
				in.step(core.Restore{Retries: retries})
			}
			in.step(result)
			if first {
				in.restoreHealth(health)
				waiting, in.whenReady = append(waiting, in.whenReady...), nil
			}
			for _, do := range waiting {
				do()
			}
		}
	})
}

// afterLook runs do once the Inbox has read what is in the log now.
func (in *integration) afterLook(do func()) {
	in.whenLooked = append(in.whenLooked, do)
	in.step(core.Look{})
}

// onceReady runs do as soon as the previous actor's state has been restored.
func (in *integration) onceReady(do func()) {
	if in.inbox.Ready() {
		do()
		return
	}
	in.whenReady = append(in.whenReady, do)
}

// wake notifies an integration's actor, on any node, that a client has added deliveries to the log, so that no later
// event passes them. If the request fails, the actor is starting elsewhere and will look for them.
func (s *System) wake(ctx context.Context, id string) { _ = s.command(ctx, id, doQueueAhead) }
