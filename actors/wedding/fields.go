package wedding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
)

// The names of a wedding's facts. Package fact declares all but the status.
const (
	FactCouple     = "couple"
	FactStart      = "start"
	FactDate       = "date" // counts only while the start has no time of day
	FactEnd        = "end"
	FactTimeZone   = "timeZone"
	FactPlace      = "place"
	FactRoom       = "room"
	FactAddress    = "address"
	FactGuestCount = "guestCount"
	FactCapacity   = "capacity"
	FactSchedule   = "schedule"
	FactLayout     = "layout"
	FactSetupTime  = "setupTime"
	FactAdvice     = "advice"
	FactStatus     = "status"

	// BookingPrefix, followed by a booking's ID, names the fact that holds the booking's status.
	BookingPrefix = "booking:"
	// detailPrefix begins the name of a payload field that is not a fact; see Statement.Details.
	detailPrefix = "+"
)

// The statuses of a wedding (Planned, Cancelled) and of a booking (Confirmed, Cancelled).
const (
	Planned   = "planned"
	Confirmed = "confirmed"
	Cancelled = "cancelled"
)

var part = fact.Declaration{Type: fact.List}

// declared returns the declaration of a fact, which is zero for a status or a detail.
func declared(name string) *fact.Declaration {
	if isPart(name) {
		return &part
	}
	d, _ := fact.Named(name)
	return d
}

// followsStart reports whether a fact is a time that moves with the wedding.
func followsStart(name string) bool { return name == FactEnd || name == FactSetupTime }

// venueFacts returns the facts that a new place drops.
func venueFacts() (names []string) {
	for _, d := range fact.All() {
		if d.Within == FactPlace {
			names = append(names, d.Name)
		}
	}
	return names
}

// Same reports whether two values of a fact mean the same, as one instant with two UTC offsets does.
func Same(name, a, b string) bool {
	if a == b || declared(name).Type != fact.Time {
		return a == b
	}
	x, y := moment(a), moment(b)
	return x.Equal(y.Time) && x.AllDay == y.AllDay
}

// moment parses a stored time. It returns the zero Moment for "".
func moment(text string) event.Moment {
	if text == "" {
		return event.Moment{}
	}
	m, _ := event.ReadMoment(text) // Read has validated it
	return m
}

// Owns reports whether a source may change a fact. owners maps a fact to its owner, which is a source such as
// "webhook:venue-7" or a kind of source such as "webhook". Any source may change a fact that has no owner.
func Owns(owners map[string]string, name, source string) bool {
	if name == FactDate {
		name = FactStart
	} else if isPart(name) {
		name = FactSchedule
	}
	owner := owners[name]
	if owner == "" || source == owner {
		return true
	}
	return owner != "api" && strings.HasPrefix(source, owner+":")
}

// CheckOwners returns an error if a key of owners is not a fact or a value is not a source; see [Owns].
func CheckOwners(owners map[string]string) error {
	names := []string{FactStatus}
	for _, f := range fact.All() {
		if f.Name != FactDate {
			names = append(names, f.Name)
		}
	}
	for name, source := range owners {
		if !slices.Contains(names, name) {
			return fmt.Errorf("%.60q is not a fact; use one of %s", name, strings.Join(names, ", "))
		}
		if kind, _, _ := strings.Cut(source, ":"); !slices.Contains([]string{"api", "client", "webhook"}, kind) {
			return fmt.Errorf("%s: %.60q is not a source; use api, client, webhook or webhook:<integration>", name, source)
		}
	}
	return nil
}
