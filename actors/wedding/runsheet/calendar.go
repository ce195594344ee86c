package runsheet

import (
	"cmp"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/timeofday"
)

// calendar converts between instants and the minutes that the clocks at a wedding show, counted from the midnight that
// begins its day. Those minutes stay the same when the wedding moves to another date.
type calendar struct {
	day   time.Time // see facts.DayOf
	zone  *time.Location
	known bool // the wedding has a date and a zone, so that the instants are real
}

// calendarOf returns the calendar of the wedding if it began at the given start, which may be zero.
func calendarOf(fs facts.Set, start event.Moment) calendar {
	zone := fact.Location(fs[facts.TimeZone].Current().Value)
	if zone == nil && !start.IsZero() && !start.AllDay {
		_, offset := start.Zone()
		zone = time.FixedZone("", offset)
	}
	if start.IsZero() {
		return calendar{day: time.Unix(0, 0).UTC(), zone: time.UTC}
	}
	return calendar{day: facts.DayOf(start), zone: cmp.Or(zone, time.UTC), known: zone != nil}
}

// Zone returns the time zone of the wedding's clocks, or UTC if that is unknown.
func Zone(fs facts.Set) *time.Location { return calendarOf(fs, fs.Start()).zone }

func (c calendar) at(minutes int) time.Time {
	return time.Date(c.day.Year(), c.day.Month(), c.day.Day(), 0, minutes, 0, 0, c.zone)
}

func (c calendar) minutesOf(t time.Time) int {
	t = t.In(c.zone)
	return int(facts.DayOf(event.Moment{Time: t}).Sub(c.day)/time.Minute) + t.Hour()*60 + t.Minute()
}

// text returns an instant as it is shown, which is only a time of day if the instant is not real.
func (c calendar) text(t time.Time) string {
	if !c.known {
		return clockText(c.minutesOf(t))
	}
	return t.In(c.zone).Format(time.RFC3339)
}

// Date returns the date that is some days after the wedding's.
func (c calendar) Date(days int) string { return c.day.AddDate(0, 0, days).Format(time.DateOnly) }

// dayNumber returns the day of some minutes, which is 0 for the wedding day.
func dayNumber(minutes int) int {
	if minutes < 0 {
		minutes -= minutesPerDay - 1
	}
	return minutes / minutesPerDay
}

func clockText(minutes int) string {
	minutes -= dayNumber(minutes) * minutesPerDay
	return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
}

// nightEnds is the minute of the day until which an item can belong to the evening before.
const nightEnds = 6 * 60

// readClock reads the time of an item that has been checked or stored, such as 09:00.
func readClock(text string) (minutes int, ok bool) {
	t, ok := timeofday.Parse(text)
	minutes = int(t.Since / time.Minute)
	if !ok || t.Bare || minutes == minutesPerDay {
		return 0, false
	}
	return minutes, true
}

func isClock(text string) bool { _, ok := readClock(text); return ok }

// onTheDay reports whether some minutes are on the wedding day or in the following night.
func onTheDay(minutes int) bool { return minutes >= 0 && minutes < minutesPerDay+nightEnds }
