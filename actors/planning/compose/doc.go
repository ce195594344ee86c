// Package compose writes every message to a person about a wedding, when it is sent.
//
// Until its attempt, such a delivery has no text: it is only a pending message; see [IsPendingMessage]. The wedding decides
// what the person must be told, and returns that as the message content. The [Composer] does the rest:
//
//	hold.go     when a delivery is due: quiet hours, digests, pacing, batches and urgency
//	join.go     which held deliveries become one
//	builder.go  the events and contents that a message consists of
//	cover.go    which other waiting deliveries it includes
//	rules.go    the agency, the link, the mapping's fields and the language
//	earlier.go  which of its notes are from before a cancellation or a removal
//	outcome.go  what it has said, and how the included deliveries count toward the SLO
//	final.go    the few messages that are written before they wait
//	charge.go   unsubscribing, budgets and ceilings
//
// A digest of other events, and a delivery whose integration was misconfigured, get their bodies in the same way, without
// message content.
//
// The package keeps no state.
package compose
