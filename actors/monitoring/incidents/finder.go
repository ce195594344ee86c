// Package incidents gathers the facts from which [alerts.Incidents] derives incidents: the state of the nodes and the
// log, the health of integrations, and the pending deliveries with their weddings. The API and the alerts share one
// [Finder], so they report the same incidents.
//
// No goroutine of this package outlives the call that started it.
package incidents

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cluster/stream"
)

// The dependencies of a Finder. Implementations must be safe for concurrent use.
type (
	// Log lists the core nodes and the work queue. *journal.Journal implements it.
	Log interface {
		CoreNodes(ctx context.Context) ([]nodehealth.CoreNode, error)
		Waiting(ctx context.Context, after uint64, limit int) ([]event.QueueEntry, error)
		LastSeen() uint64 // the latest sequence; it needs no request
	}
	// Members lists the cluster's nodes.
	Members interface{ View() *cluster.View }
	// Engine reports the health of integrations, and what accounts with a daily ceiling have spent.
	Engine interface {
		// NotableHealths includes at least the integrations that need attention, and HealthsOf those with the given IDs.
		NotableHealths(ctx context.Context) []event.Health
		HealthsOf(ctx context.Context, ids []string) []event.Health
		Spending(ctx context.Context) ([]alerts.Spending, error)
	}
)

// Config configures [New]. Every field is required unless its comment says otherwise.
type Config struct {
	Log          Log
	Members      Members
	Integrations *registry.Registry
	Engine       Engine
	Node         string // this node's name; optional
	// Writes reports whether a write to the log has succeeded recently, on any node.
	Writes func() bool
	// Wedding returns a wedding's index entry, or nil.
	Wedding func(id string) *wedding.Entry
	// FindWeddings searches the index of weddings.
	FindWeddings func(context.Context, wedding.Query) ([]*wedding.Entry, error)
	// Setup is checked for missing settings and owners. It may be nil.
	Setup *registry.Registry
	// Ignored returns the events that an upgrade has stopped from changing weddings. began is zero until their incident is recorded.
	Ignored func(ctx context.Context, began time.Time) alerts.IgnoredEvents
	// Troubles returns why components are unhealthy, by node and component.
	Troubles func(ctx context.Context) map[string]map[string]string
	// Filling returns the parts of the log that are nearly full.
	Filling func(ctx context.Context) []alerts.Filling
	// Backlog returns the events that their weddings lack.
	Backlog func(ctx context.Context) (progress.Backlog, error)
	// Unreviewed counts the weddings and deliveries that wait for a review after a restore.
	Unreviewed func(context.Context) (alerts.Unreviewed, error)
	// Delays returns the work that wedsync's own limits make late.
	Delays func() []alerts.Delay
	// Began returns the start time of each incident, by ID, as given in its alert.
	Began func(ctx context.Context) (map[string]time.Time, error)
	Now   func() time.Time
	Clock *clock.Clock // optional; with a manual clock, no result is cached
}

// logWait limits a request to the log, which does not respond while it has no leader.
const logWait = 2 * time.Second

// Finder finds the active incidents. It is safe for concurrent use.
type Finder struct {
	cfg          Config
	pending      pendingCache
	failureTimes failureTimes
	lastSeen     atomic.Uint64 // see logAdvanced
}

// New returns a Finder.
func New(cfg Config) *Finder {
	return &Finder{cfg: cfg, failureTimes: failureTimes{since: map[string]time.Time{}}}
}

// Viewer limits what a caller learns from incidents.
type Viewer struct {
	System bool // the viewer may see incidents of the nodes and the log
	// Manages reports whether the viewer may see an integration. If it is nil, the viewer sees all integrations and
	// the vendors' error budgets.
	Manages      func(*event.Integration) bool
	Integrations []string                  // if Manages is set, at least the IDs that it accepts
	Owner        facts.Owner               // whose private weddings to look up
	Sees         func(*wedding.Entry) bool // nil if the viewer sees all weddings
}

// All returns the active incidents of all owners, given the vendors whose error budgets are burning.
func (x *Finder) All(ctx context.Context, burning []alerts.Burning) []alerts.Incident {
	return x.Visible(ctx, Viewer{System: true}, func(context.Context) ([]alerts.Burning, error) { return burning, nil })
}

