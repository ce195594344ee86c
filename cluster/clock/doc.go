// Package clock is the one source of the time that people experience: quiet hours, pacing, digests, reminders, retries,
// deadlines and expiry. Leases, network timeouts and the log's retention do not use it.
//
// A nil *Clock is the real time, and keeps no records. A test gives its nodes a manual clock instead:
//
//	c := clock.NewManual(monday)
//	n := nodetest.Start(t, func(cfg *node.Config) { cfg.Clock = c })
//	... change a wedding ...
//	err := c.Settle(ctx)                 // everything that is due now has been sent
//	err = c.Advance(ctx, 7*24*time.Hour) // and so has everything that was due this week
//
// # Waits
//
// Code says why it waits, so that a manual clock can skip what does not matter:
//
//	Clock.At                 something is due at that time    Advance stops there
//	Clock.Poll, Loop.Wait    a periodic check                 runs at the end of Advance, and hourly if it stops anyway
//	Clock.Linger             housekeeping that is put off     runs in real time, or as soon as Settle finds nothing else
//	Clock.Slack              callers wait to share a write    takes no time
//
// # Work
//
// Settle never infers anything from silence. It relies on one rule: work is reported before the work that causes it ends.
// [Clock.Track] reports a function that is about to run, and a [Loop] is busy unless it waits. Work that is in transit, such
// as an unread event in the log, is found by a [Check].
//
// The package starts no goroutines.
package clock
