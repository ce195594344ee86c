// Package cluster tracks which nodes are members of the cluster and computes which node should own each shard.
// The result is advisory: a node owns a shard only once it has the shard's lease in the log.
//
// A node is in one of three states:
//
//	joining ──> up ──> draining
//
// Only workers and core nodes that are up can own shards, and every node computes the same owner from the same
// View. Workers get equal shares of all shards. Without workers, the core nodes own the shards by rendezvous
// hashing: when a core node leaves or drains, only its shards move, and when one joins, shards move only to it.
//
// Solo is the membership of a single node. Gossip is the membership of a cluster, built on hashicorp/memberlist.
// It finds other nodes through a list of seed addresses. It keeps trying seeds that are not members, so that a
// partitioned cluster merges again. A node's name is confirmed once other nodes know the node by that name. If
// two nodes have the same name, one of them yields (see meta.yieldsTo).
//
//	started ──> joining seeds ──> known to others ──> left
//	               │  ^                │
//	               v  │                v
//	           name conflict: waits for the other node ──> refused
//
// The nodes of a cluster share one or two keys, stored in a Keyring. The keys encrypt gossip, and the TLS
// certificates for connections between nodes are derived from them.
//
// Gossip runs two goroutines in addition to memberlist's: one publishes membership changes, and one joins seeds.
// Leave and Close stop both.
package cluster
