// Package journal is the one durable store of wedsync: events, the work queue, held and parked deliveries, dead letters,
// records on their way to analytics, configuration and leases. It runs NATS JetStream inside the process, or uses an
// external NATS server.
//
// # Assets
//
//	EV    ev.<shard>.<channel>           events: limits, 72 h; republished to live.<channel> where nodes share the log
//	DL    dl.<shard>.<integration>       deliveries to do, deleted when they are done
//	      park.<shard>.<integration>     deliveries that wait in the log, read and deleted by sequence
//	      wait.<shard>.<integration>...  deliveries that are not due yet, moved to dl when they are
//	DEAD  dead.<integration>             dead letters: limits, 30 d
//	REC   rec                            records for analytics, some together (together.go): limits, purged once they are stored
//	KV    config, secrets, seen, answers, clients, syncs; shards has the leases, and routed how far each
//	      shard's events are routed
//
// The owner of a shard reads EV and DL (reader.go); every node follows the buckets that it works by (follow.go). Both read
// from the server that leads the stream (consumer.go), since other copies may be behind. Where only this process writes to the log, new
// events are not read back: owners (recent.go) and listeners (acknowledged.go) get them as the log acknowledges them.
//
// After a take-over, the new owner repeats the events that are not noted in routed, and the deliveries that are still in DL, but for
// what REC has of them (ended.go).
//
// A full stream refuses new entries with ErrFull. REC, seen and answers remove their oldest entries instead (room.go).
//
// # Durability
//
// Append, Enqueue, Park, AddDeadLetter and Record return once the log has the data. One node syncs the disk
// every 100 ms (Config.SyncAlways: before each answer); a killed process loses nothing either way.
// What is appended twice under one id, to one channel, within ten minutes is stored once: by JetStream, or by known.go where no other
// process writes to the log.
//
// # While the log does not answer
//
// While the log elects a leader, or the connection to it is lost, Append and writes to a Patient bucket wait (stream.Retrier).
// Time, number and bytes of what waits are limited. Events are stored in the order in which they came. Everything else
// fails with ErrUnavailable.
//
// # Backups
//
// Backup copies everything but the leases into files (backup.go). RestoreLog makes a log of them, for one node or several
// (restore.go). Nobody opens a log that is not completely restored.
//
// # Between nodes
//
// A Topic broadcasts to all nodes, at most once (topic.go). Post tells one node (post.go), and Request asks it (request.go). All use the
// connection to the log, and store nothing.
//
// # Goroutines
//
// Open starts the embedded server and four connections, each with the goroutines of its library, one goroutine that receives
// acknowledgements, and one to four that call the functions given to Live. Where no other process appends events, one keeps their
// ids and one reads those that listeners missed. One more exists while events wait for the log, two for each topic that was joined, and those of package lease from
// the first call of Leases on. A shard has two that acknowledge.
// Close ends and waits for all of them. NextEvents, NextDeliveries, Release, Records and Watch run in their
// caller's goroutine. Every method is safe for concurrent use.
package journal
