package alerts

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// An outage is a scope's Down or Refused incident, together with the time that its backlog takes to drain. It alerts
// however few deliveries it delays. It replaces the latency alert, which would report the same problem.
//
// An incident that only the integrations' owners can end is a quiet outage. It sends nothing, but still explains why their
// deliveries are late once they have connected again.

// Outcomes finds the deliveries that did not arrive after an outage.
type Outcomes interface {
	// Mark returns the current position in the list of dead letters.
	Mark(ctx context.Context) (uint64, error)
	// Shortfall counts the dead letters after mark, and how many of the vendor's given integrations have stopped or are down.
	Shortfall(ctx context.Context, vendor string, integrations []string, mark uint64) (Shortfall, error)
}

// Shortfall explains why not every delivery arrived. It is zero if all did.
type Shortfall struct {
	Failed  uint64 // dead letters
	Stopped int    // integrations that were paused, disabled or deleted
	Down    int    // integrations that have not recovered
}

// outage is the stored state of a scope's outage.
type outage struct {
	Name         string    `json:"name"`  // of the vendor, or of the only affected integration
	Since        time.Time `json:"since"` // when the incident began
	Opened       time.Time `json:"opened"`
	Mark         uint64    `json:"mark,omitempty"`
	Integrations []string  `json:"integrations"`        // the first affected integrations
	Waiting      uint64    `json:"waiting"`             // the largest backlog seen
	Reported     int       `json:"reported"`            // the number of integrations in the last alert
	ReportedAt   time.Time `json:"reportedAt"`          // when the last alert was queued
	Back         time.Time `json:"back,omitzero"`       // when the vendor recovered; zero while it is down
	Drained      time.Time `json:"drained,omitzero"`    // when the backlog was gone; zero until then
	Announced    []string  `json:"announced,omitempty"` // of a combined outage: the integrations that have been alerted and are still down
	Quiet        bool      `json:"quiet,omitempty"`
	Ticket       bool      `json:"ticket,omitempty"`
}

const (
	// outageSample is the number of affected integrations that an outage remembers.
	outageSample = 100
	// spreadAfter is the least time between two alerts about an outage that spreads to twice as many integrations.
	spreadAfter = 5 * time.Minute
	// further takes the place of an integration's ID in the scope of a combined outage. No ID has a dot.
	further = "further.ones"
)

// severity returns the severity of the outage's alerts, or "" if it is quiet.
func (o *outage) severity() model.Severity {
	switch {
	case o.Quiet:
		return ""
	case o.Ticket:
		return model.SeverityTicket
	}
	return model.SeverityPage
}

// covers reports whether the outage may take the place of an alert with the given severity.
func (o *outage) covers(severity model.Severity) bool {
	return severity != model.SeverityPage || o.severity() == severity
}

// outageOf returns the outage that an incident opens.
func outageOf(i *Incident, now time.Time) outage {
	return outage{Name: i.name, Since: i.Since, Opened: now, Quiet: i.forOwners, Ticket: i.Severity == model.SeverityTicket}
}

func (i *Incident) isOutage() bool { return i.Kind == Down || i.Kind == Refused }

// isDown reports whether a scope's incident, which may be nil, opens or continues an outage. A less severe outage waits until the
// open one has had its all-clear.
func (s *state) isDown(i *Incident) bool {
	if i == nil || !i.isOutage() {
		return false
	}
	o, open := s.Outages[i.scope().key()]
	next := outageOf(i, o.Opened)
	return !open || rank(next.severity()) >= rank(o.severity())
}

