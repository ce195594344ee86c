// Package icalendar reads the events in an iCalendar file (RFC 5545), as calendar programs really write them. It parses each
// event separately, so that a damaged one does not hide the others.
//
// The package starts no goroutine and holds no state.
package icalendar

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"
)

// Event is an entry of a calendar. Its texts are on one line.
type Event struct {
	Line              int // where it begins
	UID, Title, Place string

	Start, End time.Time // End is zero unless it is after Start
	Zone       string    // the IANA name of their location; "" if only their UTC offset is known
	AllDay     bool      // only the date of Start matters
	Floating   bool      // neither the event, the calendar nor the caller has a time zone

	Cancelled, Repeats bool

	// Err is why the event cannot be used, and Remarks are what a person should check. Both are phrased to follow the title.
	Err     error
	Remarks []string

	sequence int
}

// Read returns the events of a file in UTF-8, up to a limit. Of several versions of an event, it returns the latest. home is the time zone of
// events that have none, unless the calendar has its own; it may be nil.
func Read(raw []byte, home *time.Location, limit int) ([]Event, error) {
	f := split(bytes.TrimPrefix(raw, []byte("\ufeff")))
	if len(f.events) > limit {
		return nil, fmt.Errorf("the calendar has more than %d entries; export a shorter period", limit)
	}
	z := newZones(f.zones, home)
	if f.zone != "" {
		z.home = cmp.Or(z.named(f.zone), home)
	}
	var events []Event
	byUID := map[string]int{}
	for _, b := range f.events {
		e := readEvent(b, z)
		at, seen := byUID[e.UID]
		switch {
		case e.UID == "" || e.Repeats || e.Err != nil:
		case !seen:
			byUID[e.UID] = len(events)
		case e.sequence > events[at].sequence:
			events[at].Err, byUID[e.UID] = fmt.Errorf("is an earlier version of line %d", e.Line), len(events)
		case e.sequence < events[at].sequence:
			e.Err = fmt.Errorf("is an earlier version of line %d", events[at].Line)
		default: // some programs give all events one UID, which then identifies none
			e.UID, events[at].UID = "", ""
		}
		events = append(events, e)
	}
	return events, nil
}

func readEvent(b block, z *zones) Event {
	c, err := b.parse()
	if err != nil {
		return Event{Line: b.line, Title: b.title(), Err: errors.New("is damaged")}
	}
	e := Event{
		Line: b.line, UID: text(c, ics.ComponentPropertyUniqueId), Title: text(c, ics.ComponentPropertySummary), Place: text(c, ics.ComponentPropertyLocation),
		Cancelled: b.cancels || strings.EqualFold(text(c, ics.ComponentPropertyStatus), "CANCELLED"),
		Repeats:   text(c, ics.ComponentPropertyRrule)+text(c, ics.ComponentPropertyRdate)+text(c, ics.ComponentPropertyRecurrenceId) != "",
	}
	e.sequence, _ = strconv.Atoi(text(c, ics.ComponentPropertySequence)) // the default is 0
	if strings.EqualFold(text(c, ics.ComponentPropertyStatus), "TENTATIVE") {
		e.Remarks = append(e.Remarks, "is only tentative in the calendar")
	}
	if e.Err = e.readStart(c, z); e.Err == nil && !e.AllDay {
		e.readEnd(c, z)
	}
	return e
}

// text returns a property's value with single spaces between its words, or "".
func text(c *ics.ComponentBase, name ics.ComponentProperty) string {
	if p := c.GetProperty(name); p != nil {
		return strings.Join(strings.Fields(p.Value), " ")
	}
	return ""
}

func (e *Event) readStart(c *ics.ComponentBase, z *zones) error {
	p := c.GetProperty(ics.ComponentPropertyDtStart)
	if p == nil {
		return errors.New("has no date")
	}
	start, err := z.moment(p)
	if err != nil {
		return err
	}
	hour, minute, _ := start.Clock()
	e.Start, e.Zone, e.Floating = start.Time, start.zone, start.floating
	e.AllDay = hour == 0 && minute == 0 // Outlook writes whole days so
	if start.zone == "" && !start.floating && !e.AllDay {
		e.Remarks = append(e.Remarks, fmt.Sprintf("is in a time zone without a known name, so it has only its offset, UTC%s", start.Format("-07:00")))
	}
	return nil
}

