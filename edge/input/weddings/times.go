package weddings

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/edge/input/table"
)

// dawn separates the night, when a wedding may still end, from the day, when it may start.
const dawn = 7 * time.Hour

// when is a date, a time of day, or both.
type when struct {
	day      string        // such as 2027-06-12; "" if the cell has none
	clock    time.Duration // since midnight, as the wall clock shows it
	hasClock bool
	written  *timeofday.Time // how a person wrote the clock; nil if a program stored it
	offset   *time.Location  // nil unless the cell has a UTC offset
}

// dayAndClock requires more than a number of the time, which could otherwise be the end of the date.
var dayAndClock = regexp.MustCompile(`(?i)^(.*?\d)(?:T|,? (?:at |@ ?|um |à |a las |alle |om |- )?)(\d{1,2}(?:[:.]\d\d| ?[a-z]).*|noon|midnight)$`)

func writtenAs(t timeofday.Time) when { return when{clock: t.Since, hasClock: true, written: &t} }

// readClock reads a time of day in a field. The start may be a range, if the row has no other end.
func (r *record) readClock(field, text string) (when, bool) {
	t, end, ok := timeofday.ParseRange(text)
	mayBeRange := field == "start" && r.Text("end") == "" && !r.options.Basic
	if !ok || end != nil && !mayBeRange {
		return when{}, false
	}
	if end != nil {
		r.rangeEnd = writtenAs(*end)
	}
	return writtenAs(t), true
}

func (r *record) readWhen(field string) (w when, err error) {
	c := r.Cell(field)
	if !r.options.Basic {
		c = r.withYear(field, r.cutZone(field))
	}
	text := c.Words()
	serial, notNumber := strconv.ParseFloat(c.Raw, 64)
	stored := notNumber == nil && c.Raw != c.Text // Excel stores days, with the time of day as their fraction
	if field == "end" && text == "" {
		return r.rangeEnd, nil
	}
	if w, ok := r.readClock(field, text); ok || text == "" {
		return w, nil
	}
	if at, ok := table.Timestamp(text); ok {
		text = at.Format(time.RFC3339)
	} else if zoneAfter.MatchString(text) && clockInText.MatchString(text) {
		return w, fmt.Errorf("%.40q names a time zone that is not clear; remove it, and add a Time zone column with a name such as America/New_York", text)
	}
	if m, wrong := event.ReadMoment(text); wrong == nil && !m.AllDay {
		_, offset := m.Zone()
		day, err := r.Date(field, table.Cell{Text: m.Format(time.DateOnly)})
		return when{day: day, clock: clockOf(m.Time), hasClock: true, offset: time.FixedZone("", offset)}, err
	}
	if stored && strings.Contains(text, ":") {
		days, fraction := math.Modf(serial)
		w = when{clock: time.Duration(math.Round(fraction*24*60)) * time.Minute, hasClock: true}
		if shown, ok := timeofday.Parse(clockInText.FindString(text)); ok && shown.Since == w.clock { // Excel takes a typed 4:00 for 04:00
			w.written = &shown
		}
		c.Raw = strconv.FormatFloat(days, 'f', 0, 64)
	} else if m := dayAndClock.FindStringSubmatch(text); m != nil && !stored {
		if clock, ok := r.readClock(field, m[2]); ok {
			w = clock
			c = table.Cell{Text: m[1], Raw: m[1]}
		} else if strings.Contains(m[2], ":") {
			return w, fmt.Errorf("%.40q has an unreadable time of day; use a form such as 2027-06-12 16:00", text)
		}
	}
	w.day, err = r.Date(field, c)
	if errors.Is(err, table.ErrAmbiguous) && !r.options.Basic {
		r.table.UsualOrder = r.askForOrder(c.Words())
		if r.table.UsualOrder != "" {
			w.day, err = r.Date(field, c)
		}
	} else if errors.Is(err, table.ErrNotDate) {
		err = fmt.Errorf("%.40q is not a date or a time; use a form such as 2027-06-12, 16:00 or 2027-06-12 16:00", text)
	}
	return w, err
}

// readTimes sets the start, the end and the time zone.
func (r *record) readTimes(f *Facts, stored bool) {
	ownZone := r.Text("timeZone") != ""
	_, err := readZone(r.Text("timeZone"))
	start, field, ok := r.readStart()
	if !r.Check("timeZone", err) || !ok {
		return
	}
	if !ownZone && r.namedZone != nil && strings.Contains(r.namedZone.String(), "/") {
		r.zone = r.namedZone
	}
	if r.dayRange != "" {
		day := r.askForDay(start.day)
		if day != start.day && field == "date" { // the time belongs to the first day
			start = when{}
		}
		start.day = day
	}
	start = r.inRowZone(r.inNamedZone(start))
	beforeEnd := start // the start on the clock on which the end is written
	localTime := start.hasClock && start.offset == nil
	converted := r.zone != nil && start.offset != nil && (start.isUTC() || r.dueDates)
	if converted {
		start = start.at(r.zone)
	}
	if r.namedZone == nil {
		beforeEnd = start
	}
	if r.zone != nil && (ownZone || localTime || converted && !stored) {
		f.TimeZone = r.zone.String()
	}
	var from time.Time
	f.Start, from, err = start.in(r.zone)
	if err != nil {
		r.Check(field, fmt.Errorf("%.40q %w", r.Text(field), err))
		return
	}
	r.forgive(func() { f.End = r.readEnd(beforeEnd, from) })
}

