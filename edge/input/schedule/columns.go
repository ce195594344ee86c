package schedule

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/edge/input/table"
)

// column is what a column of a table holds.
type column int

const (
	unused column = iota
	timeColumn
	endColumn
	durationColumn
	titleColumn
	whoColumn
	placeColumn
	noteColumn
	dayColumn
)

// titles has each column's titles, as [table.Plain] returns them.
var titles = map[column]string{
	timeColumn:     "time times start starts starttime from when begin begins zeit uhrzeit beginn von wann heure horaire debut hora inicio ora orario inizio",
	endColumn:      "end ends endtime until to finish ende bis fin fine",
	durationColumn: "duration durationmin durationmins durationminutes length lengthmin min mins minutes lasts dauer duree duracion durata",
	titleColumn: "what item event activity title task action description was programm programmpunkt ablauf quoi activite etape evenement " +
		"que actividad evento cosa attivita",
	whoColumn: "who whos vendor vendors supplier suppliers responsible owner people person role roles lead team wer dienstleister " +
		"verantwortlich qui prestataire prestataires responsable quien proveedor chi fornitore",
	placeColumn: "where location place venue room wo ort ou lieu donde lugar dove luogo",
	noteColumn:  "note notes comment comments details remarks notiz notizen bemerkung hinweis remarque remarques nota notas",
	dayColumn:   "day date tag datum jour dia fecha giorno data",
}

// headerWithin is the number of rows among which the header is sought.
const headerWithin = 15

// columns says what each column holds.
type columns []column

func (cs columns) has(c column) bool { return slices.Contains(cs, c) }

// findColumns returns the meaning of each column, and the index of the header row, which is -1 if there is none.
func (r *reader) findColumns(rows []table.Row) (_ columns, header int) {
	for i, row := range rows[:min(len(rows), headerWithin)] {
		if cs := titledColumns(row); cs.has(timeColumn) && len(table.Texts(row.Cells)) > 1 && !slices.ContainsFunc(row.Cells, isSpan) {
			for _, spare := range []column{unused, noteColumn} {
				if at := slices.Index(cs, spare); !cs.has(titleColumn) && at >= 0 {
					cs[at] = titleColumn
				}
			}
			return cs, i
		}
	}
	return r.guessColumns(rows), -1
}

// titledColumns reads a row as a header. A second column of titles, such as Description beside Event, has notes.
func titledColumns(row table.Row) (cs columns) {
	for _, cell := range row.Cells {
		found, title := unused, table.Plain(cell.Text)
		for c, all := range titles {
			if slices.Contains(strings.Fields(all), title) {
				found = c
			}
		}
		if found == titleColumn && cs.has(found) {
			found = noteColumn
		}
		if cs.has(found) && found != noteColumn && found != whoColumn {
			found = unused
		}
		cs = append(cs, found)
	}
	return cs
}

// guessColumns finds the columns of a table without a header from their values.
func (r *reader) guessColumns(rows []table.Row) (cs columns) {
	var texts, known []int
	for at, cells := range byColumn(tabular(rows)) {
		mostly := func(is func(table.Cell) bool) bool { return table.Share(cells, is) > 0.5 }
		found := unused
		switch timed := cs.has(timeColumn); {
		case len(cells) == 0:
		case !timed && mostly(isSpan):
			found = timeColumn
		case timed && mostly(isSpan) && !mostly(isShort):
			found = endColumn
		case timed && mostly(isDuration):
			found = durationColumn
		case mostly(isDuration): // the rows are numbered
		case !timed && mostly(func(c table.Cell) bool { _, ok := r.readDay(c.Words()); return ok }):
			found = dayColumn
		default:
			if texts = append(texts, at); table.Share(cells, func(c table.Cell) bool { return r.namesSomebody(c.Words()) }) > 0.3 {
				known = append(known, at)
			}
		}
		cs = append(cs, found)
	}
	order := []column{titleColumn, placeColumn}
	if len(known) > 0 && len(texts) > 1 {
		who := known[len(known)-1]
		cs[who], texts = whoColumn, slices.DeleteFunc(texts, func(at int) bool { return at == who })
	} else if len(texts) > 2 {
		order = []column{titleColumn, whoColumn, placeColumn}
	}
	for i, at := range texts {
		if cs[at] = noteColumn; i < len(order) {
			cs[at] = order[i]
		}
	}
	return cs
}

// tabular returns the rows that fill several cells.
func tabular(rows []table.Row) []table.Row {
	return slices.DeleteFunc(slices.Clone(rows), func(row table.Row) bool { return len(table.Texts(row.Cells)) < 2 })
}

func isEmpty(c table.Cell) bool { return c.Words() == "" }

// onlyAligned reports whether tabs line up text rather than separate cells. The rows then differ in width, and either their titles
// are in several columns or no row fills all columns.
func (cs columns) onlyAligned(rows []table.Row) bool {
	rows = tabular(rows)
	title := slices.Index(cs, titleColumn)
	used := len(slices.DeleteFunc(byColumn(rows), func(cells []table.Cell) bool { return len(cells) == 0 }))
	var ragged, untitled, full bool
	for _, row := range rows {
		ragged = ragged || row.Width() != rows[0].Width()
		if title >= 0 && title < len(row.Cells) && isEmpty(row.Cells[title]) {
			untitled = true
		}
		full = full || len(table.Texts(row.Cells)) == used
	}
	sparse := !full && !cs.has(durationColumn)
	return ragged && (untitled || sparse)
}

// byColumn returns the cells of each column that are not empty.
func byColumn(rows []table.Row) (all [][]table.Cell) {
	for _, row := range rows {
		for at, c := range row.Cells {
			if at == len(all) {
				all = append(all, nil)
			}
			if !isEmpty(c) {
				all[at] = append(all[at], c)
			}
		}
	}
	return all
}

// readCells reads a row of a table. One whose time is empty has that of the row above, as under a merged cell.
func (r *reader) readCells(row table.Row, cs columns) entry {
	e, written := entry{Line: row.Line}, ""
	for at, cell := range row.Cells[:min(len(row.Cells), len(cs))] {
		text, ok := cell.Words(), true
		switch cs[at] {
		case timeColumn:
			written = text
			e.span.Start, e.span.End, e.Timed = readSpanCell(cell)
		case endColumn:
			var end timeofday.Time
			if end, _, ok = readSpanCell(cell); ok {
				e.span.End = &end
			}
		case durationColumn:
			e.Duration, ok = timeofday.ParseLength(text)
		case titleColumn:
			e.Title = text
		case whoColumn:
			r.addWho(&e.Item, text)
		case placeColumn:
			e.Place = text
		case noteColumn:
			e.Note = strings.TrimSpace(e.Note + " " + text)
		case dayColumn:
			var day int
			if day, ok = r.readDay(text); ok { // the cells below may be merged with it
				r.day, r.dated = day, true
			}
		case unused:
		}
		if !ok && table.Plain(text) != "" {
			e.Check = fmt.Sprintf("The cell “%.40s” could not be read.", text)
		}
	}
	if title, minutes := cutDuration(e.Title); e.Duration == 0 {
		e.Title, e.Duration = title, minutes
	}
	for _, above := range slices.Backward(r.entries) {
		if written == "" && above.complete() {
			e.span.Start, e.Timed = above.span.Start, true
			e.Check = cmp.Or(e.Check, "It had no time, so it has that of the row above.")
			break
		}
	}
	return e
}
