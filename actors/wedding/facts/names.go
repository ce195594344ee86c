package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// The names of a wedding's facts. Package fact declares all but the status.
const (
	Couple     = "couple"
	Start      = "start"
	Date       = "date" // counts only while the start has no time of day
	End        = "end"
	TimeZone   = "timeZone"
	Place      = "place"
	Room       = "room"
	Address    = "address"
	GuestCount = "guestCount"
	Capacity   = "capacity"
	Schedule   = "schedule"
	Layout     = "layout"
	SetupTime  = "setupTime"
	Status     = "status"

	// BookingPrefix, followed by a booking's ID, names the fact that holds the booking's status.
	BookingPrefix = "booking:"
	// DetailPrefix begins the name of a payload field that is not a fact; see Statement.Details.
	DetailPrefix = "+"
)

// The statuses of a wedding (Planned, Cancelled) and of a booking (Confirmed, Cancelled).
const (
	Planned   = "planned"
	Confirmed = "confirmed"
	Cancelled = "cancelled"
)

var schedulePart = fact.Declaration{Type: fact.List}

// Declared returns the declaration of a fact, which is zero for a status or a detail.
func Declared(name string) *fact.Declaration {
	if IsSchedulePart(name) {
		return &schedulePart
	}
	d, _ := fact.Named(name)
	return d
}

// FollowsStart reports whether a fact is a time that moves with the wedding.
func FollowsStart(name string) bool { return name == End || name == SetupTime }

// FollowsAnother reports whether a fact can change with the start or the place.
func FollowsAnother(name string) bool { return FollowsStart(name) || Declared(name).Within != "" }

// VenueFacts returns the facts that a new place drops.
func VenueFacts() (names []string) {
	for _, d := range fact.All() {
		if d.Within == Place {
			names = append(names, d.Name)
		}
	}
	return names
}

// The facts that make up the run sheet, besides the product's list in Schedule.
const (
	// ItemPrefix, followed by an item's ID, names the fact that holds the item as JSON.
	ItemPrefix = "item:"
	// Delay says how late the day runs.
	Delay = "delay"
	// ListPrefix, followed by an owner, names the fact that holds the list from or for that supplier.
	ListPrefix = "list:"
)

// Ceremony is the ID of the item that begins at the wedding's start.
const Ceremony = "ceremony"

// The limits of a run sheet.
const (
	MaxItems    = 250 // items of a run sheet, and entries of a published list; if exceeded: field_invalid
	MaxItemDays = 7   // days that an item can be before or after its wedding; if exceeded: field_invalid
)

// IsDecisive reports whether a fact says when or whether the wedding takes place.
func IsDecisive(name string) bool { return name == Status || Declared(name).Decisive }

// IsSchedulePart reports whether a fact is a part of the run sheet. Recipients have the result, as Schedule.
func IsSchedulePart(name string) bool {
	return name == Delay || strings.HasPrefix(name, ItemPrefix) || strings.HasPrefix(name, ListPrefix)
}

// IsList reports whether a fact is the list from or for one supplier.
func IsList(name string) bool { return strings.HasPrefix(name, ListPrefix) }

// IsBooking reports whether a fact is the status of a booking.
func IsBooking(name string) bool { return strings.HasPrefix(name, BookingPrefix) }

// IsDetail reports whether a name is that of a payload field other than a fact; see Statement.Details.
func IsDetail(name string) bool { return strings.HasPrefix(name, DetailPrefix) }

// IsStart reports whether a fact can give the wedding's start.
func IsStart(name string) bool { return name == Start || name == Date }

// DecidesNeed reports whether a fact says whether somebody is needed.
func DecidesNeed(name string) bool { return name == Status || IsBooking(name) }

// InCalendar reports whether calendar entries depend on a fact.
func InCalendar(name string) bool {
	return IsBooking(name) || slices.Contains([]string{Status, Start, Date, End, Place, Room, Address, Schedule}, name)
}

// DeliveredAs returns the name under which recipients have a fact. That is Schedule for an item, and otherwise the fact's own name.
func DeliveredAs(name string) string {
	if strings.HasPrefix(name, ItemPrefix) {
		return Schedule
	}
	return name
}

// InWords returns the name of a fact in words, such as "guest count".
func InWords(name string) string {
	if IsBooking(name) {
		return "booking"
	}
	if strings.HasPrefix(name, ItemPrefix) {
		return "schedule item"
	}
	return cmp.Or(Declared(name).Words(), name)
}

// MinorFacts returns the names of the facts whose changes can be minor.
func MinorFacts() []string {
	return collect.Filter(collect.Map(fact.All(), func(d *fact.Declaration) string { return d.Name }), MayBeMinor)
}

// MayBeMinor reports false for the facts that say when, where and whether somebody is needed.
func MayBeMinor(name string) bool {
	d, ok := fact.Named(name)
	essential := d.Decisive || name == Place || name == TimeZone
	return ok && !essential
}

// CheckMinor returns an error if one of some names is not among [MinorFacts].
func CheckMinor(names []string) error {
	for _, name := range names {
		if !MayBeMinor(name) {
			return fmt.Errorf("%.60q cannot be minor; use any of %s", name, strings.Join(MinorFacts(), ", "))
		}
	}
	return nil
}
