// Package outbox publishes the rows of a table in the product's PostgreSQL database. A [Reader] repeats these steps:
//
//  1. It reads the oldest committed rows. It keeps no cursor, so it cannot miss a transaction that commits late.
//  2. It claims the rows by storing the log's position in them, and waits until that is on disk.
//  3. If a row had a position already, an earlier attempt may have published it. The reader searches the row's
//     channels after that position, and leaves out those that have the event. This does not depend on how long the
//     log remembers IDs.
//  4. It publishes the rows in order.
//  5. It deletes the published rows, and stores the reason in the invalid ones. It identifies each row by its ID,
//     because the table may have been reset or replaced since step 1.
//
// A row can have a write instead of an event. The writes of one transaction to one wedding are a change, which package mirror
// carries out. Each change is claimed, carried out and deleted before the next. A receipt in the log keeps it from being repeated
// if the deletion fails, and the claim tells the mirror that an attempt was interrupted. A change that only removes a past wedding waits
// for the rows about other weddings; see purge.go.
//
// A busy reader also looks ahead (lookahead.go). It outlines the pending rows (backlog.go), and lets higher classes pass the rows
// about other weddings and channels (passing.go).
//
// A trigger sees one row in one snapshot, so the differences that triggers report do not add up to the tables' state. The writes of
// triggers and first loads are therefore marks. For a mark, the reader reads all committed rows of its wedding or contact, and the
// mirror reconciles that subject with them; see marks.go. The mark of a row that cannot be applied is set aside until it can; see
// retries.go. The removal of a contact waits for the supplier's last message; see farewell.go.
//
// A removal that may be an accident waits for approval. guard.go decides that, from a tally (tally.go) of the removals in the whole
// table (census.go). Its row is set aside with a list of the removals (waiting.go), and joins each later change of its subject.
// Blocked rows also join those changes. A row is blocked if it would be incomplete without the removal, or if it gives the removed wedding
// a new key (successor.go).
//
// A row that was inserted before an erasure or a deletion does not undo it; see erasure.go.
//
// A write that needs room in a full part of the log is set aside until there is room (room.go). It too joins each later change of its
// subject, so that it cannot undo one.
//
// Each query is one statement without session state, so it works through a pooler in transaction mode, and a node that
// hangs holds no locks. The caller elects one reader with a lease. If two readers overlap during a takeover, both
// publish the claimed rows in the same order, and the log discards the duplicates.
//
// A row can still take effect twice if the database is restored, or fails over to a replica that lacks its deletion. An event is
// repeated, with its ID, if it has left the log before a crashed reader returns, or if a reader was frozen for longer than the log
// remembers IDs. A change that is repeated after a crash can undo what a planner has changed in the same fields meanwhile.
//
// The package starts no goroutine.
package outbox
