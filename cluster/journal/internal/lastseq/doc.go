// Package lastseq restores the last sequence of a stream's replica after a power cut.
//
// nats-server 2.15 syncs a replicated stream only before it takes a Raft snapshot. At startup it expects the
// stream to reach the snapshot's last sequence, and replays the Raft log from there. However, it deletes a block
// file as soon as the block's last message is removed, without first syncing the newer block. A power cut can keep
// the deletion and lose the newer block. The replica then seems to be behind its own snapshot and waits for a
// leader to catch up from. If that happens to every replica, the stream never elects a leader.
//
// Such a replica lacks only messages that its Raft log removes anyway, so [Repair] appends a tombstone with the
// snapshot's last sequence. That would hide a loss in a replica that received its snapshot from a leader and was
// still catching up. The files do not tell the two cases apart. [Watch] therefore writes a receipt when a replica
// has reached its snapshot, and Repair acts only on a receipt.
//
// The package starts no goroutines.
package lastseq
