package table

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// IsExcel reports whether a file is in the container format of an Excel workbook, old or new.
func IsExcel(raw []byte) bool { return bytes.HasPrefix(raw, []byte("PK\x03\x04")) || isOldExcel(raw) }

func isOldExcel(raw []byte) bool { return bytes.HasPrefix(raw, []byte("\xD0\xCF\x11\xE0")) }

// maxLines limits the lines in all sheets of a workbook. It counts the empty ones, which take time but no memory.
const maxLines = 64 * excelize.TotalRows

// workbook is an open Excel file.
type workbook struct {
	*excelize.File
	outline
	lines int // read so far
}

// sheet is the contents of one sheet.
type sheet struct {
	rows   []Row // without the empty ones
	merged []block
}

func openWorkbook(raw []byte) (*workbook, error) {
	if isOldExcel(raw) {
		return nil, compoundFileError(raw)
	}
	contents, err := checkWorkbook(raw)
	if err != nil {
		return nil, err
	}
	f, err := excelize.OpenReader(bytes.NewReader(raw), excelize.Options{UnzipSizeLimit: MaxUnpacked, UnzipXMLSizeLimit: MaxUnpacked})
	if err != nil {
		return nil, damagedWorkbook(err)
	}
	return &workbook{File: f, outline: contents}, nil
}

func damagedWorkbook(err error) error {
	return fmt.Errorf("the workbook cannot be read (%w); open it in Excel, and save it again as .xlsx or as CSV", err)
}

// SheetsError means that several sheets of a workbook match the schema.
type SheetsError struct {
	Names   []string
	subject string
}

func (e *SheetsError) Error() string {
	return fmt.Sprintf("several sheets contain %s (%s); specify which one to read", e.subject, strings.Join(e.Names, ", "))
}

// readExcel reads the sheet that matches the schema.
func (t *Table) readExcel(raw []byte) (_ []Row, err error) {
	w, err := openWorkbook(raw)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	var found []string
	var chosen sheet
	var joined joinedSheets
	if t.options.Review {
		t.listSheets(w)
	}
	o := t.options
	for _, name := range w.GetSheetList() {
		if o.Sheet != "" && o.Sheet != name {
			continue
		}
		s, err := w.readSheet(name)
		if err != nil {
			return nil, fmt.Errorf("sheet %s: %w", name, err)
		}
		if t.arranged(s.rows) != nil {
			t.dropStruckCells(w, name, joined.lines(), s.rows)
			if err := joined.add(name, s.rows); err != nil {
				return nil, err
			}
			continue
		}
		upright, _ := t.upright(s.rows)
		at, _ := t.findHeader(upright)
		onlySheet := t.schema.Untidy && w.SheetCount == 1
		if at >= 0 || o.Sheet != "" || onlySheet {
			chosen, found = s, append(found, name)
		}
	}
	switch {
	case len(joined.names) > len(found): // the others are a template or an overview
		if len(joined.names) > 1 {
			t.Note("the sheets are read as one, and their lines are counted on: %.300s", strings.Join(joined.starts, ", "))
		}
		t.noteOtherSheets(w, joined.names)
		return joined.rows, nil
	case len(found)+len(joined.names) > 1:
		return nil, &SheetsError{Names: append(found, joined.names...), subject: t.schema.Subject}
	case len(found) == 0 && o.Sheet != "":
		return nil, fmt.Errorf("there is no sheet %q; the sheets are %s", o.Sheet, strings.Join(w.GetSheetList(), ", "))
	case len(found) == 1 && t.schema.Untidy:
		t.noteOtherSheets(w, found)
		t.dropStruckCells(w, found[0], 0, chosen.rows)
		if _, turned := t.upright(chosen.rows); turned {
			chosen.merged = turnedBlocks(chosen)
		}
	}
	t.merged = chosen.merged
	return chosen.rows, nil
}

