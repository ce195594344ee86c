// Package channel is the actor that routes the events of one channel, one at a time. It owns the channel's unrouted
// events. It runs apart from its shard, so a slow mapping delays no unrelated channel.
//
// Each event passes through these steps. Those in brackets run in a worker, and are skipped if the event does not need
// them. Package router implements them.
//
//	admit ──> [await index] ──> route ──> [merge into the wedding] ──> [pace] ──> offer ──> [commit]
//
// If several of the node's channels carry an event, the first that reaches it takes all copies through the steps up to the
// merge (change.go). Each channel still offers its own deliveries, in its own order.
//
// If the actor panics, it keeps its unrouted events and routes the oldest again, without the deliveries that it has
// already offered. It is never suspended, and never skips an event.
//
// # Messages
//
// The shard sends:
//
//	Route         the channel's next event
//	tree.Resume   the lease is valid again, or the handover has begun
//	tree.AskIdle  the reply is tree.Idle, if no event is unrouted
//	tree.Drain    the reply is tree.Idle, once the current step has finished
//
// The node's window also sends tree.Resume, when it admits the oldest event.
//
// These results return as closures in a tree.Callback. Each is listed under the method that requests it:
//
//	awaitIndex     the weddings' agencies and participants are known
//	route          the event has been merged into its wedding
//	lead           all copies of the event have been merged
//	routeCopy      another channel has finished with the copies
//	schedule       the deliveries have been paced
//	offer          the rest of the routing result has been committed
package channel
