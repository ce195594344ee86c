package outbox

import (
	"slices"

	"github.com/wedsync/wedsync/actors/priority"
)

// passing returns the leading part of a better order for a backlog, or nil if the usual order is as good.
func passing(backlog []outline) []outline {
	urgent, rest := split(backlog, priority.Urgent)
	normal, _ := split(rest, priority.Normal)
	sameKey := func(a, b outline) bool { return a.key == b.key }
	switch {
	case !slices.EqualFunc(normal, rest[:len(normal)], sameKey):
		return slices.Concat(urgent, normal)
	case !slices.EqualFunc(urgent, backlog[:len(urgent)], sameKey):
		return urgent
	}
	return nil
}

// split separates the events and weddings of a class, and all that they must not pass, from the rest. Both keep their order.
func split(backlog []outline, class priority.Class) (first, rest []outline) {
	leads := func(o outline) bool { return o.class == class && (o.kind == anEvent || o.kind == aWedding) }
	transactions := set{} // their contacts come first, wherever they are; see arrange
	for _, o := range backlog {
		if leads(o) {
			transactions.add(o.transaction())
		}
	}
	later := passers{names: set{}, guesses: set{}, booked: set{}}
	for _, o := range slices.Backward(backlog) {
		ownContact := o.kind == aContact && transactions[o.transaction()]
		if leads(o) || ownContact || later.mustFollow(o) {
			later.add(o)
			first = append(first, o)
		} else {
			rest = append(rest, o)
		}
	}
	slices.Reverse(first)
	slices.Reverse(rest)
	return first, rest
}

// passers describes the changes and events that go first.
type passers struct {
	names, guesses, booked set
	stopped                bool // one removes a contact, which any earlier row may need for a last message
}

func (p *passers) add(o outline) {
	p.names.add(o.names...)
	p.guesses.add(o.guesses...)
	p.booked.add(o.booked...)
	p.stopped = p.stopped || o.kind == aContactRemoval
}

// mustFollow reports whether an earlier change or event must stay ahead of the passers.
func (p *passers) mustFollow(o outline) bool {
	switch {
	case p.stopped:
		return true
	case o.kind == aContact: // their messages may go to its new addresses
		return len(p.names)+len(p.booked) > 0
	case o.kind == aContactRemoval:
		return p.booked.hasAny(o.booked)
	}
	return p.names.hasAny(o.names) || p.names.hasAny(o.guesses) || p.guesses.hasAny(o.names)
}

type set map[string]bool

func (s set) add(all ...string) {
	for _, one := range all {
		s[one] = true
	}
}

func (s set) hasAny(all []string) bool {
	return slices.ContainsFunc(all, func(one string) bool { return s[one] })
}
