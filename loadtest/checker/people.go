package checker

import (
	"cmp"
	"maps"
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
	arrivals := map[subject][]time.Time{} // by integration and wedding
	for _, g := range c.calls {
		if op := c.ops[at(g.Channel, g.EventID)]; c.isNetted(g.Integration, op) {
			s := subject{g.Integration, op.States.Wedding, ""}
			arrivals[s] = append(arrivals[s], g.At)
		}
	}
	for s, times := range c.updates {
		arrivals[s] = slices.SortedFunc(slices.Values(append(arrivals[s], times...)), time.Time.Compare)
	}
	for _, d := range c.owed {
		if !c.isNetted(d.where, d.op) || !c.absent(d) {
			continue
		}
		messages := arrivals[subject{d.where, d.op.States.Wedding, ""}]
		switch next := slices.IndexFunc(messages, c.acceptedAt(d.op).Before); {
		case len(messages) > 0 && c.isLate(d):
			c.superseded[d.place] = true
		case next >= 0:
			c.combined[d.place] = messages[next]
		case len(messages) > 0 && c.knewNewer(d.op, slices.MaxFunc(messages, time.Time.Compare)):
			c.superseded[d.place] = true
		}
	}
}

func (c *check) acceptedAt(op *Op) time.Time {
	return cmp.Or(c.accepted[at(op.Channel, op.ID)], op.Start)
}

// isLate reports whether each fact of a delivery already had a newer statement for the same integration when it was accepted.
// No message owes her such a value, so the next one is not late for it.
func (c *check) isLate(d delivery) bool {
	newer := func(other claim) bool {
		return c.compare(other.op, d.op) > 0 && !c.acceptedAt(other.op).After(c.acceptedAt(d.op))
	}
	for fact := range d.op.States.Facts {
		if !slices.ContainsFunc(c.claims[subject{d.where, d.op.States.Wedding, fact}], newer) {
			return false
		}
	}
	return len(d.op.States.Facts) > 0
}

// knewNewer reports whether each fact of an event had a newer statement, on any channel, before a person's last message. That
// message had the wedding's current values, so the event needs no further message.
func (c *check) knewNewer(op *Op, lastMessage time.Time) bool {
	unknown := maps.Clone(op.States.Facts)
	for where, other := range c.ops {
		sameWedding := c.due[where] && other.States != nil && other.States.Wedding == op.States.Wedding
		if sameWedding && c.compare(other, op) > 0 && c.acceptedAt(other).Before(lastMessage) {
			for fact := range other.States.Facts {
				delete(unknown, fact)
			}
		}
	}
	return len(op.States.Facts) > 0 && len(unknown) == 0
}

// Combined returns the deliveries to people that another message has replaced. The results have that message's time,
// and no DeliveryID.
func Combined(h *History) (all []Receipt) {
	for d, arrived := range begin(h).combined {
		all = append(all, Receipt{Integration: d.where, Channel: d.channel, EventID: d.id, At: arrived})
	}
	return all
}
