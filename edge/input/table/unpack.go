package table

import (
	"slices"
	"strings"
)

// Detail is one of several values in a cell.
type Detail struct{ Label, Value string }

// maxDetails limits the columns that [Table.Unpack] adds for one column.
const maxDetails = 40

// Unpack adds a column for each label that split finds in the cells of a column, which keep the rest of their text. Details beyond
// the limits stay in their cell, and so does a second one with the same label. Only [Schema.Refine] may call it.
func (t *Table) Unpack(column int, split func(text string) (rest string, found []Detail)) {
	width := len(t.Columns)
	room := min(maxDetails, maxCells/max(len(t.rows), 1)-width)
	var titles []Cell
	added := make([][]Cell, len(t.rows))
	for i, row := range t.rows {
		if c := row.cell(column); c.Text == "" || c.Raw != c.Text || t.repeatsHeader(row) { // Excel's own dates and numbers have no details
			continue
		}
		rest, found := split(row.Cells[column].Text)
		kept := []string{rest}
		for _, d := range found {
			at := slices.IndexFunc(titles, func(title Cell) bool { return Plain(title.Text) == Plain(d.Label) })
			if at < 0 && len(titles) < room {
				at, titles = len(titles), append(titles, Cell{d.Label, d.Label})
			}
			if at < 0 || at < len(added[i]) && added[i][at].Text != "" {
				kept = append(kept, d.Label+": "+d.Value)
				continue
			}
			added[i] = padded(added[i], at+1)
			added[i][at] = Cell{d.Value, d.Value}
		}
		rest = strings.Join(kept, "; ")
		row.Cells[column] = Cell{rest, rest}
	}
	for i := range t.rows {
		if row := &t.rows[i]; len(added[i]) > 0 || len(row.Cells) > width {
			row.Cells = slices.Insert(padded(row.Cells, width), width, padded(added[i], len(titles))...)
		}
	}
	for _, c := range t.columns(Row{Cells: titles}) {
		t.sources[len(t.Columns)] = column
		t.Columns = append(t.Columns, c)
	}
}

// Source returns the column from which [Table.Unpack] has taken another, and reports false for one of the file's own.
func (t *Table) Source(column int) (int, bool) {
	source, ok := t.sources[column]
	return source, ok
}

// padded returns at least n cells.
func padded(cells []Cell, n int) []Cell {
	return append(cells, make([]Cell, max(0, n-len(cells)))...)
}

// OwnColumns returns the columns of the file, without those that [Table.Unpack] has added.
func (t *Table) OwnColumns() []Column { return t.Columns[:len(t.header.Cells)] }
