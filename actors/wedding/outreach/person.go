package outreach

import (
	"slices"
	"time"
)

// Person is one person's brief, compared with what each address was told.
type Person struct {
	Need      Need
	Facts     []Fact
	Addresses []Address // in order of preference

	Kept      bool      // the person is sent whatever is missing, even if no event is routed
	Confirmed bool      // the person has said yes to the brief, and so knows it even if no message has arrived
	Over      bool      // the wedding has taken place
	Deadline  time.Time // from then on, the person's changes are urgent; zero means never
}

// Need says whether a person is needed at a wedding.
type Need int

// The values of a Need.
const (
	Needed   Need = iota
	Released      // the wedding or the person's booking is cancelled, and the brief has no other facts
	Removed       // the person is no longer a participant, and the brief is empty
)

// Fact is one fact of a brief.
type Fact struct {
	Name string

	Introduces bool // it is enough to introduce a wedding, as the start or the place is
	InCalendar bool // the person's calendar entries depend on it
	Implied    bool // it can change without an event, so it is sent even to a person who is not kept up to date
	Delayed    bool // its last change was a delay on the day
	Shared     bool // the day has run late, so it is enough that one of the person's addresses has it
}

// Address is one way to write to a person.
type Address struct {
	Facts []FactState // for each of Person.Facts

	Usable    bool // a mapping reaches it, and it is not known to fail
	Preferred bool // the person's other addresses are only for failures and urgent changes
	Speed     int  // higher if the person reads it sooner
	Invited   bool // its messages carry calendar invitations
	Team      bool // others read it too, so it gets a delay even if the person has a faster address

	Blank         bool // no message has arrived, or none since the removal
	Busy          bool // it has a pending message that has not finished
	Dismissed     bool // its last message was the removal
	OwedRemoval   bool // it must be told of the removal
	StaleCalendar bool // its last invitation is outdated
}

// FactState compares one fact with what one address was told. The fields after State matter only if the address may lack it.
type FactState struct {
	State     State
	Overtaken bool // a later message to another of the person's addresses has said something else

	Wanted    bool      // the fact concerns the person, and the mappings let it through to the address
	Kept      bool      // the address has been told about the wedding, so it gets this fact even if no event is routed
	Rewritten bool      // its mapping replaces the value, which a message about other facts would not
	Minor     bool      // the difference is not worth a message
	Named     bool      // a pending message at the address is about the fact
	Waiting   bool      // a pending message at the address is about its current value
	Failed    bool      // a message with its current value did not arrive
	Ready     time.Time // until then, the planner may still adjust the delay
}

// State says how a told value relates to the current one.
type State int

// The values of a State.
const (
	Untold   State = iota // the address has had no value
	Empty                 // it has had none, and there is none to tell
	Current               // it has the current value
	Outdated              // it has another value
	Unsure                // it may have another value, for example after an attempt without a response
)

// Knows reports whether the last thing that the person has read about a fact, at any address, is true.
func (p *Person) Knows(fact int) (known bool) {
	for _, a := range p.Addresses {
		switch f := a.Facts[fact]; {
		case f.Overtaken, f.State == Untold:
		case f.State == Outdated, f.State == Unsure:
			return false
		default:
			known = true
		}
	}
	return known
}

// lacks reports whether a message to an address would have something to say about a fact.
func (p *Person) lacks(a *Address, fact int) bool {
	switch f := a.Facts[fact]; f.State {
	case Current:
		return f.Overtaken && !p.Knows(fact)
	case Empty:
		return false
	default:
		return true
	}
}

// needs reports whether an address lacks a fact, and the difference is worth a message of its own.
func (p *Person) needs(a *Address, fact int) bool { return p.lacks(a, fact) && !a.Facts[fact].Minor }

// prefers reports whether the person has a preferred address.
func (p *Person) prefers() bool {
	return slices.ContainsFunc(p.Addresses, func(a Address) bool { return a.Preferred })
}

// facts returns the indexes of the facts that meet a condition.
func (p *Person) facts(wanted func(fact int) bool) (found []int) {
	for fact := range p.Facts {
		if wanted(fact) {
			found = append(found, fact)
		}
	}
	return found
}

// Lags reports whether a pending message may be due at any address. It need not know which of them are usable or have a calendar.
func (p *Person) Lags() bool {
	return slices.ContainsFunc(p.Addresses, func(a Address) bool {
		return len(p.facts(func(fact int) bool {
			mayBeInvited := p.Facts[fact].InCalendar && a.Facts[fact].Wanted && p.Knows(fact)
			left := p.neglected(&a, fact) && p.unprompted(&a, fact)
			return left || mayBeInvited && !a.Busy
		})) > 0
	})
}
