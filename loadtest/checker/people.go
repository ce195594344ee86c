package checker

import (
	"cmp"
	"slices"
	"time"
)

// A message to a person is written when it is sent, with all the changes of its wedding until then. It therefore replaces
// the deliveries of those changes. Its text is prose, so the checker has no values for it.

// isNetted reports whether another message may bring an event's changes to an integration.
func (c *check) isNetted(integration string, op *Op) bool {
	return op != nil && op.States != nil && c.h.People[integration]
}

// collectCombined finds the deliveries to people that need no message of their own.
func (c *check) collectCombined() {
	last := map[subject]time.Time{} // the latest message, by integration and wedding
	for _, g := range c.calls {
		if op := c.ops[at(g.Channel, g.EventID)]; c.isNetted(g.Integration, op) {
			last[subject{g.Integration, op.States.Wedding, ""}] = g.At
		}
	}
	for _, d := range c.owed {
		if !c.isNetted(d.where, d.op) || !c.absent(d) {
			continue
		}
		message := last[subject{d.where, d.op.States.Wedding, ""}]
		switch accepted := cmp.Or(c.accepted[at(d.channel, d.id)], d.op.Start); {
		case message.After(accepted):
			c.combined[d.place] = true
		case !message.IsZero() && c.isLate(d):
			c.superseded[d.place] = true
		}
	}
}

// isLate reports whether each fact of a delivery has a newer statement for the same integration.
func (c *check) isLate(d delivery) bool {
	newer := func(other claim) bool { return c.compare(other.op, d.op) > 0 }
	for fact := range d.op.States.Facts {
		if !slices.ContainsFunc(c.claims[subject{d.where, d.op.States.Wedding, fact}], newer) {
			return false
		}
	}
	return len(d.op.States.Facts) > 0
}

// Combined returns the deliveries to people that another message has replaced. The results have no DeliveryID and no time.
func Combined(h *History) []Receipt {
	c := begin(h)
	return c.list(c.combined)
}
