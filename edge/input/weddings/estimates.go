package weddings

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
)

// wholeNumber matches 120, 120.00 and 1,200. It does not match 120.000, which could be either of two numbers.
var wholeNumber = regexp.MustCompile(`^(?:(\d{1,6})|([1-9])[.,' ](\d{3}))(?:[.,]00?)?$`)

func readCount(text string) (*int, error) {
	if text == "" {
		return nil, nil
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil && strings.ContainsAny(text, "eE") { // 1.2E+03
		text = strconv.FormatFloat(n, 'f', -1, 64)
	}
	m := wholeNumber.FindStringSubmatch(text)
	if m == nil {
		return nil, fmt.Errorf("%.40q is not a whole number; use digits only, such as 120", text)
	}
	n, err := strconv.Atoi(m[1] + m[2] + m[3])
	return &n, err
}

var (
	// estimate matches ~120, ca. 120 and 150+.
	estimate = regexp.MustCompile(`(?i)^(?:(?:~|ca\.?|circa|about|approx\.?|around|etwa|rund|env\.?|environ|unos|aprox\.?|ongeveer|roughly) ?(\d+)|(\d+) ?(?:\+|ish|\?|tb[acd]|guests|pax|ap+rox\.?|env\.?|pers\.?))$`)
	// twoNumbers matches 80-100 and "90 day / 130 eve".
	twoNumbers = regexp.MustCompile(`\d.*(?:[-–/]| \+ | to | bis ).*\d`)
	// unconfirmed matches the end of "3pm (tbc)".
	unconfirmed = regexp.MustCompile(`(?i)\s*(?:\(?tb[acd]\)?|\(?\?\)?|-?ish)$`)
	// hours matches 4-10pm and 16:00 - 23:00.
	hours = regexp.MustCompile(`(?i)^(\d{1,2}(?:[:.]\d\d|h(?:\d\d)?)?) ?([ap]m)? ?(?:[-–—]|to|bis|à|a) ?(\d{1,2}(?:[:.]\d\d)? ?(?:[ap]m|uhr|uur)|\d{1,2}(?:[:.]\d\d|h(?:\d\d)?)|midnight)$`)
)

// rangeArrow stands between a start and an end in one cell.
const rangeArrow = " → "

// interpret rewrites the cells that have an estimate or a range, and says so.
func (r *record) interpret() {
	r.interpretCounts()
	r.interpretDate()
	r.interpretClocks()
}

func (r *record) interpretCounts() {
	for _, field := range []string{"guestCount", "capacity"} {
		text := r.Text(field)
		if m := estimate.FindStringSubmatch(text); m != nil {
			r.Replace(field, m[1]+m[2])
			r.table.Doubt(r.Line, "%.40q is read as %s", text, r.Text(field))
		} else if twoNumbers.MatchString(text) {
			r.Replace(field, "")
			r.table.Doubt(r.Line, "%.40q is not one number, so it is left out", text)
		}
	}
}

func (r *record) interpretDate() {
	if from, to, isRange := strings.Cut(r.Text("date"), rangeArrow); isRange && r.Text("end") == "" {
		r.dayRange = r.Text("date")
		r.Replace("date", from)
		r.Replace("end", to)
	}
}

func (r *record) interpretClocks() {
	for _, field := range []string{"start", "end"} {
		if clock := r.cutZone(field).Words(); clock != r.Text(field) {
			r.Replace(field, clock)
		}
	}
	text := r.Text("start")
	if sure := unconfirmed.ReplaceAllString(text, ""); sure != text {
		r.Replace("start", sure)
		r.table.Doubt(r.Line, "%.40q is read as %s, although it is not confirmed", text, sure)
		text = sure
	}
	if _, _, ok := timeofday.ParseRange(text); ok {
		return
	}
	segment := ceremonySegment(text)
	namesZone := zoneAfter.MatchString(text) || zoneAfter.MatchString(segment) // dropping it would change the time
	if clock := clockIn(segment); clock != "" && clock != text && !namesZone && kindOf(r.Cell("start")) == texts {
		r.Replace("start", clock)
		r.table.Doubt(r.Line, "%.40q is read as %s", text, clock)
	}
}
