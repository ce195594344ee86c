// Package standalone keeps the new events of a single node in memory, so that the node need not read them back
// from the log. This is possible because only one process writes to such a log, and so sees every acknowledgement.
//
// A Follower turns the acknowledgements into a complete, ordered sequence of events. It alone detects gaps, and it
// fills them from the log. Its three consumers can therefore rely on seeing each event once, in order:
//
//	acknowledgements --> Follower --> dedupIndex    the ids of recent events, for Lookup
//	                        ^     --> Cache         each shard's newest events, for the shard's owner
//	        the log --------+     --> live.Local    the listeners of channels
//
// Follower.Start starts two goroutines: one fills gaps, and one saves the index. Follower.Close waits for them.
package standalone
