package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster/fitness"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/journal/retention"
	"github.com/wedsync/wedsync/edge"
)

// nearlyFull is the fill ratio at which a part of the log is reported as nearly full.
const nearlyFull = 0.8

// logHealth describes the state of the log, for health checks and incidents.
type logHealth struct {
	journal    *journal.Journal
	fitness    *fitness.SelfCheck
	clickhouse string // the setting clickhouse.dsn
	external   bool   // the log runs outside the nodes
}

func (n *Node) logHealth() logHealth {
	return logHealth{journal: n.Journal, fitness: n.fitness, clickhouse: n.cfg.ClickHouse.DSN, external: n.cfg.Log.URL != ""}
}

// accessTrouble says why this node cannot write to the log or read it. It returns "" if it can do both.
func (h logHealth) accessTrouble(ctx context.Context) string {
	if err := h.journal.Health.Refuses(); err != nil {
		return err.Error()
	}
	if s := h.fitness.Status(); !s.Writes {
		return "no write has succeeded recently: " + string(s.Cause)
	}
	if _, _, err := h.journal.Bounds(ctx); err != nil {
		return err.Error()
	}
	return ""
}

// filling returns the nearly full parts of the log, for incident reports.
func (h logHealth) filling(ctx context.Context) (all []alerts.Filling) {
	fills, _ := h.journal.Retention.Fills(ctx) // an unreachable log is reported as a separate incident
	for _, f := range nearlyFullOf(fills, h.clickhouse) {
		all = append(all, alerts.Filling{
			ID: "space:" + f.Part, What: "log storage for " + cmp.Or(partNames[f.Part], f.Part), How: howFull(f), Refuses: f.Full && f.Part == "events",
		})
	}
	return all
}

// replicaTrouble describes the log's replicas that are missing, offline or lagging. It returns "" if all are current.
func (h logHealth) replicaTrouble(ctx context.Context) string {
	peers, err := h.journal.Replicas(ctx)
	if err != nil {
		return err.Error()
	}
	least := 3
	if h.external {
		least = 0
	}
	trouble := laggingReplicas(peers, least)
	if count := h.journal.ReplicaTrouble(); count != "" {
		trouble = append(trouble, count)
	}
	return strings.Join(trouble, "; ")
}

// laggingReplicas describes the replicas of the event log if any is not current, or if fewer than least are.
func laggingReplicas(peers []nodehealth.CoreNode, least int) (trouble []string) {
	copies, whole := 0, 0
	for _, p := range peers {
		if p.Copy {
			copies++
		}
		switch {
		case !p.Online:
			trouble = append(trouble, fmt.Sprintf("%s has been offline for %v", p.Name, p.Active.Round(time.Second)))
		case !p.Copy:
		case !p.Current:
			trouble = append(trouble, fmt.Sprintf("%s is behind by %d entries", p.Name, p.Lag))
		default:
			whole++
		}
	}
	if want := max(copies, least); whole < want {
		return append([]string{fmt.Sprintf("%d of %d log replicas are up to date", whole, want)}, trouble...)
	}
	return nil
}

// damageCheck reports damage without its details, because /readyz is public.
func (h logHealth) damageCheck() edge.Check {
	return edge.Check{Name: incidents.DamageComponent, State: func(context.Context) string {
		if h.journal.Integrity.DamageTrouble() == "" {
			return ""
		}
		return "the node has found damage in the log; see its incident"
	}}
}

// hasRoomForWrites reports whether the log can store more contacts and weddings.
func (h logHealth) hasRoomForWrites(ctx context.Context) bool {
	fills, err := h.journal.Retention.CurrentFills(ctx) // an earlier result may predate the write that lacked room
	return err == nil && !slices.ContainsFunc(fills, func(f retention.Fill) bool {
		return f.Full && slices.Contains([]string{"config", "weddings", "wedding-index"}, f.Part)
	})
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

// partNames has display names for the parts of the log.
var partNames = map[string]string{
	"work": "pending deliveries", "dead": "dead letters", "config": "the configuration", "seen": "webhook IDs", "answers": "idempotent responses",
	"wedding-index": "the index of weddings",
}
