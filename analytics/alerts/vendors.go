package alerts

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

const (
	// fewLate is the number of late deliveries at which a responsive vendor gets an incident.
	fewLate = DefaultMinFailures
	// manyRefusals is the number of refused messages that must be awaiting a retry before their vendor gets an incident.
	manyRefusals = 5
	// manyOwners is the least number of owners whose failures suggest a common cause, unless they have most of a vendor's integrations.
	manyOwners = 5
	// fewOwners is the number of owners whose failures never suggest that.
	fewOwners = 2
	// together is the period within which the outages of many owners begin if they have a common cause.
	together = 15 * time.Minute
)

// stuck reports whether deliveries to the integration are stopped until it recovers.
func (s *Subject) stuck() bool {
	return s.Refused || s.Health.State == event.Open || s.Health.State == event.Suspended
}

// waiting returns the number of events pending for the integration.
func (s *Subject) waiting() uint64 { return s.Health.InLine() + uint64(max(s.Health.InFlight, 0)) }

// vendors returns the incidents of the integrations. The result is not nil.
func (f *Facts) vendors() []Incident {
	f.waitsOf = map[string][]Wait{}
	for _, w := range f.Waits {
		f.waitsOf[w.Integration] = append(f.waitsOf[w.Integration], w)
	}
	all, others := []Incident{}, map[string][]Subject{}
	for _, s := range f.Integrations {
		h := &s.Health
		if s.Owner == "" {
			if i, ok := f.incident(Scope{h.Vendor, h.Integration}, []Subject{s}); ok {
				all = append(all, i)
				continue
			}
		}
		others[h.Vendor] = append(others[h.Vendor], s)
	}
	for vendor, subjects := range others {
		if i, ok := f.incident(Scope{Vendor: vendor}, subjects); ok {
			all = append(all, i)
		}
	}
	return all
}

// symptoms sorts a scope's integrations by what is wrong with them.
type symptoms struct {
	down, refused, lapsed, retrying, late []Subject

	lates    uint64 // deliveries
	refusals int    // deliveries
	works    bool   // some integration is healthy
}

func symptomsOf(all []Subject) (found symptoms) {
	for _, s := range all {
		h := &s.Health
		if h.Refusals > 0 && h.State == event.Degraded {
			found.retrying = append(found.retrying, s)
			found.refusals += h.Refusals
		}
		harmless := s.stuck() && s.waiting() == 0 && !h.NeedsConsent()
		switch {
		case h.State == event.Paused && !s.Refused, harmless: // paused on purpose, or no delivery is affected
		case s.stuck() && !s.Refused:
			found.down = append(found.down, s)
		case s.Refused && h.NeedsConsent() && s.Owner != "":
			found.lapsed = append(found.lapsed, s)
		case s.Refused:
			found.refused = append(found.refused, s)
		case h.Late > 0 && !h.Behind:
			found.late = append(found.late, s)
			found.lates += h.Late
		default:
			found.works = found.works || h.State == event.Healthy
		}
	}
	return found
}

