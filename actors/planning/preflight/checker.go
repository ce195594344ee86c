package preflight

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

// Checker checks weddings. Its methods may be called concurrently.
type Checker struct {
	s      *keeper.Service
	agency string
}

// Healths returns the health of some integrations.
type Healths func(ctx context.Context, ids []string) []event.Health

// NewChecker returns a Checker for an agency's weddings, or for all if agency is empty.
func NewChecker(s *keeper.Service, agency string) Checker { return Checker{s: s, agency: agency} }

// Check checks the weddings on which somebody works from today until some days later. It calls healths at most once, for the
// integrations that have a pending delivery.
func (c Checker) Check(ctx context.Context, days int, healths Healths) (*readiness.Preflight, error) {
	now := c.s.Now()
	first, last := period(now, days)
	entries, err := c.s.Index.FindCurrent(ctx, wedding.Query{Agency: c.agency, From: first, To: last, Match: func(e *wedding.Entry) bool { return e.MayBeUpcoming(now, days) }})
	if err != nil {
		return nil, err
	}
	inPeriod := func(day string) bool { return first <= day && day <= last }
	listed := map[string]bool{}
	for _, e := range entries {
		listed[e.Key] = true
	}
	entries = append(entries, c.s.Index.Find(wedding.Query{Agency: c.agency, Match: func(e *wedding.Entry) bool {
		return !listed[e.Key] && (slices.ContainsFunc(e.Former, inPeriod) || slices.ContainsFunc(e.Days, inPeriod))
	}})...)
	entries = slices.DeleteFunc(entries, func(e *wedding.Entry) bool { return event.LoadRun(e.ID) != "" })
	own := len(entries)
	entries = append(entries, c.sharingSuppliers(entries)...)
	unreviewed, _, err := c.s.Unreviewed(ctx, c.agency, nil)
	if err != nil {
		return nil, err
	}
	unheard := c.s.UnheardAt(ctx, c.agency)
	found, damaged, err := c.assess(ctx, entries, now, days, healths)
	if err != nil {
		return nil, err
	}
	for i, e := range entries[:own] {
		if damaged[i] == nil {
			continue
		}
		found[i] = damagedReadiness(e)
		if at := slices.IndexFunc(e.Former, inPeriod); at >= 0 && !listed[e.Key] {
			found[i].MovedFrom = e.Former[at]
		}
	}
	none := func(r *readiness.Readiness) bool { return r == nil }
	p := readiness.NewPreflightBeside(days, slices.DeleteFunc(found[:own], none), slices.DeleteFunc(found[own:], none))
	p.Unreviewed, p.Unheard = len(unreviewed), unheard
	return p, nil
}

// assess reads weddings and returns their readiness, which is nil for those that are damaged or outside the period. Weddings with
// pending deliveries are assessed again once all of their integrations are known, so that one request gets the health of only those.
func (c Checker) assess(ctx context.Context, entries []*wedding.Entry, now time.Time, days int, healths Healths) (found []*readiness.Readiness, damaged []error, err error) {
	dir := c.s.Directory()
	readinessOf := func(w *wedding.Wedding, stalled func(integration string) string) *readiness.Readiness {
		if w.Snapshot().Upcoming(now, days) {
			return w.Checker().Readiness(w.Bind(dir), stalled)
		}
		return w.Checker().MovedReadiness(w.Bind(dir), stalled, now, days)
	}
	found = make([]*readiness.Readiness, len(entries))
	waiting, integrations := make([]*wedding.Wedding, len(entries)), make([][]string, len(entries))
	damaged, err = c.s.ReadEach(ctx, entries, func(i int, w *wedding.Wedding) {
		found[i] = readinessOf(w, func(integration string) string {
			waiting[i], integrations[i] = w, append(integrations[i], integration)
			return ""
		})
	})
	ids := slices.Concat(integrations...)
	if err != nil || len(ids) == 0 {
		return found, damaged, err
	}
	stalled := c.stalled(healths(ctx, ids))
	for i, w := range waiting {
		if w != nil {
			found[i] = readinessOf(w, stalled)
		}
	}
	return found, damaged, nil
}

// period returns the first and the last date on which the weddings of the next days may start.
func period(now time.Time, days int) (first, last string) {
	date := func(days int) string { return now.UTC().AddDate(0, 0, days).Format(time.DateOnly) }
	// Local dates differ from the date in UTC, and a wedding may have begun yesterday.
	return date(-2), date(days + 1)
}

// indexedReadiness describes a wedding by its index entry. No participant counts as confirmed.
func indexedReadiness(e *wedding.Entry) *readiness.Readiness {
	r := readiness.Unchecked(e.ID, e.Couple, e.Start, e.Zone)
	r.Postponed = e.Postponed
	r.People = len(collect.AppendNew(nil, e.Owners...))
	if e.Cancelled {
		r.Status = facts.Cancelled
	}
	return r
}

// damagedReadiness describes a wedding that cannot be decoded.
func damagedReadiness(e *wedding.Entry) *readiness.Readiness {
	r := indexedReadiness(e)
	r.Problems = []readiness.Finding{{
		Kind:    readiness.FindingUnreadable,
		Subject: "wedding",
		Detail:  "Its saved details are damaged, so it is not known who is coming.",
		Remedy:  "Tell an admin, and check with its suppliers yourself.",
	}}
	return r
}

// sharingSuppliers returns the weddings that are not the checker's agency's, but share a date and a participant with one of the
// given ones.
func (c Checker) sharingSuppliers(entries []*wedding.Entry) (others []*wedding.Entry) {
	if c.agency == "" {
		return nil
	}
	for _, own := range entries {
		others = append(others, c.s.Index.SharingDates(own, func(e *wedding.Entry) bool {
			return slices.ContainsFunc(e.Owners, func(owner string) bool { return slices.Contains(own.Owners, owner) }) &&
				e.Agency != c.agency && !slices.Contains(others, e)
		})...)
	}
	return others
}

// stalled returns a function that says why an integration does not send, or returns "".
func (c Checker) stalled(healths []event.Health) func(integration string) string {
	states := map[string]event.State{}
	for _, h := range healths {
		states[h.Integration] = h.State
	}
	return func(integration string) string {
		if e, ok := c.s.Registry.Lookup(integration); ok && e.Integration.Paused != nil {
			return "paused"
		}
		switch state := states[integration]; state {
		case event.Healthy, event.Idle, "":
			return ""
		case event.Unknown:
			return "not responding"
		default:
			return state.Words()
		}
	}
}

// maxPayloadBytes limits the size of a wedding.preflight event; if exceeded: the least serious problems are only counted. A mapping can still add fields.
const maxPayloadBytes = 128 << 10

// Publish publishes a preflight as the event with the given ID.
func (c Checker) Publish(ctx context.Context, id string, p *readiness.Preflight) error {
	_, err := c.s.Publish(ctx, id, c.channel(), event.WeddingPreflight, p.Payload(maxPayloadBytes), c.s.Now())
	return err
}

func (c Checker) channel() string { return event.PlannerChannelOf(c.agency) + "preflight" }

// Routed reports whether a mapping can send the preflight event to the planner.
func (c Checker) Routed() bool {
	ev := &event.Event{Channel: c.channel(), Type: event.WeddingPreflight, Payload: json.RawMessage(`{}`)}
	chosen, conditional := c.s.Registry.Explain(ev)
	return slices.ContainsFunc(slices.Concat(chosen, conditional), func(m registry.Match) bool {
		return c.s.Router.PassOver(m, ev) == ""
	})
}
