// Package analytics copies delivery results from the record log into ClickHouse and queries them.
//
// It owns the tables (schema/*.sql), the queries (queries/*.sql), the SLOs (docs/measure/slo.md) and the recorder.
// A [Store] is a database with those tables. A [Recorder] fills it from a [Source], the record log.
// The objectives and the types of the reports are in package model, which does not depend on ClickHouse's driver.
//
// # Outcomes
//
// The table deliveries has the result of each delivery, replay and late failure. The view delivery_outcomes reduces them to
// each delivery's last known outcome, and everything else derives from that. slo_minutes and slo_hours count the outcomes
// by due time for each key of each dimension, and problem_changes lists those whose news has not arrived. slo_hours also has
// blocks of 8 hours and 4 days under separate dimensions, so a query must filter it by one dimension.
//
// When a result changes an outcome, the recorder subtracts the previous outcome from those tables and adds the new one.
//
// # Rebuilding
//
// If a release before 1.5 has recorded a batch, the recorder empties those tables, notes where the stored results end, and
// records as usual. Meanwhile a rebuilder counts the results up to that end, newest first. Both only add to sums, so their
// order does not matter, even if a new result corrects a delivery that has not been counted yet.
//
// Each step of a rebuild is proposed in rebuild_steps, and inserted like an interrupted batch of a log of its own. Repeating
// a step therefore adds only the missing data. The view rebuild_progress says which period is still incomplete.
//
// # Exactly once
//
// The recorder keeps its position in ClickHouse, in the table recorder_batches:
//
//	collect ──> propose [from, to] ──> insert attempts, deliveries, ... and rollups ──> collect ...
//	             one row, on disk        each with the batch's deduplication token
//
// A batch is proposed only after all earlier batches are committed. After a crash, only the last batch can be
// incomplete, and its row says which records it contains. The next recorder reads those records from the log
// again, checks which of their rows exist, and inserts the rest.
//
// Deduplication tokens alone are not enough, because ClickHouse stores them in a file separate from the parts.
// Version 26.7 writes the token first and then renames the part into place. A crash between the two steps leaves
// a token without rows, so ClickHouse ignores the retry and the rows are lost. Later releases reverse the order,
// so a retry can double the rows. No release syncs the file (github.com/ClickHouse/ClickHouse/issues/111577).
// The recorder therefore identifies rows by their position in the log, which every row carries. Tokens only guard
// against concurrent inserts, such as one that is still running after its connection was lost.
//
// The rollups (slo_minutes, slo_hours) merge rows, so they cannot keep each position. They keep the highest
// sequence number instead, which shows whether a partition has the last batch. A batch reaches a partition as a
// single part, so the partition has either all of it or none.
//
// Leader election should prevent two recorders on one log, but they do no harm. Both propose a batch for the same
// position with the same token, and both follow the proposal that was stored. A recorder may be suspended for so
// long that the server forgets the tokens. It then sees that others have moved on, and resumes from their position.
//
// With replicated tables, one server may lag behind another. The recorder syncs its replica before it relies on
// what it reads. If only an unavailable server has some rows, the recorder waits for that server.
//
// A restore from a backup or a power failure can roll the log back. The digest of the last batch then no longer
// matches the records at that position. The recorder starts a new generation after the last batch that still
// matches, and the rows of the old generation stay. Erased records are not mistaken for a rollback: an erasure
// leaves fewer records in a batch's range, while a rolled-back log that has grown again has at least as many.
//
// A full log drops its oldest records, even if they have not been recorded. The recorder counts them as lost and
// continues with the rest.
//
// # Duplicate results
//
// The log can hold the result of a delivery more than once, for example when a node sends the delivery again
// after a crash. The recorder stores only the first result for each delivery id and replay number, no matter how
// much later the duplicate arrives. Before it inserts a batch, it looks up the batch's results in result_index and
// confirms each hit in deliveries. The rollups and failures get the same rows as deliveries.
//
// A Bloom filter of the index spares most lookups. Each session loads its own, and adds the results that it stores.
// The filter cannot miss a batch of the same log, because a session ends if another recorder moves past it.
//
// Questions and answers can repeat too. They are few, so the recorder looks up their ids in confirmations itself.
//
// # Pending deliveries
//
// A delivery that does not finish immediately has a record without a result. The table pending_changes has a row for
// it until the recorder cancels that row. Merges remove both rows, so they cannot be identified by their position.
// Instead the recorder compares each batch with the table and with the stored results, and inserts only what changes
// the state of a delivery. Repeating a batch or a record therefore changes nothing, in any order.
//
// # Goroutines
//
// [Recorder.Run] runs in the caller's goroutine. For each batch it starts one goroutine per table to insert rows,
// and one that reads the next batch. It waits for all of them before it continues. Two more goroutines load the
// Bloom filter and rebuild the rollups; Run stops them and waits for them at the end of a session.
package analytics
