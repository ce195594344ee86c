// Package weddings reads the facts of weddings from the CSV and Excel files that planners keep. It recognizes column
// titles in several languages, and dates and times as people type them. It never guesses: an ambiguous value is an
// error unless [Options] resolves it.
//
// The package starts no goroutine and holds no state.
package weddings

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// Options resolves ambiguities in a file.
type Options struct {
	Dates    string            // "dmy" or "mdy", for dates such as 03/04/2027; "" rejects ambiguous dates
	Encoding string            // the encoding of a non-Unicode CSV file, such as windows-1252
	Sheet    string            // the Excel sheet to read; "" finds the sheet that contains weddings
	Columns  map[string]string // maps column titles to fields; an empty field ignores the column
	TimeZone string            // such as Europe/Berlin, for times that have no UTC offset and no time zone in their row
}

// Table is the result of [Read].
type Table struct {
	Columns []Column
	Rows    []Row
}

// Column is a column of a table.
type Column struct {
	Title string
	Field string // "" if the column is ignored
}

// Row is one wedding.
type Row struct {
	Line  int // the line, or the row in Excel
	ID    string
	Facts Facts
}

// Facts holds the values of a row, as the API takes them. An empty cell leaves its field at the zero value.
type Facts struct {
	Couple     string `json:"couple,omitempty"`
	Start      string `json:"start,omitempty"` // a time with its UTC offset, or a date
	End        string `json:"end,omitempty"`
	TimeZone   string `json:"timeZone,omitempty"`
	Place      string `json:"place,omitempty"`
	Room       string `json:"room,omitempty"`
	GuestCount *int   `json:"guestCount,omitempty"`
	Capacity   *int   `json:"capacity,omitempty"`
	Status     string `json:"status,omitempty"`
}

// Read parses a CSV or Excel table of weddings. Its error lists up to 20 mistakes.
func Read(raw []byte, o Options) (*Table, error) {
	if _, err := readZone(o.TimeZone); err != nil {
		return nil, err
	}
	columns, rows, err := schema.Read(raw, table.Options{Dates: o.Dates, Encoding: o.Encoding, Sheet: o.Sheet, Columns: o.Columns})
	if err != nil {
		return nil, err
	}
	t := &Table{}
	for _, c := range columns {
		t.Columns = append(t.Columns, Column(c))
	}
	var wrong []error
	lines := map[string]int{}
	for _, cells := range rows {
		r := newRecord(o, columns, cells)
		if len(r.cells) == 0 || r.isTotal() {
			continue
		}
		row := r.read()
		if first := lines[row.ID]; first > 0 && row.ID != "" {
			r.check("id", fmt.Errorf("%.40q also appears in line %d; keep one row for each wedding", row.ID, first))
		} else {
			lines[row.ID] = row.Line
		}
		wrong, t.Rows = append(wrong, r.wrong...), append(t.Rows, row)
	}
	if err := schema.Verdict(wrong, len(t.Rows)); err != nil {
		return nil, err
	}
	return t, nil
}

// record converts one row and collects its mistakes.
type record struct {
	Options
	line   int
	cells  map[string]table.Cell // by field; only those that have a value
	titles map[string]string     // by field
	wrong  []error
}

func newRecord(o Options, columns []table.Column, row table.Row) *record {
	r := &record{Options: o, line: row.Line, cells: map[string]table.Cell{}, titles: map[string]string{}}
	for i, c := range columns {
		r.titles[c.Field] = cmp.Or(r.titles[c.Field], c.Title)
		if c.Field == "" || i >= len(row.Cells) || slices.Contains(placeholders, strings.ToLower(row.Cells[i].Words())) {
			continue
		}
		if _, taken := r.cells[c.Field]; !taken {
			r.cells[c.Field], r.titles[c.Field] = row.Cells[i], c.Title
		} else if text := row.Cells[i].Words(); text != r.text(c.Field) {
			r.check(c.Field, fmt.Errorf("%.40q differs from %.40q in the column %q, and both are read as %s; skip one of the columns", r.text(c.Field), text, c.Title, c.Field))
		}
	}
	if len(row.Cells) > len(columns) && len(r.cells) > 0 { // its values have probably shifted
		if extra := row.Cells[len(row.Cells)-1].Words(); extra != "" {
			r.wrong = append(r.wrong, &input.Error{Line: r.line, Reason: fmt.Sprintf("%.40q is in a column without a title; add a title, or put quotes around a value that contains the separator", extra)})
		}
	}
	return r
}

func (r *record) text(field string) string { return r.cells[field].Words() }

// isTotal reports whether the row sums up the others.
func (r *record) isTotal() bool {
	return slices.Contains(totals, table.Plain(cmp.Or(r.text("id"), r.text("couple")))) && r.text("date")+r.text("start") == ""
}

// check notes an error in a field's cell, and reports whether err is nil.
func (r *record) check(field string, err error) bool {
	if err != nil {
		r.wrong = append(r.wrong, &input.Error{Line: r.line, Field: r.titles[field], Reason: err.Error()})
	}
	return err == nil
}

func (r *record) read() Row {
	f := Facts{Couple: r.text("couple"), Place: r.text("place"), Room: r.text("room")}
	f.Couple = cmp.Or(f.Couple, strings.Trim(r.text("partner1")+" & "+r.text("partner2"), " &"))
	if r.text("id") == "" {
		r.check("id", errors.New("is empty; enter the wedding's id in your product, or delete the row"))
	}
	r.readTimes(&f)
	var err error
	f.GuestCount, err = readCount(r.text("guestCount"))
	r.check("guestCount", err)
	f.Capacity, err = readCount(r.text("capacity"))
	r.check("capacity", err)
	f.Status, err = readStatus(r.text("status"))
	r.check("status", err)
	if f == (Facts{}) && len(r.wrong) == 0 {
		r.check("id", fmt.Errorf("%.40q has no facts; enter at least the couple or the date, or delete the row", r.text("id")))
	}
	return Row{Line: r.line, ID: r.text("id"), Facts: f}
}
