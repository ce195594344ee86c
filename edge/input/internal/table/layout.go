package table

import "strings"

// upright returns the rows, or their columns as rows if the first column has more titles than any row.
func (t *Table) upright(rows []Row) (_ []Row, turned bool) {
	if !t.schema.Untidy || len(rows) > maxColumns {
		return rows, false
	}
	var columns []Row
	for i, r := range rows {
		for k, c := range r.Cells {
			if k == len(columns) {
				columns = append(columns, Row{Line: k + 1, Cells: make([]Cell, len(rows))})
			}
			columns[k].Cells[i] = c
		}
	}
	_, across := t.findHeader(rows)
	if _, down := t.findHeader(columns[:min(1, len(columns))]); down > across && len(columns) > 1 {
		return columns, true
	}
	return rows, false
}

// unescaped removes the apostrophe with which an export keeps text from being a formula.
func unescaped(text string) string {
	if len(text) > 1 && text[0] == '\'' && strings.ContainsRune("=+-@", rune(text[1])) {
		return text[1:]
	}
	return text
}
