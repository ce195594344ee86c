// Package actors is the supervision tree that moves events from the log to the vendors.
//
//	system
//	└── shard host        claims the shards that placement gives this node, and gives up those that it loses
//	    └── shard         reads the shard's events and deliveries, and sends each to its actor
//	        ├── channel       routes its events in order: resolve, encode, enqueue
//	        └── integration   delivers: lanes, attempts, breaker, park, dead letters
//
// Channel and integration actors are created for their first message and stopped when idle. Receive never blocks: a
// worker goroutine waits for the log or a vendor and reports back by message. An event or a delivery leaves the log when
// its work is done and recorded, never before. What an actor has in memory survives the actor's restart (kept.go).
//
// A delivery gets to its integration in one of two ways. While nothing waits for the integration, the channel's actor hands
// it over in memory, or in a message to the integration's node, and its event stays open in the log until it has ended (direct.go,
// away.go, queuing.go). Otherwise it is written into the work queue, from where the shard reads it. Both keep the order of a lane.
//
// An integration's life:
//
//	         5 faults in a row           probe due
//	healthy ───────────────────> open ─────────────> one probe ──ok──> healthy
//	   │  ^                        ^                     │
//	   │  │ resume                 └──────fault──────────┘
//	   v  │
//	  paused   by an admin, or by an answer that only an admin can mend
//
// Goroutines: one writes records, one puts into the work queue what takes long, one sends what other nodes are to make. For each
// shard, two read the log, one releases held deliveries, one watches the lease; workers, bounded by what the shard has in memory; and
// those of the actor system. All end before [System.Stop] returns.
package actors
