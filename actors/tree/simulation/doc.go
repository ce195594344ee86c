// Package simulation runs the product's rules of delivery under faults, deterministically.
//
// The real code is core.Offers, core.Inbox and the packages hold, progress and wedding. This package models what surrounds them:
// three nodes, leases, the actors, the network, the log and the vendors. A run uses one goroutine, one seeded random number
// generator and a virtual clock, so a seed and a commit replay it exactly. Package checker judges each run.
//
//	scenario.go     the parameters, routes and events that a seed selects
//	faults.go       kills, lease changes, power cuts and other disruptions
//	leaseholder.go  a shard's actor: lease, routing, Offers and routing offset
//	handover.go     a graceful handover, and the actors that stay behind for their calls
//	network.go      offers, replies and notices
//	integration.go  an integration's actor: Inbox and calls to the vendor
//	wedding.go      a wedding's actor: reports, saves, lost memory and corrections
//	sync.go         the steps of a core.Sync, and the release of scheduled deliveries
//	log.go          the streams and their unsynced tails
//	holds.go        the checks of each dispatch against package hold
//	judge.go        the checks at the end of a run
//	describe.go     the text of traces and failures
//
// docs/develop/testing.md explains how to run it.
//
// # Scope
//
// The simulation cannot find a bug in the actors or in package journal. It also leaves out digests, backfills, erasure,
// circuit breakers, rate limits, stale reads from the log and nodes of earlier releases.
//
// A run has 60 to 150 events, and up to four shards, six channels and three integrations. Each seed draws its own delays
// and memory limits, and enables only some of the faults. In every fifth seed, events state facts of weddings.
//
//	nodes     kills, panics of an integration's actor, graceful handovers
//	leases    a lease lapses and returns, or moves while the previous leaseholder keeps running
//	messages  offers and replies are delayed, reordered or lost; notices are delayed
//	log       stalls, lost responses, a full queue or share, a write that lands after its sender has stopped
//	power     events, routing offsets, removals and retry state each lose an unsynced tail
//	vendors   slow calls, failures, Retry-After, rejections with and without trials, lost responses
//	weddings  unsaved reports that are lost, repeated reports, attempts on several channels in either order
//	admins    pauses and replays
//
// # Assumptions
//
// The model grants the following, so the product must provide it.
//
//   - A call or a write that starts under a valid lease takes effect before the next leaseholder starts, or never.
//   - A write to the queue or the dead letters is synced, and syncs the events first.
//   - After a power cut, the clamped routing offsets are synced before the first new event is appended.
//   - A stored wedding and its events survive a power cut. The product provides this only with log.syncAlways.
//   - Every report reaches its wedding. The product gives up after 15 seconds, and delivers the event as it is.
//   - The log deduplicates a repeated write, and the repeated release of a scheduled delivery.
//
// # Checks
//
//   - Every event reaches all its destinations, unless it is dead-lettered, superseded or in a lost tail.
//   - Each lane's first arrivals are in order, except for replays and critical deliveries that pass scheduled ones.
//   - Repeats are an in-order suffix, and each lane ends on its newest event that was not dead-lettered.
//   - Handovers alone cause no duplicates.
//   - Each recipient ends on the newest value of each fact that it was due, unless that was dead-lettered.
//   - A wedding knows of every attempt that does not ask it.
//   - No wedding still expects a delivery that was released.
//   - A delivery is skipped only after equal or newer values of all its facts have arrived.
//   - Every delivery is recorded, although a power cut may lose the record.
//   - Nothing is sent during its hold, or before a retry time that was saved and survived.
//   - Every waiting delivery has a hold, none is sent despite one, and its actor wakes up when the last one ends.
//   - With healthy, fast vendors, lanes that are never scheduled do not use the queue.
//   - After the last fault, the queues and routing offsets drain and every actor becomes idle.
//
// "make simulate-bugs" puts each bug of mutation_test.go into the real code. It fails unless one of the first 20,000 seeds
// finds the bug.
//
// # Weddings
//
// As on a real node, a lane continues before its wedding has a result, and the wedding saves it later still, so a crash can
// come in between. Some events are merged before the earlier ones of their channel, as if another channel had reached the
// change first.
//
// # Reading a trace
//
// Each line has the virtual time, the place and what happened. Search for the deliveries that the findings name, and for
// "fault:".
//
//	00:00:02.483444 n0/i1#1082   state: Received -> Stored e7/c0/i1(seq 7)!
//	00:00:02.506736 n1/s0.5      fault: handover
//
// The notation is:
//
//   - n1/s0.5: node 1 as the owner of shard 0, with the lease epoch 5
//   - n0/i1#1082: the actor of integration 1 on node 0, with the Inbox 1082
//   - "e7/c0/i1a(seq 7)!": the delivery of event 7 on channel 0 to recipient a of integration 1; ! marks a critical
//     delivery
//
// The checker's "sequence 7" means event e7. It differs from the log's seq after a power cut has made the log use sequences
// again.
package simulation
