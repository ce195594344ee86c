// Package integration is the actor that sends the deliveries of one integration. A [Client] reaches it from any node.
//
// It owns a core.Inbox, which decides the order of the deliveries and when they are stored (inbox.go). The actor adds
// the circuit breaker, the limits and the health. Each delivery passes through these files:
//
//	dispatch.go  takes the head of a lane, as far as the holds allow
//	recheck.go   stops a delivery to which the integration has lost its right
//	permit.go    charges a shared account
//	rateline.go  waits for that account's rate limit
//	wedding.go   asks the wedding whether the delivery is superseded
//	message.go   has the composer write a message to a person instead
//	attempt.go   calls the vendor in a worker
//	verdict.go   finishes, retries or dead-letters the delivery
//	suspect.go   tells a delivery that always fails from an outage
//	refusal.go   retries a message that a shared account's vendor has refused
//	throttle.go  applies a vendor's rate limit to one recipient, or to all
//
// Package hold alone decides whether a delivery may start, and holds.go gives it the state. See [event.HoldReasons].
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
//
// # Messages
//
// The shard sends:
//
//	core.InboxInput  offered deliveries (core.Offer), or a notice of entries in the work queue (core.Queued, core.Look)
//	Command          GetHealth, GetPending, GiveUp, ResetBreaker, Reinstate or ReadQueue, from any node
//	Survey           a request for the health, from this node
//	Reload           the configuration has changed
//	tree.Resume      the lease is valid again, or the handover has begun
//	tree.AskIdle     the reply is tree.Idle, if the actor may be stopped
//	tree.Drain       the reply is tree.Idle, or first tree.Calling
//
// These results return as closures in a tree.Callback. Each is listed under the method that requests it:
//
//	standBy        the previous leaseholder's actor has finished its calls
//	sync           the Inbox's reads and writes of the log have finished
//	step           the Inbox's next sweep is due
//	startNext      a call slot may be free
//	recheck        a delivery has been checked against changed mappings or owners
//	awaitRelease   the messages that were scheduled during quiet hours have been released
//	requestPermit  a shared account has decided on a permit
//	joinRateLine   it is this integration's turn at the account's rate limit
//	reserveInTurn  a call has been reserved at that limit
//	askWedding     the wedding has decided on a call or noted a refusal, a message is written, or an address is marked unreachable
//	startAttempt   an attempt has finished
//	reportSuccess  an attempt has succeeded, and its worker is about to report to the wedding
//	awaitSave      the wedding has stored that success, or must be asked to
//	giveUp         a dead letter has been stored
//	announce       a change of health has been published
//	sendProbe      a health probe has finished
//
// Timers send an empty callback when a retry, a probe or a check for expired deliveries is due. The actor calls proceed after
// every message.
package integration
