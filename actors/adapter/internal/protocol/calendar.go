package protocol

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// Ceremony is the ID of the run sheet's item that begins at the wedding's start.
const Ceremony = "ceremony"

// CalendarDays returns the hours of a person's main calendar entry, and her other days. The main entry is for the wedding day or, if
// she is not needed then, for her first day. It is nil if it keeps the wedding's own times. sheet may be nil.
func CalendarDays(sheet *event.CallSheet) (main *event.WorkDay, others []event.WorkDay) {
	if sheet == nil {
		return nil, nil
	}
	attends := slices.ContainsFunc(sheet.Lines, func(l event.SheetLine) bool { return l.ID == Ceremony && l.Change != event.LineRemoved })
	for _, day := range sheet.Days {
		standsIn := main == nil && !attends
		if !day.Off && (day.Day == 0 || standsIn) {
			main = &day
		}
	}
	for _, day := range sheet.Days {
		if day.Day == 0 {
			continue
		}
		if main != nil && main.Day == day.Day {
			if len(sheet.Days) == 1 && len(sheet.Lines) > 0 {
				continue
			}
			day.Off = true // it may have had an entry of its own while the main entry was for another day
		}
		others = append(others, day)
	}
	return main, others
}

// DayUID returns the UID of the entry for another day, given that of the main entry.
func DayUID(uid string, day int) string { return fmt.Sprintf("day%d.%s", day, uid) }

var dayPrefix = regexp.MustCompile(`^day-?\d+\.`)

// MainUID reverses DayUID. It returns any other UID unchanged.
func MainUID(uid string) string { return dayPrefix.ReplaceAllString(uid, "") }
