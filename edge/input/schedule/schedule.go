// Package schedule reads a wedding's run sheet from pasted text, or from a CSV or Excel file. A planner checks the result in a
// draft, so it says what it could not read.
//
// The package starts no goroutine and holds no state.
package schedule

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/edge/input/table"
)

// Limits on the input.
const (
	MaxBytes     = 2 << 20   // size of a pasted or imported run sheet; if exceeded: field_invalid
	maxRows      = 2000      // lines of a pasted or imported run sheet that are not empty; if exceeded: field_invalid
	maxTextBytes = 256 << 10 // size of the text in a run sheet's first 30 columns, which are those that are read; if exceeded: field_invalid
	columnsRead  = 30
)

// Options describes the wedding.
type Options struct {
	Date    time.Time              // its day; if it is zero, weekdays and dates mean nothing
	Knows   func(name string) bool // reports whether it has a supplier with a name or a role
	KeepAll bool                   // the lines that would be skipped, or refused for an ambiguous time, become items with a Check
}

// Item is an entry of the run sheet.
type Item struct {
	Line     int
	Timed    bool
	Start    int // in minutes from the midnight that begins the wedding day
	Duration int // in minutes

	Title, Place, Note string
	Who                []string // names and roles
	Everybody          bool
	Check              string // what the planner should look at, if anything
}

// Sheet is the result of [Read].
type Sheet struct {
	Items   []Item
	Skipped []string // the lines that are neither items nor headings of columns or days
}

// entry is an item whose start is still as it was written.
type entry struct {
	Item
	text  string // the whole line
	span  timeofday.Span
	day   int // after the wedding day
	dated bool
}

// Read returns the items in a text or a file, in their order. Of a workbook, it reads the sheet with the most times.
func Read(raw []byte, o Options) (*Sheet, error) {
	if len(raw) > MaxBytes {
		return nil, fmt.Errorf("it has %d KiB, but the limit is %d KiB; copy only the schedule's rows", len(raw)>>10, MaxBytes>>10)
	}
	readings, err := table.Readings(raw)
	if err != nil {
		return nil, err
	}
	rows := bestReading(readings)
	if len(rows) > maxRows {
		return nil, fmt.Errorf("it has %d lines, but the limit is %d; copy only the schedule's rows", len(rows), maxRows)
	}
	size := 0
	for _, row := range rows {
		size += len(strings.Join(table.Texts(row.Cells), " "))
	}
	if size > maxTextBytes {
		return nil, fmt.Errorf("it has %d KiB of text, but the limit is %d KiB; copy only the schedule's rows", size>>10, maxTextBytes>>10)
	}
	r := reader{Options: o}
	r.readRows(rows, !table.IsExcel(raw) && bytes.ContainsRune(raw, '\t'))
	r.joinTitles()
	return r.sheet()
}

// bestReading returns the rows of the reading with the most cells that are times, without the empty ones. The first reading wins unless
// another has a time in a fair share of its rows.
func bestReading(readings [][]table.Row) (best []table.Row) {
	most := 0
	for _, rows := range readings {
		for i := range rows {
			rows[i].Cells = rows[i].Cells[:min(len(rows[i].Cells), columnsRead)]
		}
		rows = slices.DeleteFunc(rows, func(r table.Row) bool { return len(table.Texts(r.Cells)) == 0 })
		timed := 0
		for _, r := range rows[:min(len(rows), maxRows)] {
			if len(table.Texts(r.Cells)) > 1 && slices.ContainsFunc(r.Cells, isSpan) {
				timed++
			}
		}
		if timed*4 < len(rows) {
			timed = 0
		}
		if len(best) == 0 || timed > most {
			best, most = rows, timed
		}
	}
	return best
}

// reader collects the entries of one reading.
type reader struct {
	Options
	entries []entry
	day     int  // of the last heading
	dated   bool // there has been such a heading
}

