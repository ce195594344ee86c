package checker

import (
	"slices"
	"strings"
	"time"
)

// checkPublished reports a received event that was never published or was refused.
func (c *check) checkPublished(who, channel, id string, seq uint64) {
	switch op, ok := c.ops[at(channel, id)]; {
	case !ok && strings.HasPrefix(id, "update-"): // a wedding has published it on a participant's channel
	case !ok:
		c.r.find(&c.r.Wrong, "%s got event %s of %s, sequence %d, which was never published", who, id, channel, seq)
	case !op.mayHaveHappened():
		c.r.find(&c.r.Wrong, "%s got event %s of %s, sequence %d, which was refused at %s", who, id, channel, seq, clock(op.End))
	}
}

// checkRouted reports an event that reached the wrong integration, such as another owner's. If a channel has no
// entry in Routes, any integration may receive its publishes.
func (c *check) checkRouted(g *Receipt) {
	routes, listed := c.h.Routes[g.Channel]
	if !listed && c.passedOn[at(g.Channel, g.EventID)] == nil || slices.Contains(routes, g.Integration) {
		return
	}
	if op := c.ops[at(g.Channel, g.EventID)]; op == nil || !slices.Contains(op.To, g.Integration) {
		c.r.find(&c.r.Wrong, "%s got event %s of %s, which is not routed to it", g.Integration, g.EventID, g.Channel)
	}
}

// receipts checks vendors' receipts for duplicates, routing and the order of first arrivals.
func (c *check) receipts() {
	last := map[place]uint64{}
	for _, g := range c.calls {
		here := place{g.Integration, g.Channel, g.EventID}
		if before := c.first[here]; before != g {
			switch {
			case before.DeliveryID != g.DeliveryID:
				c.r.find(&c.r.Wrong, "%s got event %s of %s as delivery %s and as %s", g.Integration, g.EventID, g.Channel, before.DeliveryID, g.DeliveryID)
			case !c.explained(before.At, g.At):
				c.r.find(&c.r.Wrong, "%s got event %s of %s again at %s, %v after the first time, which no fault explains", g.Integration, g.EventID, g.Channel, clock(g.At), g.At.Sub(before.At))
			default:
				c.r.Duplicates++
			}
			continue
		}
		seq, known := c.seqs[at(g.Channel, g.EventID)]
		c.checkPublished(g.Integration, g.Channel, g.EventID, seq)
		c.checkRouted(g)
		if !known {
			continue
		}
		lane := place{g.Integration, g.Channel, ""}
		// A dead letter, or a superseded delivery that a power cut has revived, may first arrive as part of a repeat.
		if seq < last[lane] && !c.dead[here] && !c.revived(g) {
			c.overtaken[here] = true
			c.r.find(&c.r.Reordered, "%s got event %s of %s, sequence %d, at %s, after %d", g.Integration, g.EventID, g.Channel, seq, clock(g.At), last[lane])
		}
		last[lane] = max(last[lane], seq)
	}
}

// sightings checks subscribers' events for duplicates and order.
func (c *check) sightings() {
	seen := map[place]bool{}
	last := map[place]uint64{}
	for _, s := range c.h.Sightings { // in the order of each subscriber
		here := place{s.Subscriber, s.Channel, s.EventID}
		if seen[here] {
			c.r.find(&c.r.Wrong, "%s saw event %s of %s, sequence %d, twice", s.Subscriber, s.EventID, s.Channel, s.Seq)
			continue
		}
		seen[here] = true
		c.checkPublished(s.Subscriber, s.Channel, s.EventID, s.Seq)
		lane := place{s.Subscriber, s.Channel, ""}
		if s.Seq <= last[lane] {
			c.r.find(&c.r.Reordered, "%s saw sequence %d of %s at %s, after %d", s.Subscriber, s.Seq, s.Channel, clock(s.At), last[lane])
		}
		last[lane] = max(last[lane], s.Seq)
	}
}

// missing reports stored events that did not reach every destination.
func (c *check) missing() {
	c.r.Superseded = len(c.superseded)
	c.r.Combined = len(c.combined)
	c.r.Pending = len(c.pending)
	lost := func(who, verb string, op *Op) {
		c.r.find(&c.r.Lost, "%s never %s event %s of %s, sequence %d, published at %s", who, verb, op.ID, op.Channel, c.seqs[at(op.Channel, op.ID)], clock(op.End))
	}
	for _, d := range c.owed {
		if c.absent(d) && !c.pending[d.place] {
			lost(d.where, "got", d.op)
		}
	}
	seen := make(map[place]bool, len(c.h.Sightings))
	for _, s := range c.h.Sightings {
		seen[place{s.Subscriber, s.Channel, s.EventID}] = true
	}
	checkSeen := func(op *Op) {
		for _, who := range c.h.Watchers[op.Channel] {
			if c.due[at(op.Channel, op.ID)] && !seen[place{who, op.Channel, op.ID}] {
				lost(who, "saw", op)
			}
		}
	}
	for i := range c.h.Ops {
		checkSeen(&c.h.Ops[i])
	}
	for _, p := range c.h.PassedOn {
		checkSeen(c.ops[at(p.Channel, p.ID)])
	}
}

// explained reports whether faults explain a duplicate delivery. The two arrivals may be near different faults:
// an acknowledgment lost in one fault may go unnoticed until another causes a takeover. In lenient mode only the
// first arrival must be near a fault.
func (c *check) explained(first, again time.Time) bool {
	around := func(at time.Time, under time.Duration) bool {
		return slices.ContainsFunc(c.h.Faults, func(w Window) bool {
			return at.After(w.From.Add(-under)) && at.Before(w.To.Add(c.h.Grace))
		})
	}
	return around(first, c.h.Under) && (c.h.Lenient || around(again, 0))
}

// unsynced reports whether a call arrived shortly before an Unsynced fault, during it, or less than grace after it.
func (c *check) unsynced(at time.Time, grace time.Duration) bool {
	return slices.ContainsFunc(c.h.Faults, func(w Window) bool {
		return w.Unsynced && at.After(w.From.Add(-c.h.Under)) && at.Before(w.To.Add(grace))
	})
}

// revived reports whether a call is for a superseded delivery whose outcome a power cut may have undone.
func (c *check) revived(g *Receipt) bool {
	return c.unsynced(g.At, c.h.Grace) && c.replaced(g.Integration, c.ops[at(g.Channel, g.EventID)], g.At)
}
