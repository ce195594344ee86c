// Package disksync adds group commit to the file store of an embedded, unreplicated JetStream server.
//
// The server can sync either after every message or on a timer. A [Stream] syncs on demand instead: a writer waits
// for the server's acknowledgement and then calls [Stream.Sync]. All writers that arrive during one sync share the
// next one. Each Stream runs one goroutine while writers are waiting.
//
// # Assumptions
//
// The package depends on these properties of filestore.go in nats-server. The journal's sync tests check them
// against the version in go.mod.
//
//   - The server writes a message to its file before it acknowledges the message.
//   - A stream's messages are in the files msgs/<index>.blk. The server appends only to the highest index.
//   - A record starts with its length (32 bits) and its sequence (64 bits), both little-endian.
//
// # Compaction
//
// To compact a block, the server writes a copy, renames the copy over the block, and syncs it within its sync
// interval. If that happens to a block that Sync is working on, Sync syncs the copy too. For an older block, the
// file system must write a file's data before it commits a rename that replaces another file, as ext4 does by
// default (auto_da_alloc).
package disksync
