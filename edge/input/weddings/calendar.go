package weddings

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/edge/input/internal/icalendar"
	"github.com/wedsync/wedsync/edge/input/table"
)

// calendarAsCSV converts an iCalendar file to a table in which each event keeps its line. It sets t.UIDs, and t.Doubts to what
// it has left out. Times in UTC become local times in the calendar's zone, or else in the options' zone.
func (t *Table) calendarAsCSV(raw []byte, o Options) ([]byte, error) {
	zone, err := readZone(o.TimeZone)
	if err != nil {
		return nil, err
	}
	if foldsLetters := !utf8.Valid(raw) && utf8.Valid(lineFold.ReplaceAll(raw, nil)); !foldsLetters {
		raw, err = table.Decode(raw, o.Encoding, &t.Layout)
	}
	if err != nil {
		return nil, err
	}
	events, err := icalendar.Read(raw, zone, table.MaxRows)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	line := 1
	rows := [][]string{{"Couple", "Start", "End", "Time zone", "Venue", "Status"}}
	t.UIDs = map[int]string{}
	for _, e := range t.usableEvents(events) {
		if tooLong(e.Place) {
			e.Place = ""
			e.Remarks = append(e.Remarks, fmt.Sprintf("has a location of more than %d characters, which is left out", fact.MaxChars))
		}
		rows = append(rows, make([][]string, e.Line-line-1)...) // empty lines
		rows = append(rows, eventCells(e))
		line = e.Line
		if e.UID != "" {
			t.UIDs[e.Line] = e.UID
		}
		for _, remark := range e.Remarks {
			t.Doubts = append(t.Doubts, fmt.Sprintf("line %d: %.40q %s", e.Line, e.Title, remark))
		}
	}
	if line == 1 {
		return nil, errors.New("the calendar has no entry that can be a wedding; export the calendar that has your weddings, with full details")
	}
	t.Doubts = append(t.Doubts, "each entry of the calendar is read as a wedding, with its title as the couple")
	err = w.WriteAll(rows)
	return text.Bytes(), err
}

// lineFold continues a long line of a calendar. Some programs put it between the bytes of a letter (RFC 5545, section 3.1).
var lineFold = regexp.MustCompile(`\r?\n[ \t]`)

func tooLong(text string) bool { return utf8.RuneCountInString(text) > fact.MaxChars }

// usableEvents returns the events that can be weddings, and names the others in t.Doubts.
func (t *Table) usableEvents(events []icalendar.Event) (usable []icalendar.Event) {
	chosen := map[string]icalendar.Event{} // a wedding is recognized by its couple and date, so only one event can have them
	key := func(e icalendar.Event) string { return table.Plain(e.Title) + e.Start.Format(time.DateOnly) }
	for _, e := range events {
		if e.Err != nil || e.Repeats {
			continue
		}
		first, taken := chosen[key(e)]
		replacesCancelled := first.Cancelled && !e.Cancelled
		if !taken || replacesCancelled {
			chosen[key(e)] = e
		}
	}
	for _, e := range events {
		var reason string
		other := chosen[key(e)]
		switch {
		case e.Repeats:
			t.Doubts = append(t.Doubts, fmt.Sprintf("%.40q repeats, so it is not a wedding and is skipped", e.Title))
			continue
		case e.Err != nil:
			reason = e.Err.Error()
		case !table.IsName(e.Title) || tooLong(e.Title):
			reason = "has no title that could name a couple"
		case !table.IsWeddingYear(e.Start.Year()):
			reason = fmt.Sprintf("is in the year %d", e.Start.Year())
		case other.Line != e.Line:
			reason = fmt.Sprintf("has the same title and date as line %d", other.Line)
		default:
			usable = append(usable, e)
			continue
		}
		t.Doubts = append(t.Doubts, fmt.Sprintf("line %d: %.40q %s, so it is skipped", e.Line, cmp.Or(e.Title, "(no title)"), reason))
	}
	return usable
}

// eventCells returns an event as a planner would type it.
func eventCells(e icalendar.Event) []string {
	layout := time.RFC3339
	if e.Floating {
		layout = time.DateTime // reading the cell asks for a time zone
	}
	start := e.Start.Format(layout)
	zone := e.Zone
	var end, status string
	if !e.End.IsZero() && table.IsWeddingYear(e.End.Year()) {
		end = e.End.Format(layout)
	}
	if e.AllDay {
		start, end, zone = e.Start.Format(time.DateOnly), "", ""
	}
	if e.Cancelled {
		status = "cancelled"
	}
	return []string{e.Title, start, end, zone, e.Place, status}
}
