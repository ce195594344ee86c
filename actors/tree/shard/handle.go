package shard

import (
	"context"
	"fmt"
	"sync"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/lease"
)

// Handle is a shard that this node owns, as the host sees it. It connects the shard's actor to the log. Call Start
// after [Open], and finally RefuseCommands and HandOver.
type Handle struct {
	Number int
	Lease  *lease.Lease // the host claims and releases it

	cfg     *Config
	own     *tree.Leasehold
	leases  leaseSet
	entry   *tree.Entry
	queue   *shards.Shard
	credit  *credit
	readers sync.WaitGroup
	watcher sync.WaitGroup
	pid     *actor.PID
	address tree.Address
	stopped context.CancelFunc // ends tree.Address.Running
	onOver  func()
}

// Open opens the queues of a shard whose lease this node has claimed.
func Open(ctx context.Context, cfg *Config, number int, lease *lease.Lease) (*Handle, error) {
	queue, err := cfg.Journal.Shard(ctx, number, lease)
	if err != nil {
		return nil, err
	}
	h := &Handle{
		Number: number,
		Lease:  lease,
		cfg:    cfg,
		entry:  cfg.Directory.Entry(number),
		queue:  queue,
		credit: newCredit(cfg.Journal.Shards()),
	}
	h.leases.set(lease)
	h.own = cfg.Runtime.NewLeasehold(number, lease.Epoch, &h.leases)
	return h, nil
}

// Start spawns the shard's actor as a child of the host, and starts the jobs that feed it. onOver is called,
// from any goroutine, when Over becomes true.
func (h *Handle) Start(host actor.Context, onOver func()) {
	h.onOver = onOver
	props := h.cfg.Runtime.Props(tree.Shard, h.Number, "", func() actor.Actor { return newShard(h) })
	h.pid = host.SpawnPrefix(props, "shard")
	h.entry.Mail.Store(h.pid)
	h.entry.Queue.Store(h.queue)
	context.AfterFunc(h.own.UntilDrain(), h.cfg.Runtime.Clock.AddCheck(h.checkSettled))
	h.startJobs()
	h.address.PID = h.pid
	h.address.Running, h.stopped = context.WithCancel(context.Background()) //nolint:fatcontext // it is set once
	h.entry.Commands.Store(&h.address)
	host.Send(h.pid, integration.Reload{}) // an actor that has already started may have missed a change
}

// Over reports whether the shard is lost or must be taken over again.
func (h *Handle) Over() bool { return h.own.Over() }

// Break makes the host release the shard, and take it over again if it is still assigned to this node.
func (h *Handle) Break() {
	h.own.Break()
	h.onOver()
}

// watch notifies the actors when the lease is valid again, and the host when the lease is lost.
func (h *Handle) watch(ctx context.Context) {
	for {
		changed := h.Lease.Changed()
		if h.leases.Lost() {
			h.onOver()
			return
		}
		h.resume()
		if waits.Await(ctx, changed) != nil {
			return
		}
	}
}

// resume notifies the actors if they are waiting for a lease that is valid again.
func (h *Handle) resume() {
	defer h.cfg.Runtime.Clock.Begin("resuming a shard")()
	if h.own.Resumed() {
		h.cfg.Runtime.Send(h.pid, tree.Resume{})
	}
}

// checkSettled is a clock.Check for the work that waits for the lease or for another node.
func (h *Handle) checkSettled(context.Context) error {
	if h.own.Resumed() { // watch has not noticed yet
		h.cfg.Runtime.Send(h.pid, tree.Resume{})
	}
	if h.own.Stalled() {
		return fmt.Errorf("shard %d has no valid lease", h.Number)
	}
	if waiting := h.cfg.Window.State().Waiting; waiting > 0 {
		return fmt.Errorf("%d channels are waiting for admission", waiting)
	}
	if offered := h.entry.Offered.Load(); offered > 0 {
		return fmt.Errorf("shard %d has %d unacknowledged deliveries", h.Number, offered)
	}
	return nil
}
