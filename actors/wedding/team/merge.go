package team

import (
	"cmp"
	"slices"
)

// Absorb adds a participant of an absorbed wedding to the team, and sets other.ID to the participant's ID here. own is the team as it
// was before the merge. Absorb reports whether there was room. A supplier who was removed here returns only after joining the other
// wedding later.
func (tm *Team) Absorb(own []*Participant, other *Participant) bool {
	p := counterpart(own, other)
	if p == nil {
		other.ID = tm.freeID(other)
		return tm.Add(other)
	}
	switch {
	case p.Removed.IsZero() && !MayBeSameRole(p.Role, other.Role): // a second role
		p.complete(other)
		other.ID, other.Notify = tm.freeID(other), p.Notify
		return tm.Add(other)
	case p.Removed.IsZero():
		if p.Role == "" || p.RoleFromContact && other.OwnRole() != "" {
			p.Role, p.RoleFromContact = other.Role, other.RoleFromContact
		}
		p.complete(other)
	case other.Joined.After(p.Removed):
		id := p.ID
		if slices.ContainsFunc(*tm, p.replacedBy) { // the replacement keeps the ID and its items
			id = tm.freeID(other)
		}
		*p = *other
		p.ID = id
	}
	other.ID = p.ID
	return true
}

// replacedBy reports whether another supplier has taken over a removed participant's ID, even if that person has left too.
func (p *Participant) replacedBy(other *Participant) bool {
	return other.ID == p.ID && (other.Removed.IsZero() || other.Removed.After(p.Removed))
}

// counterpart returns the participant who is the same supplier as other, or nil. It prefers the same role to another, and that to
// a removed one.
func counterpart(all []*Participant, other *Participant) (found *Participant) {
	for _, p := range all {
		switch {
		case p.PersonKey() != other.PersonKey():
		case p.Removed.IsZero() && SameRole(p.Role, other.Role):
			return p
		case found == nil, !found.Removed.IsZero():
			found = p
		}
	}
	return found
}

// complete adds the details that only another wedding has about a supplier, apart from the role.
func (p *Participant) complete(other *Participant) {
	p.Name = cmp.Or(p.Name, other.Name)
	p.Phone = cmp.Or(p.Phone, other.Phone)
	p.Channels = AddChannels(p.Channels, other.Channels...)
	p.Notify = cmp.Or(p.Notify, other.Notify)
	p.Bookings = slices.Compact(slices.Sorted(slices.Values(append(p.Bookings, other.Bookings...))))
}
