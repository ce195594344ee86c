package event

import (
	"regexp"
	"strings"
	"time"
)

// Moment is a point in time, or a date without a time of day.
type Moment struct {
	time.Time
	AllDay bool   // Time is midnight, in UTC
	Text   string // RFC 3339 with the original offset, or a date such as 2027-06-12
}

// momentForms are the unambiguous ISO 8601 layouts other than RFC 3339.
var momentForms = []string{
	"2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700", "2006-01-02T15:04Z0700", "2006-01-02T15:04:05Z07", "2006-01-02T15:04Z07",
	"20060102T150405Z0700", "20060102T1504Z0700", "20060102T150405Z07",
}

// dateForms are the date layouts that start with the year.
var dateForms = []string{"2006-1-2", "2006/1/2", "2006.1.2", "20060102"}

// ambiguousDate matches dates in which day and month could be in either order.
var ambiguousDate = regexp.MustCompile(`^\d{1,2}[/.-]\d{1,2}[/.-]\d{2,4}`)

// annotations matches the suffix of RFC 9557, such as [Europe/Paris], which Java and JavaScript's Temporal append. The
// offset before it decides the instant.
var annotations = regexp.MustCompile(`(?:\[[^\[\]]+\])+$`)

const momentHint = "a time with a UTC offset, such as 2026-06-20T16:00:00+02:00, or a date such as 2026-06-20"

// ReadMoment parses a time with a UTC offset, or a date. The error describes the problem and the expected format.
func ReadMoment(s string) (Moment, *FieldError) {
	if s = strings.TrimSpace(s); len(s) < len("1/2/26") || s[0] < '0' || s[0] > '9' { // each layout that fails allocates an error
		return Moment{}, &FieldError{Reason: "must be " + momentHint}
	}
	if t, err := time.Parse(time.RFC3339, s); err == nil {
		return Moment{Time: t, Text: strings.ReplaceAll(s, ",", ".")}, nil // ISO 8601 allows a comma as the decimal separator
	}
	s = annotations.ReplaceAllString(s, "")
	for _, form := range dateForms {
		if t, err := time.Parse(form, s); err == nil {
			return Moment{Time: t, Text: t.Format(time.DateOnly), AllDay: true}, nil
		}
	}
	iso := strings.ToUpper(s)
	if len(iso) > 10 && iso[10] == ' ' {
		iso = iso[:10] + "T" + strings.ReplaceAll(iso[11:], " ", "")
	}
	for _, form := range append([]string{time.RFC3339}, momentForms...) {
		if t, err := time.Parse(form, iso); err == nil {
			return Moment{Time: t, Text: t.Format(time.RFC3339Nano)}, nil
		}
	}
	if ambiguousDate.MatchString(s) {
		return Moment{}, fieldErrorf("", "is ambiguous because day and month could be in either order; use %s", momentHint)
	}
	if _, err := time.Parse("2006-01-02T15:04", iso[:min(len(iso), 16)]); err == nil {
		return Moment{}, fieldErrorf("", "has no UTC offset; use %s", momentHint)
	}
	return Moment{}, fieldErrorf("", "must be %s", momentHint)
}
