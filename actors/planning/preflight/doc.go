// Package preflight finds the weddings that are not ready, or that need their planner.
//
// A [Checker] selects weddings from the index and reads them; the rules for readiness are those of package wedding. [Daily] is
// the job that publishes each agency's result once a day. The package changes no wedding.
package preflight
