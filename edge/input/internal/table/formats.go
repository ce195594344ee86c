package table

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input"
)

// IsExcel reports whether a file is an Excel workbook, in the old or the new format.
func IsExcel(raw []byte) bool { return bytes.HasPrefix(raw, []byte("PK\x03\x04")) || isOldExcel(raw) }

func isOldExcel(raw []byte) bool { return bytes.HasPrefix(raw, []byte("\xD0\xCF\x11\xE0")) }

// readCSV tries each separator, and uses the one that yields the most recognized columns.
func (t *Table) readCSV(raw []byte) ([]Row, error) {
	text, err := t.decode(raw)
	if err != nil {
		return nil, err
	}
	text = withNewlines(text)
	skipped := 0
	separators := ";,\t|"
	if first, rest, _ := bytes.Cut(text, []byte("\n")); len(first) >= 5 && strings.EqualFold(string(first[:4]), "sep=") { // Excel's separator declaration
		text, skipped, separators = rest, 1, string(first[4:5])
	}
	best, most := ';', -1
	for _, separator := range separators {
		rows, _ := parse(text, separator, skipped, headerWithin) // the full parse reports errors
		rows, _ = t.upright(rows)
		_, known := t.findHeader(rows)
		if len(rows) > 0 && len(rows[0].Cells) > 1 && t.schema.Untidy { // its titles may all be unknown
			known++
		}
		if known > most {
			best, most = separator, known
		}
	}
	return parse(text, best, skipped, math.MaxInt)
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

// openWorkbook also returns the workbook's uncompressed size.
func openWorkbook(raw []byte) (*excelize.File, uint64, error) {
	if isOldExcel(raw) {
		return nil, 0, errors.New("the workbook is in the old Excel format or has a password; save it as .xlsx without a password")
	}
	size, err := checkWorkbook(raw)
	if err != nil {
		return nil, 0, err
	}
	f, err := excelize.OpenReader(bytes.NewReader(raw), excelize.Options{UnzipSizeLimit: MaxUnpacked, UnzipXMLSizeLimit: MaxUnpacked})
	if err != nil {
		return nil, 0, fmt.Errorf("the workbook cannot be read: %w", err)
	}
	return f, size, nil
}

// readExcel reads the sheet that matches the schema.
func (t *Table) readExcel(raw []byte) (rows []Row, err error) {
	f, size, err := openWorkbook(raw)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	var found []string
	o := t.options
	for _, sheet := range f.GetSheetList() {
		if o.Sheet != "" && o.Sheet != sheet {
			continue
		}
		all, err := readSheet(f, sheet)
		if err != nil {
			return nil, fmt.Errorf("sheet %s: %w", sheet, err)
		}
		upright, _ := t.upright(all)
		at, _ := t.findHeader(upright)
		onlySheet := t.schema.Untidy && f.SheetCount == 1
		if at >= 0 || o.Sheet != "" || onlySheet {
			rows, found = all, append(found, sheet)
		}
	}
	switch {
	case len(found) > 1:
		return nil, fmt.Errorf("several sheets contain %s (%s); specify which one to read", t.schema.Subject, strings.Join(found, ", "))
	case len(found) == 0 && o.Sheet != "":
		return nil, fmt.Errorf("there is no sheet %q; the sheets are %s", o.Sheet, strings.Join(f.GetSheetList(), ", "))
	case len(found) == 1 && t.schema.Untidy:
		t.dropStruck(f, found[0], size, rows)
	}
	return rows, nil
}

// readSheet reads the displayed and the stored value of each cell.
func readSheet(f *excelize.File, sheet string) (rows []Row, err error) {
	shown, err := f.Rows(sheet)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, shown.Close()) }()
	stored, err := f.Rows(sheet)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stored.Close()) }()
	props, err := f.GetWorkbookProps()
	if err != nil {
		return nil, err
	}
	since1904 := props.Date1904 != nil && *props.Date1904
	var g grid
	for line := 1; shown.Next() && stored.Next(); line++ {
		texts, err := shown.Columns()
		if err != nil {
			return nil, err
		}
		raws, err := stored.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, err
		}
		r := Row{Line: line, Cells: make([]Cell, len(texts))}
		for i, text := range texts {
			r.Cells[i] = Cell{text, text}
			if i < len(raws) {
				r.Cells[i] = excelCell(text, raws[i], since1904)
			}
		}
		if err := g.add(r); err != nil {
			return nil, err
		}
	}
	return g.rows, nil
}

// excelCell returns a cell of a workbook. It undoes the scientific notation that Excel uses for long numbers, such as phone
// numbers, in narrow columns. If since1904 is set, it converts a date serial from the system of old Macs to the 1900 system.
func excelCell(text, raw string, since1904 bool) Cell {
	c := Cell{text, raw}
	n, err := strconv.ParseFloat(raw, 64)
	if err == nil && strings.Contains(text, "E+") {
		c.Text = strconv.FormatFloat(n, 'f', -1, 64)
	}
	if err == nil && since1904 && text != raw {
		c.Raw = strconv.FormatFloat(n+1462, 'f', -1, 64)
	}
	return c
}
