package node

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/edge"
)

// watchEvery is how often the node checks its own readiness.
const watchEvery = 5 * time.Second

// watchHealth logs each change in a component's health, until ctx is done.
func (n *Node) watchHealth(ctx context.Context) error {
	was := map[string]string{}
	for backoff.Sleep(ctx, watchEvery) {
		ready := n.server.Readiness(ctx)
		if ctx.Err() != nil {
			return nil
		}
		for name, c := range ready.Components {
			before := was[name]
			was[name] = c.Status
			switch {
			case c.Status == before || before == "" && c.Status == "ok":
			case c.Status == "ok":
				n.log.Info().Str("component", name).Msg("component is healthy again")
			default:
				n.log.Warn().Str("component", name).Str("status", c.Status).Str("detail", c.Detail).Msg("component is unhealthy")
			}
		}
	}
	return nil
}

// checks returns the health checks that /readyz reports.
func (n *Node) checks() []edge.Check {
	log := n.logHealth()
	checks := []edge.Check{
		{Name: "log", Vital: true, State: log.accessTrouble},
		{Name: "shards", Vital: true, State: func(context.Context) string {
			if owned, wanted := n.System.Ready(); owned != wanted {
				return fmt.Sprintf("it owns %d of %d shards", owned, wanted)
			}
			return ""
		}},
		{Name: "space", State: func(ctx context.Context) string {
			fills, _ := n.Journal.Retention.Fills(ctx) // the "log" check reports an unreachable log
			return spaceTrouble(fills, n.cfg.ClickHouse.DSN)
		}},
		{Name: "disk", State: func(context.Context) string { return diskTrouble(n.Journal.Health.DiskLow()) }},
		log.damageCheck(),
		{Name: "clickhouse", State: func(context.Context) string { return n.records.Trouble() }},
		jobsCheck(n.jobs),
	}
	if n.gossip != nil || n.cfg.Log.Replicas > 1 {
		checks = append(checks, edge.Check{Name: "copies", State: log.replicaTrouble})
	}
	if n.gossip != nil {
		checks = append(checks, edge.Check{Name: "releases", State: n.releaseTrouble}, n.fitnessCheck())
	}
	if n.cfg.Cluster.roles().Has(cluster.Worker) { // this check always passes, but programs may read it
		checks = append(checks, edge.Check{Name: "worker", State: func(context.Context) string { return "" }})
	}
	return append(checks, n.outboxChecks()...)
}
