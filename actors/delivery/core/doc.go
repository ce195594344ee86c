// Package core contains the rules that move a delivery from its event to its vendor, in order and at least once.
//
// The rules are two plain values. A shard's [Offers] belongs to the actor of the shard that routed the event, and an [Inbox]
// belongs to the actor of the integration. Each has a method Step, which takes an input and the time and returns
// effects. The package has no locks, goroutines, timers or I/O. The actors carry out the effects, and so does the
// simulation.
//
// # The life of a delivery
//
//	          Offer               has room                Next
//	Offered ────────> Received ──────────────> Waiting ─────────> Sending ──────> Ending
//	                     │                      ^  │ ^   Postpone   │  │  rejected  │
//	 backlog, no room,   │                      │  │ └──────────────┘  │            │ the dead letter
//	 or a scheduled lane v       read in order  │  │                   │ delivered  │ is stored
//	                   Stored ──────────────────┘  │ duplicate         v            │
//	                                               └──────────────> Finished <──────┘
//	                                                                   │ recorded
//	                                                                   v
//	                                                                Released
//
// A pending delivery always has a durable source: its event, which stays open in the log until the Inbox
// acknowledges the offer, or an entry in the integration's queue. The Inbox acknowledges an offer when the delivery
// is Stored or Released. If a delivery is slow, the Inbox stores a copy and acknowledges the offer, and the delivery
// keeps its state. This is called spilling. A Finished delivery is not recorded until its wedding has saved the result.
//
// # Why order is kept
//
//  1. Offers numbers what it sends, and the Inbox accepts only the next number. After any loss, Offers starts a
//     new link and offers again everything that is unacknowledged.
//  2. The Inbox is the only writer of routed deliveries to its queue, and it has one [Sync] in progress at a time.
//  3. An offer enters its lane only if the queue has been read to its end. Otherwise it is stored behind the queue's
//     entries, and behind the earlier offers of its lane. An entry is read out of turn only after all earlier entries
//     of its channel; see lookahead.go.
//  4. The Inbox releases the sources of a lane in order, and Offers applies its replies in order. What remains
//     after a crash is therefore a suffix of the lane, and repeating a suffix ends on the newest event. Removals from
//     the queue reach the disk before a later offer is acknowledged, so the same is true after a power cut.
//  5. A delivery is a duplicate if its lane has finished an event with the same or a higher sequence number.
//     Forgetting that number causes repeats, but only of a suffix.
//  6. A lane goes back to an older event only after the newer queue entries that it has finished are gone for good.
//  7. An Inbox may finish its calls after its shard has moved, once it has stored all its offers. Its successor is on
//     standby meanwhile: it appends to the queue, and reads and sends nothing.
//
// A refused message to a person may leave its lane; see [StepAside]. Other refused tasks end when a later one is delivered;
// see trial.go. A probe for another wedding may pass a head that keeps failing; see [Yield].
//
// The rules rely on leases in one respect: a call or a write that a node starts under a valid lease must
// take effect before the next leaseholder starts, or never.
package core
