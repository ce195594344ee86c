package record

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// The names of the facts that adapters refer to.
const (
	FactCouple     = "couple"
	FactStart      = "start"
	FactEnd        = "end"
	FactTimeZone   = "timeZone"
	FactPlace      = "place"
	FactRoom       = "room"
	FactAddress    = "address"
	FactGuestCount = "guestCount"
	FactSetupTime  = "setupTime"
	FactAdvice     = "advice"
	FactSchedule   = "schedule"
	FactStatus     = "status"
)

// Status says whether a record's owner is needed at the wedding.
type Status string

// The statuses.
const (
	Planned   Status = "planned"
	Postponed Status = "postponed" // there is no new date yet
	Cancelled Status = "cancelled" // the wedding, or all the owner's bookings
	Removed   Status = "removed"   // the owner has left the wedding, or the wedding was deleted or was a duplicate
)

// The reasons why a record lacks a fact.
const (
	ReasonNotLinked = "not_linked" // the wedding is not linked to a record
	ReasonNoField   = "no_field"   // the record has no field for the value
	ReasonOwnHours  = "own_hours"  // the booking has other hours than the wedding, and keeps them
	ReasonOtherDay  = "other_day"  // the booking is on another day than the wedding
	ReasonCalledOff = "called_off" // a cancelled or postponed booking is only marked
	ReasonEdited    = "edited"     // the vendor's user has entered another value, which the wedding has not adopted
	ReasonReleased  = "released"   // the vendor's user has given up the booking
	ReasonRefused   = "refused"    // the vendor does not accept the value
)

// ReasonAbsent is the reason of a deletion that has found no record. It is repeated, because the response may have been a proxy's.
const ReasonAbsent = "record_not_found"

// NeedsAttention reports whether a reason means that the record contradicts the wedding.
func NeedsAttention(reason string) bool {
	return reason == ReasonOtherDay || reason == ReasonEdited || reason == ReasonReleased || reason == ReasonRefused
}

// ErrNotLinked means that nothing was written, because the wedding has no record.
var ErrNotLinked = errors.New("the wedding is not linked to a record in this system; link it on the wedding's page or in the portal")

// Wedding is what one integration may know about a wedding, for one attempt.
type Wedding struct {
	ID     string
	Key    string   // identifies the record for good. No other wedding has it, in any capitalization
	Keys   []string // identify the wedding and its former duplicates for good, the main one first
	Couple string   // the ID by which vendors know the couple, or "" if the wedding is gone
	Status Status
	Marked bool // the record may have the mark of an earlier status
	// Unwritten is set until a write to the system is known to have succeeded.
	Unwritten bool
	// Doubled is set if an attempt that seemed to fail may have created a second record.
	Doubled bool

	// Values has the facts of the Format that are known and that the mappings allow, by name. A cleared fact is "". Times are local to
	// the wedding, and the start may be a date. The schedule is a JSON list. There are none if the status is Removed.
	Values map[string]string
	// Rewritten has the facts whose payload fields a mapping sets. The event's own body takes precedence over their Values.
	Rewritten map[string]bool
	// PostponedFrom is the former start if the status is Postponed.
	PostponedFrom string
	// Sheet has the owner's items. It is nil unless Values has the schedule.
	Sheet *event.CallSheet

	// OwnKeys is like Keys, but excludes duplicates, whose records are closed.
	OwnKeys []string
	// Adopts reports whether a record that has only a couple's ID is this wedding's. start is its local time, written as if in UTC.
	Adopts func(ctx context.Context, couple string, start time.Time) (bool, error)

	// Record is the ID of the linked record, or "".
	Record string
	// Delivery and Relink are set if Link.Created is. Relink stores another Record, or returns ErrNotLinked if that is another wedding's.
	Delivery *event.Delivery
	Relink   func(ctx context.Context, id string) error
	// Claim is set if a Booking must first check that Record is on the wedding's day. It links the two, or returns ErrNotLinked.
	Claim func(context.Context) error
	// Earlier has, for a Booking, the facts that are due to be written, each with the values that the record may have from the wedding.
	Earlier map[string][]string

	// Reported is set if a webhook is waiting for the read of a Booking, so the attempt must not fail for what it cannot write.
	Reported bool
	// Released is set for a Booking whose own webhook is the only reason for the status Cancelled. It needs no mark.
	Released bool

	// State is set by an adapter whose request also describes its event, for example by a timestamp. It has the rest of the request.
	State []byte
	// HasMessage is set by an adapter if the request has more to say than the wedding's state, such as a note.
	HasMessage bool

	// Found is set by a Booking that has read its record.
	Found *Reading
	// Omitted has the reason for each fact that the request has left out. An adapter adds to it.
	Omitted map[string]string
	// Untouched has the facts that an adapter has not needed to write, so that no echo follows.
	Untouched map[string]bool
}

// Reading is what a booking had before an attempt changed it.
type Reading struct {
	Values map[string]string `json:"values"` // by fact; "" if it has none
	Status string            `json:"status"` // in the vendor's words
	Type   string            `json:"type"`   // of the event that reports that status
}

// Summary returns the wedding in the form from which calendar entries derive, or nil if the status is Removed.
func (w *Wedding) Summary() *event.WeddingSummary {
	if w.Status == Removed {
		return nil
	}
	place, room := w.Values[FactPlace], w.Values[FactRoom]
	if place != "" && !strings.Contains(place, room) {
		place += ", " + room
	}
	sum := &event.WeddingSummary{
		Couple: w.Values[FactCouple], Start: w.Values[FactStart], End: w.Values[FactEnd], Place: place, Address: w.Values[FactAddress],
		Cancelled: w.Status == Cancelled, PostponedFrom: w.PostponedFrom,
	}
	if w.Sheet.ShapesCalendar() {
		sum.Sheet = w.Sheet
	}
	return sum
}

// Mark returns the text that precedes a record's name while its owner is not needed, or "".
func (s Status) Mark() string {
	switch s {
	case Postponed:
		return "[Postponed]"
	case Cancelled:
		return "[Cancelled]"
	case Removed:
		return "[No longer booked]"
	default:
		return ""
	}
}

// Marked returns a record's name with the status's mark in place of any earlier one.
func (s Status) Marked(name string) string {
	for _, earlier := range []Status{Postponed, Cancelled, Removed} {
		name = strings.TrimPrefix(name, earlier.Mark())
	}
	return strings.TrimSpace(s.Mark() + " " + strings.TrimSpace(name))
}
