// Package actors is the supervision tree that moves events from the log to the vendors.
//
//	system
//	└── shard host           claims the shards assigned to this node and releases the others
//	    └── shard            reads the shard's events and deliveries and sends each to its actor
//	        ├── channel      routes its events in order: resolve, encode, enqueue
//	        └── integration  sends deliveries: lanes, attempts, circuit breaker, parking, dead letters
//
// Channel and integration actors start on their first message and stop when idle. Receive never blocks: a worker
// goroutine waits for the log or the vendor and reports back with a message. An event or delivery is removed from
// the log only after its work is done and recorded. An actor's in-memory deliveries survive its restart (tasks.go).
//
// A delivery reaches its integration in one of two ways, both of which preserve the order of its lane:
//
//   - If the integration has no backlog, the channel's actor hands the delivery over directly, in memory or in a
//     message to the integration's node. The event stays unacknowledged until the delivery has finished (direct.go,
//     direct_remote.go, direct_fallback.go).
//   - Otherwise the delivery is written to the work queue, and the shard reads it from there.
//
// Each owner has a share of the work queue and of the dead letters (internal/quota). If the first is full, the owner's new
// deliveries are dead-lettered. If the second is full, the owner's oldest dead letters are evicted.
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
// A System runs one goroutine that writes records, one that moves slow direct deliveries to the work queue, and one
// that sends deliveries to other nodes. Each shard adds two that read the log, one that releases held deliveries and
// one that watches the lease. The number of workers is bounded by the deliveries in memory. These goroutines and
// those of the actor system all exit before [System.Stop] returns.
package actors
