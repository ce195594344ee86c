package outreach

import (
	"slices"
	"time"
)

// Kind is an outcome of the rule.
type Kind string

// The outcomes.
const (
	Nothing      Kind = ""
	Introduction Kind = "introduction" // the person's whole brief
	Change       Kind = "change"       // the net change from what the person was told, or an event's own text
	Correction   Kind = "correction"   // values that the person may have been told wrongly
	Delay        Kind = "delay"        // the person's new times on a day that runs late
	Calendar     Kind = "calendar"     // an invitation with changes that the person knows from another address
	Reminder     Kind = "reminder"     // the values that the person has not confirmed
	Removal      Kind = "removal"      // the person is no longer needed
	Call         Kind = "call"         // the planner must call the person
)

// Decision is what is due at one address.
type Decision struct {
	Kind  Kind
	Facts []int     // indexes into Person.Facts
	At    time.Time // when it is due; zero means now
}

// PendingMessage is a delivery to one address that has no text yet.
type PendingMessage struct {
	Kind     Kind  // what it was created for; Nothing for a routed event
	Facts    []int // the facts that it is about
	Insists  bool  // it is sent even if the person lacks nothing, for example because it has a note
	Routed   bool  // a mapping has routed an event, so it is sent even after the wedding
	Answered bool  // it is a reminder that the person no longer needs

	// Aside is set for an event with another purpose than to state facts, such as a payment. Its message has only the facts in Stated.
	Aside  bool
	Stated []int
}

// Event is an event that a mapping has routed to an address.
type Event struct {
	Facts []int // those that it states

	Silent    bool // its publisher wants no messages
	OwnText   bool // it says more than its facts
	Rerouted  bool // it has had a pending message, and is routed again after a takeover
	Cancels   bool // it calls off the wedding or a booking
	Delay     bool // it adjusts the delay, of which the person hears once the planner has finished
	Selective bool // it is meant only for those whom it changes something for
	Restores  bool // it has the start, which a pending delivery may replace by another
}

// Accepts reports whether an event gets a pending message at an address.
func (p *Person) Accepts(a *Address, ev Event, now time.Time) bool {
	switch {
	case ev.Silent:
		return false
	case ev.OwnText, ev.Rerouted:
		return true
	case ev.Delay, p.Need == Removed && !ev.Cancels:
		return false
	}
	routing := p.Route(a, ev.Facts, now)
	if routing == NoNews {
		return !ev.Selective || ev.Restores
	}
	return routing == Send
}

// Routing says whether an event gets a pending message at an address, or why it does not.
type Routing int

// The values of a Routing.
const (
	Send      Routing = iota
	NoNews            // the address has the event's facts, or has a pending message for them
	OnlyMinor         // the differences wait for the person's next message
	Elsewhere         // another of the person's addresses is told
)

// Route is the part of Accepts that compares the event's facts with what the address has.
func (p *Person) Route(a *Address, facts []int, now time.Time) Routing {
	routing := NoNews
	if p.standby(a) {
		routing = Elsewhere
	}
	for _, fact := range facts {
		switch f := a.Facts[fact]; {
		case !p.lacks(a, fact), f.Waiting:
		case f.Minor:
			routing = OnlyMinor
		case p.carries(a, fact, now):
			return Send
		}
	}
	return routing
}

// Due returns the pending message that an address needs in addition to those that it has.
func (p *Person) Due(a *Address, now time.Time) Decision {
	if !a.Usable {
		return Decision{}
	}
	facts := p.facts(func(fact int) bool {
		return p.neglected(a, fact) && p.unprompted(a, fact) && p.carries(a, fact, now)
	})
	if len(facts) == 0 {
		return p.calendarDue(a)
	}
	d := p.messageFor(a, facts)
	first := slices.MinFunc(facts, func(x, y int) int { return a.Facts[x].Ready.Compare(a.Facts[y].Ready) })
	if ready := a.Facts[first].Ready; ready.After(now) {
		d.At = ready
	}
	return d
}

// Requested returns the message that is needed if the planner asks that an address be sent what it lacks. It repeats values that have
// failed.
func (p *Person) Requested(a *Address) Decision {
	d := p.messageFor(a, p.facts(func(fact int) bool {
		return p.needs(a, fact) && a.Facts[fact].Wanted && !a.Facts[fact].Waiting
	}))
	if d.Kind != Nothing && a.Blank {
		d.Kind = Introduction
	}
	return d
}

// neglected reports whether an address needs a fact that no pending message has tried to bring.
func (p *Person) neglected(a *Address, fact int) bool {
	f := a.Facts[fact]
	tried := f.Waiting || f.Failed
	return p.needs(a, fact) && f.Wanted && !tried
}

// unprompted reports whether a fact is sent to an address although no event was routed there.
func (p *Person) unprompted(a *Address, fact int) bool {
	f := p.Facts[fact]
	switch {
	case p.Kept, a.Facts[fact].Kept, f.Delayed, a.Facts[fact].State == Unsure:
		return true
	case f.Implied && p.expects(a):
		return true
	}
	return p.prefers() && slices.ContainsFunc(p.Addresses, func(other Address) bool { return other.Facts[fact].Failed })
}