// readEnd returns the end as the API takes it, or "" if it has a mistake. from is the time of the start.
func (r *record) readEnd(start when, from time.Time) string {
	zone := r.zone
	end, err := r.readWhen("end")
	if !r.Check("end", err) {
		return ""
	}
	end, err = r.settleEnd(end, start)
	atMidnight := end.hasClock && end.clock%(2*halfDay) == 0 && end.offset == nil
	end = r.inRowZone(r.inNamedZone(end))
	if zone != nil && end.isUTC() {
		end = end.at(zone)
	}
	if zone == nil && end.offset == nil {
		end.offset = start.offset
	}
	var value string
	var to time.Time
	if err == nil {
		value, to, err = end.in(zone)
	}
	endsAtStart := start.hasClock && to.Equal(from)
	allDay := atMidnight && (r.fromMidnight || r.isAllDay())
	if err == nil && (endsAtStart || allDay) && !r.options.Basic { // how programs export a missing end
		return ""
	}
	earlier := end.day != "" && end.day < start.day
	if start.hasClock && end.hasClock {
		earlier = !to.After(from)
	}
	if err == nil && earlier {
		startValue, _, _ := start.in(zone)
		err = fmt.Errorf("is not after the start, %s; use the 24-hour clock, or add the day on which the wedding ends", startValue)
	}
	if err != nil {
		r.Check("end", fmt.Errorf("%.40q %w", cmp.Or(r.Text("end"), r.Text("start")), err))
		return ""
	}
	return value
}

// isAllDay reports whether a calendar's export marks the row as lasting all day, whatever other columns say about the ceremony.
func (r *record) isAllDay() bool {
	return slices.ContainsFunc(r.columns, func(c *column) bool {
		yes, _ := readFlag(r.At(c.index))
		return yes && c.words.has(wholeDayWords)
	})
}

// isDeadline reports whether the dates are a task's due dates. Their time of day is not the ceremony's, if another column has that.
func (r *record) isDeadline() bool { return r.dueDates && r.table.Has("start") }

// readStart combines the date and start columns. field is the one that has the time of day.
func (r *record) readStart() (start when, field string, ok bool) {
	dateField := "date"
	if r.Text(newDate) != "" {
		dateField = newDate
		if old := r.Text("date"); old != "" && !isDate(r.Cell("date")) {
			r.leaveOut(old, "the row has a new date")
		}
	}
	date, dateErr := r.readWhen(dateField)
	start, startErr := r.readWhen("start")
	if date.day == "" && date.hasClock && dateErr == nil {
		dateErr = fmt.Errorf("%.40q is not a date; use a form such as 2027-06-12", r.Text(dateField))
	}
	r.Check(dateField, dateErr)
	if date.day != "" && startErr != nil { // the date is enough
		r.forgive(func() { r.Check("start", startErr) })
		start = when{}
	} else if !r.Check("start", startErr) || dateErr != nil {
		return start, "", false
	}
	daysDiffer := date.day != "" && start.day != "" && date.day != start.day
	if daysDiffer && dateField != newDate {
		return start, "", r.Check("start", fmt.Errorf("%.40q is not on the wedding's date, %s; correct one of them", r.Text("start"), date.day))
	}
	day := cmp.Or(date.day, start.day)
	field = "start"
	if !start.hasClock && date.hasClock && !r.isDeadline() {
		start, field = date, dateField
	}
	midnight := start.clock == 0 && (start.day != "" || !r.options.Basic)
	if midnight && (start.offset == nil || field == dateField) { // how programs export a date
		r.fromMidnight = start.hasClock
		start = when{}
	}
	start.day = day
	start, ok = r.settleStart(start, field)
	return start, field, ok
}

// in returns the value as the API takes it, and its time if it has a time of day. zone may be nil. The error is
// phrased to follow the cell's text.
func (w when) in(zone *time.Location) (string, time.Time, error) {
	zone = cmp.Or(w.offset, zone)
	switch {
	case !w.hasClock:
		return w.day, time.Time{}, nil
	case w.day == "":
		return "", time.Time{}, errors.New("has no date; enter the wedding's date")
	case zone == nil:
		return "", time.Time{}, errors.New("has no time zone; specify a default such as Europe/Berlin, or add a Time zone column")
	}
	wall, _ := time.Parse(time.DateOnly, w.day) // readWhen has formatted it
	wall = wall.Add(w.clock)
	at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), 0, zone)
	shows := func(t time.Time) bool { return t.Format(time.DateTime) == wall.Format(time.DateTime) }
	if !shows(at) || shows(at.Add(time.Hour)) || shows(at.Add(-time.Hour)) {
		return "", at, fmt.Errorf("is skipped or repeated when the clocks change in %s; give the time with its UTC offset, such as %s", zone, at.Format(time.RFC3339))
	}
	return at.Format(time.RFC3339), at, nil
}

// at returns a time that has a UTC offset as the clocks in a zone show it.
func (w when) at(zone *time.Location) when {
	_, moment, err := w.in(nil)
	if err != nil || !w.hasClock {
		return w
	}
	moment = moment.In(zone)
	_, offset := moment.Zone() // it settles a time that the clocks repeat
	return when{day: moment.Format(time.DateOnly), clock: clockOf(moment), hasClock: true, offset: time.FixedZone("", offset)}
}

func clockOf(t time.Time) time.Duration {
	return time.Duration(t.Hour()*3600+t.Minute()*60+t.Second()) * time.Second
}
