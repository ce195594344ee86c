package tree

import (
	"context"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// Placement assigns shards to nodes.
type Placement interface {
	// Owner returns the name of the node that should own the shard, or "" if no node can.
	Owner(shard int) string
}

// Sharding assigns channels, integrations and weddings to shards. *journal.Journal implements it.
type Sharding interface {
	Shards() int
	ShardOf(id string) int
}

// Directory finds the node and the actor of each shard. Its methods may be called concurrently.
type Directory struct {
	Sharding
	node      string
	placement Placement
	entries   []Entry
}

// Entry is the state of one shard on this node. Only that shard writes it. It is zero unless this node owns the shard.
type Entry struct {
	Commands atomic.Pointer[Address]      // the shard's actor, until the handover begins
	Mail     atomic.Pointer[actor.PID]    // the shard's actor, until the handover ends
	Queue    atomic.Pointer[shards.Shard] // the shard's work, until the handover ends
	Offered  atomic.Int64                 // the number of deliveries in its Offers
}

// Address is where a shard takes commands.
type Address struct {
	PID *actor.PID
	// Running is done when the shard's actors have stopped. Commands that were still queued get no reply.
	Running context.Context
	// Unrouted is the oldest event that the shard has read and not routed, or nil.
	Unrouted atomic.Pointer[event.Event]
}

// NewDirectory returns the Directory of a node that owns no shards yet.
func NewDirectory(node string, sharding Sharding, placement Placement) *Directory {
	return &Directory{Sharding: sharding, node: node, placement: placement, entries: make([]Entry, sharding.Shards())}
}

// Entry returns a shard's entry.
func (d *Directory) Entry(shard int) *Entry { return &d.entries[shard] }

// Assigned reports whether this node should own a shard.
func (d *Directory) Assigned(shard int) bool { return d.placement.Owner(shard) == d.node }

// HasLease reports whether this node has a shard's lease, and is not handing the shard over.
func (d *Directory) HasLease(shard int) bool { return d.entries[shard].Commands.Load() != nil }

// Local returns the address of the shard that an ID belongs to, or nil unless this node owns that shard.
func (d *Directory) Local(id string) *Address { return d.entries[d.ShardOf(id)].Commands.Load() }

// AssignedNode returns the node that should own the shard that an ID belongs to, or "" if no node can.
func (d *Directory) AssignedNode(id string) string { return d.placement.Owner(d.ShardOf(id)) }

// Remote returns the assigned node, and reports whether that is another node.
func (d *Directory) Remote(id string) (node string, ok bool) {
	node = d.AssignedNode(id)
	return node, d.isOther(node)
}

func (d *Directory) isOther(node string) bool { return node != "" && node != d.node }

// OtherNodes returns the other nodes that currently have shards assigned.
func (d *Directory) OtherNodes() []string {
	var nodes []string
	for shard := range d.entries {
		if owner := d.placement.Owner(shard); d.isOther(owner) {
			nodes = collect.AppendNew(nodes, owner)
		}
	}
	return nodes
}

// Count returns the number of shards that this node owns and the number assigned to it.
func (d *Directory) Count() (owned, assigned int) {
	for shard := range d.entries {
		if d.HasLease(shard) {
			owned++
		}
		if d.Assigned(shard) {
			assigned++
		}
	}
	return owned, assigned
}

// Offered returns the number of deliveries that keep their events open on this node.
func (d *Directory) Offered() (n int64) {
	for i := range d.entries {
		n += d.entries[i].Offered.Load()
	}
	return n
}

// Routes reports whether this node has yet to route an event.
func (d *Directory) Routes(ev *event.Event) bool {
	queue := d.entries[d.ShardOf(ev.Channel)].Queue.Load()
	return queue != nil && !queue.Routed(ev.Seq)
}

// Unrouted returns Address.Unrouted for each of this node's shards.
func (d *Directory) Unrouted() (oldest []*event.Event) {
	for i := range d.entries {
		if address := d.entries[i].Commands.Load(); address != nil {
			oldest = append(oldest, address.Unrouted.Load())
		}
	}
	return oldest
}

// Scheduled counts the scheduled deliveries in this node's shards, without asking the log. If ids is not nil, it counts only
// the deliveries to these integrations.
func (d *Directory) Scheduled(ids []string) map[string]scheduled.Count {
	counts := map[string]scheduled.Count{}
	for i := range d.entries {
		if queue := d.entries[i].Queue.Load(); queue != nil {
			queue.ScheduledCounts(counts, ids)
		}
	}
	return counts
}
