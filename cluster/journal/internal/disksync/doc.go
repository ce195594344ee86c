// Package disksync adds group commit to the file store of an embedded, unreplicated JetStream server.
//
// The server can sync either after every message or on a timer. A [Stream] syncs on demand instead: a writer waits
// for the server's acknowledgement and then calls [Stream.Sync]. All writers that arrive during one sync share the
// next one. Each Stream runs one goroutine while writers are waiting.
//
// Package blockfile lists what this assumes about the server.
//
// # Compaction
//
// If the server compacts a block that Sync is working on, Sync syncs the copy too. For an older block, the file system must
// write a file's data before it commits a rename that replaces another file; see [Unsafe].
package disksync
