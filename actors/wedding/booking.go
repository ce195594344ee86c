package wedding

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// interpretBooking returns a statement with its booking under the name that the wedding has for it. It leaves out a booking for which the
// author does not speak, or whose supplier is unclear. The result is s itself if nothing differs.
func (w *Wedding) interpretBooking(s *facts.Statement) *facts.Statement {
	stated := facts.StatedBooking(s)
	if stated == "" {
		return s
	}
	authorized := w.withAuthority(s)
	owner := facts.BookedSupplier(authorized)
	name := w.bookingName(stated, owner)
	if !facts.Confirms(s, stated) && w.needsOwnName(name, owner, authorized) {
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
// keeps it apart from a former supplier's, and lets a late confirmation find it; see adoptBookings.
func (w *Wedding) needsOwnName(name string, owner facts.Owner, s *facts.Statement) bool {
	if owner == nil || w.Private != nil || facts.NamesSupplier(name, owner) || w.Participants.HolderOf(name) != nil {
		return false
	}
	if w.Participants.ParticipantOf(owner) != nil {
		return w.Facts[name].Current().Value == facts.Cancelled
	}
	return w.Facts[name] == nil && !facts.BySupplier(s)
}

// bookingName returns the name of an owner's booking, given the name that follows from its ID. If the owner is nil, it looks for the
// only supplier with the ID, and returns "" if there are several.
func (w *Wedding) bookingName(stated string, owner facts.Owner) string {
	if owner == nil {
		return w.onlyBookingName(stated)
	}
	if p := w.Participants.ParticipantOf(owner); p != nil {
		owner = p.Owner
	}
	own := facts.BookingOf(stated, owner)
	separate := w.isOthersBooking(stated, owner)
	if separate || w.Facts[own] != nil || facts.SharedName(stated) != stated { // an ID can imitate such a name
		return own
	}
	return stated
}

// isOthersBooking reports whether another supplier has a booking, or has stated it and left.
func (w *Wedding) isOthersBooking(name string, owner facts.Owner) bool {
	author := facts.Owner(event.OwnerOfTenant(w.Facts[name].Current().Author))
	held := slices.Contains(w.Participants.BookingsOf(owner), name)
	return slices.ContainsFunc(w.Participants, func(p *team.Participant) bool {
		stated := !held && p.Owner.Includes(author)
		return !maps.Equal(p.Owner, owner) && (stated || slices.Contains(p.Bookings, name))
	})
}

func (w *Wedding) onlyBookingName(stated string) string {
	name, holder := stated, ""
	for _, p := range w.Participants {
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

// separateBooking gives the supplier of an interpreted statement a copy of a booking that an earlier release has stored for several.
func (w *Wedding) separateBooking(s *facts.Statement) {
	name := facts.StatedBooking(s)
	shared := facts.SharedName(name)
	p := w.Participants.ParticipantOf(facts.BookedSupplier(s))
	if shared == name || p == nil || !slices.Contains(w.Participants.BookingsOf(p.Owner), shared) {
		return
	}
	for _, c := range cmp.Or(w.Facts[shared], &facts.Fact{}).Claims {
		w.Facts.Add(name, c)
	}
	if w.Facts[name] != nil { // the wedding may have no room for it
		w.Participants.RenameBooking(p.Owner, shared, name)
	}
}

// bookedBy returns the supplier whose booking the product or the couple confirms in a statement, or nil.
func (w *Wedding) bookedBy(s *facts.Statement) facts.Owner {
	trusted := s.Author == nil || s.Author.Couple() != ""
	if !trusted || w.Private != nil || !facts.Confirms(s, facts.StatedBooking(s)) {
		return nil
	}
	owner := facts.BookedSupplier(s)
	if s.Supplier == "" {
		return owner
	}
	if s.Supplier == s.ChannelOwner[facts.SupplierVar] { // the channel may name more variables
		return s.ChannelOwner
	}
	if agency := event.AgencyOf(owner); !event.ValidSegment(s.Supplier) || agency != "" && agency != w.Agency {
		return nil
	}
	return owner
}

// assignBooking gives a supplier the booking of a statement that has been merged. If that cancels it, earlier cancellations are
// forgotten, because they date from before the supplier's return.
func (w *Wedding) assignBooking(s *facts.Statement) {
	name := facts.StatedBooking(s)
	f, p := w.Facts[name], w.Participants.ParticipantOf(facts.BookedSupplier(s))
	if f != nil && p != nil && !slices.Contains(w.Participants.BookingsOf(p.Owner), name) {
		p.Bookings = append(p.Bookings, name)
		if c := f.Current(); c.Stamp == s.Stamp && c.Value == facts.Cancelled {
			f.Claims = slices.DeleteFunc(f.Claims, func(earlier facts.Claim) bool { return earlier != c && earlier.Value == facts.Cancelled })
		}
		w.adoptBookings(p, s.Stamp)
	}
	holder := w.Participants.HolderOf(name)
	if holder != nil && !s.Approved { // the planner's decision about a conflict means only its own booking
		w.deriveBookings(holder)
	}
}

// adoptBookings gives a participant the cancellations after a stamp that arrived while the supplier was not a participant.
func (w *Wedding) adoptBookings(p *team.Participant, after event.Stamp) {
	for _, name := range w.Facts.Names() {
		own := facts.IsBooking(name) && facts.NamesSupplier(name, p.Owner)
		if own && w.Participants.HolderOf(name) == nil && w.Facts[name].Current().Stamp.After(after) {
			p.Bookings = append(p.Bookings, name)
		}
	}
}

// deriveBookings updates the cancellations that follow from a participant's other bookings. It leaves out those that are shared.
func (w *Wedding) deriveBookings(p *team.Participant) {
	own := collect.Filter(w.Participants.BookingsOf(p.Owner), func(name string) bool { return !w.isOthersBooking(name, p.Owner) })
	w.Facts.DeriveCancellations(p.Owner, own)
}

// alignBookings changes another stored wedding to use the names that its suppliers' bookings have here.
func (w *Wedding) alignBookings(other *Wedding) {
	stored := maps.Clone(other.Facts)
	for _, p := range other.Participants {
		for _, name := range p.Bookings {
			delete(other.Facts, name)
		}
	}
	for _, p := range other.Participants {
		for i, name := range p.Bookings {
			aligned := w.bookingName(facts.SharedName(name), p.Owner)
			if aligned == facts.SharedName(name) && !slices.Contains(w.Participants.BookingsOf(p.Owner), aligned) {
				aligned = name
			}
			if stored[name] != nil {
				p.Bookings[i], other.Facts[aligned] = aligned, stored[name]
			}
		}
	}
}

// cancelsBooking reports whether a conflict is about a cancelled booking of a supplier who has another.
func cancelsBooking(c facts.Conflict) bool {
	return facts.IsBooking(c.Fact) && c.Value == facts.Cancelled && c.Kind == facts.Overwritten && c.Participant != ""
}

// isBookingInDoubt reports whether a booking has such a conflict, which the planner has not dismissed.
func (w *Wedding) isBookingInDoubt(name string) bool {
	if w.Facts[name].Current().Value != facts.Cancelled { // the usual case
		return false
	}
	c, ok := w.conflict(name)
	return ok && cancelsBooking(c) && facts.ConflictKey(c) != w.Facts[name].Dismissed
}

// dropouts returns one role of each supplier who has dropped out; see brief.Snapshot.DroppedOut.
func (w *Wedding) dropouts() []*team.Participant {
	hasBookings := func(p *team.Participant) bool { return len(p.Bookings) > 0 }
	if !slices.ContainsFunc(w.Participants, hasBookings) { // the usual case
		return nil
	}
	return collect.Filter(w.Participants.FirstRoles(), w.Snapshot().DroppedOut)
}

// noteDropouts marks the bookings that statements have cancelled for [Wedding.Alert]. before is the earlier result of dropouts.
func (w *Wedding) noteDropouts(before []*team.Participant, statements []*facts.Statement) {
	isNews := func(s *facts.Statement) bool { return !s.Quiet && facts.StatedBooking(s) != "" }
	if w.Private != nil || !slices.ContainsFunc(statements, isNews) {
		return
	}
	for _, p := range w.dropouts() {
		if !slices.Contains(before, p) {
			w.Facts[w.Snapshot().CancellationOf(p).Booking].Unreported = true
		}
	}
}

// bookingAlert returns the alert about a booking that is in doubt, or whose supplier has dropped out. Both have the form of a
// conflict, which a node of an earlier release can publish too.
func (w *Wedding) bookingAlert(name string, now time.Time) (messaging.Notice, bool) {
	p := w.Participants.HolderOf(name)
	if p == nil || w.Snapshot().Over(now) {
		return messaging.Notice{}, false
	}
	if !w.Snapshot().DroppedOut(p) {
		c, _ := w.conflict(name)
		return messaging.Notice{Kind: messaging.NoticeConflict, Person: p.PersonKey(), Conflict: &c, At: now}, w.isBookingInDoubt(name)
	}
	c := &facts.Conflict{Fact: name, Kind: facts.Overwritten, Value: facts.Cancelled, OtherValue: facts.Confirmed, Participant: p.ID, At: now.UTC()}
	return messaging.Notice{Kind: messaging.NoticeConflict, Person: p.PersonKey(), State: tracking.BookingCancelled, Conflict: c, At: now}, true
}

// remove removes the participant with an ID, and reports whether there was one. A supplier who has read or acknowledged a cancellation
// must answer again after a return, which no booking then shows.
func (w *Wedding) remove(id string, now time.Time) bool {
	if p := w.Participants.ParticipantByID(id); p != nil && w.People[p.PersonKey()] != nil {
		person := w.People[p.PersonKey()]
		acknowledged := func(name string) bool { return person.Values[name] == facts.Cancelled }
		person.Outdated = person.Outdated || w.Snapshot().Withdrawn(p.Owner) || slices.ContainsFunc(w.Participants.BookingsOf(p.Owner), acknowledged)
	}
	return w.Participants.Remove(id, now)
}
