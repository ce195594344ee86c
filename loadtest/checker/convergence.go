package checker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Statement is what an event says about a wedding. The convergence rule applies only to events that have one.
type Statement struct {
	Wedding    string
	Type       string            // the event's type
	OccurredAt time.Time         // zero if the publisher gave none
	Facts      map[string]string // values by name
}

// Value is the value of one fact in a call that a vendor accepted.
type Value struct {
	Integration, Wedding, Fact, Value string
	At                                time.Time
	// Correction means that the call had a delivery ID of its own. Such a call has no Receipt.
	Correction bool
	// Current means that the call wrote the wedding as it was then, so the value may be from an event for other recipients.
	Current bool
}

// Update is a call that a vendor accepted, and that the nodes made for changes that were not routed to its integration. It has the
// wedding as it was then, and no Receipt.
type Update struct {
	Integration, Wedding string
	At                   time.Time
}

// subject is one fact of one wedding at one integration.
type subject struct{ integration, wedding, fact string }

// claim is a stored event that states a subject's fact, and is routed to the subject's integration.
type claim struct {
	op    *Op
	value string
}

// collectFacts groups the claims and the values by subject, oldest first. It also finds the superseded deliveries.
func (c *check) collectFacts() {
	for i := range c.h.Values {
		v := &c.h.Values[i]
		s := subject{v.Integration, v.Wedding, v.Fact}
		c.values[s] = append(c.values[s], v)
	}
	for _, values := range c.values {
		slices.SortStableFunc(values, func(a, b *Value) int { return a.At.Compare(b.At) })
	}
	stated := slices.DeleteFunc(slices.Clone(c.owed), func(d delivery) bool { return d.op.States == nil })
	for _, d := range stated {
		c.addClaims(d.where, d.op)
	}
	c.claimPassedOn()
	c.claimIndirect()
	for _, claims := range c.claims {
		slices.SortFunc(claims, func(a, b claim) int { return c.compare(a.op, b.op) })
	}
	c.collectStatements()
	c.collectArrivals()
	lanes := map[place][]*Receipt{}
	for _, g := range c.calls {
		if here, lane := (place{g.Integration, g.Channel, g.EventID}), (place{g.Integration, g.Channel, ""}); c.first[here] == nil {
			c.first[here], lanes[lane] = g, append(lanes[lane], g)
		}
	}
	for _, d := range stated {
		if c.absent(d) && !c.h.People[d.where] && c.replaced(d.where, d.op, c.passed(lanes[place{d.where, d.channel, ""}], d.op)) {
			c.superseded[d.place] = true
		}
	}
}

func (c *check) addClaims(integration string, op *Op) {
	for fact, value := range op.States.Facts {
		s := subject{integration, op.States.Wedding, fact}
		c.claims[s] = append(c.claims[s], claim{op, value})
	}
}

// compare orders two statements by when they occurred, but no later than they were accepted. The accept time and then
// the sequence break a tie.
func (c *check) compare(a, b *Op) int {
	order := func(op *Op) []int64 {
		accepted := cmp.Or(c.accepted[at(op.Channel, op.ID)], op.End).UnixMicro()
		if op.States.OccurredAt.IsZero() {
			return []int64{accepted, accepted}
		}
		return []int64{min(op.States.OccurredAt.UnixMicro(), accepted), accepted}
	}
	return cmp.Or(slices.Compare(order(a), order(b)), cmp.Compare(c.seqs[at(a.Channel, a.ID)], c.seqs[at(b.Channel, b.ID)]))
}

// passed returns when a lane first moved beyond an event, or the zero time if it never did.
func (c *check) passed(lane []*Receipt, op *Op) time.Time {
	seq := c.seqs[at(op.Channel, op.ID)]
	if i := slices.IndexFunc(lane, func(g *Receipt) bool { return c.seqs[at(g.Channel, g.EventID)] > seq }); i >= 0 {
		return lane[i].At
	}
	return time.Time{}
}

// replaced reports whether an event would have set an integration back, and had nothing new for it. Each of its facts
// must have arrived with a newer event of the same type, because only such an event replaces the rest of the payload.
// For the exception, see inRecord. Arrivals from the deadline on do not count, unless it is zero.
func (c *check) replaced(integration string, op *Op, deadline time.Time) bool {
	if op == nil || op.States == nil {
		return false
	}
	inTime := func(t time.Time) bool { return deadline.IsZero() || t.Before(deadline) }
	if c.inRecord(integration, op, inTime) {
		return true
	}
	setsBack := false
	for fact, own := range op.States.Facts {
		s, covered := subject{integration, op.States.Wedding, fact}, false
		for _, other := range slices.Backward(c.claims[s]) {
			if other.op == op {
				break
			}
			g := c.first[place{integration, other.op.Channel, other.op.ID}]
			arrived := g != nil && inTime(g.At)
			if arrived && slices.ContainsFunc(c.values[s], func(v *Value) bool { return inTime(v.At) && c.meets(v, other) }) {
				covered, setsBack = covered || other.op.States.Type == op.States.Type, setsBack || other.value != own
			}
			if covered && setsBack {
				break
			}
		}
		if !covered {
			return false
		}
	}
	return setsBack
}

