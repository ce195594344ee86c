package wedding

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// bookings decides which supplier a booking belongs to, and under which name the wedding stores it.
type bookings struct {
	facts   facts.Set
	team    team.Team
	private facts.Owner
	agency  string
}

func (w *Wedding) bookings() bookings {
	return bookings{facts: w.Facts, team: w.Participants, private: w.Private, agency: w.Agency}
}

// interpret returns a statement with its booking under the name that the wedding has for it. It leaves out a booking for which the
// author does not speak, or whose supplier is unclear. The result is s itself if nothing differs.
func (bs bookings) interpret(s *facts.Statement) *facts.Statement {
	stated := facts.StatedBooking(s)
	if stated == "" {
		return s
	}
	authorized := withAuthority(s, bs.agency)
	owner := facts.BookedSupplier(authorized)
	name := bs.nameFor(stated, owner)
	if !facts.Confirms(s, stated) && bs.needsOwnName(name, owner, authorized) {
		name = facts.BookingOf(stated, owner)
	}
	switch {
	case facts.NamesOtherSupplier(authorized):
		return facts.WithBooking(s, "")
	case name == stated:
		return s
	case name != "":
		return facts.WithBooking(s, name)
	}
	s = facts.WithBooking(s, "")
	s.Problems = maps.Clone(s.Problems)
	collect.Put(&s.Problems, stated, fmt.Sprintf("several suppliers have the bookingId %.80q, so the event needs a supplierId", facts.BookingID(stated)))
	return s
}

// needsOwnName reports whether the cancellation of a booking that no participant has must be stored under its supplier's name. That
// keeps it apart from a former supplier's, and lets a late confirmation find it; see adopt.
func (bs bookings) needsOwnName(name string, owner facts.Owner, s *facts.Statement) bool {
	if owner == nil || bs.private != nil || facts.NamesSupplier(name, owner) || bs.team.HolderOf(name) != nil {
		return false
	}
	if bs.team.ParticipantOf(owner) != nil {
		return bs.facts[name].Current().Value == facts.Cancelled
	}
	return bs.facts[name] == nil && !facts.BySupplier(s)
}

// nameFor returns the name of an owner's booking, given the name that follows from its ID. If the owner is nil, it looks for the
// only supplier with the ID, and returns "" if there are several.
func (bs bookings) nameFor(stated string, owner facts.Owner) string {
	if owner == nil {
		return bs.onlyName(stated)
	}
	if p := bs.team.ParticipantOf(owner); p != nil {
		owner = p.Owner
	}
	own := facts.BookingOf(stated, owner)
	separate := bs.isOthers(stated, owner)
	if separate || bs.facts[own] != nil || facts.SharedName(stated) != stated { // an ID can imitate such a name
		return own
	}
	return stated
}

// isOthers reports whether another supplier has a booking, or has stated it and left.
func (bs bookings) isOthers(name string, owner facts.Owner) bool {
	author := facts.Owner(event.OwnerOfTenant(bs.facts[name].Current().Author))
	owned := slices.Contains(bs.team.BookingsOf(owner), name)
	return slices.ContainsFunc(bs.team, func(p *team.Participant) bool {
		stated := !owned && p.Owner.Includes(author)
		return !maps.Equal(p.Owner, owner) && (stated || slices.Contains(p.Bookings, name))
	})
}

func (bs bookings) onlyName(stated string) string {
	name, holder := stated, ""
	for _, p := range bs.team {
		at := slices.IndexFunc(p.Bookings, func(own string) bool { return facts.SharedName(own) == stated })
		switch {
		case at < 0:
		case holder != "" && holder != p.PersonKey():
			return ""
		default:
			name, holder = p.Bookings[at], p.PersonKey()
		}
	}
	return name
}

// separate gives the supplier of an interpreted statement a copy of a booking that an earlier release has stored for several.
func (bs bookings) separate(s *facts.Statement) {
	name := facts.StatedBooking(s)
	shared := facts.SharedName(name)
	p := bs.team.ParticipantOf(facts.BookedSupplier(s))
	if shared == name || p == nil || !slices.Contains(bs.team.BookingsOf(p.Owner), shared) {
		return
	}
	for _, c := range cmp.Or(bs.facts[shared], &facts.Fact{}).Claims {
		bs.facts.Add(name, c)
	}
	if bs.facts[name] != nil { // the wedding may have no room for it
		bs.team.RenameBooking(p.Owner, shared, name)
	}
}

// bookedBy returns the supplier whose booking the product or the couple confirms in a statement, or nil.
func (bs bookings) bookedBy(s *facts.Statement) facts.Owner {
	trusted := s.Author == nil || s.Author.Couple() != ""
	if !trusted || bs.private != nil || !facts.Confirms(s, facts.StatedBooking(s)) {
		return nil
	}
	owner := facts.BookedSupplier(s)
	if s.Supplier == "" {
		return owner
	}
	if s.Supplier == s.ChannelOwner[facts.SupplierVar] { // the channel may name more variables
		return s.ChannelOwner
	}
	if agency := event.AgencyOf(owner); !event.ValidSegment(s.Supplier) || agency != "" && agency != bs.agency {
		return nil
	}
	return owner
}

// assign gives a supplier the booking of a statement that has been merged. If that cancels it, earlier cancellations are
// forgotten, because they date from before the supplier's return.
func (bs bookings) assign(s *facts.Statement) {
	name := facts.StatedBooking(s)
	f, p := bs.facts[name], bs.team.ParticipantOf(facts.BookedSupplier(s))
	if f != nil && p != nil && !slices.Contains(bs.team.BookingsOf(p.Owner), name) {
		p.Bookings = append(p.Bookings, name)
		if c := f.Current(); c.Stamp == s.Stamp && c.Value == facts.Cancelled {
			f.Claims = slices.DeleteFunc(f.Claims, func(earlier facts.Claim) bool { return earlier != c && earlier.Value == facts.Cancelled })
		}
		bs.adopt(p, s.Stamp)
	}
	holder := bs.team.HolderOf(name)
	if holder != nil && !s.Approved { // the planner's decision about a conflict means only its own booking
		bs.derive(holder)
	}
}

// adopt gives a participant the cancellations after a stamp that arrived while the supplier was not a participant.
func (bs bookings) adopt(p *team.Participant, after event.Stamp) {
	for _, name := range bs.facts.Names() {
		own := facts.IsBooking(name) && facts.NamesSupplier(name, p.Owner)
		if own && bs.team.HolderOf(name) == nil && bs.facts[name].Current().Stamp.After(after) {
			p.Bookings = append(p.Bookings, name)
		}
	}
}

// derive updates the cancellations that follow from a participant's other bookings. It leaves out those that are shared.
func (bs bookings) derive(p *team.Participant) {
	own := collect.Filter(bs.team.BookingsOf(p.Owner), func(name string) bool { return !bs.isOthers(name, p.Owner) })
	bs.facts.DeriveCancellations(p.Owner, own)
}

// align changes another stored wedding to use the names that its suppliers' bookings have here.
func (bs bookings) align(other *Wedding) {
	stored := maps.Clone(other.Facts)
	for _, p := range other.Participants {
		for _, name := range p.Bookings {
			delete(other.Facts, name)
		}
	}
	for _, p := range other.Participants {
		for i, name := range p.Bookings {
			aligned := bs.nameFor(facts.SharedName(name), p.Owner)
			if aligned == facts.SharedName(name) && !slices.Contains(bs.team.BookingsOf(p.Owner), aligned) {
				aligned = name
			}
			if stored[name] != nil {
				p.Bookings[i], other.Facts[aligned] = aligned, stored[name]
			}
		}
	}
}
