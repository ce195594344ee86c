package observer

import "github.com/wedsync/wedsync/cluster/job"

// Job is the kind of a background job. It is not one of [Kinds], because jobs do not count as actors.
const Job = "job"

// ListJobs is like [Table.List], for a node's jobs.
func ListJobs(node string, q ActorQuery, jobs []job.Status) ActorList {
	var list ActorList
	total := ActorTotal{Node: node, Kind: Job}
	for _, j := range jobs {
		s := jobStatus(node, j)
		if q.matches(Name{Kind: Job, Shard: shardOf(s), ID: s.ID}) {
			list.Items = append(list.Items, s)
			total.add(&s)
		}
	}
	if total.Actors > 0 {
		list.Total, list.Totals = total.Actors, []ActorTotal{total}
	}
	return Merge(q, list)
}

func jobStatus(node string, j job.Status) ActorStatus {
	s := ActorStatus{Node: node, Shard: j.Shard, Kind: Job, ID: j.Name, State: running, Restarts: j.Restarts}
	if !j.RestartAt.IsZero() {
		s.State, s.RestartAt = restarting, j.RestartAt.UTC()
	}
	if !j.PanicAt.IsZero() {
		s.LastPanic = newPanic(j.Panic, j.PanicAt)
	}
	return s
}
