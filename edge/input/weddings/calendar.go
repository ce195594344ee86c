package weddings

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"
)

func isCalendar(raw []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(raw, "\ufeff \r\n"), []byte("BEGIN:VCALENDAR"))
}

// calendarAsCSV converts an iCalendar file to a table with one line for each event, and returns what it has left out.
// Times in UTC become local times in the calendar's zone, or else in defaultZone.
func calendarAsCSV(raw []byte, defaultZone string) (text []byte, doubts []string, err error) {
	calendar, err := ics.ParseCalendar(bytes.NewReader(bytes.TrimLeft(raw, "\ufeff \r\n")))
	if err != nil {
		return nil, nil, fmt.Errorf("the calendar cannot be read; export it again: %.200w", err)
	}
	for _, p := range calendar.CalendarProperties {
		if p.IANAToken == string(ics.PropertyXWRTimezone) {
			defaultZone = p.Value
		}
	}
	rows := [][]string{{"Couple", "Start", "End", "Time zone", "Venue", "Status"}}
	for _, e := range calendar.Events() {
		value := func(name ics.ComponentProperty) string {
			if p := e.GetProperty(name); p != nil {
				return p.Value
			}
			return ""
		}
		zone := defaultZone
		if p := e.GetProperty(ics.ComponentPropertyDtStart); p != nil && len(p.ICalParameters["TZID"]) > 0 {
			zone = p.ICalParameters["TZID"][0]
		}
		row := []string{value(ics.ComponentPropertySummary), wallClock(value(ics.ComponentPropertyDtStart), zone), wallClock(value(ics.ComponentPropertyDtEnd), zone), zone, value(ics.ComponentPropertyLocation), ""}
		if !strings.Contains(row[1], ":") { // the end of a whole day is the next day
			row[2], row[3] = "", ""
		}
		if value(ics.ComponentPropertyStatus) == "CANCELLED" {
			row[5] = "cancelled"
		}
		if value(ics.ComponentPropertyRrule)+value(ics.ComponentPropertyRecurrenceId) != "" {
			doubts = append(doubts, fmt.Sprintf("%.40q repeats, so it is not a wedding and is skipped", row[0]))
		} else {
			rows = append(rows, row)
		}
	}
	var b bytes.Buffer
	err = csv.NewWriter(&b).WriteAll(rows)
	return b.Bytes(), append(doubts, "each entry of the calendar is read as a wedding, with its title as the couple"), err
}

// wallClock formats an iCalendar date or time as a cell would have it. Reading the cell reports a missing zone.
func wallClock(value, zone string) string {
	if t, err := time.Parse("20060102T150405Z", value); err == nil {
		if local, _ := readZone(zone); local != nil {
			return t.In(local).Format(time.RFC3339)
		}
		return t.Format(time.DateTime)
	}
	for layout, cell := range map[string]string{"20060102T150405": time.DateTime, "20060102": time.DateOnly} {
		if t, err := time.Parse(layout, value); err == nil {
			return t.Format(cell)
		}
	}
	return value
}
