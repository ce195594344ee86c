// Package strict implements the setting weddings.strict, which limits the events that change a wedding.
//
// The node that accepts an event decides what it may change, and notes that in its [event.Intent]. Routing, replays and
// catching up therefore read the event in the same way, even if the setting or the catalog has changed since.
//
// While the setting is off, a [Mode] warns of the events that rely on that, and lists their types in the log.
// The package starts no goroutines; its caller runs [Findings.Run] as a job.
package strict
