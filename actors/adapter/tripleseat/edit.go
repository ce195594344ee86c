package tripleseat

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// A booking's times belong to the venue. A time follows the wedding only while the two are the same. Any other keeps its time of day,
// and moves only to the wedding's new date.

// edit works out the changes to one booking. Its times are what the venue's clock shows, written as if in UTC.
type edit struct {
	booking *booking
	wedding *record.Wedding
	zone    *time.Location // the wedding's, or nil
}

func newEdit(b *booking, w *record.Wedding) *edit {
	return &edit{booking: b, wedding: w, zone: fact.Location(w.Values[record.FactTimeZone])}
}

const (
	day          = 24 * time.Hour
	longestEvent = day // Tripleseat refuses a longer one
)

func offsetOf(t time.Time) time.Duration {
	_, seconds := t.Zone()
	return time.Duration(seconds) * time.Second
}

func wallClock(t time.Time) time.Time { return t.UTC().Add(offsetOf(t)).Truncate(time.Minute) }

// atVenue converts one of the wedding's times. exact is false for a date, and if the venue's offset at that time is unknown.
func (e *edit) atVenue(text string) (t time.Time, exact bool) {
	m, err := event.ReadMoment(text)
	booked := e.booking.Start
	switch {
	case err != nil:
		return time.Time{}, false
	case m.AllDay:
		return wallClock(m.Time), false
	case booked.IsZero():
		return wallClock(m.Time), true
	case e.zone != nil: // the two offsets are equal, unless the venue's account has another zone
		return wallClock(m.In(e.zone)).Add(offsetOf(booked) - offsetOf(booked.In(e.zone))), true
	case m.Sub(booked).Abs() < day:
		return wallClock(m.Time.UTC().Add(offsetOf(booked))), true
	case offsetOf(m.Time) == 0 && offsetOf(booked) != 0: // the clocks may change between the two dates
		return wallClock(m.Time).Add(offsetOf(booked)), false
	}
	return wallClock(m.Time), true
}

// wasOnWeddingDay reports whether the booking is on the wedding's date, or was until that changed.
func (e *edit) wasOnWeddingDay() bool {
	onDay := func(text string) bool {
		t, _ := e.atVenue(text)
		return t.Truncate(day).Equal(wallClock(e.booking.Start).Truncate(day))
	}
	return e.booking.Start.IsZero() || onDay(e.wedding.Values[record.FactStart]) || slices.ContainsFunc(e.wedding.Earlier[record.FactStart], onDay)
}

// isOnOtherDay reports whether the start is due, and the booking is not on its date.
func (e *edit) isOnOtherDay() bool {
	return len(e.wedding.Earlier[record.FactStart]) > 0 && !e.wasOnWeddingDay()
}

// omit notes that some facts are left as the booking has them.
func (e *edit) omit(reason string, names ...string) {
	for _, name := range names {
		e.wedding.Omitted[name], e.wedding.Untouched[name] = reason, true
	}
}

// refuse omits the named facts, except those that the write would not have touched.
func (e *edit) refuse(names []string) {
	e.omit(record.ReasonRefused, slices.DeleteFunc(names, func(name string) bool { return e.wedding.Untouched[name] })...)
}

// changes returns the fields to write, and notes in the wedding what they leave out. stated has the values of the delivery's event.
func (e *edit) changes(stated tripleseatEvent) (fields tripleseatEvent) {
	w := e.wedding
	if e.booking.ID == "" { // its name is unknown
		w.Omitted[record.FactStatus] = record.ReasonNoField
	} else if name := w.Status.Marked(e.booking.Name); name != strings.TrimSpace(e.booking.Name) && !w.Released {
		fields.Name = name
	}
	if w.Status == record.Planned {
		e.setHours(&fields)
		e.setGuests(&fields)
		e.setMapped(&fields, stated)
	} else {
		for name := range w.Earlier {
			if w.Values[name] != "" {
				w.Omitted[name] = record.ReasonCalledOff
			}
		}
	}
	w.Untouched[record.FactStart] = fields.Start == ""
	w.Untouched[record.FactEnd] = fields.End == ""
	w.Untouched[record.FactSetupTime] = fields.Start == "" && fields.SetupTime == nil
	w.Untouched[record.FactGuestCount] = fields.GuestCount == nil
	return fields
}

