// Package wsclient is a Go client for the JSON form of the Centrifuge client protocol, as served by edge/ws. It
// can subscribe, publish and read history. After a broken connection it reconnects, resubscribes and recovers
// missed events. The demo, `wedsync tail`, the load generator and the tests use it.
//
// A Client runs one goroutine that keeps it connected. Each connection has a reading goroutine, which calls the
// subscription handlers in arrival order. Close stops both and waits for them.
//
//	          ┌── broken, or a non-terminal close code; after a backoff ──┐
//	          v                                                           │
//	Dial ─> connecting ──> connected (subscribes again, recovers) ────────┘
//	          │                │
//	          └── refused ─────┴── Close, or a terminal close code ──> closed
package wsclient
