// Package sheet writes CSV files that are safe to open in a spreadsheet.
package sheet

import (
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"strconv"
)

// Writer writes rows as CSV. It buffers a few kilobytes, so its memory does not depend on the number of rows.
type Writer struct {
	csv   *csv.Writer
	cells []string
}

// NewWriter returns a Writer. Call Flush after the last row.
func NewWriter(out io.Writer) *Writer { return &Writer{csv: csv.NewWriter(out)} }

// Write writes one row. Numbers stay numbers, nil is an empty cell, and every other value is written as [Text].
func (w *Writer) Write(row ...any) error {
	w.cells = w.cells[:0]
	for _, value := range row {
		switch v := value.(type) {
		case nil:
			w.cells = append(w.cells, "")
		case float64:
			w.cells = append(w.cells, strconv.FormatFloat(v, 'f', -1, 64))
		case int, int8, int16, int32, int64, Number:
			w.cells = append(w.cells, fmt.Sprint(v))
		default:
			w.cells = append(w.cells, Text(fmt.Sprint(v)))
		}
	}
	return w.csv.Write(w.cells)
}

// Number is a number that is already formatted.
type Number string

// Flush writes the buffered rows.
func (w *Writer) Flush() error {
	w.csv.Flush()
	return w.csv.Error()
}

// formulaStart matches what a spreadsheet could read as the start of a formula. Some spreadsheets split a line at
// semicolons, and then ignore the quotes around a field.
var formulaStart = regexp.MustCompile(`(^|[;\r\n])([\s"]*[-=+@＝＋－＠])`)

// Text returns a cell's text with an apostrophe before anything that could run as a formula.
func Text(text string) string { return formulaStart.ReplaceAllString(text, "$1'$2") }
