// Package livelist keeps lists of weddings current for their subscribers.
//
// The index decides which weddings a list has, and the stored weddings provide the rows. Subscribers with the same query
// share a list, and all lists share a wedding's row. A saved wedding is therefore read once, and only if a list has it.
//
//	index entry changes ──> the lists of its parties ──> query the index ─┐
//	                                                       v new rows     ├─> send each list's difference
//	wedding is saved ─────> its row ───────────────────> read it ─────────┘
//
// [Updater.Run] owns all lists and rows, and works in rounds. Other goroutines only leave notes in its inbox, where repeated
// notes about one wedding collapse. A round starts a few goroutines for its reads, and waits for them.
//
// The index misses no change, but the notification of a save can be lost in a cluster. [Updater.Recheck] finds those saves.
package livelist
