// Package weddings has the [Client] through which the API and the pages read and change weddings. Package actors exports
// it, so every exported method of Client is public.
//
// Client is built on packages that import only those below them:
//
//	weddings                     edits, merges and deletions, which take several commands
//	replies, privacy, preflight  incoming answers; export and erasure; readiness
//	keeper                       the stored weddings and their commands
//	index, suppression           each node's copies of the index and the suppression list
//
// The package has no background jobs.
package weddings
