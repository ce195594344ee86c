package api

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
)

func (a *API) routeIncidents(h huma.API) {
	handle(h, huma.Operation{
		OperationID: "incidents", Method: http.MethodGet, Path: "/api/incidents", Tags: []string{"about"}, Security: needs(access.IntegrationsRead),
		Summary:     "List active incidents, most severe first",
		Description: "These are the incidents shown on the admin page and in alerts. Each vendor has at most one. Node incidents require the scope " + string(access.StatusRead) + ".",
	}, a.incidents)
}

func (a *API) incidents(ctx context.Context, _ *struct{}) (*body[page[alerts.Incident]], error) {
	return &body[page[alerts.Incident]]{page[alerts.Incident]{Items: a.incidentsFor(ctx, callerOf(ctx).Caller, a.cfg.Burning)}}, nil
}

// Incidents returns what is wrong, of all owners, with the error budgets that burn.
func (a *API) Incidents(ctx context.Context, burning []alerts.Burning) []alerts.Incident {
	return a.incidentsFor(ctx, access.Everybody("system"), func(context.Context) ([]alerts.Burning, error) { return burning, nil })
}

// SystemIncidents returns what is wrong with the nodes and the log. It fails while that cannot be known, as when the log elects
// a leader.
func (a *API) SystemIncidents(ctx context.Context) ([]alerts.Incident, error) {
	f := alerts.Facts{Now: a.cfg.Now()}
	if answers := a.system(ctx, &f); !answers && f.Lost == nil {
		return nil, journal.ErrUnavailable
	}
	return alerts.Incidents(f), nil
}

func (a *API) incidentsFor(ctx context.Context, c *access.Caller, burning func(context.Context) ([]alerts.Burning, error)) []alerts.Incident {
	f := alerts.Facts{Now: a.cfg.Now()}
	answers := a.system(ctx, &f)
	if !c.Has(access.StatusRead) {
		f = alerts.Facts{Now: f.Now}
	}
	if f.Lost != nil && !answers { // what else there is cannot be found out
		return alerts.Incidents(f)
	}
	healths := map[string]event.Health{}
	for _, h := range a.cfg.Engine.Healths(ctx) {
		healths[h.Integration] = h
	}
	waits := false
	for _, in := range a.cfg.Integrations.Integrations() {
		h, ok := healths[in.ID]
		if !ok || c.Limited() && !c.Owns(in.Owner) {
			continue
		}
		s := alerts.Subject{Name: integrationTitle(in.ID, in.Name, in.Vendor, in.Owner), VendorName: in.Vendor, Refused: in.Paused != nil && in.Paused.By == event.PausedBySystem, Health: h}
		if vendor, err := adapter.Lookup(in.Vendor); err == nil {
			s.VendorName = vendor.Describe().Name
		}
		f.Integrations = append(f.Integrations, s)
		waits = waits || s.Refused || h.State == event.Open || h.Late > 0
	}
	if !c.Limited() && answers {
		f.Burning, _ = burning(ctx) // without them, the others' numbers hold
	}
	if waits && answers {
		all, _ := a.waitingNow(ctx) // likewise; the others' numbers hold
		for _, d := range all {
			if d.HeldUntil.IsZero() {
				f.Waits = append(f.Waits, alerts.Wait{Integration: d.Integration, Wedding: d.WeddingID, Day: d.day})
			}
		}
	}
	return alerts.Incidents(f)
}

// spells are since when something is not well, by what that is.
type spells struct {
	mu    sync.Mutex
	since map[string]time.Time
}

const (
	// electionTakes is how long a log without a leader is nothing to tell of: events wait for the next one.
	electionTakes = 10 * time.Second
	// takeOverTakes is how long the same holds for shards that nobody works for.
	takeOverTakes = 30 * time.Second
)

// system finds out how the nodes and the log stand, and whether the log answers.
func (a *API) system(ctx context.Context, f *alerts.Facts) (answers bool) {
	ctx, cancel := context.WithTimeout(ctx, logWait)
	defer cancel()
	asked := make(chan map[string]map[string]string, 1)
	go func() { asked <- a.cfg.Troubles(ctx) }()
	nodes, err := a.cfg.History.CoreNodes(ctx)
	troubles := <-asked
	view := a.cfg.Members.View()
	copies, whole, away := 0, 0, 0
	for _, n := range nodes {
		m, here := view.Member(n.Name) // the log finds out later
		gone := !here || !n.Online
		switch {
		case here && m.Failed:
			f.Gone = append(f.Gone, alerts.Gone{Name: n.Name, Why: cmp.Or(troubles[n.Name][logComponent], "its log replica is not working")})
		case gone:
			f.Gone = append(f.Gone, alerts.Gone{Name: n.Name, Since: f.Now.UTC().Add(-n.Active)})
		}
		if gone {
			away++
		}
		if n.Copy {
			copies++
			if !gone {
				whole++
			}
		}
	}
	answers = err == nil && (copies == 0 || whole > copies/2)
	if answers {
		f.Filling = a.cfg.Filling(ctx)
		f.Began, _ = a.cfg.Began(ctx) // without it, they begin now
	}
	for _, name := range slices.Sorted(maps.Keys(troubles)) {
		if how := troubles[name][diskComponent]; how != "" {
			f.Filling = append(f.Filling, alerts.Filling{ID: "disk:" + name, What: "the disk of " + name, How: how})
		}
	}
	for _, p := range f.Filling {
		if p.Refuses {
			f.Why = p.What + " is full"
		}
	}
	if answers && f.Why == "" {
		f.Why = allRefuse(view, troubles)
		answers = f.Why == ""
	}
	now := f.Now.UTC()
	passes := electionTakes
	if away > len(nodes)/2 {
		passes = 0
	}
	f.Lost = a.spells.look(logComponent, answers && f.Why == "", passes, now)
	for _, m := range view.Members() {
		held := troubles[m.Name][shardsComponent]
		if since := a.spells.look(shardsComponent+":"+m.Name, held == "", takeOverTakes, now); since != nil {
			f.Idle = append(f.Idle, alerts.Gone{Name: m.Name, Since: *since, Why: held})
		}
	}
	return answers
}

// The components of a node's readiness that incidents go by.
const (
	logComponent    = "log"
	diskComponent   = "disk"
	shardsComponent = "shards"
)

// allRefuse says why no node takes events; "" where one does.
func allRefuse(view *cluster.View, troubles map[string]map[string]string) (why string) {
	for _, m := range view.Members() {
		if !m.Roles.Has(cluster.Core) {
			continue
		}
		says := troubles[m.Name][logComponent]
		if says == "" {
			return ""
		}
		why = cmp.Or(why, says)
	}
	return why
}

// look takes note of whether something is well, and returns since when it is not, once it has not passed in the time that it may take.
func (s *spells) look(what string, well bool, passes time.Duration, now time.Time) *time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if well {
		delete(s.since, what)
		return nil
	}
	began, known := s.since[what]
	if !known {
		began = now
		if s.since == nil {
			s.since = map[string]time.Time{}
		}
		s.since[what] = began
	}
	if now.Sub(began) < passes {
		return nil
	}
	return &began
}
