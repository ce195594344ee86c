package facts

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// A booking's fact is named after its ID. If another supplier has that name already, the supplier's key is appended to it.

const ownerMark = " of "

// BookingOf returns the name that keeps an owner's booking apart from another supplier's with the same ID.
func BookingOf(name string, owner Owner) string { return name + ownerMark + owner.String() }

// SharedName undoes [BookingOf], and returns any other name of a booking as it is.
func SharedName(name string) string {
	if at := strings.LastIndex(name, ownerMark); at >= 0 && strings.Contains(name[at:], "=") {
		return name[:at]
	}
	return name
}

// BookingID returns the ID by which events name the booking with a fact.
func BookingID(name string) string { return strings.TrimPrefix(SharedName(name), BookingPrefix) }

// BookedSupplier returns the supplier whose booking the event is about, or nil if that is unknown.
func BookedSupplier(s *Statement) Owner {
	switch {
	case s.Supplier != "":
		return Owner{SupplierVar: s.Supplier}
	case s.Author != nil && s.Author.Couple() == "":
		return s.Author
	case s.Approved: // the planner's decision may be published on every supplier's channel
		return nil
	}
	return s.ChannelOwner
}

// NamesOtherSupplier reports whether a supplier's statement is about another supplier.
func NamesOtherSupplier(s *Statement) bool {
	return BySupplier(s) && s.Supplier != "" && s.Supplier != s.Author[SupplierVar]
}

// StatedBooking returns the name of the booking whose status a statement has, or "".
func StatedBooking(s *Statement) string {
	return collect.First(s.Facts, func(f event.Fact) bool { return IsBooking(f.Name) }).Name
}

// WithBooking returns a copy of a statement in which its booking has another name, or is left out if that is empty.
func WithBooking(s *Statement, name string) *Statement {
	own := *s
	own.Facts = nil
	for _, f := range s.Facts {
		if IsBooking(f.Name) {
			f.Name = name
		}
		if f.Name != "" {
			own.Facts = append(own.Facts, f)
		}
	}
	return &own
}

// Confirms reports whether a statement confirms the booking with a name.
func Confirms(s *Statement, name string) bool {
	return slices.ContainsFunc(s.Facts, func(f event.Fact) bool { return f.Name == name && f.Value == Confirmed })
}

// lacksID reports whether a name belongs to an owner's booking without an ID.
func lacksID(name string, owner Owner) bool {
	return owner.Includes(event.OwnerOfTenant(BookingID(name)))
}

// NamesSupplier reports whether the name of a booking shows that it is an owner's.
func NamesSupplier(name string, owner Owner) bool {
	if shared := SharedName(name); shared != name {
		return name == BookingOf(shared, owner)
	}
	return lacksID(name, owner)
}

// DeriveCancellations cancels each of an owner's bookings that a later cancellation of another may mean, because sources disagree
// about IDs. One without an ID means any booking, and one with an ID that was not confirmed before means the booking without an ID.
//
// It replaces the claims that it has derived before, so the result does not depend on the order in which statements arrive.
func (fs Set) DeriveCancellations(owner Owner, bookings []string) {
	bookings = collect.Filter(bookings, func(name string) bool { return fs[name] != nil })
	for _, name := range bookings {
		fs[name].Claims = slices.DeleteFunc(fs[name].Claims, func(c Claim) bool { return c.Derived })
	}
	for _, name := range bookings {
		var ending Claim
		for _, other := range bookings {
			c := fs.cancellationMeaning(owner, other, name)
			if c != (Claim{}) && (ending == Claim{} || ending.Stamp.After(c.Stamp)) {
				ending = c
			}
		}
		if ending != (Claim{}) {
			ending.Derived = true
			fs.Add(name, ending)
		}
	}
}

// cancellationMeaning returns the first stated cancellation of one booking that may mean another, confirmed one, or the zero Claim.
func (fs Set) cancellationMeaning(owner Owner, cancelled, booking string) Claim {
	current := fs[booking].Current()
	if current.Value != Confirmed {
		return Claim{}
	}
	mayMean := lacksID(cancelled, owner) || lacksID(booking, owner)
	for _, c := range slices.Backward(fs[cancelled].Claims) {
		if c.Value == Confirmed {
			mayMean = lacksID(cancelled, owner)
		} else if mayMean && !c.Derived && c.Stamp.After(current.Stamp) {
			return c
		}
	}
	return Claim{}
}
