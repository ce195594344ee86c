package checker

import (
	"slices"
	"time"
)

// A system that keeps records gets the current wedding with each call. It may therefore hold a newer value than any that was
// routed to it, but never an older one.

// collectStatements groups the claims of all publishes by wedding and fact, regardless of their recipients.
func (c *check) collectStatements() {
	c.statements = map[subject][]claim{}
	for _, op := range c.ops {
		if op.States == nil {
			continue
		}
		for fact, value := range op.States.Facts {
			s := subject{wedding: op.States.Wedding, fact: fact}
			c.statements[s] = append(c.statements[s], claim{op, value})
		}
	}
}

// collectArrivals groups the updates, and the calls whose events have a statement, by integration and wedding.
func (c *check) collectArrivals() {
	c.arrivals, c.updates = map[subject][]*Receipt{}, map[subject][]time.Time{}
	for _, u := range c.h.Updates {
		s := subject{integration: u.Integration, wedding: u.Wedding}
		c.updates[s] = append(c.updates[s], u.At)
	}
	for _, g := range c.calls {
		if op := c.ops[at(g.Channel, g.EventID)]; op != nil && op.States != nil {
			s := subject{integration: g.Integration, wedding: op.States.Wedding}
			c.arrivals[s] = append(c.arrivals[s], g)
		}
	}
}

// inRecord reports whether a timeline update has nothing new for a record, because an update or the call for a newer event of another type
// has written newer values and the schedule. Its notes must have arrived with another timeline update, which is assumed to have the same.
func (c *check) inRecord(integration string, op *Op, inTime func(time.Time) bool) bool {
	if op.States.Type != "timeline.updated" {
		return false
	}
	s, hasNotes := subject{integration: integration, wedding: op.States.Wedding}, false
	hasFacts := slices.ContainsFunc(c.updates[s], func(t time.Time) bool { return inTime(t) && c.wroteNewer(integration, t, op) })
	for _, g := range c.arrivals[s] {
		if other := c.ops[at(g.Channel, g.EventID)]; other != op && inTime(g.At) {
			sameType := other.States.Type == op.States.Type
			hasNotes = hasNotes || sameType
			if !hasFacts && !sameType {
				hasFacts = c.compare(other, op) > 0 && c.wroteNewer(integration, g.At, op)
			}
		}
	}
	return hasNotes && hasFacts
}

// wroteNewer reports whether the call at a time has written the wedding with a newer value of each of an event's facts.
func (c *check) wroteNewer(integration string, when time.Time, op *Op) bool {
	for fact, own := range op.States.Facts {
		newer := func(v *Value) bool {
			sameWrite := v.Current && v.At.Equal(when)
			return sameWrite && v.Value != own && c.statedSince(v, op)
		}
		if !slices.ContainsFunc(c.values[subject{integration, op.States.Wedding, fact}], newer) {
			return false
		}
	}
	return len(op.States.Facts) > 0
}

// meets reports whether a value matches a claim or, in a record, a newer claim.
func (c *check) meets(v *Value, due claim) bool {
	return v.Value == due.value || v.Current && c.statedSince(v, due.op)
}

// statedSince reports whether an event states a value. Unless oldest is nil, the event must not be older than that.
func (c *check) statedSince(v *Value, oldest *Op) bool {
	return slices.ContainsFunc(c.statements[subject{wedding: v.Wedding, fact: v.Fact}], func(one claim) bool {
		same := one.value == v.Value || v.Fact == "setupTime" && sameTimeOfDay(one.value, v.Value) // the set-up follows the wedding's date
		return same && (oldest == nil || c.compare(one.op, oldest) >= 0)
	})
}

func sameTimeOfDay(a, b string) bool {
	const date = len(time.DateOnly)
	return len(a) > date && len(b) > date && a[date:] == b[date:]
}
