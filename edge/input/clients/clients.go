package clients

import (
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// Limits on a table.
const (
	MaxBytes    = table.MaxBytes    // file size
	MaxUnpacked = table.MaxUnpacked // uncompressed size of an Excel file
	MaxRows     = table.MaxRows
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

// IsExcel reports whether a file is an Excel workbook, in the old or the new format.
func IsExcel(raw []byte) bool { return table.IsExcel(raw) }

// Read parses a CSV or Excel table of clients. Its error lists up to 20 invalid lines.
func Read(raw []byte, o Options) (*Table, error) {
	columns, rows, err := schema.Read(raw, table.Options(o))
	if err != nil {
		return nil, err
	}
	t := &Table{}
	for _, c := range columns {
		t.Columns = append(t.Columns, Column(c))
	}
	var wrong []error
	lines := map[string]int{}
	for _, r := range rows {
		p, err := o.profile(t.Columns, r)
		if p == (event.Profile{}) && err == nil {
			continue // an empty row
		}
		if err == nil && lines[p.ClientID] > 0 {
			err = &event.FieldError{Field: "clientId", Reason: fmt.Sprintf("%s also appears in line %d", p.ClientID, lines[p.ClientID])}
		}
		if err != nil {
			wrong = append(wrong, &input.Error{Line: r.Line, Field: err.Field, Reason: err.Reason})
			continue
		}
		lines[p.ClientID] = r.Line
		t.Profiles, t.Lines = append(t.Profiles, p), append(t.Lines, r.Line)
	}
	return t, schema.Verdict(wrong, len(t.Profiles))
}

// profile converts a row to a profile. If several columns map to the same field, the first non-empty one is
// used, except that notes are joined.
func (o Options) profile(columns []Column, r table.Row) (event.Profile, *event.FieldError) {
	values := map[string]string{}
	var notes []string
	for i, c := range columns {
		if c.Field == "" || i >= len(r.Cells) {
			continue
		}
		text, err := o.value(c.Field, r.Cells[i])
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
func (o Options) value(field string, c table.Cell) (string, error) {
	switch field {
	case "notes":
		return strings.TrimSpace(strings.ReplaceAll(c.Text, "\r\n", "\n")), nil
	case "weddingDate":
		return table.Options(o).Date(c)
	}
	return c.Words(), nil
}
