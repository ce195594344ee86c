package season_test

import (
	"cmp"
	"io"
	"slices"
	"strconv"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// An entry is one revision of an event in a calendar.
type entry struct {
	uid         string
	sequence    int
	stamp       string
	surname     string
	appointment string // "" if it is cancelled
}

func readCalendar(r io.Reader) (entries []entry) {
	for _, ev := range must.Get(ics.ParseCalendar(r)).Events() {
		value := func(name ics.ComponentProperty) string {
			if p := ev.GetProperty(name); p != nil {
				return p.Value
			}
			return ""
		}
		e := entry{
			uid:      ev.Id(),
			sequence: must.Get(strconv.Atoi(value(ics.ComponentPropertySequence))),
			stamp:    value(ics.ComponentPropertyDtstamp),
			surname:  surnameIn(value(ics.ComponentPropertySummary)),
		}
		if value(ics.ComponentPropertyStatus) != "CANCELLED" {
			e.appointment = appointment(must.Get(ev.GetStartAt()), value(ics.ComponentPropertyLocation))
		}
		entries = append(entries, e)
	}
	return entries
}

// appointments applies entries as a calendar does, and returns what it then shows, except for other couples. For each UID, the
// highest SEQUENCE wins, and then the latest DTSTAMP (RFC 5546, section 2.1.5).
func appointments(entries []entry, surname string) (shown []string) {
	calendar := map[string]entry{}
	for _, e := range entries {
		held := calendar[e.uid]
		if cmp.Or(cmp.Compare(e.sequence, held.sequence), cmp.Compare(e.stamp, held.stamp)) >= 0 {
			calendar[e.uid] = e
		}
	}
	for _, e := range calendar {
		if e.appointment != "" && cmp.Or(e.surname, surname) == surname {
			shown = append(shown, e.appointment)
		}
	}
	slices.Sort(shown)
	return shown
}
