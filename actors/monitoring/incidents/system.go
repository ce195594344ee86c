package incidents

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/progress"
)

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
func (x *Finder) system(ctx context.Context, f *alerts.Facts) (answers bool) {
	ctx, cancel := context.WithTimeout(ctx, logWait)
	defer cancel()
	var troubles map[string]map[string]string
	var asking job.Group
	asking.Go(func() error {
		troubles = x.cfg.Troubles(ctx)
		return nil
	})
	nodes, err := x.cfg.Log.CoreNodes(ctx)
	_ = asking.Wait() // the goroutine returns no error
	f.Delays = x.cfg.Delays()
	view := x.cfg.Members.View()
	f.Gone = unfit(view)
	copies, whole, away := 0, 0, 0
	for _, n := range nodes {
		m, here := view.Member(n.Name) // gossip notices a dead node before the log does
		gone := !here || !n.Online
		if gone && !m.Failed {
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
	quorum := copies == 0 || whole > copies/2
	answers = err == nil && quorum && x.cfg.Writes()
	if answers {
		f.Filling = x.cfg.Filling(ctx)
		f.Spending, _ = x.cfg.Engine.Spending(ctx) // best effort: the other facts are still valid
		f.Began, _ = x.cfg.Began(ctx)              // on error, incidents start now
		x.addUnapplied(ctx, f)
		x.addLoops(ctx, f)
		x.addMissingSettings(ctx, f)
		f.Ignored = x.cfg.Ignored(ctx, f.Began[alerts.IgnoredEventsID])
	}
	for _, name := range slices.Sorted(maps.Keys(troubles)) {
		if how := troubles[name][diskComponent]; how != "" {
			f.Filling = append(f.Filling, alerts.Filling{ID: "disk:" + name, What: "the disk of " + name, How: how})
		}
		if detail := troubles[name][DamageComponent]; detail != "" {
			f.Damage = append(f.Damage, alerts.Damage{Node: name, Detail: detail})
		}
		if which := troubles[name][JobsComponent]; which != "" {
			f.Jobs = append(f.Jobs, alerts.FailingJobs{Node: name, Which: which})
		}
		f.Outbox.Late = cmp.Or(f.Outbox.Late, troubles[name][OutboxComponent])
		f.Outbox.Invalid = cmp.Or(f.Outbox.Invalid, troubles[name][OutboxRowsComponent])
		f.Outbox.Today = cmp.Or(f.Outbox.Today, troubles[name][OutboxTodayComponent])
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
	if x.logAdvanced() && !answers { // an overloaded log misses checks, but a failure cannot have begun before its last event
		x.failureTimes.observe(logComponent, true, grace, now)
	}
	self, _ := view.Member(x.cfg.Node)
	worksElsewhere := self.Failed && x.cfg.Writes()
	f.Lost = x.failureTimes.observe(logComponent, (answers || worksElsewhere) && f.Why == "", grace, now)
	for _, m := range view.Members() {
		why := troubles[m.Name][shardsComponent]
		if since := x.failureTimes.observe(shardsComponent+":"+m.Name, why == "", takeOverTakes, now); since != nil {
			f.Idle = append(f.Idle, alerts.Gone{Name: m.Name, Since: *since, Why: why})
		}
	}
	return answers
}

// unfit returns the nodes that have stepped aside.
func unfit(view *cluster.View) (all []alerts.Gone) {
	for _, m := range view.Members() {
		if m.Failed {
			all = append(all, alerts.Gone{Name: m.Name, Why: cmp.Or(m.Reason, "it cannot use the log")})
		}
	}
	return all
}

// logAdvanced reports whether the log has stored an event since the last call.
func (x *Finder) logAdvanced() bool {
	last := x.cfg.Log.LastSeen()
	return x.lastSeen.Swap(last) < last
}

// The readiness components that incidents are based on.
const (
	logComponent    = "log"
	diskComponent   = "disk"
	shardsComponent = "shards"

	OutboxComponent      = "outbox"       // rows of the database's outbox are delayed
	OutboxRowsComponent  = "outbox-rows"  // rows of the database's outbox are set aside
	OutboxTodayComponent = "outbox-today" // removals from today's weddings wait for approval
	DamageComponent      = "damage"       // the node has found damage in the log
	JobsComponent        = "jobs"         // background jobs panic repeatedly
	FitnessComponent     = "fitness"      // the node has stepped aside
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
		s.since[what] = began
	}
	if now.Sub(began) < grace {
		return nil
	}
	return &began
}

// addUnapplied adds the events that are missing from their weddings. The next call retries after an error.
func (x *Finder) addUnapplied(ctx context.Context, f *alerts.Facts) {
	backlog, _ := x.cfg.Backlog(ctx)
	f.Stuck.Count, f.Stuck.First = backlog.Count(progress.Stuck)
	f.Dropped.Count, f.Dropped.First = backlog.Count(progress.Lost)
	f.Unreviewed, _ = x.cfg.Unreviewed(ctx)
}

// addLoops adds the weddings that change in a loop. The next call retries after an error.
func (x *Finder) addLoops(ctx context.Context, f *alerts.Facts) {
	now := f.Now.Unix()
	entries, _ := x.cfg.FindWeddings(ctx, wedding.Query{Match: func(e *wedding.Entry) bool { return e.LoopEnd > now && event.LoadRun(e.ID) == "" }})
	f.Looping = collect.Map(entries, func(e *wedding.Entry) string { return e.ID })
}
