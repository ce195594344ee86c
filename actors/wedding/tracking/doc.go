// Package tracking says what each recipient of a wedding has, and what is on its way.
//
// A [Recipient] has the values that were last delivered to it. A delivery passes through these steps:
//
//	       Expect             Begin                  Delivered
//	routed ──────> pending ─────────> in flight ───────────────> delivered
//	                │  ^                │    │                     │ an older value replaced a newer one
//	     superseded │  └────────────────┘    │ Fail                v
//	                v        Refused         v                   owed ──> a correction sends the newer value again
//	             skipped                   failed
//
// Deliveries on different channels can be in flight together, and then nobody knows which the vendor applied last. The recipient is
// assumed to have the older value, so it gets a correction. An attempt without a response may have arrived too.
//
// Nothing is owed to a person, who goes by the message that arrived last. A [Tracker] notes what each message has said, and compares
// that with the person's brief.
package tracking
