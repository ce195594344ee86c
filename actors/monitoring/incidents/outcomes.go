package incidents

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
)

// DeadLetters lists dead letters. *journal.Journal implements it.
type DeadLetters interface {
	NewestDead(ctx context.Context) (uint64, error)
	DeadLetters(ctx context.Context, q workqueue.DeadQuery) ([]workqueue.StoredDeadLetter, error)
}

// Nodes reports on the integrations of all nodes. *actors.System implements it, and documents the methods.
type Nodes interface {
	HealthsOf(ctx context.Context, ids []string) []event.Health
	Live(ctx context.Context, q live.Query) (sum live.Report, silent []string)
	Late(ctx context.Context, by model.Dimension) map[string]uint64
}

// Outcomes finds the deliveries that have failed or were late.
type Outcomes struct {
	Dead         DeadLetters
	Nodes        Nodes
	Integrations *registry.Registry
}

// Recent is alerts.Config.Recent. It leaves out the integrations whose deliveries were all in time.
func (o Outcomes) Recent(ctx context.Context, window time.Duration) (all []alerts.Outcome) {
	report, _ := o.Nodes.Live(ctx, live.Query{By: model.ByIntegration, Last: int(window / time.Minute)})
	tallies := map[string]model.Tally{}
	for _, row := range report.Rows {
		if t := row.Minutes[0].Outcomes(); t.Bad(model.ForLatency) > 0 {
			tallies[row.Key] = t
		}
	}
	for id, late := range o.Nodes.Late(ctx, model.ByIntegration) {
		t := tallies[id]
		t.Waiting = late
		tallies[id] = t
	}
	for _, id := range slices.Sorted(maps.Keys(tallies)) {
		if entry, ok := o.Integrations.Lookup(id); ok && event.LoadRun(id) == "" {
			in := &entry.Integration
			all = append(all, alerts.Outcome{
				Vendor: in.Vendor, Integration: id, Name: registry.Title(id, in.Name, in.Vendor, in.Owner), Owner: ownerOf(o.Integrations, in), Tally: tallies[id],
			})
		}
	}
	return all
}

// Mark implements alerts.Outcomes.
func (o Outcomes) Mark(ctx context.Context) (uint64, error) { return o.Dead.NewestDead(ctx) }

// Shortfall implements alerts.Outcomes.
func (o Outcomes) Shortfall(ctx context.Context, vendor string, integrations []string, mark uint64) (alerts.Shortfall, error) {
	s := alerts.Shortfall{Stopped: len(integrations)}
	for _, h := range o.Nodes.HealthsOf(ctx, integrations) {
		switch h.State {
		case event.Unknown:
			return s, fmt.Errorf("the state of integration %s is %s", h.Integration, h.Reason)
		case event.Paused, event.DisabledState:
		case event.Open, event.Suspended:
			s.Stopped--
			s.Down++
		default:
			s.Stopped--
		}
	}
	affected := func(d *event.Delivery) bool { return d.Vendor == vendor && event.LoadRun(d.Integration) == "" }
	if len(integrations) == 1 && !o.Integrations.IsAccount(integrations[0]) {
		affected = func(d *event.Delivery) bool { return d.Integration == integrations[0] }
	}
	for {
		letters, err := o.Dead.DeadLetters(ctx, workqueue.DeadQuery{After: mark, Limit: waitingPage})
		if err != nil || len(letters) == 0 {
			return s, err
		}
		for _, l := range letters {
			mark = l.Seq
			if l.Letter.Incoming == nil && affected(&l.Letter.Delivery) {
				s.Failed++
			}
		}
	}
}