// incident returns the incident of a scope with the given integrations, if it has one.
func (f *Facts) incident(scope Scope, all []Subject) (Incident, bool) {
	s, fleet, vendor := symptomsOf(all), max(f.Fleet[scope.Vendor], len(all)), all[0].VendorName
	if len(s.lapsed) >= manyOwners && 2*len(s.lapsed) > fleet { // the cause is likely the installation's OAuth client
		s.refused = append(s.refused, s.lapsed...)
	}
	i := Incident{ID: "vendor:" + scope.key(), Vendor: scope.Vendor, Integration: scope.Integration, Severity: model.SeverityTicket, vendorName: vendor, name: vendor}
	own := scope.Integration != ""
	if own {
		i.name = all[0].Name
	}
	stuck := slices.Concat(s.down, s.refused)
	burns := slices.IndexFunc(f.Burning, func(b Burning) bool { // a delay is over when nothing is pending
		return b.Scope == scope && (!b.Late || len(s.late) > 0 || b.describe)
	})
	switch { // A page hides the symptoms that are only tickets.
	case own && len(stuck) > 0 || failTogether(stuck, fleet):
		i.Severity = model.SeverityPage
	case s.refusals >= manyRefusals && (own || ownersOf(s.retrying) > 1): // they share an account
		i.Severity, s.down, s.refused = model.SeverityPage, nil, nil
	case burns >= 0 && f.Burning[burns].Severity == model.SeverityPage:
		s.down, s.refused, s.refusals = nil, nil, 0
	}
	switch {
	case len(s.down) > 0:
		isVendor := !own && !s.works && len(s.late) == 0 && (i.Severity == model.SeverityPage || s.down[0].Health.StoppedBy != "")
		i.Kind, i.What, i.Cause = Down, namesOf(stuck, vendor+" integrations")+" have been down", cause(stuck)
		if isVendor {
			i.What = vendor + " has been down"
		} else if len(stuck) == 1 {
			i.What = stuck[0].Name + " has been down"
		}
		f.addImpact(&i, stuck)
	case len(s.refused) > 0:
		f.describeRefusal(&i, s.refused)
	case s.refusals >= manyRefusals:
		i.Kind, i.What, i.Cause = Refused, i.name+" has been refusing some messages", cause(s.retrying)
		f.addImpact(&i, s.retrying)
	case burns >= 0:
		b := &f.Burning[burns]
		i.Kind, i.What, i.Since = Failing, "Deliveries to "+i.name+" have been failing", b.Since
		if b.Late {
			i.Kind, i.What = Late, "Deliveries to "+i.name+" have been late"
		}
		i.Severity = cmp.Or(b.Severity, i.Severity)
		f.addImpact(&i, s.late)
		i.Effect = strings.Trim(b.numbers(f.Now)+", "+i.Effect, ", ")
	case s.lates >= fewLate:
		i.Kind, i.What = Late, "Deliveries to "+namesOf(s.late, vendor+" integrations")+" have been late"
		f.addImpact(&i, s.late)
	case len(s.lapsed) > 0:
		f.describeRefusal(&i, s.lapsed)
		i.forOwners = true
	default:
		return i, false
	}
	if i.Kind == Late {
		i.Effect += describeOwnLimit(s.late)
	}
	return i, true
}

// failTogether reports whether the outages of owners' integrations suggest a common cause. fleet is the number of all
// integrations of their vendor. In a large fleet, some are always down.
func failTogether(stuck []Subject, fleet int) bool {
	if ownersOf(stuck) > fewOwners && 2*len(stuck) > fleet {
		return true
	}
	first := map[string]time.Time{} // by owner
	for _, s := range stuck {
		if at, ok := first[s.Owner]; !ok || s.Health.Since.Before(at) {
			first[s.Owner] = s.Health.Since
		}
	}
	began, many := slices.SortedFunc(maps.Values(first), time.Time.Compare), max(manyOwners, fleet/100)
	for last := many - 1; last < len(began); last++ {
		if began[last].Sub(began[last+1-many]) <= together {
			return true
		}
	}
	return false
}

func ownersOf(subjects []Subject) int {
	owners := map[string]bool{}
	for _, s := range subjects {
		owners[s.Owner] = true
	}
	return len(owners)
}

func (f *Facts) describeRefusal(i *Incident, refused []Subject) {
	i.Kind, i.What, i.Cause = Refused, "Deliveries to "+namesOf(refused, refused[0].VendorName+" integrations")+" have been refused", cause(refused)
	f.addImpact(i, refused)
	if i.RefusesLogin() {
		i.What = "The mail server has been refusing the login of " + namesOf(refused, "mail accounts")
		i.Effect += "; check the user name and password in Settings"
	}
}

// RefusesLogin reports whether the incident is about a mail server that does not accept the credentials (RFC 4954, section 6).
func (i *Incident) RefusesLogin() bool {
	return i.Kind == Refused && (i.Cause == "SMTP 534" || i.Cause == "SMTP 535")
}

// namesOf names a few integrations. For more, it returns their number followed by many.
func namesOf(subjects []Subject, many string) string {
	if len(subjects) > namesShown {
		return number(uint64(len(subjects))) + " " + many
	}
	var names []string
	for _, s := range subjects {
		names = append(names, s.Name)
	}
	return firstNames(names)
}
