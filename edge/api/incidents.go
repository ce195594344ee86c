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

// Incidents returns the active incidents of all owners, given the vendors whose error budgets are burning.
func (a *API) Incidents(ctx context.Context, burning []alerts.Burning) []alerts.Incident {
	return a.incidentsFor(ctx, access.Everybody("system"), func(context.Context) ([]alerts.Burning, error) { return burning, nil })
}

// SystemIncidents returns the active incidents of the nodes and the log. It fails while their state is
// unknown, for example during a leader election.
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
	if f.Lost != nil && !answers { // nothing else can be checked without the log
		return alerts.Incidents(f)
	}
	waits := false
	for _, h := range a.incidentHealths(ctx, caller{Caller: c}) {
		entry, ok := a.cfg.Integrations.Lookup(h.Integration)
		if !ok || c.Limited() && !c.Manages(entry.Integration.Owner, entry.Integration.ChargedTo) {
			continue
		}
		in := &entry.Integration
		s := alerts.Subject{Name: integrationTitle(in.ID, in.Name, in.Vendor, in.Owner), VendorName: in.Vendor, Refused: in.Paused != nil && in.Paused.By == event.PausedBySystem, Health: h}
		if vendor, err := adapter.Lookup(in.Vendor); err == nil {
			s.VendorName = vendor.Describe().Name
		}
		f.Integrations = append(f.Integrations, s)
		waits = waits || s.Refused || h.State == event.Open || h.Late > 0
	}
	if !c.Limited() && answers {
		f.Burning, _ = burning(ctx) // best effort: the other facts are still valid
	}
	if waits && answers {
		all, _ := a.waitingNow(ctx) // best effort, too
		for _, d := range all {
			if d.HeldUntil.IsZero() {
				f.Waits = append(f.Waits, a.waitOf(c, &d))
			}
		}
	}
	return alerts.Incidents(f)
}

// waitOf describes a pending delivery for incidents, which count a wedding once under all of its ids.
func (a *API) waitOf(c *access.Caller, d *waitingDelivery) alerts.Wait {
	wait := alerts.Wait{Integration: d.Integration, Wedding: d.WeddingID}
	if e := a.weddingOf(c, d); e != nil {
		wait.Wedding = idsOf(e)[0]
		wait.Day, _ = event.ReadMoment(e.Start) // an unknown start is the zero Moment
	}
	return wait
}

// failureTimes tracks when each unhealthy component started failing.
type failureTimes struct {
	mu    sync.Mutex
	since map[string]time.Time
}

const (
	// electionTakes is how long the log may have no leader before that is an incident. Events wait for the
	// new leader.
	electionTakes = 10 * time.Second
	// takeOverTakes is how long a shard may have no owner before that is an incident.
	takeOverTakes = 30 * time.Second
)

// system adds the state of the nodes and the log to f, and reports whether the log is working.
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
		m, here := view.Member(n.Name) // gossip notices a dead node before the log does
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
		f.Began, _ = a.cfg.Began(ctx) // on error, incidents start now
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
	grace := electionTakes
	if away > len(nodes)/2 {
		grace = 0
	}
	f.Lost = a.failureTimes.observe(logComponent, answers && f.Why == "", grace, now)
	for _, m := range view.Members() {
		held := troubles[m.Name][shardsComponent]
		if since := a.failureTimes.observe(shardsComponent+":"+m.Name, held == "", takeOverTakes, now); since != nil {
			f.Idle = append(f.Idle, alerts.Gone{Name: m.Name, Since: *since, Why: held})
		}
	}
	return answers
}

// The readiness components that incidents are based on.
const (
	logComponent    = "log"
	diskComponent   = "disk"
	shardsComponent = "shards"
)

// allRefuse returns the reason if every core node rejects events, and "" otherwise.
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

// observe records whether a component is healthy. Once the component has been unhealthy for the grace period,
// observe returns when the failure began. Otherwise it returns nil.
func (s *failureTimes) observe(what string, healthy bool, grace time.Duration, now time.Time) *time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if healthy {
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
	if now.Sub(began) < grace {
		return nil
	}
	return &began
}
