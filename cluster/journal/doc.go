// Package journal implements the log, wedsync's only durable store. The log contains events, the work queue, scheduled
// deliveries, dead letters, records for analytics, weddings, configuration and leases. It runs NATS JetStream in the
// process, or uses external NATS servers.
//
// # Parts
//
// Each part is a package. It owns its state, locks and goroutines, and gets what it needs from open.go. A part imports only
// parts of lower layers, and never this package. The parts that callers use are directly below this folder, and most are
// fields of [Journal]. The others are in the folder internal.
//
//	Journal           opens and closes the parts
//	│
//	├─ logparts       the parts and methods that the services use
//	│
//	├─ backend        the three ways to run a log: Single, Cluster and External
//	│  eventlog       appending events, their history, and live listeners
//	│  shards         taking a shard over, and reading its events and its queue
//	│  retention      removing old events, and making room for new ones
//	│  eraser         erasing a person's data
//	│  backup         backups, restores and salvage
//	│
//	├─ assets         creating and opening streams and buckets; the marker and the format
//	│  offsets        how far the events of each shard are routed
//	│  clientsync     which client profiles the vendors have
//	│
//	├─ buckets        reading, writing and watching keys
//	│  workqueue      pending deliveries, dead letters and the review queue
//	│  recordlog      records for analytics
//	│  weddinglog     the writes of package weddingstore
//	│
//	├─ space          deleting, purging and evicting messages; enlarging a stream
//	│  bus            messages between nodes
//	│  integrity      finding and reporting damaged files
//	│
//	├─ natsconn       the five connections, and following reconnects and elections
//	│  durability     syncing a single node's files
//	│
//	├─ cores          administering the core nodes
//	│
//	├─ nodehealth     the state of this node's disk and replica
//	│
//	├─ layout         names, subjects, definitions, sizes and encodings of what is stored
//	│
//	└─ logerr         errors and their remedies
//	   debounce       saving several changes with one write
//	   unread         how far this node's readers are
//
// The remaining packages import no part but logerr. Each has one mechanism, such as reading a stream (jsclient) or
// releasing scheduled deliveries (scheduled).
//
// The NATS server takes long to compile and to link. Only this package, backend, backup, integrity and their helpers depend on it. The
// services import logparts and the parts instead of this package.
//
// # Where to make a change
//
//   - A new stream or bucket belongs in layout: add it to the lists in names.go, define it in plan.go, give it a size in sizes.go,
//     and raise AssetsVersion. Earlier backups lack it, so backup.ParseManifest must treat it as optional.
//   - A rule for removing events belongs in retention, and one for evicting other entries in space. Age limits that JetStream
//     enforces are in layout.
//   - A new reading method needs a row in allReads (reads_test.go), which every kind of log must answer alike.
//   - A difference in starting, restoring or stopping one kind of log belongs in backend. The other parts do not know the backend.
//     They read the mode from layout.Plan, or get a function from open.go.
//
// # Assets
//
// The assets of the log are its streams and key-value buckets:
//
//	EV    ev.<shard>.<channel>           events; broadcast to cast.<channel> in a shared log
//	DL    dl.<shard>.<integration>       the work queue; an entry is deleted when its delivery finishes
//	      dl.copy.<event sequence>       copies of removed events that pending deliveries need
//	      park.<shard>.<integration>     deliveries that an earlier release parked
//	      wait.<shard>.<channel>...      scheduled deliveries, moved to dl when they are due (package scheduled)
//	DEAD  dead.<integration>             dead letters, kept for 30 days
//	REC   rec                            records, some in batches; purged once analytics has them
//	WED   wed.<hash of the id>           the current record of each wedding (package weddingstore)
//	WEDIX wedix.<hash of the id>         its index entry, which every node follows
//	KV    config, secrets, seen, answers, clients, syncs, shards (leases), routed (routing offsets)
//
// A shard's leaseholder reads EV and DL (package shards), and every node watches the buckets that it caches.
// Both read from the stream's leader (package jsclient), because other replicas may lag. A single node does not read
// new events back. It passes them to shard owners and listeners as the log acknowledges them (package standalone).
//
// After a takeover, the new leaseholder repeats the events that are not marked as routed (package offsets) and the
// deliveries that are still in DL.
//
// A full stream refuses new entries with ErrFull. EV first removes routed events (package retention), and REC, seen and
// answers evict their oldest entries (package space).
//
// # Reading
//
// Any stream can have gaps, and can lack its first or last message. Package jsclient has a read for each need:
//
//	Newest         the newest message that exists
//	LastSequence   the latest write, even if it was deleted
//	Since          the first message at or after a time
//	ScanLeader     exactly the messages that exist; use it if deleted work must not be repeated
//	Scan           all messages that exist, and perhaps some that were just deleted or replaced
//	ScanReplica    whatever one replica has
//
// Do not ask the server directly for the last message of ">" or for a position by time. Both can be wrong after a deletion.
//
// # Durability
//
// Append, Enqueue, AddDeadLetter and Record return once the log has the data, so killing the process loses nothing.
// A single node also syncs deliveries and dead letters to disk before these calls return. With Config.SyncAlways it
// does the same for events, weddings and buckets. It syncs everything else every 100 ms, and keeps each
// replaced value until its successor is on disk (package revisions). Events with the same id and channel are
// deduplicated for ten minutes, by JetStream or, on a single node, by the journal.
//
// # Unavailability
//
// During a leader election or a reconnect, Append and calls on a Patient bucket wait and retry (stream.Retrier).
// The wait is limited in time, in number of writes and in bytes. Waiting events are stored in arrival order. Other
// writes fail with ErrUnavailable.
//
// # Formats
//
// The journal reads formats 1 and 2. Open switches a log to format 2; see Config.Members for the exceptions.
//
// # Backups
//
// Backup copies everything except the leases into files. RestoreLog creates a log from them, for a single node or
// a cluster. A partly restored log cannot be opened.
//
// # Damage
//
// Open and Backup verify the files of the embedded server (package integrity). A damaged core node sets its files aside and
// copies the log from a healthy majority. A damaged single node needs RestoreLog or Salvage.
//
// # Messages between nodes
//
// A bus.Topic broadcasts to all nodes, at most once. Bus.Post sends a one-way message to one node, and carries the batches of package
// peers. Both use the log connection and store nothing.
//
// # Goroutines
//
// Open starts the embedded server and five connections, with the goroutines of their libraries. The documentation of each part lists
// its own goroutines. Packages live, standalone and weddingstore add some that pass on new events and weddings, and the first call of
// Leases adds two.
//
// Close stops them all and waits for them. NextEvents, NextQueued, Release, Records and Watch run on the caller's
// goroutine. Every method of Journal is safe for concurrent use.
package journal
