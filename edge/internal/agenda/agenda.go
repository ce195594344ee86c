// Package agenda finds what is on now and what is next, for the planner's page and for a supplier's call sheet.
package agenda

import (
	"cmp"
	"slices"
	"time"
)

const (
	// Night is how long after midnight an item can belong to the evening before.
	Night = 6 * time.Hour
	// openEnd is the longest that an item without a duration counts as being on.
	openEnd = time.Hour
)

// Span is the time of an item. Its start or its end is zero if it is unknown.
type Span struct{ Start, End time.Time }

// Ahead reports whether the span begins later on the same day, or in the following night.
func (s Span) Ahead(now time.Time) bool {
	sameDay := s.Start.Format(time.DateOnly) == now.In(s.Start.Location()).Format(time.DateOnly)
	return s.Start.After(now) && (sameDay || s.Start.Sub(now) < Night)
}

// At returns the indexes of the spans that are on, and of those that begin next. The spans must be in order of time.
func At(spans []Span, now time.Time) (current, next []int) {
	for i, s := range spans {
		switch {
		case s.Start.IsZero():
		case !s.Start.After(now) && now.Before(endOf(s, spans)):
			current = append(current, i)
		case s.Ahead(now) && (len(next) == 0 || s.Start.Equal(spans[next[0]].Start)):
			next = append(next, i)
		}
	}
	return current, next
}

// endOf returns the end of a span. Without a duration, it lasts until the next one starts.
func endOf(s Span, all []Span) time.Time {
	end := s.Start.Add(openEnd)
	if at := slices.IndexFunc(all, func(next Span) bool { return next.Start.After(s.Start) }); at >= 0 && all[at].Start.Before(end) {
		end = all[at].Start
	}
	return cmp.Or(s.End, end)
}
