// Package journal implements the log, wedsync's only durable store. The log contains events, the work queue, held
// and parked deliveries, dead letters, records for analytics, configuration and leases. It runs NATS JetStream in
// the process, or uses an external NATS server.
//
// # Assets
//
// The assets of the log are its streams and key-value buckets:
//
//	EV    ev.<shard>.<channel>           events, kept for 72 h; republished to live.<channel> in a shared log
//	DL    dl.<shard>.<integration>       the work queue; a delivery is deleted when it finishes
//	      park.<shard>.<integration>     parked deliveries, read and deleted by sequence
//	      wait.<shard>.<channel>...      held deliveries, moved to dl when they are due
//	DEAD  dead.<integration>             dead letters, kept for 30 days
//	REC   rec                            records, some in batches (recordbatch.go); purged once analytics has them
//	KV    config, secrets, seen, answers, clients, syncs, shards (leases), routed (each shard's routing progress)
//
// A shard's owner reads EV and DL (shardreader.go), and every node watches the buckets that it caches (watch.go).
// Both read from the stream's leader (consumer.go), because other replicas may lag. A single node does not read new
// events back. It passes them to shard owners (eventcache.go) and listeners (live_local.go) as the log acknowledges
// them.
//
// After a takeover, the new owner repeats the events that are not marked as routed and the deliveries that are
// still in DL. It skips deliveries whose result it finds in REC (recentresults.go).
//
// A full stream refuses new entries with ErrFull. REC, seen and answers evict their oldest entries instead
// (eviction.go).
//
// # Durability
//
// Append, Enqueue, Park, AddDeadLetter and Record return once the log has the data. A single node syncs the disk
// every 100 ms, or before each acknowledgement with Config.SyncAlways. Killing the process loses nothing in either
// case. Events with the same id and channel are deduplicated for ten minutes, by JetStream or, on a single node, by
// the journal (dedupindex.go).
//
// # Unavailability
//
// During a leader election or a reconnect, Append and calls on a Patient bucket wait and retry (stream.Retrier).
// The wait is limited in time, in number of writes and in bytes. Waiting events are stored in arrival order. Other
// writes fail with ErrUnavailable.
//
// # Backups
//
// Backup copies everything except the leases into files. RestoreLog creates a log from them, for a single node or
// a cluster. A partly restored log cannot be opened.
//
// # Messages between nodes
//
// A Topic broadcasts to all nodes, at most once. Post sends a one-way message to one node, and Request waits for a
// response. All three use the log connection and store nothing.
//
// # Goroutines
//
// Open starts the embedded server and four connections, with the goroutines of their libraries. The journal adds:
//
//   - one that receives acknowledgements, and one to four that run the callbacks of Live;
//   - on a single node, one that saves the deduplication index and one that reads events that listeners missed;
//   - on a core node, three that watch the server and manage leadership;
//   - one while events are waiting for the log;
//   - two for each joined topic, and two for each shard, which save acknowledgements;
//   - two for leases, after the first call of Leases.
//
// Close stops them all and waits for them. NextEvents, NextDeliveries, Release, Records and Watch run on the
// caller's goroutine. Every method of Journal is safe for concurrent use.
package journal
