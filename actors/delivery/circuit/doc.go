// Package circuit is the circuit breaker of a shared account. A [State] is an immutable value that takes the time as an argument,
// and package circuits shares it between nodes.
//
//	        a refused login or sender; rate limits or server errors for several parties
//	closed ─────────────────────────────────────────────────────────────────────────────> outage: only probes are sent
//	   ^                                                                                    │
//	   └─────────────────────────────── any other response ─────────────────────────────────┘
//
// Other refusals start no outage. They add to the [Streak], which decides whether the account counts as healthy.
package circuit
