// Package readiness finds what needs the planner's attention before a wedding.
//
// A [Checker] lists each [Finding] of one wedding, and a [Preflight] sums up the weddings of the next days.
package readiness
