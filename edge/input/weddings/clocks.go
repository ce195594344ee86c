package weddings

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
)

const (
	halfDay = 12 * time.Hour
	// A wedding can last longer than half a day, so a time that would make it very short may have its other reading.
	shortEvening    = 4 * time.Hour
	shortestWedding = time.Hour
)

// time24 matches a time that only the 24-hour clock has.
var time24 = regexp.MustCompile(`(?i)(?:^|[ T–-])(?:(?:0\d|1[3-9]|2[0-4])(?::\d\d)+(?:$|[^ \dap:]| [^ap])|\d\d?(?:[:.]\d\d)? ?(?:uhr|uur)|\d\d?h)|^(?:1[3-9]|2[0-4])\.\d\d$`)

func shows24Hours(text string) bool {
	return time24.MatchString(text) && !strings.Contains(text, " 00:00")
}

// settleStart gives a start the meaning that package timeofday finds for it, and asks if it is ambiguous. field has its text.
func (r *record) settleStart(start when, field string) (_ when, ok bool) {
	if start.written == nil || !start.written.Unmarked {
		return start, true
	}
	reading := settle(*start.written, nil)
	if end, err := r.readWhen("end"); reading.Err != nil && err == nil && end.written != nil {
		whole := settle(*start.written, end.written)
		if whole.Start < halfDay || whole.Length >= shortEvening {
			reading = whole
		}
	}
	if reading.Err == nil && reading.Start >= dawn {
		start.clock = reading.Start
		return start, true
	}
	early := start.clock % halfDay
	if r.options.Basic {
		return start, r.Check(field, fmt.Errorf("%.40q %w", r.Text(field), &timeofday.AmbiguousError{Early: early}))
	}
	answer := r.askForHalf(r.Text(field))
	if answer == "" {
		r.waiting = "its start has no am or pm"
	}
	if answer == "pm" || early < dawn {
		start.clock = early + halfDay
	}
	start.written = nil
	return start, true
}

// askForHalf asks once for all of a file's ambiguous starts. The question cannot be put off.
func (r *record) askForHalf(text string) string {
	guess := "pm"
	if r.hours24 {
		guess = "am"
	}
	return r.ask(Question{
		ID: clockQuestion, Text: fmt.Sprintf("The time %.40s in line %d has no am or pm. When do such weddings start?", text, r.Line),
		Choices: []Choice{{"pm", "In the afternoon or evening"}, {"am", "7:00 to 9:59 in the morning, and 1:00 to 6:59 in the afternoon"}},
		subject: fmt.Sprintf("A start such as %.40s in line %d", text, r.Line), guess: guess,
	})
}

// settleEnd gives an end that is written without another day its meaning after the start. The error follows the cell's text.
func (r *record) settleEnd(end, start when) (when, error) {
	dated := end.day != ""
	if !end.hasClock || dated && end.day != start.day {
		return end, nil
	}
	end.day = start.day
	if end.written == nil {
		return end, nil
	}
	from := timeofday.Time{Since: start.clock}
	switch {
	case !start.hasClock:
		if err := settle(*end.written, nil).Err; err != nil {
			return end, err
		}
		from.Since = halfDay
	case start.written != nil && !start.written.Unmarked:
		from = *start.written
	}
	length := settle(from, end.written).Length
	repeatsStart := r.Text("end") == r.Text("start")
	if end.written.Unmarked && start.hasClock && length < shortestWedding && !repeatsStart && !r.hours24 {
		return end, &timeofday.AmbiguousError{Early: end.clock % halfDay}
	}
	end.clock = from.Since + length
	if end.clock >= 2*halfDay+dawn || dated && end.clock > 2*halfDay { // only an end without a day can be in the following night
		end.clock -= 2 * halfDay
	}
	return end, nil
}

// settle reads one wedding's times. The rows of a file are not in order of time, so they say nothing about each other.
func settle(start timeofday.Time, end *timeofday.Time) timeofday.Reading {
	return timeofday.Settle([]timeofday.Span{{Start: start, End: end}})[0]
}

// isClock reports whether a text is a time of day, and cannot be a number.
func isClock(text string) bool {
	text = bareClock(unconfirmed.ReplaceAllString(text, ""))
	_, ok := timeofday.Parse(text)
	return ok && !amount.MatchString(text) || hours.MatchString(text)
}

// bareClock returns "at 4pm" or "ore 16" without its preposition. A mere number gets a unit, so that it is still recognized as a time.
func bareClock(text string) string {
	rest := timeofday.TrimPreposition(text)
	switch afterHour := strings.TrimLeft(rest, "0123456789"); {
	case rest == text, afterHour == rest:
		return text
	case afterHour == "":
		return rest + "h"
	}
	return rest
}
