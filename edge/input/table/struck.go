package table

import "strings"

// struckStyles returns the IDs of the styles that strike text out.
func (w *workbook) struckStyles() map[int]bool {
	struck := map[int]bool{}
	for id := range 1000 {
		style, err := w.GetStyle(id)
		if err != nil {
			break
		}
		struck[id] = style.Font != nil && style.Font.Strike
	}
	return struck
}

// dropStruckCells empties the struck-out cells in a sheet's rows. above counts the lines of the sheets that are read before it.
func (t *Table) dropStruckCells(w *workbook, name string, above int, rows []Row) {
	formats, struck := w.formattingOf(name), w.struckStyles()
	for _, r := range rows {
		t.dropStruck(r, above+r.Line, func(column int) bool { return struck[formats.styleAt(r.Line, column)] })
	}
}

// dropStruck empties a row's struck-out cells. It empties the whole row if its first value is struck out, or most of them are.
func (t *Table) dropStruck(r Row, line int, isStruck func(column int) bool) {
	var texts []string
	kept, leads := 0, false
	for k, c := range r.Cells {
		switch {
		case c.Words() == "":
		case isStruck(k):
			leads = leads || kept == 0
			texts = append(texts, c.Words())
			r.Cells[k] = Cell{}
		default:
			kept++
		}
	}
	switch {
	case leads, len(texts) > kept:
		clear(r.Cells)
		t.Doubt(line, "%.40q is struck out, so the row is skipped; to cancel a wedding, use a Status column", texts[0])
	case len(texts) > 0:
		t.Doubt(line, "%.80q is struck out, so it is left out", strings.Join(texts, ", "))
	}
}
