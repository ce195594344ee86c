// Package blockfile reads and writes the private files of the embedded NATS server. No other package knows their layout.
// It starts no goroutines.
//
// Group commit (package disksync), the repairs after a power cut (packages revisions and lastseq) and the verification
// (package damage) also depend on how the server uses these files:
//
//   - It writes a message to its block before it acknowledges the message.
//   - It appends only to the block with the highest index.
//   - It deletes a block as soon as its last message is removed, without syncing the newer ones.
//   - To compact a block, it renames a copy over the block, and syncs the copy within its sync interval.
//
// TestServerSourceIsUnchanged fails if an upgrade of nats-server changes the code behind any of this.
package blockfile