func (t *Table) noteOtherSheets(w *workbook, read []string) {
	if others := slices.DeleteFunc(w.GetSheetList(), func(name string) bool { return slices.Contains(read, name) }); len(others) > 0 && !t.options.Review {
		t.Note("these sheets are not imported: %.200s; to import one, give its name as the sheet, or import it on the Suppliers page if it only lists suppliers", strings.Join(others, ", "))
	}
}

// joinedSheets holds sheets that are not tables, such as one for each wedding, below one another.
type joinedSheets struct {
	grid
	names, starts []string
}

// lines returns the number of lines above the next sheet, including an empty one between them.
func (j *joinedSheets) lines() int {
	if len(j.rows) == 0 {
		return 0
	}
	return j.rows[len(j.rows)-1].Line + 1
}

func (j *joinedSheets) add(name string, rows []Row) error {
	above := j.lines()
	j.names = append(j.names, name)
	j.starts = append(j.starts, fmt.Sprintf("%.40q begins with line %d", name, above+1))
	for _, r := range rows {
		r.Line += above
		if err := j.grid.add(r); err != nil {
			return err
		}
	}
	return nil
}

// readSheet reads the displayed and the stored value of each cell.
func (w *workbook) readSheet(name string) (_ sheet, err error) {
	shown, err := w.Rows(name)
	if err != nil {
		return sheet{}, err
	}
	defer func() { err = errors.Join(err, shown.Close()) }()
	stored, err := w.Rows(name)
	if err != nil {
		return sheet{}, err
	}
	defer func() { err = errors.Join(err, stored.Close()) }()
	props, err := w.GetWorkbookProps()
	if err != nil {
		return sheet{}, err
	}
	since1904 := props.Date1904 != nil && *props.Date1904
	var g grid
	for line := 1; shown.Next() && stored.Next(); line++ {
		if w.lines++; w.lines > maxLines {
			return sheet{}, errTooComplex
		}
		cells, err := readCells(shown, stored, since1904)
		if err != nil {
			return sheet{}, err
		}
		if err := g.add(Row{Line: line, Cells: cells}); err != nil {
			return sheet{}, err
		}
	}
	return sheet{g.rows, w.formattingOf(name).merged}, nil
}

// readCells returns the cells of the current row, or none if it has only formulas without a result.
func readCells(shown, stored *excelize.Rows, since1904 bool) ([]Cell, error) {
	texts, err := shown.Columns()
	if err != nil {
		return nil, err
	}
	raws, err := stored.Columns(excelize.Options{RawCellValue: true})
	if err != nil || strings.Join(texts, "") == "" {
		return nil, err
	}
	cells := make([]Cell, len(texts))
	for i, text := range texts {
		cells[i] = Cell{text, text}
		if i < len(raws) {
			cells[i] = excelCell(text, raws[i], since1904)
		}
	}
	return cells, nil
}

// formattingOf returns the formatting of the sheet that has a name.
func (w *workbook) formattingOf(name string) *formatting {
	for _, s := range w.WorkBook.Sheets.Sheet {
		if f := w.formatting[w.sheetParts[s.ID]]; s.Name == name && f != nil {
			return f
		}
	}
	return &formatting{}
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

// listSheets adds all sheets to the layout. Unless a sheet is chosen or most are read as one, it chooses the one with the most known
// titles, or else the longest.
func (t *Table) listSheets(w *workbook) {
	layout := t.schema.Layout
	var best FileSheet
	var mostKnown, tables, arranged int
	for _, name := range w.GetSheetList() {
		s, _ := w.readSheet(name) // the error is reported if the sheet is chosen
		layout.Sheets = append(layout.Sheets, describeSheet(name, s.rows))
		upright, _ := t.upright(s.rows)
		at, known := t.findHeader(upright)
		if t.options.Sheet == "" && t.arranged(s.rows) != nil {
			arranged++
		} else if at >= 0 {
			tables++
		}
		if known > mostKnown || tables == 0 && len(s.rows) > best.Rows {
			best, mostKnown = layout.Sheets[len(layout.Sheets)-1], known
		}
	}
	if t.options.Sheet == "" && arranged <= tables {
		t.options.Sheet = best.Name
	}
	layout.Sheet = t.options.Sheet
}
