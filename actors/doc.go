// Package actors is the entry point to the supervision tree that moves events from the log to the vendors.
//
//	host                 claims the shards assigned to this node and releases the others
//	└── shard            reads the shard's events, and offers their deliveries to the integrations' actors
//	    ├── channel      routes its events in order
//	    ├── integration  sends or stores its deliveries: lanes, attempts, circuit breaker, dead letters
//	    └── wedding      owns a stored wedding: its facts, and which of them were delivered to each recipient
//
// Each actor has a package below tree, and tree/supervision.go declares what happens when one fails. Package wedding has
// the rules of a wedding, and package keeper stores it. This package wires the actors (tree.go) and the services in the
// other folders (services.go), and offers their main methods on [System].
//
// The rules for order and durability are plain values in package delivery/core, whose documentation has the state
// diagram of a delivery. A shard's actor runs an Outbox and an integration's actor runs an Inbox. They share no state
// and exchange only messages, within a node or between nodes. The actors own the mailboxes, the timers and the I/O.
//
// A System runs the background jobs in jobs.go, and four for each shard, under the supervisor in Config.Jobs. The
// number of workers is bounded by the deliveries in memory. These goroutines and those of the actor system all exit
// before [System.Stop] returns.
package actors
