// Package egress finds out whether a call has failed because of its vendor, or because this node cannot reach it.
//
// When a call fails or hangs without a response, the [HostChecker] checks its host. It connects from this node and, if that fails,
// asks the nodes that would take over its shards to do the same. These connections carry no data.
//
//	this node      another node      the host is
//	connects                         reachable
//	always fails   fails             down
//	always fails   always connects   blocked
//
// A failed attempt frees its call slot and then waits for that finding, so a blocked host never causes a stored retry wait or an
// account's outage.
//
// Blocked hosts are checked again without any call. Each such finding is a strike, and a response clears the host's strikes. The node
// has a fault while the hosts with strikes serve a shared account or several owners, and have at least two strikes together.
//
// [HostChecker.Run] starts a goroutine for each check, and waits for them.
package egress
