package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// FileLayout lists the sheets and the columns of a file, for a person to confirm. The names are those of the OpenAPI schemas.
type FileLayout struct {
	Encodings []FileEncoding `json:"encodings,omitempty" doc:"The encodings to choose from, if the file is not Unicode."`
	Sheets    []FileSheet    `json:"sheets,omitempty"`
	Sheet     string         `json:"sheet,omitempty" doc:"The sheet that is read. Empty if several are read as one."`
	Columns   []FileColumn   `json:"columns,omitempty"`
	Lines     map[int]string `json:"lines,omitempty" doc:"The beginning of each row's text, by line."`
	Confirmed bool           `json:"confirmed" doc:"An earlier import has confirmed these columns with these fields."`
}

// FileSheet is a sheet of a workbook.
type FileSheet struct {
	Name   string `json:"name"`
	Rows   int    `json:"rows"`
	Sample string `json:"sample,omitempty"`
}

// FileColumn is a column that has a title or a value.
type FileColumn struct {
	Key     string   `json:"key" doc:"Its name in the request's columns: its title, or a position such as #C."`
	Letter  string   `json:"letter"`
	Title   string   `json:"title,omitempty"`
	Field   string   `json:"field" doc:"Empty if the column is skipped."`
	Samples []string `json:"samples,omitempty"`
}

func letterOf(column int) string {
	letter, _ := excelize.ColumnNumberToName(column + 1) // maxColumns is within its range
	return letter
}

// assignPositions applies the choices that name a column by its position, and checks that the others name a title.
func (t *Table) assignPositions() error {
	for key, field := range t.options.Columns {
		if slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Title == key }) {
			continue
		}
		letter, byPosition := strings.CutPrefix(key, "#")
		n, err := excelize.ColumnNameToNumber(letter)
		if !byPosition || err != nil || n > maxColumns || n > max(t.width(), t.header.width) {
			return fmt.Errorf("there is no column %q; use a title, or a position such as #A", key)
		}
		t.header.Cells = padded(t.header.Cells, n)
		t.Columns = append(t.Columns, make([]Column, len(t.header.Cells)-len(t.Columns))...)
		t.Columns[n-1] = Column{Title: t.Columns[n-1].Title, Field: field, Chosen: true, rank: explicit}
	}
	return nil
}

// width returns the number of columns. It ignores a CSV row with more fields than the header, whose cells may have shifted.
func (t *Table) width() int {
	width := len(t.header.Cells)
	for _, r := range t.rows {
		if r.width <= t.header.width {
			width = max(width, len(r.Cells))
		}
	}
	return width
}

// describeColumns adds the columns to the layout. Unless a person reviews that, a note names those that are not imported.
func (t *Table) describeColumns() {
	titles := map[string]int{}
	for _, c := range t.OwnColumns() {
		titles[c.Title]++
	}
	var unused []string
	for i, c := range t.OwnColumns() {
		column := FileColumn{Key: c.Title, Letter: letterOf(i), Field: c.Field, Samples: t.Examples(i)}
		if c.Title == "" || titles[c.Title] > 1 {
			column.Key = "#" + column.Letter
		}
		if !t.Lettered {
			column.Title = c.Title
		}
		if column.Title != "" || len(column.Samples) > 0 {
			t.schema.Layout.Columns = append(t.schema.Layout.Columns, column)
		}
		if _, chosen := t.options.Columns[column.Key]; c.Field == "" && !chosen && len(column.Samples) > 0 {
			unused = append(unused, fmt.Sprintf("%.60q (%s)", column.Key, strings.Join(column.Samples, ", ")))
		}
	}
	if len(unused) > 0 && !t.options.Review {
		t.Note("these columns are not imported: %s", strings.Join(unused, ", "))
	}
}

// Examples returns the first three values in a column, other than headings.
func (t *Table) Examples(column int) (some []string) {
	for _, r := range t.rows {
		text := Shorten(r.cell(column).Words(), 40)
		if text != "" && !slices.Contains(some, text) && onlyText(r.Cells) == "" {
			some = append(some, text)
		}
		if len(some) == 3 {
			break
		}
	}
	return some
}

func describeSheet(name string, rows []Row) FileSheet {
	s := FileSheet{Name: name, Rows: len(rows)}
	if len(rows) > 0 {
		first := max(0, slices.IndexFunc(rows, func(r Row) bool { return onlyText(r.Cells) == "" }))
		s.Sample = Shorten(allText(rows[first].Cells), 80)
	}
	return s
}
