// Package weddings has the [Client] through which the edge reads and changes weddings.
//
// Client is built on packages that import only those below them:
//
//	planning/weddings                   edits, merges and deletions, which take several commands
//	planning/preflight, keeper/privacy  readiness; export and erasure
//	keeper                              the stored weddings and their commands
//	keeper/index, keeper/suppression    each node's copies of the index and the suppression list
//
// The package has no background jobs.
package weddings
