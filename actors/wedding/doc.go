// Package wedding contains the rules for a wedding's record: its facts, its participants, and what each recipient has
// received. It has no locks, goroutines or I/O. The actor of a wedding owns the record and stores it.
//
// # Facts
//
// [Read] turns an event into a [Statement], and [Wedding.Merge] adds it to the record. Each fact keeps its newest
// claim and the newest claim with a different value. Everything else, such as the end time after a move and the
// conflicts, is derived from the claims. The facts are therefore the same in any order of arrival and with any repeats.
//
// # The run sheet
//
// Each item, each published list and the delay is a fact. The items and their times are derived from those facts in the
// order of their stamps. A system holds the whole schedule, but a person holds and confirms only the items that concern
// her; see [Sheets].
//
// # Convergence
//
// A [Recipient] holds the values that were last delivered to it. A delivery passes through these steps:
//
//	       Expect             Begin                  Delivered
//	routed ──────> pending ─────────> in flight ───────────────> held
//	                │  ^                │    │                     │ an older value replaced a newer one
//	     superseded │  └────────────────┘    │ Fail                v
//	                v        Refused         v                   owed ──> a correction sends the newer value again
//	             skipped                   failed
//
// Deliveries on different channels can be in flight together, and then nobody knows which the vendor applied last.
// The recipient is assumed to hold the older value, so it gets a correction. An attempt without a response may have
// arrived too. [Wedding.Report] carries out each step.
//
// # People
//
// A delivery to a person has no text until its attempt. One rule compares her [Brief] with what each of her addresses was told:
// [Wedding.Route] consults it for an event, [Wedding.BringUpToDate] and [Wedding.Remind] for what no event has brought, and
// [Wedding.Letter] for the message itself. Nothing is owed to a person, because a correction is just another difference.
//
// Whatever a person sends back is an [Answer] or a [Remark], and only an answer about the current values confirms.
package wedding
