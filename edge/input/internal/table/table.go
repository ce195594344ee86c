// Package table reads the CSV and Excel files that people keep. It finds the separator, the sheet and the header row,
// and recognizes column titles. A [Schema] describes the columns; the caller interprets the cells.
//
// The package starts no goroutine and holds no state.
package table

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input"
)

// Limits on a table.
const (
	MaxBytes    = 32 << 20 // file size
	MaxUnpacked = 64 << 20 // uncompressed size of an Excel file
	MaxRows     = 100_000
	maxErrors   = 20 // errors reported at a time
)

// Schema describes a kind of table.
type Schema struct {
	Subject string            // what the rows are, such as "clients"
	Example string            // some titles, such as "Client ID, Name and E-mail"
	Titles  map[string]string // by field, its titles, normalized by Plain and separated by spaces
	ID      string            // the field that every table must have
}

// Options resolves ambiguities in a file.
type Options struct {
	Dates    string            // "dmy" or "mdy", for dates such as 03/04/2027; "" rejects ambiguous dates
	Encoding string            // the encoding of a non-Unicode CSV file, such as windows-1252
	Sheet    string            // the Excel sheet to read; "" finds the sheet that matches the schema
	Columns  map[string]string // maps column titles to fields; an empty field ignores the column
}

// Column is a column of a table.
type Column struct {
	Title string
	Field string // "" if the column is ignored
}

// Cell is a table cell. Text is the displayed value, and Raw is the value that Excel stores.
type Cell struct{ Text, Raw string }

// Words returns the text with single spaces between its words.
func (c Cell) Words() string { return strings.Join(strings.Fields(c.Text), " ") }

// Row is a row of a table. It may have fewer or more cells than the table has columns.
type Row struct {
	Line  int // the line, or the row in Excel
	Cells []Cell
}

// reader reads one file.
type reader struct {
	Options
	Schema
	byTitle map[string]string
}

// Read returns a file's columns and the rows below its header.
func (s Schema) Read(raw []byte, o Options) ([]Column, []Row, error) {
	if err := s.check(raw, o); err != nil {
		return nil, nil, err
	}
	r := reader{o, s, map[string]string{}}
	for field, titles := range s.Titles {
		for title := range strings.FieldsSeq(titles) {
			r.byTitle[title] = field
		}
	}
	read := readCSV
	if IsExcel(raw) {
		read = readExcel
	}
	rows, err := read(raw, r)
	if err != nil {
		return nil, nil, err
	}
	at, _ := r.header(rows)
	if at < 0 {
		return nil, nil, fmt.Errorf("no header row found with titles such as %s; add one, or specify the field for each column", s.Example)
	}
	columns := r.columns(rows[at])
	for title := range o.Columns {
		if !slices.ContainsFunc(columns, func(c Column) bool { return c.Title == title }) {
			return nil, nil, fmt.Errorf("there is no column %q", title)
		}
	}
	if !slices.ContainsFunc(columns, func(c Column) bool { return c.Field == s.ID }) {
		return nil, nil, &input.Error{Line: rows[at].Line, Reason: "no column found for " + s.ID + ", the couple's id in your product; specify which column contains it"}
	}
	return columns, rows[at+1:], nil
}

func (s Schema) check(raw []byte, o Options) error {
	if len(raw) > MaxBytes {
		return fmt.Errorf("the file is %d MiB, but the limit is %d MiB; split it", len(raw)>>20, MaxBytes>>20)
	}
	if o.Dates != "" && o.Dates != "dmy" && o.Dates != "mdy" {
		return fmt.Errorf("dates %q: use dmy for 31/12/2027 or mdy for 12/31/2027", o.Dates)
	}
	for title, field := range o.Columns {
		if _, ok := s.Titles[field]; !ok && field != "" {
			return fmt.Errorf("column %q: unknown field %s; valid fields are %s", title, field, strings.Join(slices.Sorted(maps.Keys(s.Titles)), ", "))
		}
	}
	return nil
}

// Verdict returns the error for a table with the given mistakes and number of valid rows, or nil.
func (s Schema) Verdict(wrong []error, valid int) error {
	if n := len(wrong); n > maxErrors {
		wrong = append(wrong[:maxErrors:maxErrors], fmt.Errorf("and %d more", n-maxErrors))
	}
	if len(wrong) == 0 && valid == 0 {
		return fmt.Errorf("there are no %s below the header", s.Subject)
	}
	return errors.Join(wrong...)
}
