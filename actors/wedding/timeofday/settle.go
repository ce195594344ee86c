package timeofday

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	nightEnds = 6 * time.Hour // an earlier time can belong to the evening before
	// longestStep limits the time from one line of a list to the next. After a longer step, the lines are more likely out of order.
	longestStep = 10 * time.Hour
)

// ErrNotTime means that a text is not a time of day. Like an [AmbiguousError], it completes a sentence that begins with the text.
var ErrNotTime = errors.New("is not a time of day; write one such as 15:30 or 3:30pm")

// AmbiguousError means that a time has two readings.
type AmbiguousError struct {
	Early time.Duration // the reading before noon
}

func (e *AmbiguousError) Error() string {
	early, layout := time.Time{}.Add(e.Early), "15:04"
	if early.Hour() >= 10 { // no leading zero can mark it
		layout = "3:04pm"
	}
	return fmt.Sprintf("is ambiguous; write %s or %s", early.Format(layout), early.Add(halfDay).Format(layout))
}

// Span is the start of a line in a list, and perhaps its end, as they were written.
type Span struct {
	Start  Time
	End    *Time
	NewDay bool // it is on another day than the line above
}

// Reading is the meaning of a Span.
type Reading struct {
	Start  time.Duration // since midnight; 24 hours for the midnight that ends the day
	Length time.Duration // 0 without an end
	Err    error         // an *AmbiguousError; Start and Length are then only a guess
}

// Read returns the time since midnight in a text that is not part of a list. Its error is [ErrNotTime] or an [*AmbiguousError].
func Read(text string) (time.Duration, error) {
	start, end, ok := ParseRange(text)
	if !ok || end != nil {
		return 0, ErrNotTime
	}
	r := Settle([]Span{{Start: start}})[0]
	return r.Start, r.Err
}

// Settle reads the lines of a list, as the package's comment describes. The lines below an ambiguous one follow from its guess.
func Settle(spans []Span) []Reading {
	spans = slices.Clone(spans)
	var has12, has24 bool
	for i, span := range spans {
		if span.End != nil {
			spans[i].Start, _ = shareHalf(span.Start, *span.End)
			has12 = has12 || span.End.hours12
			has24 = has24 || span.End.hours24
		}
		has12 = has12 || span.Start.hours12
		has24 = has24 || span.Start.hours24
	}
	s := settler{hours24: has24 && !has12}
	readings := make([]Reading, len(spans))
	for i, span := range spans {
		if span.NewDay {
			s = settler{hours24: s.hours24}
		}
		r := &readings[i]
		r.Start, r.Err = s.start(span.Start, spans[i+1:])
		if span.End != nil {
			r.Length = s.length(r.Start, *span.End)
		}
		s.advance(span.Start, r.Start)
	}
	return readings
}

// settler reads the lines of one day.
type settler struct {
	hours24 bool // the list has only the 24-hour clock

	begun bool
	above time.Duration // the start of the line above; more than 24 hours in the night
	pm    bool          // the line above is after noon, and on the 12-hour clock
}

// start returns the time of day at which a line begins. below has the lines that follow it.
func (s *settler) start(t Time, below []Span) (time.Duration, error) {
	if t.midnight {
		return fullDay, nil
	}
	if !t.ambiguous && (!t.plain() || !s.pm) {
		return t.Since, nil
	}
	open, limit := s.untilClearTime(below)
	if s.begun {
		at := nextShown(s.above, t)
		inOrder := at <= limit && at-s.above <= longestStep
		if inOrder && (!s.hours24 || at%fullDay == t.Since) {
			return at % fullDay, nil
		}
	} else if t.Since >= nightEnds && t.Since <= limit && (s.hours24 || overruns(t.Since+halfDay, open, limit)) {
		return t.Since, nil
	}
	guess := t.Since
	if guess < 7*time.Hour {
		guess += halfDay
	}
	return guess, &AmbiguousError{Early: t.Since % halfDay}
}

// untilClearTime returns the lines of the day that precede the next clear time, and that time or else the end of the night.
func (s *settler) untilClearTime(below []Span) (open []Span, limit time.Duration) {
	for i, span := range below {
		t := span.Start
		switch {
		case span.NewDay:
			return below[:i], fullDay + nightEnds - time.Minute
		case t.ambiguous, t.plain() && !s.hours24:
		case t.Since < nightEnds:
			return below[:i], t.Since + fullDay
		default:
			return below[:i], t.Since
		}
	}
	return below, fullDay + nightEnds - time.Minute
}

// overruns reports whether a start, or one of the lines that follow it in order, is later than limit.
func overruns(start time.Duration, below []Span, limit time.Duration) bool {
	for _, span := range below {
		next := nextShown(start, span.Start)
		if next-start > longestStep {
			break
		}
		start = next
	}
	return start > limit
}

// nextShown returns the first time, from a given one on, at which a 12-hour clock shows t.
func nextShown(from time.Duration, t Time) time.Duration {
	return from + (t.Since-from+2*fullDay)%halfDay
}

// length returns the time from a line's start to its end.
func (s *settler) length(start time.Duration, end Time) time.Duration {
	if !s.hours24 && (end.ambiguous || end.plain()) {
		return nextShown(start, end) - start
	}
	return (end.Since - start + fullDay) % fullDay
}

// advance notes the start of a line, for the line below it.
func (s *settler) advance(t Time, start time.Duration) {
	if start < nightEnds && s.above >= halfDay {
		start += fullDay
	}
	hours12 := t.hours12 || t.ambiguous || s.pm && !t.hours24
	s.pm = hours12 && !s.hours24 && start >= halfDay
	s.begun, s.above = true, start
}
