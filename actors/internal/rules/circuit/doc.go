// Package circuit is the circuit breaker of a shared account. It sees only the failures that cannot depend on the recipient or the
// text. A [State] is an immutable value that takes the time as an argument, and package circuits shares it between nodes.
//
//	        a rate limit, a refused login or sender, or repeated server errors
//	closed ────────────────────────────────────────────────────────────────> outage: only probes are sent
//	   ^                                                                       │
//	   └───────────────────────── any other response ──────────────────────────┘
package circuit
