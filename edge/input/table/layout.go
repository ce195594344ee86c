package table

import (
	"slices"
	"strings"
)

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

// lacksTitles reports whether the row that would be the header is an item. unknown means that no row has known titles.
func (t *Table) lacksTitles(first Row, unknown bool) bool {
	dated := slices.ContainsFunc(first.Cells, func(c Cell) bool { return DayIn(c, "dmy")+DayIn(c, "mdy") != "" })
	if unknown && t.options.Review {
		return dated || atSign.MatchString(allText(first.Cells))
	}
	return t.schema.Suggest != nil && dated && strings.ContainsAny(allText(first.Cells), "@&")
}

// letterTitles returns a header that names the columns of some rows as a spreadsheet does.
func letterTitles(rows []Row) Row {
	header := Row{Line: rows[0].Line, width: rows[0].width}
	for _, r := range rows {
		for len(header.Cells) < len(r.Cells) {
			title := "Column " + letterOf(len(header.Cells))
			header.Cells = append(header.Cells, Cell{title, title})
		}
	}
	return header
}

// unescaped removes the apostrophe with which an export keeps text from being a formula.
func unescaped(text string) string {
	if len(text) > 1 && text[0] == '\'' && strings.ContainsRune("=+-@", rune(text[1])) {
		return text[1:]
	}
	return text
}
