// Package job supervises a node's background jobs, such as the reminders and the reader of the outbox.
//
// A job is a function that runs until its context is done. [Supervisor.Run] calls it again after a panic, with the
// same [RestartPolicy] that actors have:
//
//	Run ──> running ──── returns ────> Run returns
//	         │   ^                          ^
//	   panic │   │ backoff                  │ the context is done
//	         v   │                          │
//	       restarting ──────────────────────┘
//
// Jobs are not actors, because they block and receive no messages.
//
// To be restartable, a job must:
//
//   - release its locks and leases with defer;
//   - keep unfinished work where its next run finds it;
//   - start goroutines with a [Group], which passes their panics on to the job.
//
// A job whose items are independent can run each one with [Try], so that a bad item does not delay the others.
//
// A Supervisor starts no goroutines. A job's owner starts it, cancels it and waits for it, and thus controls the order
// of a shutdown.
package job
