package integration

import (
	"context"
	"math/rand/v2"
	"sync"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// maxMemory limits the size of the deliveries that a node's integrations keep in memory beyond Config.Capacity.
const maxMemory = 64 << 20

// exclusiveWorkers are the workers of an integration that call the vendor or write to its queue. They must not overlap
// with those of the actor's next incarnation.
type exclusiveWorkers struct {
	ctx      context.Context
	cancel   context.CancelFunc
	running  *sync.WaitGroup
	previous *sync.WaitGroup // nil in the first incarnation
}

func (in *integration) openInbox(previous *sync.WaitGroup) {
	in.inbox = core.NewInbox(core.InboxConfig{
		ID: rand.Uint64() | 1, Capacity: in.cfg.Capacity, CapacityBytes: in.cfg.CapacityBytes, ScheduleKey: scheduled.LaneKey, Quiet: in.excuses.HoldQuiet,
		Reserve: func(d *event.Delivery) (func(bool), bool) {
			room, ok := in.cfg.Shares.TryReserve(d)
			return room.Release, ok
		},
	})
	in.store = in.cfg.Queues.Open(in.id, in.Own.Persist)
	ctx, cancel := context.WithCancel(in.Own.Workers.Context())
	in.exclusive = exclusiveWorkers{ctx: ctx, cancel: cancel, running: new(sync.WaitGroup), previous: previous}
}

func (in *integration) closeInbox() {
	in.exclusive.cancel()
	in.inbox.Discard()
	in.node.inMemory.Add(-int64(in.bytes))
	in.bytes = 0
}

// workExclusively is like Work, for an exclusive worker.
func (in *integration) workExclusively(do func(ctx context.Context) (then func())) bool {
	w := in.exclusive
	w.running.Add(1)
	started := in.Work(func(context.Context) func() {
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

func (in *integration) conditions(holds hold.List) core.Conditions {
	_, ended := holds.Ended()
	return core.Conditions{
		Lease:   in.Own.MayAct(),
		Load:    ended || !holds.Has(hold.Halts),
		Accept:  in.cfg.Direct && (ended || !holds.Has(hold.Stops)),
		Spare:   in.node.inMemory.Load() < maxMemory,
		Closing: in.Own.Closing(),
	}
}

// step applies an input to the Inbox and carries out the effects.
func (in *integration) step(input core.InboxInput) {
	for _, effect := range in.inbox.Step(input, in.cfg.Now()) {
		switch e := effect.(type) {
		case core.Reply:
			in.reply(e)
		case core.Sync:
			in.sync(e)
		case core.Decline:
			in.decline(e.Delivery)
		case core.ScheduleSweep:
			if in.sweep != nil {
				in.sweep.Stop()
			}
			in.sweep = in.Linger(core.SweepEvery, in.sweepNow)
		case core.CancelSweep:
			in.sweep.Stop()
		}
	}
	if bytes := in.inbox.Bytes(); bytes != in.bytes {
		in.node.inMemory.Add(int64(bytes - in.bytes))
		in.bytes = bytes
	}
}

// sweepNow reports the cause of the lanes' wait to the Inbox.
func (in *integration) sweepNow() {
	holds, idle := in.holds(), in.calling() == 0
	onlyAsking := idle && !in.queued && holds.Applies(event.HoldWedding)
	awaitsSlot := idle && in.queued
	in.step(core.Sweep{Behind: holds.Applies(event.HoldBusy) || onlyAsking, AwaitsSlot: awaitsSlot, SlotsFull: awaitsSlot && in.slotsFull()})
}

// slotsFull reports whether the node's call slots limit the integration. A host that holds most of them counts only if it
// responds quickly, because one slow host must not slow routing down.
func (in *integration) slotsFull() bool {
	return in.cfg.Gate.NodeLimited(in.id) || in.bottleneck.quick && in.cfg.Gate.HostCrowded(in.id)
}

// sync starts a worker that uses the log for the Inbox.
func (in *integration) sync(op core.Sync) {
	if in.store.StartRecording(in.exclusive.ctx, op, func() { in.Call(func() { in.step(core.Synced{}) }) }) {
		return
	}
	if !in.inbox.Ready() {
		in.workInTurn(syncSize, func(ctx context.Context) func() { return in.start(ctx, op) })
		return
	}
	var waiting []func()
	if op.Look {
		waiting, in.whenLooked = in.whenLooked, nil
	}
	in.workInTurn(syncSize+len(op.Store)/storesPerRequest, func(ctx context.Context) func() {
		result, err := in.store.Sync(ctx, op)
		if err != nil {
			return nil // the actor is stopping
		}
		return func() {
			in.step(result)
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
