// Package actors is the entry point to the supervision tree that moves events from the log to the vendors.
//
//	host                 claims the shards assigned to this node and releases the others
//	└── shard            reads the shard's events, and offers their deliveries to the integrations' actors
//	    ├── channel      routes its events in order
//	    ├── integration  sends or stores its deliveries: lanes, attempts, circuit breaker, dead letters
//	    └── wedding      owns a wedding's record: its facts, and which of them each recipient holds
//
// Each actor has a package below internal/tree, and internal/tree/supervision.go declares what happens when one fails.
// The other packages below internal are services. This package wires the actors (tree.go) and the services
// (services.go), and exports their methods on [System].
//
// The rules for order and durability are plain values in package internal/core, whose documentation has the state
// diagram of a delivery. A shard's actor runs an Outbox and an integration's actor runs an Inbox. They share no state
// and exchange only messages, within a node or between nodes. The actors own the mailboxes, the timers and the I/O.
//
// A System runs the background jobs in jobs.go, and four for each shard, under the supervisor in Config.Jobs. The
// number of workers is bounded by the deliveries in memory. These goroutines and those of the actor system all exit
// before [System.Stop] returns.
package actors
