package alerts

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
)

// An outage is a vendor's Down or Refused incident, together with the time that its backlog takes to drain. It alerts
// however few deliveries it delays. It replaces the vendor's latency alert, which would report the same problem.
//
// An incident that only the integrations' owners can end is a quiet outage. It sends nothing, but still explains why their
// deliveries are late once they have connected again.

// Outcomes finds the deliveries that did not arrive after an outage.
type Outcomes interface {
	// Mark returns the current position in the list of dead letters.
	Mark(ctx context.Context) (uint64, error)
	// Shortfall counts the vendor's dead letters after mark, and how many of the given integrations have stopped.
	Shortfall(ctx context.Context, vendor string, integrations []string, mark uint64) (Shortfall, error)
}

// Shortfall explains why not every delivery arrived. It is zero if all did.
type Shortfall struct {
	Failed  uint64 // dead letters
	Stopped int    // integrations that were paused, disabled or deleted
}

// outage is the stored state of a vendor's outage.
type outage struct {
	Name         string    `json:"name"`  // the vendor's display name
	Since        time.Time `json:"since"` // when the incident began
	Opened       time.Time `json:"opened"`
	Mark         uint64    `json:"mark,omitempty"`
	Integrations []string  `json:"integrations"`     // the first affected integrations
	Waiting      uint64    `json:"waiting"`          // the largest backlog seen
	Reported     int       `json:"reported"`         // the number of integrations in the last alert
	ReportedAt   time.Time `json:"reportedAt"`       // when the last alert was queued
	Back         time.Time `json:"back,omitzero"`    // when the vendor recovered; zero while it is down
	Drained      time.Time `json:"drained,omitzero"` // when the backlog was gone; zero until then
	Quiet        bool      `json:"quiet,omitempty"`
}

const (
	// outageSample is the number of affected integrations that an outage remembers.
	outageSample = 100
	// spreadAfter is the least time between two alerts about an outage that spreads to twice as many integrations.
	spreadAfter = 5 * time.Minute
)

// isDown reports whether a vendor's incident, which may be nil, opens or continues an outage. A quiet outage waits until the
// one that has alerted has had its all-clear.
func (s *state) isDown(i *Incident) bool {
	if i == nil || i.Kind != Down && i.Kind != Refused {
		return false
	}
	o, open := s.Outages[i.Vendor]
	return !i.forOwners || !open || o.Quiet
}

// trackOutages opens, updates and closes outages, given each vendor's incident.
func (s *state) trackOutages(ctx context.Context, found map[string]*Incident, now time.Time, cfg *Config) error {
	for _, vendor := range slices.Sorted(maps.Keys(found)) {
		if s.isDown(found[vendor]) {
			if err := s.markDown(ctx, found[vendor], now, cfg); err != nil {
				return err
			}
		}
	}
	for _, vendor := range slices.Sorted(maps.Keys(s.Outages)) {
		if !s.isDown(found[vendor]) {
			s.markBack(ctx, vendor, found[vendor], now, cfg)
		}
	}
	return nil
}

// markDown records that a vendor is down. It alerts at the start, and again if the outage spreads.
func (s *state) markDown(ctx context.Context, i *Incident, now time.Time, cfg *Config) (err error) {
	if i.forOwners {
		s.Outages[i.Vendor] = outage{Name: i.vendorName, Since: i.Since, Quiet: true}
		return nil
	}
	o, open := s.Outages[i.Vendor]
	if open = open && !o.Quiet; !open {
		o = outage{Name: i.vendorName, Since: i.Since, Opened: now}
		if o.Mark, err = cfg.Outcomes.Mark(ctx); err != nil {
			return fmt.Errorf("read dead letters: %w", err)
		}
	}
	maps.DeleteFunc(s.Alerts, func(_ string, a *alert) bool { return a.Vendor == i.Vendor && a.Late })
	o.Back, o.Drained, o.Waiting = time.Time{}, time.Time{}, max(o.Waiting, i.Waiting)
	for id := range strings.FieldsSeq(i.affected) {
		if len(o.Integrations) < outageSample && !slices.Contains(o.Integrations, id) {
			o.Integrations = append(slices.Clip(o.Integrations), id)
		}
	}
	if !open || i.Integrations >= 2*o.Reported && now.Sub(o.ReportedAt) >= spreadAfter {
		o.Reported, o.ReportedAt = i.Integrations, now
		a := o.alert(i.Vendor)
		s.queueNotice(a, fmt.Sprint("down-", o.Reported), event.BurnStarted, burnStarted{
			Status: i.Text, Vendor: a.Vendor, Severity: a.Severity, Objective: a.Objective, Goal: goal(a.Objective), Since: o.Since,
			Kind: i.Kind, Cause: i.Cause, Notes: details(cfg.AdminURL, pendingPage(a.Vendor)),
		}, now)
	}
	s.Outages[i.Vendor] = o
	return nil
}

// markBack records that a vendor is no longer down, and sends the all-clear once its backlog has been gone for
// ResolveAfter. left is the vendor's remaining incident, if any.
func (s *state) markBack(ctx context.Context, vendor string, left *Incident, now time.Time, cfg *Config) {
	o := s.Outages[vendor]
	if o.Back.IsZero() {
		o.Back = now
	}
	continues := left != nil && !left.forOwners && !o.Quiet // otherwise their backlogs are unrelated
	switch {
	case continues && left.Waiting > 0 && left.oldest.Before(o.Back):
		o.Drained = time.Time{}
	case o.Drained.IsZero():
		o.Drained = now
	}
	s.Outages[vendor] = o
	if o.Drained.IsZero() || now.Sub(o.Drained) < cfg.ResolveAfter {
		return
	}
	short, err := cfg.Outcomes.Shortfall(ctx, vendor, o.Integrations, o.Mark)
	if err != nil { // other vendors' alerts must not wait for this one
		cfg.Logger.Warn().Err(err).Str("vendor", vendor).Msg("cannot check whether an outage has ended; retrying")
		return
	}
	delete(s.Outages, vendor)
	s.Drained[vendor] = o.Drained
	if o.Quiet {
		return
	}
	a, page := o.alert(vendor), deliveriesPage(vendor)
	if short.Failed > 0 {
		page = failedPage(vendor)
	}
	s.queueNotice(a, "back", event.BurnEnded, burnEnded{
		Status: o.allClear(short, now), Vendor: vendor, Severity: a.Severity, Objective: a.Objective, Goal: goal(a.Objective),
		Since: o.Since, Until: o.Back, Notes: details(cfg.AdminURL, page),
	}, now)
}

// alert returns the latency alert that the outage's notices are sent as.
func (o *outage) alert(vendor string) *alert {
	return &alert{Vendor: vendor, Objective: analytics.ForLatency, Severity: analytics.SeverityPage, Since: o.Opened}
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
	if short.Failed > 0 {
		parts = append(parts, counted(short.Failed, "delivery", "deliveries")+" failed and can be replayed")
	}
	return "The " + o.Name + " incident ended at " + timeOfDay(o.Back, now) + ": " + strings.Join(parts, ", ") + began
}