// messageFor returns the pending message that brings some facts to an address.
func (p *Person) messageFor(a *Address, facts []int) Decision {
	d := Decision{Kind: Change, Facts: facts}
	switch {
	case len(facts) == 0:
		return Decision{}
	case p.awaitsIntroduction(a) && (p.Kept || !p.onlyDelayed(facts)):
		if !p.expects(a) && !slices.ContainsFunc(facts, func(fact int) bool { return p.Facts[fact].Introduces }) {
			return Decision{} // it is too early, or there is nothing to call off
		}
		d.Kind = Introduction
	case p.Need == Released && !p.involved():
		return Decision{}
	case p.onlyDelayed(facts):
		d.Kind = Delay
	case all(facts, func(fact int) bool { return a.Facts[fact].State == Unsure }):
		d.Kind = Correction
	}
	return d
}

// expects reports whether the person expects messages about the wedding at an address.
func (p *Person) expects(a *Address) bool { return a.inUse() || a.Preferred && p.involved() }

// involved reports whether the person has heard of the wedding, or is about to.
func (p *Person) involved() bool { return slices.ContainsFunc(p.Addresses, Address.inUse) }

func (a Address) inUse() bool { return !a.Blank || a.Busy || a.Dismissed }

func (p *Person) onlyDelayed(facts []int) bool {
	return all(facts, func(fact int) bool { return p.Facts[fact].Delayed })
}

// calendarDue returns the pending message that replaces an outdated invitation. It waits until the changes have reached the person in
// another way. If the person may have read something else since, Say makes it a change.
func (p *Person) calendarDue(a *Address) Decision {
	if !a.Invited || !a.StaleCalendar || a.Busy {
		return Decision{}
	}
	facts := p.facts(func(fact int) bool { return p.Facts[fact].InCalendar && p.lacks(a, fact) })
	if !all(facts, func(fact int) bool { return p.reached(fact) && a.Facts[fact].Wanted }) {
		return Decision{}
	}
	return Decision{Kind: Calendar, Facts: facts}
}

func (p *Person) aware(fact int) bool { return p.Confirmed || p.Knows(fact) }

// reached reports whether the current value of a fact has reached the person in any way. It ignores the attempts with an unknown result.
func (p *Person) reached(fact int) bool {
	return p.aware(fact) || slices.ContainsFunc(p.Addresses, func(a Address) bool {
		return a.Facts[fact].State == Current && !a.Facts[fact].Overtaken
	})
}

// Say returns what a pending message says if its attempt begins now.
func (p *Person) Say(a *Address, msg PendingMessage) Decision {
	if msg.Answered || p.Over && !msg.Routed {
		return Decision{}
	}
	if p.Need == Removed {
		if a.OwedRemoval || msg.Insists {
			return Decision{Kind: Removal}
		}
		return Decision{}
	}
	if !p.worthSending(a, msg) {
		return Decision{}
	}
	whole := a.Blank && (msg.Kind == Introduction || a.Dismissed)
	d := Decision{Kind: msg.Kind, Facts: p.facts(func(fact int) bool {
		return p.lacks(a, fact) && (slices.Contains(msg.Facts, fact) || p.ridesAlong(a, fact, whole))
	})}
	switch {
	case whole && p.Need == Needed:
		d.Kind = Introduction
	case msg.Kind == Reminder, msg.Kind == Correction:
	case msg.Kind == Delay && all(d.Facts, func(fact int) bool { return p.Facts[fact].Delayed || a.Facts[fact].Minor }):
	case msg.Kind == Calendar && all(d.Facts, func(fact int) bool { return p.aware(fact) || a.Facts[fact].Minor }):
	default:
		d.Kind = Change
	}
	if msg.Aside {
		d.Facts = slices.DeleteFunc(d.Facts, func(fact int) bool { return !slices.Contains(msg.Stated, fact) })
	}
	return d
}

// worthSending reports whether the reason for a pending message still holds.
func (p *Person) worthSending(a *Address, msg PendingMessage) bool {
	switch {
	case msg.Insists, msg.Kind == Reminder:
		return true
	case msg.Kind == Calendar:
		return a.StaleCalendar
	}
	return slices.ContainsFunc(msg.Facts, func(fact int) bool { return p.needs(a, fact) })
}

// ridesAlong reports whether a message includes a fact that its address lacks, although it was created for others.
func (p *Person) ridesAlong(a *Address, fact int, whole bool) bool {
	switch f := a.Facts[fact]; {
	case f.Rewritten:
		return false
	case f.Named:
		return true
	case !f.Wanted, whole:
		return f.Wanted
	case p.once(fact) && p.Knows(fact):
		return a.Invited // the invitation shows it anyway
	default:
		meantForPerson := f.State != Untold || f.Minor || f.Failed
		return meantForPerson || p.unprompted(a, fact)
	}
}

func all(facts []int, holds func(fact int) bool) bool {
	return !slices.ContainsFunc(facts, func(fact int) bool { return !holds(fact) })
}
