package wedding

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Screener checks a statement against a wedding before its event is accepted: what its author may change, and what it takes for
// granted. It does not change the wedding.
type Screener struct{ w *Wedding }

// Screener returns the checks for the events that would change the wedding.
func (w *Wedding) Screener() Screener { return Screener{w} }

// Interpret returns what a statement means for this wedding. The result is s itself if nothing differs.
func (w *Wedding) Interpret(s *facts.Statement) *facts.Statement {
	return w.Screener().limitToSay(w.bookings().interpret(s))
}

// limitToSay turns the values that a supplier may not set into proposals. Suppliers decide their own items and bookings, and a venue
// also what it provides. The result is s itself if nothing differs.
func (sc Screener) limitToSay(s *facts.Statement) *facts.Statement {
	if s.PassedOn || !sc.isSuppliers(s) || facts.OnlyContext(s) {
		return s
	}
	cancelled := sc.cancelledBefore(s)
	isVenue := s.FromVenue || sc.isVenue(s.Author)
	limited := *s
	limited.Facts = nil
	for _, f := range s.Facts {
		isOwnItem := f.Name == facts.Schedule || facts.IsSchedulePart(f.Name) && f.Name != facts.Delay
		decides := isOwnItem || slices.Contains(s.Granted, f.Name) || isVenue && facts.Declared(f.Name).Venue
		switch {
		case facts.Repeats(s, f.Name), facts.IsBooking(f.Name):
		case cancelled && isOwnItem:
			continue
		case cancelled, !decides:
			f.Stamp.At = facts.DissentAt
		}
		limited.Facts = append(limited.Facts, f)
	}
	if slices.Equal(limited.Facts, s.Facts) {
		return s
	}
	return &limited
}

// isSuppliers reports whether a statement comes from a supplier, and is about the wedding that others share.
func (sc Screener) isSuppliers(s *facts.Statement) bool {
	return facts.BySupplier(s) && !sc.w.PlannedBy(s.Author) && sc.w.Private == nil
}

// cancelledBefore reports whether all bookings of a statement's author were cancelled when it was made.
func (sc Screener) cancelledBefore(s *facts.Statement) bool {
	p := sc.w.Participants.ParticipantOf(s.Author)
	if p == nil || len(p.Bookings) == 0 {
		return false
	}
	c := sc.w.Snapshot().CancellationOf(p)
	return c != nil && c.At.Before(s.Stamp.Time())
}

// isVenue reports whether an owner is the wedding's venue, by its kind of ID or by one of its roles.
func (sc Screener) isVenue(owner facts.Owner) bool {
	return owner[venueVar] != "" || slices.ContainsFunc(sc.w.Participants.Active(), func(p *team.Participant) bool {
		return p.Owner.Includes(owner) && facts.IsVenueRole(p.Role)
	})
}

// CheckAuthor returns an *event.RefusalError if a statement's author may not even propose it.
func (sc Screener) CheckAuthor(s *facts.Statement) error {
	if !sc.isSuppliers(s) || !sc.cancelledBefore(s) {
		return nil
	}
	changesNothing := s.Event.Type == event.TypeBookingCancelled
	if changesNothing || sc.takesBackCancellation(s) {
		return nil
	}
	return &event.RefusalError{Forbidden: true, Reason: "the booking of " + s.Author.String() + " is cancelled; the planner must book the supplier again first"}
}

// takesBackCancellation reports whether a statement confirms a booking of a supplier who had cancelled it.
func (sc Screener) takesBackCancellation(s *facts.Statement) bool {
	c := sc.w.Snapshot().CancellationOf(sc.w.Participants.ParticipantOf(s.Author))
	return facts.StatedBooking(s) != "" && c.By == brief.BySupplier
}
