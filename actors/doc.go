// Package actors is the supervision tree that moves events from the log to the vendors.
//
//	host                 claims the shards assigned to this node and releases the others
//	└── shard            reads the shard's events, and offers their deliveries to the integrations' actors
//	    ├── channel      routes its events in order: resolve, encode
//	    ├── integration  sends or stores its deliveries: lanes, attempts, circuit breaker, dead letters
//	    └── wedding      owns a wedding's record: its facts, and which of them each recipient holds
//
// The rules for order and durability are plain values in package internal/core, whose documentation has the state
// diagram of a delivery. A shard's actor runs an Outbox (outbox.go) and an integration's actor runs an Inbox
// (inbox.go). They share no state and exchange only messages, within a node or between nodes (mail.go). The actors own
// the mailboxes, the timers and the I/O.
//
// Channel, integration and wedding actors start on their first message and stop when idle. Receive never blocks: a worker
// goroutine waits for the log or the vendor, and reports back with a callback (incarnation.go).
//
// Everything that is not an actor is in a package below internal, and services.go wires those packages.
//
// The states of an integration:
//
//	      5 consecutive faults         probe due
//	healthy ───────────────────> open ─────────────> one probe ──ok──> healthy
//	 │   ^                         ^                     │
//	 │   │ resume                  └──────fault──────────┘
//	 v   │
//	paused by an admin, or after a response that only an admin can fix
//
// A System runs one goroutine for each background service that [System.Start] lists. Each shard adds two that read
// the log, one that releases held deliveries and one that watches the lease. The number of workers is bounded by the
// deliveries in memory. These goroutines and those of the actor system all exit before
// [System.Stop] returns.
package actors