// System returns the active incidents of the nodes and the log. It fails while their state is unknown, for example
// during a leader election.
func (x *Finder) System(ctx context.Context) ([]alerts.Incident, error) {
	f := alerts.Facts{Now: x.cfg.Now()}
	if answers := x.system(ctx, &f); !answers && f.Lost == nil {
		return nil, stream.ErrUnavailable
	}
	return alerts.Incidents(f), nil
}

// Visible returns the active incidents that a viewer may see. It calls burning only if the log is working.
func (x *Finder) Visible(ctx context.Context, v Viewer, burning func(context.Context) ([]alerts.Burning, error)) []alerts.Incident {
	f := alerts.Facts{Now: x.cfg.Now()}
	answers := x.system(ctx, &f)
	delays := f.Delays
	if !v.System {
		f = alerts.Facts{Now: f.Now}
	}
	if f.Lost != nil && !answers { // nothing else can be checked without the log
		return alerts.Incidents(f)
	}
	if v.Manages == nil && answers {
		f.Burning, _ = burning(ctx) // best effort: the other facts are still valid
	}
	waits := false
	for _, h := range x.healths(ctx, v, f.Burning) {
		entry, ok := x.cfg.Integrations.Lookup(h.Integration)
		if !ok || v.Manages != nil && !v.Manages(&entry.Integration) {
			continue
		}
		in := &entry.Integration
		if event.LoadRun(in.ID) != "" { // its failures are simulated
			continue
		}
		s := alerts.Subject{
			Name: registry.Title(in.ID, in.Name, in.Vendor, in.Owner), VendorName: registry.VendorName(in.Vendor),
			Owner: ownerOf(x.cfg.Integrations, in), Refused: h.Refused(in.Paused), Health: h,
		}
		f.Integrations = append(f.Integrations, s)
		late := h.Late > 0 && !h.Behind // reading the work queue would add to the overload
		refused := s.Refused || h.Refusals > 0
		stuck := refused || h.State == event.Open || late
		waits = waits || stuck
	}
	if !v.System {
		f.Delays = x.visibleDelays(v, delays, f.Integrations)
	}
	if waits {
		f.Fleet = x.cfg.Integrations.CountByVendor()
	}
	if waits && answers {
		f.Waits = x.waits(ctx, v)
	}
	foldAccounts(&f)
	return alerts.Incidents(f)
}

// ownerOf returns [alerts.Subject.Owner].
func ownerOf(all *registry.Registry, in *event.Integration) string {
	if all.IsAccount(in.ID) {
		return ""
	}
	return in.Party()
}

// healths returns at least the health of the viewer's integrations that need attention, or whose error budgets are burning.
func (x *Finder) healths(ctx context.Context, v Viewer, burning []alerts.Burning) []event.Health {
	if v.Manages != nil {
		return x.cfg.Engine.HealthsOf(ctx, v.Integrations)
	}
	all := x.cfg.Engine.NotableHealths(ctx)
	var missing []string
	for _, b := range burning {
		if b.Integration != "" && !slices.ContainsFunc(all, func(h event.Health) bool { return h.Integration == b.Integration }) {
			missing = append(missing, b.Integration)
		}
	}
	if len(missing) == 0 {
		return all
	}
	return slices.Concat(all, x.cfg.Engine.HealthsOf(ctx, missing))
}

// waits describes the pending deliveries that are due. A wedding appears under one ID, whichever alias an event used.
func (x *Finder) waits(ctx context.Context, v Viewer) (waits []alerts.Wait) {
	all, _ := x.Pending(ctx) // best effort: an incident is valid without its weddings
	for i := range all {
		p := &all[i]
		if !p.NotBefore.IsZero() {
			continue
		}
		wait := alerts.Wait{Integration: p.Integration, Wedding: p.WeddingID}
		if e := x.WeddingOf(v, p); e != nil {
			wait.Wedding = facts.PublicID(e.ID)
			wait.Day, _ = event.ReadMoment(e.Start) // an unknown start is the zero Moment
		}
		waits = append(waits, wait)
	}
	return waits
}
