package schedule

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/edge/input/table"
)

// In minutes.
const (
	hour    = 60
	halfDay = 12 * hour
	fullDay = 24 * hour
)

func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }

// readSpanCell reads a time of day or a range. Excel stores a time of day as the fraction of a number, however it shows it.
func readSpanCell(c table.Cell) (start timeofday.Time, end *timeofday.Time, ok bool) {
	if start, end, ok = timeofday.ParseRange(c.Words()); ok {
		return start, end, true
	}
	serial, err := strconv.ParseFloat(c.Raw, 64)
	if err != nil || !strings.Contains(c.Text, ":") || !(serial >= 0 && serial < 1e6) {
		return start, nil, false
	}
	_, fraction := math.Modf(serial)
	return timeofday.Time{Since: time.Duration(math.Round(fraction*fullDay)) * time.Minute}, nil, true
}

// isSpan reports whether a cell is a time even without a column's title that says so.
func isSpan(c table.Cell) bool {
	start, _, ok := readSpanCell(c)
	return ok && (!isNumber(c.Words()) || !start.Bare)
}

// isShort reports whether a cell such as 0:45 or 1h30 is more likely a duration than a time of day.
func isShort(c table.Cell) bool {
	n, ok := timeofday.ParseLength(c.Words())
	return ok && n <= 2*hour
}

func isDuration(c table.Cell) bool { _, ok := timeofday.ParseLength(c.Words()); return ok }

// weekdays has the names of each day from Sunday on, as [table.Plain] returns them.
var weekdays = []string{
	"sunday sun sonntag dimanche domingo domenica", "monday mon montag lundi lunes lunedi", "tuesday tue dienstag mardi martes martedi",
	"wednesday wed mittwoch mercredi miercoles mercoledi", "thursday thu donnerstag jeudi jueves giovedi",
	"friday fri freitag vendredi viernes venerdi", "saturday sat samstag samedi sabado sabato",
}

// relativeDays has the names of the day before the wedding, of its own, and of the day after.
var relativeDays = []string{
	"daybefore thedaybefore eveningbefore nightbefore vortag vorabend laveille veille",
	"weddingday theweddingday hochzeitstag jourj",
	"dayafter thedayafter nextday morningafter folgetag lendemain lelendemain",
}

// readDay returns the number of days from the wedding to the day that a heading or a cell names.
func (r *reader) readDay(text string) (day int, ok bool) {
	if at := slices.IndexFunc(relativeDays, func(names string) bool { return listed(names, text) }); at >= 0 {
		return at - 1, true
	}
	if r.Date.IsZero() {
		return 0, false
	}
	words := strings.Fields(text)
	if len(words) == 0 || len(words) > dayWords || strings.Contains(text, ":") && !strings.HasSuffix(text, ":") {
		return 0, false
	}
	for distance := range 2*daysAround + 1 { // the nearest day first
		day := (distance + 1) / 2 * (1 - distance%2*2)
		if namesDate(r.Date.AddDate(0, 0, day), words) {
			return day, true
		}
	}
	return 0, false
}

const (
	daysAround = 7 // the wedding, among which a named day is sought
	dayWords   = 4 // as in "Friday 11 June 2027"
)

var (
	dateLayouts = []string{time.DateOnly, "02.01.2006", "2.1.2006", "02/01/2006", "1/2/2006", "01/02/2006", "01-02-06", "1/2/06", "2 January 2006", "January 2, 2006"}
	dayOfMonth  = regexp.MustCompile(`^(\d{1,2})(?:st|nd|rd|th|er|\.|\.\d\d?\.\d*)?[,:]?$`)
)

// namesDate reports whether some words are a date, or its weekday with perhaps its day of the month and its year.
func namesDate(date time.Time, words []string) bool {
	if slices.ContainsFunc(dateLayouts, func(layout string) bool { return strings.EqualFold(date.Format(layout), strings.Join(words, " ")) }) {
		return true
	}
	for _, word := range words[1:] {
		m := dayOfMonth.FindStringSubmatch(word)
		otherDay := len(m) > 1 && strings.TrimLeft(m[1], "0") != strconv.Itoa(date.Day())
		if otherDay || m == nil && strings.ContainsAny(word, "0123456789") && table.Plain(word) != date.Format("2006") {
			return false
		}
	}
	return listed(weekdays[date.Weekday()], words[0])
}

// placed returns the entries' items with their starts and durations. An ambiguous time is an error, unless keep is set.
func placed(entries []entry, keep bool) (items []Item, err error) {
	var spans []timeofday.Span
	var timed []int
	for i, e := range entries {
		items = append(items, e.Item)
		if e.complete() {
			e.span.NewDay = len(timed) > 0 && e.day != entries[timed[len(timed)-1]].day
			spans, timed = append(spans, e.span), append(timed, i)
		}
	}
	previous, afterEvening := -1, false
	for i, r := range timeofday.Settle(spans) {
		e, item := entries[timed[i]], &items[timed[i]]
		if r.Err != nil && !keep {
			return nil, fmt.Errorf("in line %d, the time of %.80q %w", e.Line, e.text, r.Err)
		} else if r.Err != nil {
			item.Check = strings.TrimSpace(item.Check + " Its time " + r.Err.Error() + ".")
		}
		if spans[i].NewDay {
			previous, afterEvening = -1, false
		}
		start := int(r.Start / time.Minute)
		if start < 6*hour && afterEvening || start < 4*hour && (!e.dated || previous >= halfDay) {
			start += fullDay
		}
		if start < fullDay {
			afterEvening = start >= 18*hour
		}
		previous = start
		item.Start = e.day*fullDay + start
		item.Duration = cmp.Or(e.Duration, int(r.Length/time.Minute))
	}
	return items, nil
}
