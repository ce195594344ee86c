// Package gate decides what an event from outside may do to its wedding, before it is stored.
//
// An update either does what it says, or is refused. A vendor's webhook and a row of the outbox cannot be refused, so their problems
// are noted in the event's [event.Intent] and reach the planner. Routing, replays and catching up read the event in the same way.
//
// Most updates are judged by their payload and the index. The others need the stored wedding, and pass if it cannot be read, because
// that must not stop deliveries. The package starts no goroutines.
package gate
