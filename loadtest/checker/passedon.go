package checker

import (
	"maps"
	"slices"
)

// A wedding passes a change on with events of its own. Their number depends on timing, so only the log can list them. Their deliveries
// are skipped if they tell a recipient nothing new. The checker therefore requires no single call, but that each system ends on their values.

// PassedOn is one channel's copy of an event with which a wedding has passed a change on.
type PassedOn struct {
	Channel, ID   string
	Cause         string // the ID of the publish that made the change
	Wedding, Type string
	Facts         map[string]string // values by name
	HasNote       bool
	To            []string // the integrations that the mappings route it to
}

// collectPassedOn lets the passed-on events take part in the rules for publishes. Each gets the time of its cause, and only the facts that
// it shares with its cause.
func (c *check) collectPassedOn() {
	c.passedOn = make(map[place]*PassedOn, len(c.h.PassedOn))
	if len(c.h.PassedOn) == 0 {
		return
	}
	c.causes = make(map[string]*Op, len(c.h.Ops))
	for i := range c.h.Ops {
		c.causes[c.h.Ops[i].ID] = &c.h.Ops[i]
	}
	for i := range c.h.PassedOn {
		p := &c.h.PassedOn[i]
		op := &Op{Channel: p.Channel, ID: p.ID, To: p.To}
		c.passedOn[at(p.Channel, p.ID)], c.ops[at(p.Channel, p.ID)] = p, op
		cause := c.causes[p.Cause]
		if cause == nil || cause.States == nil {
			continue
		}
		op.Start, op.End = cause.Start, cause.End
		op.States = &Statement{Wedding: p.Wedding, OccurredAt: cause.States.OccurredAt, Facts: maps.Clone(p.Facts)}
		maps.DeleteFunc(op.States.Facts, func(fact, value string) bool { return cause.States.Facts[fact] != value })
		if p.HasNote { // otherwise it cannot replace a publish of its type
			op.States.Type = p.Type
		}
	}
}

// claimPassedOn adds the claims of the stored passed-on events. A system that is owed the cause has its claim already.
func (c *check) claimPassedOn() {
	for _, p := range c.h.PassedOn {
		op, cause := c.ops[at(p.Channel, p.ID)], c.causes[p.Cause]
		if op.States == nil || !c.due[at(p.Channel, p.ID)] {
			continue
		}
		for _, integration := range p.To {
			if !c.h.People[integration] && !slices.Contains(cause.To, integration) {
				c.addClaims(integration, op)
			}
		}
	}
}

// claimIndirect adds the claims of the stored publishes at the systems that get only their passed-on events.
func (c *check) claimIndirect() {
	for i := range c.h.Ops {
		op := &c.h.Ops[i]
		if op.States == nil || !c.due[at(op.Channel, op.ID)] {
			continue
		}
		for _, integration := range c.h.Indirect[op.Channel] {
			c.addClaims(integration, op)
		}
	}
}

// awaitsPassedOn reports whether a delivery is for a passed-on event, and may be in its integration's backlog.
func (c *check) awaitsPassedOn(d place) bool {
	return c.passedOn[at(d.channel, d.id)] != nil && c.first[d] == nil && c.h.Backlog[d.where] > 0
}

// checkPassedOn reports the passed-on events that no publish explains, or that are on a channel of another wedding.
func (c *check) checkPassedOn() {
	for _, p := range c.h.PassedOn {
		wrong := func(format string, args ...any) {
			c.r.find(&c.r.Wrong, "event %s of %s passes on %s"+format, append([]any{p.ID, p.Channel, p.Cause}, args...)...)
		}
		switch cause := c.causes[p.Cause]; {
		case cause == nil:
			wrong(", which was never published")
		case !cause.mayHaveHappened():
			wrong(", which was refused at %s", clock(cause.End))
		case cause.States == nil || cause.States.Wedding != p.Wedding:
			wrong(", which states nothing about wedding %s", p.Wedding)
		case !slices.Contains(c.h.Followers[p.Wedding], p.Channel):
			wrong(", but that channel does not follow wedding %s", p.Wedding)
		}
		for _, fact := range slices.Sorted(maps.Keys(p.Facts)) {
			if !c.statedSince(&Value{Wedding: p.Wedding, Fact: fact, Value: p.Facts[fact]}, nil) {
				wrong(" with %s for the %s, which no publish states", p.Facts[fact], fact)
			}
		}
	}
}
