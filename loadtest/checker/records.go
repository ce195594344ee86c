package checker

// logs checks the log's final contents.
func (c *check) logs() {
	if c.h.Logs == nil {
		return
	}
	has := make(map[place]bool, len(c.h.Ops))
	for channel, entries := range c.h.Logs {
		for _, e := range entries {
			if has[at(channel, e.EventID)] {
				c.r.find(&c.r.Wrong, "the log has event %s of %s twice, the second time with the sequence %d", e.EventID, channel, e.Seq)
				continue
			}
			has[at(channel, e.EventID)] = true
			c.checkPublished("the log", channel, e.EventID, e.Seq)
		}
	}
	for _, op := range c.h.Ops {
		if op.Outcome == Accepted && !has[at(op.Channel, op.ID)] {
			c.r.find(&c.r.Lost, "the log does not have event %s of %s, sequence %d, accepted at %s", op.ID, op.Channel, op.Seq, clock(op.End))
		}
	}
}

// rows checks that ClickHouse has exactly one record of each delivery that a vendor received.
func (c *check) rows() {
	if c.h.Rows == nil {
		return
	}
	called := map[string]bool{} // deliveries merged into a digest have no attempts of their own
	for _, g := range c.h.Receipts {
		// If a node dies before it records a call, the next owner may skip the delivery as superseded.
		called[g.DeliveryID] = !c.optional(&g)
	}
	had := map[string]bool{}
	for _, row := range c.h.Rows {
		had[row.DeliveryID] = true
		lacksAttempts := row.Attempts == 0 && called[row.DeliveryID]
		if row.Deliveries != 1 || row.Doubled > 0 || lacksAttempts {
			c.r.find(&c.r.Wrong, "ClickHouse has delivery %s %d times, with %d attempts and %d duplicate attempt rows", row.DeliveryID, row.Deliveries, row.Attempts, row.Doubled)
		}
	}
	for _, g := range c.h.Receipts {
		if !had[g.DeliveryID] && !c.unsynced(g.At, 0) {
			had[g.DeliveryID] = true
			c.r.find(&c.r.Lost, "ClickHouse has no delivery %s: event %s of %s, which %s got at %s", g.DeliveryID, g.EventID, g.Channel, g.Integration, clock(g.At))
		}
	}
}