// readEnd sets the end. An event that lasts no time, as reminders do, has none.
func (e *Event) readEnd(c *ics.ComponentBase, z *zones) {
	end, readable := e.Start, true
	if p := c.GetProperty(ics.ComponentPropertyDtEnd); p != nil {
		m, err := z.moment(p)
		end, readable = m.Time, err == nil
		if e.Zone != "" {
			end = end.In(e.Start.Location())
		}
	} else if duration := text(c, ics.ComponentPropertyDuration); duration != "" {
		end, readable = after(e.Start, duration)
	}
	switch {
	case !readable || end.Before(e.Start):
		e.Remarks = append(e.Remarks, "has an end that is unreadable or before its start, so the end is left out")
	case end.After(e.Start):
		e.End = end
	}
}

var durationForm = regexp.MustCompile(`^\+?P(?:(\d{1,3})W)?(?:(\d{1,4})D)?(?:T(?:(\d{1,5})H)?(?:(\d{1,6})M)?(?:(\d{1,8})S)?)?$`)

// after adds a duration such as P1DT8H. Days and weeks follow the wall clock (RFC 5545, section 3.3.6).
func after(start time.Time, duration string) (end time.Time, ok bool) {
	m := durationForm.FindStringSubmatch(duration)
	if m == nil {
		return time.Time{}, false
	}
	part := func(i int) int {
		n, _ := strconv.Atoi(m[i]) // 0 if it is missing
		return n
	}
	seconds := part(3)*3600 + part(4)*60 + part(5)
	return start.AddDate(0, 0, part(1)*7+part(2)).Add(time.Duration(seconds) * time.Second), true
}

// block is the text of one component.
type block struct {
	line    int
	text    []byte
	cancels bool // its calendar has the method CANCEL
}

// file is the parts of a file that matter.
type file struct {
	events, zones []block
	zone          string // the calendar's own
}

// split finds the events and time zones in a file, which may have several calendars. A block without an end stops at the next one.
func split(raw []byte) (f file) {
	var open *block
	var cancels bool
	number, offset := 0, 0
	for line := range bytes.Lines(raw) {
		number++
		name, value, _ := strings.Cut(string(bytes.TrimRight(line, " \r\n")), ":")
		begun := block{line: number, text: raw[offset:offset], cancels: cancels}
		switch {
		case name == "BEGIN" && value == "VEVENT" && number > 1:
			f.events = append(f.events, begun)
			open = &f.events[len(f.events)-1]
		case name == "BEGIN" && value == "VTIMEZONE":
			f.zones = append(f.zones, begun)
			open = &f.zones[len(f.zones)-1]
		case name == "BEGIN" && value == "VCALENDAR":
			open, cancels = nil, false
		case name == "METHOD" && open == nil:
			cancels = value == "CANCEL"
		case strings.HasPrefix(name, "X-WR-TIMEZONE") && open == nil:
			f.zone = value
		}
		offset += len(line)
		if open != nil {
			open.text = open.text[:len(open.text)+len(line)]
		}
		if name == "END" && (value == "VEVENT" || value == "VTIMEZONE") {
			open = nil
		}
	}
	return f
}

func (b block) parse() (*ics.ComponentBase, error) {
	stream := ics.NewCalendarStream(bytes.NewReader(b.text))
	first, _, err := stream.ReadLine()
	if err != nil {
		return nil, err
	}
	begin, err := parseLine(*first)
	if err != nil {
		return nil, err
	}
	c, err := ics.ParseComponentWithOptions(stream, begin, ics.PropertyParser(parseLine))
	return &c, err
}

var summaryLine = regexp.MustCompile(`(?m)^SUMMARY[^:\n]*:(.*)`)

// title returns the start of the title in a block that cannot be parsed.
func (b block) title() string {
	if m := summaryLine.FindSubmatch(b.text); m != nil {
		return strings.TrimSpace(string(m[1]))
	}
	return ""
}

// unquotedZone matches a time whose zone should be in quotes, such as TZID=(UTC+01:00) Amsterdam, Berlin.
var unquotedZone = regexp.MustCompile(`^(DT(?:START|END)(?:;[^;:]*)*?;TZID=)([^";]*)(:\d{8}T\d{6}Z?)$`)

// essential are the properties without which an event would be misread.
var essential = []string{"BEGIN", "END", "UID", "SUMMARY", "LOCATION", "STATUS", "DTSTART", "DTEND", "DURATION", "RRULE", "RDATE", "RECURRENCE-ID"}

// parseLine skips a malformed line unless it is essential. Most are the rest of a description that was not folded.
func parseLine(line ics.ContentLine) (*ics.BaseProperty, error) {
	tidy := unquotedZone.ReplaceAllString(strings.TrimRight(string(line), " \r"), `$1"$2"$3`)
	p, err := ics.ParseProperty(ics.ContentLine(tidy))
	if name, _, _ := strings.Cut(tidy, ";"); err != nil && !slices.Contains(essential, name) {
		return nil, ics.ErrPropertySkipped
	}
	return p, err
}
