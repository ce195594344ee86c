// Package admission keeps a node from starting more work than it finishes, so that overload makes a backlog in the log.
//
// A [Window] stands wherever work enters a node:
//
//	publishers ──[Publishers]──> EVENT LOG ──[Routing]──> integrations <──[Sending]──> WORK QUEUE, weddings
//
// The [BacklogMeter] measures the backlog of events, and shares it with the other nodes. [Publishers] slows and refuses new events by it.
// It also marks the heavy events (scales.go), which are refused first, and wait for the light ones in every window.
// From that backlog and the integrations' [Waits], it also finds the delays that the incidents and the metrics report.
//
// The package starts no goroutines except through timers. The caller runs [BacklogMeter.Run].
package admission
