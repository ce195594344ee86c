package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/retention"
	"github.com/wedsync/wedsync/edge"
)

const (
	// watchEvery is how often the node checks its own readiness.
	watchEvery = 5 * time.Second
	// nearlyFull is the fill ratio at which a part of the log is reported as nearly full.
	nearlyFull = 0.8
)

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

// nearlyFullOf returns the parts of the log that are nearly full. It omits the parts that are expected to stay
// full: the events while they make room, and the records if ClickHouse is turned off.
func nearlyFullOf(fills []retention.Fill, clickhouse string) []retention.Fill {
	return slices.DeleteFunc(slices.Clone(fills), func(f retention.Fill) bool {
		unused := f.Part == "records" && clickhouse == ClickHouseOff
		return f.Ratio < nearlyFull || f.MakesRoom || unused
	})
}

// howFull describes how full a part of the log is, what happens when it fills up, and the remedy.
func howFull(f retention.Fill) string {
	if f.Full && !f.GivesWay && f.Part != "events" { // the events have an incident of their own
		return fmt.Sprintf("%.0f %% full, and already refuses new entries; raise %s", 100*f.Ratio, f.Setting())
	}
	then := "refuses new entries"
	if f.GivesWay {
		then = "removes its oldest entries"
	}
	return fmt.Sprintf("%.0f %% full; when full, it %s; raise %s", 100*f.Ratio, then, f.Setting())
}

// spaceTrouble names the parts of the log that are nearly full.
func spaceTrouble(fills []retention.Fill, clickhouse string) string {
	var all []string
	for _, f := range nearlyFullOf(fills, clickhouse) {
		all = append(all, f.Part+" is "+howFull(f))
	}
	return strings.Join(all, ". ")
}

// diskTrouble describes a disk that is low on space. It returns "" if low is false.
func diskTrouble(left, least int64, low bool) string {
	if !low {
		return ""
	}
	return fmt.Sprintf("%d MiB of disk space left; new events are rejected below %d MiB", left>>20, least>>20)
}

// filling returns the nearly full parts of the log, for incident reports.
func (n *Node) filling(ctx context.Context) (all []alerts.Filling) {
	fills, _ := n.Journal.Retention.Fills(ctx) // an unreachable log is reported as a separate incident
	for _, f := range nearlyFullOf(fills, n.cfg.ClickHouse.DSN) {
		all = append(all, alerts.Filling{
			ID: "space:" + f.Part, What: "log storage for " + cmp.Or(partNames[f.Part], f.Part), How: howFull(f), Refuses: f.Full && f.Part == "events",
		})
	}
	return all
}

// partNames has display names for the parts of the log.
var partNames = map[string]string{
	"work": "pending deliveries", "dead": "dead letters", "config": "the configuration", "seen": "webhook IDs", "answers": "idempotent responses",
	"wedding-index": "the index of weddings",
}

// logTrouble says why this node cannot write to the log or read it. It returns "" if it can do both.
func (n *Node) logTrouble(ctx context.Context) string {
	if err := n.Journal.Health.Refuses(); err != nil {
		return err.Error()
	}
	if s := n.fitness.Status(); !s.Writes {
		return "no write has succeeded recently: " + string(s.Cause)
	}
	if _, _, err := n.Journal.Bounds(ctx); err != nil {
		return err.Error()
	}
	return ""
}

// checks returns the health checks that /readyz reports.
func (n *Node) checks() []edge.Check {
	checks := []edge.Check{
		{Name: "log", Vital: true, State: n.logTrouble},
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
		n.damageCheck(),
		{Name: "clickhouse", State: func(context.Context) string { return n.records.Trouble() }},
		n.jobsCheck(),
	}
	if n.gossip != nil || n.cfg.Log.Replicas > 1 {
		checks = append(checks, edge.Check{Name: "copies", State: n.replicaTrouble})
	}
	if n.gossip != nil {
		checks = append(checks, edge.Check{Name: "releases", State: n.releaseTrouble}, n.fitnessCheck())
	}
	if n.cfg.Cluster.roles().Has(cluster.Worker) { // this check always passes, but programs may read it
		checks = append(checks, edge.Check{Name: "worker", State: func(context.Context) string { return "" }})
	}
	return append(checks, n.outboxChecks()...)
}
