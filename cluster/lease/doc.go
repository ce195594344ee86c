// Package lease decides which node works on what. A node claims a lease by name and acts only while the lease is
// valid. Lead uses a lease to elect a leader.
//
// The protocol relies neither on wall clocks nor on the clocks of other nodes:
//
//   - A node renews all its leases by rewriting one key, its session. The leases are valid for the TTL, measured
//     from just before the last successful renewal was sent. After that the node stops acting. If a later
//     renewal succeeds, no other node has claimed the leases in the meantime, and the node resumes.
//   - Another node may claim the leases once it has seen no change to the session for 1.1 times the TTL, on its
//     own clock. It first ends the session with a compare-and-swap, which fails if it missed a renewal. An ended
//     session never becomes valid again.
//   - A lease can be claimed immediately if it was released, if its session has ended, or if the same node owned
//     it before a restart. Node names are unique.
//
// Every node watches the store continuously, so the wait counts from the last renewal and not from the first
// call of Claim. A lagging replica may return stale values, but the compare-and-swap then fails. A single node
// has exclusive use of its store through the directory lock. Its leases stay valid without renewals, and it
// treats all other claims as expired.
//
// New starts two goroutines: one watches the leases of all nodes, and one renews this node's session. Close
// stops both and waits for them.
package lease