func (e *edit) setGuests(fields *tripleseatEvent) {
	value := e.wedding.Values[record.FactGuestCount]
	_, due := e.wedding.Earlier[record.FactGuestCount]
	switch count, err := strconv.Atoi(value); {
	case !due, value == string(e.booking.Guests):
	case err != nil: // it has been cleared
		e.wedding.Omitted[record.FactGuestCount] = record.ReasonNoField
	default:
		fields.GuestCount = &count
	}
}

// setMapped sets the fields that an admin's mapping computes for the booking.
func (e *edit) setMapped(fields *tripleseatEvent, stated tripleseatEvent) {
	mapped := e.wedding.Rewritten
	if mapped[record.FactStart] && stated.Start != "" {
		fields.Start = stated.Start
		delete(e.wedding.Omitted, record.FactStart)
	}
	if mapped[record.FactEnd] {
		fields.End = cmp.Or(stated.End, fields.End)
	}
	if mapped[record.FactSetupTime] {
		fields.SetupTime = cmp.Or(stated.SetupTime, fields.SetupTime)
	}
	if mapped[record.FactGuestCount] {
		fields.GuestCount = cmp.Or(stated.GuestCount, fields.GuestCount)
	}
}

func (e *edit) setHours(fields *tripleseatEvent) {
	w, oldStart, oldEnd := e.wedding, wallClock(e.booking.Start), wallClock(e.booking.End)
	var moved time.Duration
	if ceremony, _ := e.atVenue(w.Values[record.FactStart]); !ceremony.IsZero() && !oldStart.IsZero() && w.Earlier[record.FactStart] != nil {
		if !e.wasOnWeddingDay() {
			for _, name := range []string{record.FactStart, record.FactEnd, record.FactSetupTime} {
				w.Omitted[name] = record.ReasonOtherDay
			}
			return
		}
		moved = ceremony.Truncate(day).Sub(oldStart.Truncate(day))
	}
	start, end := e.follow(record.FactStart, oldStart, moved), e.follow(record.FactEnd, oldEnd, moved)
	switch {
	case end.IsZero():
	case !end.After(start): // a booking must have a duration
		end = start.Add(oldEnd.Sub(oldStart))
		w.Omitted[record.FactEnd] = record.ReasonOwnHours
	case !start.IsZero() && end.Sub(start) > max(longestEvent, oldEnd.Sub(oldStart)):
		end = start.Add(oldEnd.Sub(oldStart))
		w.Omitted[record.FactEnd] = record.ReasonRefused
	}
	if !start.Equal(oldStart) {
		fields.Start = start.Format(tripleseatTime)
	}
	if !end.Equal(oldEnd) {
		fields.End = end.Format(tripleseatTime)
	}
	e.setSetup(fields, start)
}

// follow returns the new value of one of the booking's times. moved is how far the wedding's date has moved.
func (e *edit) follow(name string, booked time.Time, moved time.Duration) time.Time {
	if _, due := e.wedding.Earlier[name]; due {
		if t, exact := e.atVenue(e.wedding.Values[name]); exact && (booked.IsZero() || e.wasWeddings(name, booked)) {
			return t
		}
		e.wedding.Omitted[name] = record.ReasonOwnHours
	}
	if booked.IsZero() {
		return booked
	}
	return booked.Add(moved)
}

// wasWeddings reports whether one of the booking's times is the wedding's, or was until that changed.
func (e *edit) wasWeddings(name string, booked time.Time) bool {
	same := func(text string) bool {
		t, exact := e.atVenue(text)
		return exact && t.Equal(booked)
	}
	return same(e.wedding.Values[name]) || slices.ContainsFunc(e.wedding.Earlier[name], same)
}

// setSetup sets the minutes from the set-up to the booking's new start.
func (e *edit) setSetup(fields *tripleseatEvent, start time.Time) {
	const name = record.FactSetupTime
	if _, due := e.wedding.Earlier[name]; !due && fields.Start == "" {
		return
	}
	old, _ := strconv.Atoi(string(e.booking.Setup)) // 0 if there is none
	setup, exact := e.atVenue(e.wedding.Values[name])
	own := old > 0 && !e.wasWeddings(name, wallClock(e.booking.Start).Add(-time.Duration(old)*time.Minute))
	switch ahead := start.Sub(setup); {
	case own, !exact, ahead < 0, ahead > day:
		e.wedding.Omitted[name] = record.ReasonOwnHours
	case int(ahead.Minutes()) != old:
		fields.SetupTime = new(int(ahead.Minutes()))
	}
}