// optional reports whether a delivery that has arrived may be skipped when its lane is repeated.
func (c *check) optional(g *Receipt) bool {
	op := c.ops[at(g.Channel, g.EventID)]
	if p := c.passedOn[at(g.Channel, g.EventID)]; p != nil && !p.HasNote { // an earlier write of the repeat may equal it
		return true
	}
	return c.isNetted(g.Integration, op) || c.replaced(g.Integration, op, time.Time{})
}

// Superseded returns the deliveries that never arrived, and need not, because newer values had reached their
// integrations. The results have no DeliveryID and no time.
func Superseded(h *History) []Receipt {
	c := begin(h)
	return c.list(c.superseded)
}

// converged reports each system that ends on a stale value, once per wedding.
func (c *check) converged() {
	stale := map[subject]string{}
	for s := range c.claims {
		if c.h.People[s.integration] {
			continue
		}
		if text, key := c.staleness(s), (subject{s.integration, s.wedding, ""}); text > stale[key] {
			stale[key] = text
		}
	}
	for _, text := range slices.Sorted(maps.Values(stale)) { // the same history must give the same report
		c.r.find(&c.r.Outdated, "%s", text)
	}
}

// staleness describes how a subject's last value differs from the current one. It returns "" if it does not.
func (c *check) staleness(s subject) string {
	values, held := c.values[s], "no value"
	if n := len(values); n > 1 && c.heldUpByPause(s, values[n-1]) {
		if before := values[:n-1]; c.unmet(s, before) == nil {
			return ""
		}
	}
	current := c.unmet(s, values)
	if current == nil {
		return ""
	}
	if n := len(values); n > 0 {
		held = fmt.Sprintf("%s since %s", values[n-1].Value, clock(values[n-1].At))
	}
	return fmt.Sprintf("%s holds %s for the %s of wedding %s, but the current value is %s, from event %s of %s",
		s.integration, held, s.fact, s.wedding, current.value, current.op.ID, current.op.Channel)
}

// unmet returns the newest claim that had to arrive, unless the last of the values is as new as that.
func (c *check) unmet(s subject, values []*Value) *claim {
	for _, newest := range slices.Backward(c.claims[s]) {
		if len(values) > 0 && c.meets(values[len(values)-1], newest) {
			return nil
		}
		if here := (place{s.integration, newest.op.Channel, newest.op.ID}); !c.dead[here] && !c.pending[here] && !c.awaitsPassedOn(here) {
			return &newest
		}
	}
	return nil
}

// heldUpByPause reports whether a value may come from a call that a node began before it was frozen.
func (c *check) heldUpByPause(s subject, v *Value) bool {
	return slices.ContainsFunc(c.h.Faults, func(w Window) bool {
		from, to := c.resumed(w)
		afterFreeze := w.Frozen && !v.At.Before(from) && !v.At.After(to)
		return afterFreeze && slices.ContainsFunc(c.claims[s], func(old claim) bool {
			return old.value == v.Value && old.op.Start.Before(w.From.Add(c.h.Back))
		})
	})
}

// corrections checks that vendors received only published values, and that each correction repeats a value that an
// older event could have overwritten.
func (c *check) corrections() {
	for i := range c.h.Values {
		v := &c.h.Values[i]
		s := subject{v.Integration, v.Wedding, v.Fact}
		stating := func(one claim) bool { return one.value == v.Value }
		claims := c.claims[s]
		switch {
		case v.Current && c.statedSince(v, nil): // a record's correction also has the facts that needed none
			if v.Correction {
				c.r.Corrected++
			}
		case !slices.ContainsFunc(claims, stating):
			c.r.find(&c.r.Wrong, "%s got %s for the %s of wedding %s at %s, which no event for it states", v.Integration, v.Value, v.Fact, v.Wedding, clock(v.At))
		case !v.Correction:
		case !slices.ContainsFunc(claims[1:], stating),
			!slices.ContainsFunc(c.values[s], func(o *Value) bool { return !o.Correction && o.Value == v.Value && !o.At.After(v.At) }):
			c.r.find(&c.r.Wrong, "%s got a correction to %s for the %s of wedding %s at %s, which does not restate a newer event", v.Integration, v.Value, v.Fact, v.Wedding, clock(v.At))
		default:
			c.r.Corrected++
		}
	}
}
