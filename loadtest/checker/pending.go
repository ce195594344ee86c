package checker

import "slices"

// Pending returns the deliveries that have not arrived, but still can. A delivery is pending if its lane has not moved
// beyond it, and its integration's backlog is large enough to contain it. Any other missing delivery is lost. The
// results have no DeliveryID and no time.
func Pending(h *History) []Receipt {
	c := begin(h)
	return c.list(c.pending)
}

// collectPending assigns each integration's backlog to its newest missing deliveries.
func (c *check) collectPending() {
	reached := map[place]uint64{} // the highest sequence that has arrived, by lane
	for _, g := range c.calls {
		lane := place{g.Integration, g.Channel, ""}
		reached[lane] = max(reached[lane], c.seqs[at(g.Channel, g.EventID)])
	}
	assigned := map[string]int{}
	for _, d := range slices.Backward(c.owed) {
		ahead := c.seqs[at(d.channel, d.id)] > reached[place{d.where, d.channel, ""}]
		if c.absent(d) && ahead && assigned[d.where] < c.h.Backlog[d.where] {
			c.pending[d.place] = true
			assigned[d.where]++
		}
	}
}
