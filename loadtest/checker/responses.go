package checker

import "slices"

// responses counts publishes by outcome, and reports the failures that no fault excuses.
func (c *check) responses() {
	for _, op := range c.h.Ops {
		took := op.End.Sub(op.Start)
		how := "answered"
		switch op.Outcome {
		case Accepted:
			c.r.Accepted++
			c.r.Slowest = max(c.r.Slowest, took)
			if took <= c.h.Patience {
				continue
			}
		case Refused:
			c.r.Refused++
			how = "refused"
		case Failed:
			c.r.Failed++
			how = "answered with a server error"
		case Unsent, Unanswered:
			c.r.Unanswered++
			how = "not answered"
		}
		if took <= c.h.Patience && c.shed(&op) {
			continue
		}
		strict := !c.h.Lenient || took < c.h.Patience
		if op.Outcome == Refused || !c.excused(&op) && strict {
			c.r.find(&c.r.NotAllowed, "event %s of %s, published via %s at %s, was %s after %v, and no fault excuses that",
				op.ID, op.Channel, op.Node, clock(op.Start), how, took)
		}
	}
}

// shed reports whether the publish got a retryable error during an overload.
func (c *check) shed(op *Op) bool {
	return op.Retryable && slices.ContainsFunc(c.h.Faults, func(w Window) bool {
		return w.Overload && op.Start.Before(w.To) && op.End.After(w.From)
	})
}

// excused reports whether a fault affected the node during the publish. For unsent events the window is longer,
// because the client needs time to reconnect.
func (c *check) excused(op *Op) bool {
	return slices.ContainsFunc(c.h.Faults, func(w Window) bool {
		end := w.To
		if op.Outcome == Unsent {
			end = end.Add(c.h.Back)
		}
		overlaps := op.Start.Before(end) && op.End.After(w.From)
		affected := slices.Contains(w.Nodes, op.Node) && !w.Serving
		excusable := !w.InOrder || op.Outcome == Unanswered && op.End.Sub(op.Start) <= c.h.Patience
		return overlaps && affected && excusable
	})
}
