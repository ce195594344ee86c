package node

import (
	"context"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/edge"
)

// addJob adds a job that runs until the node stops.
func (n *Node) addJob(name string, run job.Func) {
	n.addTask(func(ctx context.Context) error { return n.jobs.Run(ctx, name, run) })
}

// addLeaderJob adds a job that runs only while this node owns the lease of the same name. The node keeps the lease
// during a restart, so that the backoff applies to the whole cluster.
func (n *Node) addLeaderJob(name string, run job.Func) {
	supervised := func(ctx context.Context) error { return n.jobs.Run(ctx, name, run) }
	n.addTask(func(ctx context.Context) error {
		if err := n.election().lead(ctx, name, supervised); err != nil && ctx.Err() == nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		<-ctx.Done()
		return nil
	})
}

// jobsCheck returns the health check from which all nodes derive the incident. It leaves out the text of the panics,
// because /readyz is public.
func jobsCheck(jobs *job.Supervisor) edge.Check {
	return edge.Check{Name: incidents.JobsComponent, State: func(context.Context) string {
		if names := jobs.Failing(); len(names) > 0 {
			return "repeated panics in " + strings.Join(names, ", ")
		}
		return ""
	}}
}