func (r *reader) readRows(rows []table.Row, tabs bool) {
	columns, header := r.findColumns(rows)
	if tabs && columns.onlyAligned(rows) {
		for i := range rows {
			rows[i].Cells = slices.DeleteFunc(rows[i].Cells, isEmpty)
		}
		columns, header = r.findColumns(rows)
	}
	for i, row := range rows {
		text := strings.Join(table.Texts(row.Cells), " - ")
		switch {
		case i == header:
		case len(table.Texts(row.Cells)) > 1 && columns.has(timeColumn) && i > header:
			r.add(r.readCells(row, columns), text)
		default:
			r.add(r.readLine(row.Line, text), text)
		}
	}
}

// add adds an entry, unless its whole line, which is text, only names a day.
func (r *reader) add(e entry, text string) {
	e.text = text
	isTitle := len(r.entries) > 0 && r.entries[len(r.entries)-1].onlyTime()
	for _, heading := range []string{text, label.ReplaceAllString(text, "")} {
		day, ok := r.readDay(heading)
		if !ok || isTitle || e.complete() {
			continue
		}
		r.day, r.dated = day, true
		onlyDay := !strings.Contains(text, " ") || strings.ContainsAny(text, "0123456789")
		if heading == text && (onlyDay || !r.KeepAll) {
			return
		}
		e.Check = "This line has set the day of the rows below it."
	}
	if !e.dated {
		e.day, e.dated = r.day, r.dated
	}
	r.entries = append(r.entries, e)
}

func (e entry) complete() bool { return e.Timed && e.Title != "" }

// onlyTime reports whether a line has a time, and at most a remark in brackets.
func (e entry) onlyTime() bool { return e.Timed && bracketed.ReplaceAllString(e.Title, "") == "" }

// joinTitles gives each time on a line of its own the title below it, or the one above if the text ends with such a time.
func (r *reader) joinTitles() {
	first, step := slices.IndexFunc(r.entries, entry.onlyTime), 1
	ambiguous := first > 0 && !r.entries[first-1].Timed
	if ambiguous && r.entries[len(r.entries)-1].onlyTime() {
		step = -1
	}
	for i, e := range r.entries {
		if !e.onlyTime() || i+step == len(r.entries) || r.entries[i+step].Timed {
			continue
		}
		title := r.entries[i+step]
		e.Note = strings.Trim(e.Title, "()[]")
		e.Title, e.Place = cmp.Or(title.Title, title.text), cmp.Or(title.Place, e.Place)
		e.Who, e.Everybody = append(e.Who, title.Who...), e.Everybody || title.Everybody
		e.Duration = cmp.Or(e.Duration, title.Duration)
		if i == first && ambiguous && step > 0 {
			e.Check = "Is this the right title for this time? Each title was taken from the line below its time."
		}
		r.entries[i], r.entries[i+step] = e, entry{}
	}
	r.entries = slices.DeleteFunc(r.entries, func(e entry) bool { return e.text == "" })
}

// sheet returns the result. If no line has a time, the lines are titles whose times the planner has yet to enter.
func (r *reader) sheet() (*Sheet, error) {
	items, err := placed(r.entries, r.KeepAll)
	if err != nil {
		return nil, err
	}
	s := &Sheet{}
	onlyTitles := !slices.ContainsFunc(r.entries, entry.complete)
	for i, item := range items {
		switch e := r.entries[i]; {
		case e.complete(), onlyTitles && e.Title != "" && e.Check == "" && !r.KeepAll:
			s.Items = append(s.Items, item)
		case r.KeepAll:
			if !onlyTitles || e.Title == "" {
				item = Item{Line: e.Line, Title: e.text}
			}
			item.Check = cmp.Or(e.Check, "This line lacks a time or a title.")
			s.Items = append(s.Items, item)
		default:
			s.Skipped = append(s.Skipped, fmt.Sprintf("%.80s", e.text))
		}
	}
	return s, nil
}
