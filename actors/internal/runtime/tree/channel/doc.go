// Package channel is the actor that routes the events of one channel, one at a time. It owns the channel's unrouted
// events. It runs apart from its shard, so a slow mapping delays no unrelated channel.
//
// Each event passes through these steps. Those in brackets run in a worker, and are skipped if the event does not need
// them. Package router implements them.
//
//	admit ──> [await agency] ──> route ──> [merge into the wedding] ──> [pace] ──> offer ──> [commit]
//
// If several of the node's channels carry an event, the first that reaches it takes all copies through the steps up to the
// merge (change.go). Each channel still offers its own deliveries, in its own order.
//
// If the actor panics, it keeps its unrouted events and routes the oldest again, without the deliveries that it has
// already offered. It is never suspended, and never skips an event.
package channel
