// Package peers carries requests between the nodes of a cluster. Requests travel over the connection that every
// node has to the log, so the package opens no port of its own. It does not track membership or interpret
// request bodies.
//
// Each request has a kind, which selects the handler on the receiving node. The handler runs with the caller's
// deadline. Callers may retry, so handlers must be idempotent. Nodes of different releases can talk to each
// other: unknown fields are ignored, and an unknown kind fails with [ErrUnsupported].
//
// The package runs one goroutine for each incoming request, at most Config.MaxHandled at a time. Close cancels
// these and waits for them. Each call of Ask also runs a goroutine, which pings the other node until Ask returns.
package peers
