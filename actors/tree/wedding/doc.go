// Package wedding is the actor that owns one stored wedding. A [Client] reaches it from any node.
//
// The actor decides when commands run, and its [Keeper] carries them out in one worker at a time. The commands that
// arrive during one write are handled together, with the next write. Some commands also wait for others; see queue.go.
// The rules for a wedding's facts are in package actors/wedding.
//
// If the actor panics, it loses its unsaved changes, and the requests in its queue time out. It reads the wedding again
// and assumes, as after a takeover, that every pending delivery may have been in flight.
//
// A panic in the wedding's rules also loses the unsaved changes, and counts as a restart. It has no backoff and keeps the
// queue, because deliveries wait for the wedding. The commands of that write fail immediately, so their events are
// delivered as they are, and are applied later from the backlog.
//
// # Messages
//
// The shard sends:
//
//	Request                   a command from any node; keeper/command.go lists the commands
//	tree.AskIdle, tree.Drain  the reply is tree.Idle, once the queue is empty and the wedding is saved
//
// These results return as closures in a tree.Callback. Each is listed under the method that requests it:
//
//	process  the Keeper has run a batch of commands
//	flush    the Keeper has stored its unsaved changes, or has failed to
//	proceed  a waiting command is due
package wedding
