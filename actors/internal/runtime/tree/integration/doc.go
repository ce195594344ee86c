// Package integration is the actor that sends the deliveries of one integration. A [Client] reaches it from any node.
//
// It owns a core.Inbox, which decides the order of the deliveries and when they are stored (inbox.go). The actor adds
// the circuit breaker, the limits and the health. Each delivery passes through these files:
//
//	dispatch.go  takes the head of a lane, as far as the limits allow
//	permit.go    charges a shared account
//	rateline.go  waits for that account's rate limit
//	wedding.go   asks the wedding whether the delivery is superseded
//	message.go   has the composer write a message to a person instead
//	attempt.go   calls the vendor in a worker
//	verdict.go   finishes, retries or dead-letters the delivery
//	refusal.go   retries a message that a shared account's vendor has refused
//
// The states of an integration:
//
//	      5 consecutive faults         probe due
//	healthy ───────────────────> open ─────────────> one probe ──ok──> healthy
//	 │   ^                         ^                     │
//	 │   │ resume                  └──────fault──────────┘
//	 v   │
//	paused by an admin, or after a response that only an admin can fix
//
// If the actor panics, its calls are cancelled and it starts again with an empty Inbox, as it does after a takeover. If it
// keeps panicking, it is suspended: its deliveries stay in the log until an admin reinstates it.
package integration
