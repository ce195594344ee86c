package outbox

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event/priority"
)

// floodRows is the number of pending changes and events above which a wedding or a channel lets the others of its class pass.
const floodRows = 100

// passing returns the leading part of a better order for a backlog, which is empty if the usual order is as good.
func passing(backlog []outline) []outline {
	pending := map[string]int{}
	for _, o := range backlog {
		for _, name := range slices.Compact(slices.Sorted(slices.Values(o.names))) {
			pending[name]++
		}
	}
	flooded := func(name string) bool { return pending[name] > floodRows }
	sameKey := func(a, b outline) bool { return a.key == b.key }

	var better []outline
	moved := 0
	for _, wanted := range []func(outline) bool{
		func(o outline) bool { return o.class == priority.Urgent },
		func(o outline) bool { return o.class == priority.Normal && !slices.ContainsFunc(o.names, flooded) },
		func(o outline) bool { return o.class == priority.Normal },
	} {
		first, rest := split(backlog, wanted)
		better = append(better, first...)
		if !slices.EqualFunc(first, backlog[:len(first)], sameKey) {
			moved = len(better)
		}
		backlog = rest
	}
	return better[:moved]
}

// split separates the wanted events and weddings, and all that they must not pass, from the rest. Both keep their order.
func split(backlog []outline, wanted func(outline) bool) (first, rest []outline) {
	leads := func(o outline) bool { return wanted(o) && (o.kind == anEvent || o.kind == aWedding) }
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
