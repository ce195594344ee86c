// Package damage verifies the files of the embedded NATS server, and sets damaged files aside or salvages them. The server
// itself skips an invalid record or cuts its block off there, and then serves the rest as if nothing were missing.
//
// # Damage and torn writes
//
// A power cut also leaves invalid records, but only among the writes that were not yet synced. Erasure and compaction
// leave none, because they rename a valid copy over the block. What counts as damage therefore depends on what is known:
//
//   - An incomplete record at the end of the newest block is an interrupted write.
//   - While the server runs, and after a clean stop, every other invalid record is damage. A clean stop also leaves an
//     inventory (see [Seal]), which reveals missing and shortened files.
//   - After a crash, an invalid record is a torn write if it is incomplete or blank, and lies among messages that may not
//     have been synced. A missing block goes unnoticed, because the server deletes blocks without a trace.
//
// The package's goroutines end before its functions return.
package damage
