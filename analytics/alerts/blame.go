package alerts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
)

// Burn rates are measured by vendor, but a vendor such as webhook has the systems of many parties. The recent outcomes of each
// integration decide whose alert a burn is, and whether it may be a page.

// recently is the window of those outcomes.
const recently = 5 * time.Minute

// Outcome counts the recent deliveries of one integration.
type Outcome struct {
	Scope
	Name, Owner string // as in [Subject]
	model.Tally
}

// blamed has the burns of one scope.
type blamed struct {
	burns  []model.Burn
	mostly string // the name of the owner's integration that has caused most of them, if any
}

// blame assigns each vendor's burns to a scope. It adds the burns of the integrations for which the operator is responsible, because
// the vendor's other deliveries can outnumber theirs.
func (s *state) blame(ctx context.Context, burns map[string][]model.Burn, cfg *Config) map[Scope]blamed {
	recent, open := map[string][]Outcome{}, map[string][]Scope{} // by vendor
	for _, key := range slices.Sorted(maps.Keys(s.Alerts)) {
		a := s.Alerts[key]
		open[a.Vendor] = append(open[a.Vendor], a.Scope)
	}
	all := map[Scope]blamed{}
	add := func(scope Scope, b model.Burn, mostly string) {
		if !slices.Contains(open[scope.Vendor], scope) {
			if len(open[scope.Vendor]) >= namesShown {
				scope.Integration = ""
			}
			open[scope.Vendor] = append(open[scope.Vendor], scope)
		}
		all[scope] = blamed{append(all[scope].burns, b), cmp.Or(all[scope].mostly, mostly)}
	}
	pair := model.BurnPairs()[0]
	pair.Short, pair.Long = recently, recently
	for _, o := range cfg.Recent(ctx, recently) {
		recent[o.Vendor] = append(recent[o.Vendor], o)
		for _, objective := range objectives() {
			b := model.NewBurn(objective, pair, func(time.Duration) model.Tally { return o.Tally })
			if o.Owner == "" && b.Burning && b.Long.Bad >= cfg.MinFailures {
				add(o.Scope, b, "")
			}
		}
	}
	for vendor := range burns {
		for _, b := range burns[vendor] {
			if !b.Burning {
				continue
			}
			scope := Scope{Vendor: vendor}
			culprit, parties, bad := culpritOf(recent[vendor], b.Objective)
			// A long window may burn from one owner's earlier backlog, unless the recent rate accounts for half of it.
			current := 2*bad*uint64(max(time.Duration(b.Short.Window)/recently, 1)) >= b.Short.Bad
			switch {
			case culprit.Integration != "" && culprit.Owner == "":
				add(culprit.Scope, b, "")
				continue
			case culprit.Integration == "" && parties >= manyOwners && current:
				add(scope, b, "")
				continue
			case parties == 0 && len(open[vendor]) > 0: // a long window outlasts the failures that have been reported
				scope = open[vendor][0]
			}
			b.Severity = model.SeverityTicket
			add(scope, b, culprit.Name)
		}
	}
	return all
}

// culpritOf counts the deliveries that have missed an objective, and their parties. If one party has most of those deliveries, it also
// returns one of that party's integrations.
func culpritOf(recent []Outcome, objective model.Objective) (culprit Outcome, parties int, all uint64) {
	var most uint64
	byParty := map[string]uint64{}
	for _, o := range recent {
		bad, party := o.Bad(objective), cmp.Or(o.Owner, o.Integration)
		if bad == 0 {
			continue
		}
		all += bad
		byParty[party] += bad
		if byParty[party] > most {
			most, culprit = byParty[party], o
		}
	}
	if 2*most <= all {
		culprit = Outcome{}
	}
	return culprit, len(byParty), all
}
