// Package timeofday reads times of day and their ranges as people write them. The run sheet, pasted schedules and imports all use it.
//
// A time without am or pm is on the 24-hour clock, but an hour of one digit, as in 3:30, is refused unless the order of its list
// settles it. Below an afternoon time on the 12-hour clock, a time without am or pm is the next one that the clock shows.
//
// [Parse], [ParseRange] and [Cut] only recognize a spelling. [Read] and [Settle] say what it means.
//
// The package starts no goroutine and holds no state.
package timeofday

import (
	"strings"
	"time"
)

const (
	halfDay = 12 * time.Hour
	fullDay = 24 * time.Hour
)

// Time is a time of day, and how it was written.
type Time struct {
	Since    time.Duration // since midnight, as the wall clock shows it; at most 24 hours
	Unmarked bool          // it has no am or pm and no leading zero, and its hour is at most 12
	Bare     bool          // it is only an hour's number or name, such as 4, 4 o'clock or noon

	hours12   bool // it has am or pm
	hours24   bool // only the 24-hour clock has its spelling, as in 09:00, 16:00, 9h30 or 1030
	ambiguous bool // it has neither, and either an hour of one digit or "o'clock"
	midnight  bool // it is that word
}

// plain reports whether both clocks have a time's spelling, as in 10:30.
func (t Time) plain() bool { return t.Unmarked && !t.hours24 && !t.ambiguous }

// Parse reads a time of day, such as 16:00, 16.30 Uhr, 16:30:00, 16h30, 4 pm or noon.
func Parse(text string) (Time, bool) {
	text = strings.ToLower(strings.TrimSpace(text))
	switch text {
	case "noon", "12 noon", "midday", "midi":
		return Time{Since: halfDay, Bare: true}, true
	case "midnight", "12 midnight", "minuit", "mitternacht":
		return Time{Bare: true, midnight: true}, true
	}
	hour, digits := leadingNumber(text)
	if digits == 0 {
		return Time{}, false
	}
	pastHour, suffix, hasMinutes := cutMinutes(text[digits:])
	t := Time{Since: time.Duration(hour)*time.Hour + pastHour, Unmarked: text[0] != '0' && hour <= 12}
	t.hours24 = !t.Unmarked || strings.ContainsAny(text, "hu")
	t.ambiguous = !t.hours24 && (digits == 1 || strings.HasSuffix(text, "clock"))
	if suffix == " a" || suffix == " p" { // a word, as in "4 a cappella singers"
		return Time{}, false
	}
	switch strings.ReplaceAll(suffix, " ", "") {
	case "", "o'clock", "o’clock", "oclock":
		t.Bare = !hasMinutes
	case "h", "hrs", "u", "uhr", "uur":
	case "a", "am", "am.", "a.m", "a.m.":
		t = Time{Since: t.Since % halfDay, hours12: true}
	case "p", "pm", "pm.", "p.m", "p.m.":
		t = Time{Since: t.Since%halfDay + halfDay, hours12: true}
	default:
		return Time{}, false
	}
	if t.Since > fullDay || t.hours12 && hour > 12 {
		return Time{}, false
	}
	return t, true
}

// cutMinutes reads the minutes and any seconds that follow an hour.
func cutMinutes(text string) (pastHour time.Duration, rest string, ok bool) {
	minutes, rest, ok := cutSixtieths(text, ":.hu")
	if !ok {
		return 0, text, false
	}
	pastHour = time.Duration(minutes) * time.Minute
	seconds, rest, hasSeconds := cutSixtieths(rest, ":")
	if !hasSeconds {
		return pastHour, strings.TrimPrefix(rest, ".00"), true // any other number would make it a date
	}
	if len(rest) > 1 && strings.ContainsAny(rest[:1], ".,") { // a fraction of a second
		rest = strings.TrimLeft(rest[1:], decimalDigits)
	}
	return pastHour + time.Duration(seconds)*time.Second, rest, true
}

// cutSixtieths reads one of some separators, and then a number from 00 to 59.
func cutSixtieths(text, separators string) (n int, rest string, ok bool) {
	rest = strings.TrimLeft(text, " ")
	if rest == "" || strings.IndexByte(separators, rest[0]) < 0 {
		return 0, text, false
	}
	rest = strings.TrimLeft(rest[1:], " ")
	n, digits := leadingNumber(rest)
	if digits < 2 || n >= 60 {
		return 0, text, false
	}
	return n, rest[digits:], true
}

// leadingNumber reads up to two digits.
func leadingNumber(text string) (n, digits int) {
	for digits < min(len(text), 2) && text[digits] >= '0' && text[digits] <= '9' {
		n = n*10 + int(text[digits]-'0')
		digits++
	}
	return n, digits
}

const decimalDigits = "0123456789"

func isNumber(text string) bool { return strings.Trim(text, decimalDigits) == "" }
