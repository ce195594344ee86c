package checker

import "slices"

// Pending returns the deliveries that have not arrived, but still can. A delivery is pending if its lane has not moved
// beyond it, and its integration's backlog is large enough to contain it. Any other missing delivery is lost. The
// results have no DeliveryID and no time.
func Pending(h *History) (all []Receipt) {
	for here := range begin(h).pending {
		all = append(all, Receipt{Integration: here.where, Channel: here.channel, EventID: here.id})
	}
	return all
}

// collectPending assigns each integration's backlog to its newest missing deliveries.
func (c *check) collectPending() {
	c.pending = map[place]bool{}
	if len(c.h.Backlog) == 0 {
		return
	}
	reached := map[place]uint64{} // the highest sequence that has arrived, by lane
	for _, g := range c.calls {
		lane := place{g.Integration, g.Channel, ""}
		reached[lane] = max(reached[lane], c.seqs[at(g.Channel, g.EventID)])
	}
	assigned := map[string]int{}
	for _, op := range slices.Backward(c.h.Ops) {
		for _, integration := range slices.Concat(c.h.Routes[op.Channel], op.To) {
			here := place{integration, op.Channel, op.ID}
			missing := c.due[at(op.Channel, op.ID)] && c.first[here] == nil && !c.dead[here] && !c.superseded[here]
			ahead := c.seqs[at(op.Channel, op.ID)] > reached[place{integration, op.Channel, ""}]
			if missing && ahead && assigned[integration] < c.h.Backlog[integration] {
				c.pending[here] = true
				assigned[integration]++
			}
		}
	}
}
