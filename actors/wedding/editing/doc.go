// Package editing prepares a planner's changes of a wedding. It changes no fact, because only events do.
//
// An [Editor] keeps unsent changes in a [Draft], undoes a version, and turns changes into events. An [Assessor] finds out who would have
// to confirm them.
package editing
