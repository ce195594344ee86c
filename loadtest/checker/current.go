package checker

import (
	"slices"
	"time"
)

// A system that keeps records gets the current wedding with each call. It may therefore hold a newer value than any that was
// routed to it, but never an older one.

// collectStatements groups the claims of all publishes by wedding and fact, whoever they were routed to.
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

// meets reports whether a value is that of a claim or, in a record, that of a newer one.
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
