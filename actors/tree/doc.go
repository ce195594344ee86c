// Package tree has what all actors share. Each actor has a package below this one:
//
//	host                 claims the shards assigned to this node and releases the others
//	└── shard            reads the shard's events, and offers their deliveries to the integrations' actors
//	    ├── channel      routes its events in order
//	    ├── integration  sends or stores its deliveries: lanes, attempts, circuit breaker, dead letters
//	    └── wedding      owns a stored wedding: its facts, and which of them each recipient holds
//
// supervision.go declares what happens when each of them fails. In an actor's package, messages.go lists the messages
// that the actor receives.
//
// Receive never blocks. A worker goroutine waits for the log or the vendor, and reports back with a [Callback]. An
// actor starts its workers and timers through its [Incarnation], so their results never reach a restarted actor.
//
// Channel, integration and wedding actors start on their first message and stop when idle. They act only while their
// shard's [Leasehold] allows it. Messages for them go to the shard's actor, which the [Directory] finds.
package tree
