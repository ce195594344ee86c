package main

import (
	"fmt"
	"regexp"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Planners publish changes of the same weddings, each on a channel of its own. Their channels are numbered after the
// others. They soon move on to the next wedding, so that later changes cannot hide a stale value.
const (
	planners      = 3
	plannerPrefix = "planner:desk:"
	weddingLasts  = time.Second
	lateEvery     = 4 // every fourth change occurred lateBy earlier
	lateBy        = 700 * time.Millisecond
)

func plannerRoutes() []string { return []string{"studiocloud", flakyVendor} }

// The weddings pass the planners' changes on to the couples' channels, from which a mapping routes them to this vendor.
const passedOnVendor = "webhook"

// ofPlannedWedding is a mapping's condition for the events of the planners' weddings, whose IDs plannedWedding matches.
const ofPlannedWedding = `(payload.coupleId ?? "") contains "w"`

var plannedWedding = regexp.MustCompile(`^(r\d+)w\d+$`)

// allChannels is the number of channels, including the planners'.
const allChannels = channels + planners

func (s *stage) mapPlanners() {
	m := event.Mapping{ID: "planners", Pattern: plannerPrefix + "*"}
	for _, name := range plannerRoutes() {
		m.Targets = append(m.Targets, event.Target{Integration: name})
	}
	must.Do(s.nodes[0].API.Map(s.Ctx, m))
	m = event.Mapping{ID: "passed-on", Pattern: kinds[1].pattern, When: ofPlannedWedding, Targets: []event.Target{{Integration: passedOnVendor}}}
	must.Do(s.nodes[0].API.Map(s.Ctx, m))
}

// change returns a planner's nth change. No two changes of a round have the same ceremony time.
func (l *load) change(ch, n int, now time.Time) *checker.Statement {
	ceremony := time.Date(now.Year()+1, time.June, 12, 8, n*planners+ch, 0, 0, time.UTC)
	s := &checker.Statement{
		Wedding: fmt.Sprintf("%sw%d", l.round, now.Truncate(weddingLasts).Unix()), Type: eventType, OccurredAt: now,
		Facts: map[string]string{"ceremonyTime": ceremony.Format(time.RFC3339)},
	}
	if (n+ch)%lateEvery == 0 {
		s.OccurredAt = now.Add(-lateBy)
	}
	return s
}

// noteValues records the facts in a call for a planner's event, and reports whether the call is a correction. The
// caller must hold s.mu.
func (s *stage) noteValues(r vendors.Receipt, channel, mark string) (correction bool) {
	wedding, facts := s.sims.FactsOf(r)
	v := checker.Value{Integration: r.Vendor, Wedding: wedding, At: r.At, Correction: r.ID != event.DeliveryID(channel, mark, r.Vendor)}
	v.Current = r.Vendor != "webhook"
	round := marks.FindStringSubmatch(mark)[1]
	for v.Fact, v.Value = range facts {
		s.values[round] = append(s.values[round], v)
	}
	return v.Correction
}

// notePassedOn records the facts in a call if it passes on a planner's change, and reports whether it does. The caller must hold s.mu.
func (s *stage) notePassedOn(r vendors.Receipt) bool {
	if r.Vendor != passedOnVendor || !r.Taken {
		return false
	}
	wedding, facts := s.sims.FactsOf(r)
	found := plannedWedding.FindStringSubmatch(wedding)
	if found == nil {
		return false
	}
	v := checker.Value{Integration: r.Vendor, Wedding: wedding, At: r.At}
	for v.Fact, v.Value = range facts {
		s.values[found[1]] = append(s.values[found[1]], v)
	}
	return true
}

// valuesOf returns the facts that vendors received in a round.
func (s *stage) valuesOf(round string) []checker.Value {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values[round]
}
