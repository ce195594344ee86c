// Package host is the actor at the root of a node's tree. It owns the leases of the node's shards.
//
// Placement decides which shards the node should own, and the leases in the log decide which it does own. Only owned
// shards have an actor. One worker claims each missing shard, and one hands each surplus shard over:
//
//	not owned ──assigned──> claiming ──claimed──> owned
//	    ^                                           │ assigned elsewhere, lost or broken
//	    └─────────released───────── stopping <──────┘
//
// If the host panics, its shards' actors are stopped. It remembers its leases, releases them, and takes each shard over
// again. All unfinished work is in the log, so calls may be repeated but none is lost.
//
// # Messages
//
//	Reconcile  placement has changed, or a shard is lost or broken
//	HandOver   the node is stopping; the reply is HandedOver
//	claimed    a worker has taken a shard over, or has failed to
//	released   a worker has released a shard's lease
//	stopped    that shard's last calls have finished
//
// The host receives no closures.
package host
