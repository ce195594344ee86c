package table

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input"
)

// readCSV tries each separator, and uses the one that yields the most recognized columns.
func (t *Table) readCSV(raw []byte) ([]Row, error) {
	if err := checkText(raw); err != nil {
		return nil, err
	}
	text, err := Decode(raw, t.options.Encoding, t.schema.Layout)
	if err != nil {
		return nil, err
	}
	text = withNewlines(text)
	skipped := 0
	separators := ";,\t|"
	if first, rest, _ := bytes.Cut(text, []byte("\n")); len(first) >= 5 && strings.EqualFold(string(first[:4]), "sep=") { // Excel's separator declaration
		text, skipped, separators = rest, 1, string(first[4:5])
	}
	return parse(text, t.bestSeparator(text, separators, skipped), skipped, math.MaxInt)
}

// clearHeader is the score at which a separator yields a table beyond doubt.
const clearHeader = 4

// bestSeparator returns the separator with which the most titles are recognized.
func (t *Table) bestSeparator(text []byte, separators string, skipped int) rune {
	best, most, widest := ';', -1, 0
	var arranging rune // the first with which the file is not a table
	for _, separator := range separators {
		rows, err := parse(text, separator, skipped, headerWithin) // the full parse reports errors
		if slices.ContainsFunc(rows, func(r Row) bool { return len(r.Cells) > 2 }) && t.arranged(rows) != nil {
			arranging = cmp.Or(arranging, separator)
			continue
		}
		width := 0
		if len(rows) > 0 {
			width = rows[0].width
		}
		if wrong, ok := errors.AsType[*input.Error](err); ok && wrong.Reason == errTooManyColumns.Error() {
			width = maxColumns
		}
		rows, _ = t.upright(rows)
		_, known := t.findHeader(rows)
		if width > 1 && t.schema.Untidy { // its titles may all be unknown
			known++
		}
		if known > most || known == most && width > widest {
			best, most, widest = separator, known, width
		}
	}
	if arranging != 0 && most < clearHeader {
		return arranging
	}
	return best
}

// withNewlines replaces the line endings of Windows and of the classic Mac.
func withNewlines(text []byte) []byte {
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// parse parses up to limit rows of CSV. On error, it also returns the rows read so far.
func parse(text []byte, separator rune, skipped, limit int) ([]Row, error) {
	d := csv.NewReader(bytes.NewReader(text))
	d.Comma, d.FieldsPerRecord, d.ReuseRecord = separator, -1, true
	var g grid
	for len(g.rows) < limit {
		if next := bytes.TrimLeft(text[d.InputOffset():], "\n"); tooWide(next, separator) {
			return g.rows, atLine(skipped+1+bytes.Count(text[:len(text)-len(next)], []byte("\n")), errTooManyColumns)
		}
		record, err := d.Read()
		var wrong *csv.ParseError
		switch {
		case errors.Is(err, io.EOF):
			return g.rows, nil
		case errors.As(err, &wrong):
			return g.rows, &input.Error{Line: wrong.StartLine + skipped, Reason: `unmatched "; if a field contains ", enclose the field in quotes and double each " inside it`}
		case err != nil:
			return g.rows, err
		}
		width := len(record)
		for len(record) > 0 && record[len(record)-1] == "" {
			record = record[:len(record)-1]
		}
		line, _ := d.FieldPos(0)
		r := Row{Line: line + skipped, Cells: make([]Cell, len(record)), width: width}
		for i, text := range record {
			r.Cells[i] = Cell{unescaped(text), unescaped(text)}
		}
		if err := g.add(r); err != nil {
			return g.rows, err
		}
	}
	return g.rows, nil
}

// tooWide reports whether the first record of text is wider than an Excel sheet. Package csv has no such limit,
// and allocates memory for every field.
func tooWide(text []byte, separator rune) bool {
	fields, quoted := 1, false
	for _, c := range text {
		switch {
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '\n':
			return false
		case rune(c) == separator:
			if fields++; fields > excelColumns {
				return true
			}
		}
	}
	return false
}