// trackOutages opens, updates and closes outages, given the incidents by the keys of their scopes.
func (s *state) trackOutages(ctx context.Context, found map[string]*Incident, now time.Time, cfg *Config) error {
	found = s.combineFurther(found)
	for _, key := range slices.Sorted(maps.Keys(found)) {
		if s.isDown(found[key]) {
			if err := s.markDown(ctx, found[key], now, cfg); err != nil {
				return err
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.Outages)) {
		if !s.isDown(found[key]) {
			s.markBack(ctx, scopeOf(key), found[key], now, cfg)
		}
	}
	return nil
}

// combineFurther returns the incidents to alert about. Only namesShown integrations of a vendor have outages of their own at a time.
// All further ones share one until they recover, whose alerts name those that have joined it.
func (s *state) combineFurther(found map[string]*Incident) map[string]*Incident {
	taken := map[string]int{} // by vendor
	for key := range s.Outages {
		if scope := scopeOf(key); scope.Integration != "" && scope.Integration != further {
			taken[scope.Vendor]++
		}
	}
	kept, rest := map[string]*Incident{}, map[string][]*Incident{}
	for _, key := range slices.Sorted(maps.Keys(found)) {
		i := found[key]
		if _, open := s.Outages[key]; !open && i.Integration != "" && i.isOutage() {
			if taken[i.Vendor] >= namesShown || s.announced(i.scope()) {
				rest[i.Vendor] = append(rest[i.Vendor], i)
				continue
			}
			taken[i.Vendor]++
		}
		kept[key] = i
	}
	for vendor, all := range rest {
		slices.SortStableFunc(all, func(a, b *Incident) int { return b.Since.Compare(a.Since) })
		sum := Incident{
			Kind: all[0].Kind, Vendor: vendor, Integration: further, Severity: model.SeverityPage, Since: all[len(all)-1].Since,
			Integrations: len(all), name: all[0].vendorName, vendorName: all[0].vendorName,
		}
		var names, ids []string
		for _, i := range all {
			ids, sum.Waiting = append(ids, i.Integration), sum.Waiting+i.Waiting
			if !s.announced(i.scope()) {
				names = append(names, i.name)
			}
		}
		sum.Text, sum.affected = "Further integrations have stopped working, the latest first: "+firstNames(names), strings.Join(ids, " ")
		kept[sum.scope().key()] = &sum
	}
	return kept
}

// announced reports whether an integration is down, and its vendor's combined outage has alerted about it.
func (s *state) announced(scope Scope) bool {
	_, found := slices.BinarySearch(s.Outages[Scope{scope.Vendor, further}.key()].Announced, scope.Integration)
	return found
}

// markDown records that a scope is down. It alerts at the start, and again if the outage spreads or becomes more severe.
func (s *state) markDown(ctx context.Context, i *Incident, now time.Time, cfg *Config) (err error) {
	scope, next := i.scope(), outageOf(i, now)
	o, open := s.Outages[scope.key()]
	if open = open && o.severity() == next.severity(); !open {
		o = next
		if o.Mark, err = cfg.Outcomes.Mark(ctx); err != nil {
			return fmt.Errorf("read dead letters: %w", err)
		}
	}
	if o.Quiet {
		s.Outages[scope.key()] = outage{Name: i.name, Since: i.Since, Quiet: true}
		return nil
	}
	maps.DeleteFunc(s.Alerts, func(_ string, a *alert) bool {
		return a.Late && o.covers(a.Severity) && (a.Scope == scope || a.Scope == Scope{Vendor: i.Vendor})
	})
	o.Back, o.Drained, o.Waiting = time.Time{}, time.Time{}, max(o.Waiting, i.Waiting)
	for id := range strings.FieldsSeq(i.affected) {
		if len(o.Integrations) < outageSample && !slices.Contains(o.Integrations, id) {
			o.Integrations = append(slices.Clip(o.Integrations), id)
		}
	}
	if len(o.Integrations) > 1 {
		o.Name = i.vendorName
	}
	spreads := i.Integrations >= 2*o.Reported
	var members []string
	if i.Integration == further {
		members = slices.Sorted(strings.FieldsSeq(i.affected))
		o.Announced = slices.DeleteFunc(slices.Clone(members), func(id string) bool { return !s.announced(Scope{i.Vendor, id}) })
		spreads = len(members) > len(o.Announced)
	}
	if !open || spreads && now.Sub(o.ReportedAt) >= spreadAfter {
		o.Reported, o.ReportedAt, o.Announced = i.Integrations, now, members
		a := o.alert(scope)
		s.queueNotice(a, fmt.Sprint("down-", now.UnixMilli()), event.BurnStarted, burnStarted{
			Status: i.Text, Scope: scope.shown(), Severity: a.Severity, Objective: a.Objective, Goal: goal(a.Objective), Since: o.Since,
			Kind: i.Kind, Cause: i.Cause, Notes: details(cfg.AdminURL, pendingPage(a.Vendor)),
		}, now)
	}
	s.Outages[scope.key()] = o
	return nil
}

// markBack records that a scope is no longer down, and sends the all-clear once its backlog has been gone for
// ResolveAfter. left is the scope's remaining incident, if any.
func (s *state) markBack(ctx context.Context, scope Scope, left *Incident, now time.Time, cfg *Config) {
	key := scope.key()
	o := s.Outages[key]
	if left != nil && !o.covers(left.Severity) { // the page hides whether the outage has ended
		return
	}
	if o.Back.IsZero() {
		o.Back = now
	}
	continues := left != nil && !left.isOutage() && !o.Quiet // otherwise their backlogs are unrelated
	switch {
	case continues && left.Waiting > 0 && left.oldest.Before(o.Back):
		o.Drained = time.Time{}
	case o.Drained.IsZero():
		o.Drained = now
	}
	s.Outages[key] = o
	if o.Drained.IsZero() || now.Sub(o.Drained) < cfg.ResolveAfter {
		return
	}
	short, err := cfg.Outcomes.Shortfall(ctx, scope.Vendor, o.Integrations, o.Mark)
	if err != nil { // other alerts must not wait for this one
		cfg.Logger.Warn().Err(err).Str("vendor", scope.Vendor).Msg("cannot check whether an outage has ended; retrying")
		return
	}
	delete(s.Outages, key)
	s.Drained[scope.Vendor] = o.Drained
	if o.Quiet {
		return
	}
	a, page := o.alert(scope), deliveriesPage(scope.Vendor)
	if short.Failed > 0 {
		page = failedPage(scope.Vendor)
	}
	s.queueNotice(a, "back", event.BurnEnded, burnEnded{
		Status: o.allClear(short, now), Scope: scope.shown(), Severity: a.Severity, Objective: a.Objective, Goal: goal(a.Objective),
		Since: o.Since, Until: o.Back, Notes: details(cfg.AdminURL, page),
	}, now)
}

// shown returns the scope as it appears in an alert.
func (s Scope) shown() Scope {
	if s.Integration == further {
		return Scope{Vendor: s.Vendor}
	}
	return s
}

// alert returns the latency alert that the outage's notices are sent as.
func (o *outage) alert(scope Scope) *alert {
	return &alert{Scope: scope, Objective: model.ForLatency, Severity: o.severity(), Since: o.Opened}
}

// allClear describes how the outage ended. If deliveries are missing, the vendor may still be down.
func (o *outage) allClear(short Shortfall, now time.Time) string {
	began := "; the problem began at " + timeOfDay(o.Since, now)
	if short == (Shortfall{}) {
		arrived := "all " + number(o.Waiting) + " pending events arrived"
		if o.Waiting == 1 {
			arrived = "the pending event arrived"
		}
		return o.Name + " has been back since " + timeOfDay(o.Back, now) + ": " + arrived + began
	}
	var parts []string
	if short.Stopped > 0 {
		parts = append(parts, counted(uint64(short.Stopped), "integration was", "integrations were")+" paused, disabled or deleted")
	}
	if short.Down > 0 {
		parts = append(parts, counted(uint64(short.Down), "integration is", "integrations are")+" still down")
	}
	if short.Failed > 0 {
		parts = append(parts, counted(short.Failed, "delivery", "deliveries")+" failed and can be replayed")
	}
	return "The " + o.Name + " incident ended at " + timeOfDay(o.Back, now) + ": " + strings.Join(parts, ", ") + began
}
