// Package peers carries requests and one-way messages between the nodes of a cluster. They travel over the connection
// that every node has to the log, so the package opens no port of its own. It does not track membership or interpret
// bodies.
//
// Whatever one node has for another travels together, as one compressed batch (writer.go). A sender says how long its
// message may wait for others.
//
// Each request has a kind, which selects the handler on the receiving node. The handler runs with the caller's
// deadline. Callers may retry, so handlers must be idempotent. Nodes of different releases can talk to each
// other: unknown fields are ignored, and an unknown kind fails with [ErrUnsupported].
//
// The package runs one goroutine for each incoming request, at most Config.MaxHandled at a time. Close cancels
// these and waits for them. Timers send the batches.
package peers
