package clients

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input"
)

// Limits on a table.
const (
	MaxBytes    = 32 << 20 // file size
	MaxUnpacked = 64 << 20 // uncompressed size of an Excel file
	MaxRows     = 100_000
	maxErrors   = 20 // errors reported at a time
)

// Options resolves ambiguities in a file.
type Options struct {
	Dates    string            // "dmy" or "mdy", for dates such as 03/04/2027; "" rejects ambiguous dates
	Encoding string            // the encoding of a non-Unicode CSV file, such as windows-1252
	Sheet    string            // the Excel sheet to read; "" finds the sheet that contains clients
	Columns  map[string]string // maps column titles to fields; an empty field ignores the column
}

// Table is the result of [Read].
type Table struct {
	Columns  []Column
	Profiles []event.Profile
	Lines    []int // the line or Excel row of each profile
}

// Column is a column of a table.
type Column struct {
	Title string
	Field string // the profile field, or "" if the column is ignored
}

// cell is a table cell. text is the displayed value, and raw is the value that Excel stores.
type cell struct{ text, raw string }

type row struct {
	line  int
	cells []cell
}

// Read parses a CSV or Excel table of clients. Its error lists up to 20 invalid lines.
func Read(raw []byte, o Options) (*Table, error) {
	if len(raw) > MaxBytes {
		return nil, fmt.Errorf("the file is %d MiB, but the limit is %d MiB; split it", len(raw)>>20, MaxBytes>>20)
	}
	if o.Dates != "" && o.Dates != "dmy" && o.Dates != "mdy" {
		return nil, fmt.Errorf("dates %q: use dmy for 31/12/2027 or mdy for 12/31/2027", o.Dates)
	}
	for title, field := range o.Columns {
		if _, ok := titles[field]; !ok && field != "" {
			return nil, fmt.Errorf("column %q: unknown field %s; valid fields are %s", title, field, strings.Join(fields(), ", "))
		}
	}
	var rows []row
	var err error
	if IsExcel(raw) {
		rows, err = readExcel(raw, o)
	} else {
		rows, err = readCSV(raw, o)
	}
	if err != nil {
		return nil, err
	}
	return o.read(rows)
}

func (o Options) read(rows []row) (*Table, error) {
	at, _ := o.header(rows)
	if at < 0 {
		return nil, errors.New("no header row found with titles such as Client ID, Name and E-mail; add one, or specify the field for each column")
	}
	t := &Table{Columns: o.columns(rows[at])}
	for title := range o.Columns {
		if !slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Title == title }) {
			return nil, fmt.Errorf("there is no column %q", title)
		}
	}
	if !slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Field == "clientId" }) {
		return nil, &input.Error{Line: rows[at].line, Reason: "no column found for clientId, the couple's id in your product; specify which column contains it"}
	}
	var wrong []error
	lines := map[string]int{}
	for _, r := range rows[at+1:] {
		p, err := o.profile(t.Columns, r)
		if p == (event.Profile{}) && err == nil {
			continue // an empty row
		}
		if err == nil && lines[p.ClientID] > 0 {
			err = &event.FieldError{Field: "clientId", Reason: fmt.Sprintf("%s also appears in line %d", p.ClientID, lines[p.ClientID])}
		}
		if err != nil {
			wrong = append(wrong, &input.Error{Line: r.line, Field: err.Field, Reason: err.Reason})
			continue
		}
		lines[p.ClientID] = r.line
		t.Profiles, t.Lines = append(t.Profiles, p), append(t.Lines, r.line)
	}
	if n := len(wrong); n > maxErrors {
		wrong = append(wrong[:maxErrors], fmt.Errorf("and %d more", n-maxErrors))
	}
	if len(wrong) == 0 && len(t.Profiles) == 0 {
		wrong = append(wrong, errors.New("there are no clients below the header"))
	}
	return t, errors.Join(wrong...)
}

// profile converts a row to a profile. If several columns map to the same field, the first non-empty one is
// used, except that notes are joined.
func (o Options) profile(columns []Column, r row) (event.Profile, *event.FieldError) {
	values := map[string]string{}
	var notes []string
	for i, c := range columns {
		if c.Field == "" || i >= len(r.cells) {
			continue
		}
		text, err := o.value(c.Field, r.cells[i])
		switch {
		case err != nil:
			return event.Profile{ClientID: values["clientId"]}, &event.FieldError{Field: c.Title, Reason: err.Error()}
		case c.Field == "notes" && text != "":
			notes = append(notes, text)
		case values[c.Field] == "":
			values[c.Field] = text
		}
	}
	p := event.Profile{
		ClientID: values["clientId"], Name: values["name"], Email: values["email"], Phone: values["phone"],
		WeddingDate: values["weddingDate"], Venue: values["venue"], Notes: strings.Join(notes, "\n"),
	}
	if p.Name == "" {
		person := strings.TrimSpace(values["firstName"] + " " + values["lastName"])
		couple := strings.Trim(values["partner1"]+" & "+values["partner2"], " &")
		if p.Name = person; person == "" {
			p.Name = couple
		}
	}
	if p == (event.Profile{}) {
		return p, nil
	}
	err := p.Check()
	return p, err
}

// value normalizes a cell's text for the field.
func (o Options) value(field string, c cell) (string, error) {
	switch field {
	case "notes":
		return strings.TrimSpace(strings.ReplaceAll(c.text, "\r\n", "\n")), nil
	case "weddingDate":
		return o.date(c)
	}
	return strings.Join(strings.FieldsFunc(c.text, unicode.IsSpace), " "), nil
}
