package load

import (
	"math/rand/v2"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const (
	lateShare  = 0.1                   // of the updates
	rivalGap   = 50 * time.Millisecond // the longest time between a date change and its rival
	clientSkew = 10 * time.Second      // a node does not count a client's event as late unless it is older than this
)

// addConflicts gives each date change a rival, which is another ceremony time on the couple's other channel. Both go
// to the venue. It then makes some updates late, by up to the length of the run.
func (pl *plan) addConflicts(rng *rand.Rand) {
	for _, a := range pl.arrivals {
		if a.kind != "wedding.date_changed" {
			continue
		}
		c := &pl.people.couples[a.couple]
		a.kind, a.channel = "timeline.updated", "couple:updates:"+c.id
		a.at = max(0, a.at-time.Duration(rng.Int64N(int64(rivalGap))))
		a.to = pl.people.due(pl.routing, a.channel, a.kind, c.own)
		pl.arrivals = append(pl.arrivals, a)
	}
	for i := range pl.arrivals {
		if a := &pl.arrivals[i]; kinds[a.kind].fact != "" && rng.Float64() < lateShare {
			a.late = 1 + time.Duration(rng.Int64N(int64(pl.profile.Lasts)))
			if kinds[a.kind].way == overWebSocket {
				a.late += clientSkew
			}
		}
	}
}

// occurredAt returns the time that the publisher states, which is zero unless the event is late.
func (a *arrival) occurredAt(begun time.Time) time.Time {
	if a.late == 0 {
		return time.Time{}
	}
	return begun.Add(a.at - a.late)
}

// statement returns what an arrival says about its wedding, or nil if it states no facts.
func (t *ledger) statement(a *arrival) *checker.Statement {
	if a.edit != nil {
		return nil
	}
	s := &checker.Statement{Wedding: t.plan.people.couples[a.couple].id, Type: a.kind, OccurredAt: a.occurredAt(t.begun)}
	switch k := kinds[a.kind]; {
	case k.fact != "":
		s.Facts = map[string]string{k.fact: a.value}
	case k.way != byWebhook: // the webhook states the capacity, which the convergence rule does not follow
		return nil
	}
	return s
}

// noteValues records the facts in an accepted call. If they cannot be read, the call is taken to state the facts
// of its event. The caller must hold t.mu.
func (t *ledger) noteValues(d *delivery, r vendors.Receipt) {
	s := t.statement(d.of.arrival)
	if s == nil || len(s.Facts) == 0 {
		return
	}
	wedding, facts := t.factsOf(r)
	if wedding == "" {
		wedding, facts = s.Wedding, s.Facts
	}
	t.values = appendValues(t.values, checker.Value{Integration: d.integration, Wedding: wedding, At: r.At, Current: r.Vendor != "webhook"}, facts)
}

func (t *ledger) factsOf(r vendors.Receipt) (wedding string, facts map[string]string) {
	if t.sims == nil {
		return "", nil
	}
	return t.sims.FactsOf(r)
}

func appendValues(all []checker.Value, v checker.Value, facts map[string]string) []checker.Value {
	for v.Fact, v.Value = range facts {
		all = append(all, v)
	}
	return all
}
