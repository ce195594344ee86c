package table

import (
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// People also say things in a workbook by striking out, coloring, hiding and commenting. Only the first has a certain meaning.
// The other marks are reported.

// mark is what the style of a cell may mean.
type mark struct {
	struck bool
	color  string // identifies the colors of its background and its text; "" if it has the default ones
}

// marksByStyle returns the mark of each style that has one.
func (w *workbook) marksByStyle() map[int]mark {
	marks := map[int]mark{}
	for id := range 1000 {
		style, err := w.GetStyle(id)
		if err != nil {
			break
		}
		if m := markOf(style); m != (mark{}) {
			marks[id] = m
		}
	}
	return marks
}

func markOf(style *excelize.Style) (m mark) {
	m.color = strings.Join(style.Fill.Color, "")
	if font := style.Font; font != nil {
		m.struck = font.Strike
		isLink := font.Underline != "" && font.Underline != "none"
		if !isLink && strings.Trim(font.Color, "0") != "" {
			m.color += "/" + font.Color
		}
	}
	return m
}

// markedSheet reads the marks of one sheet.
type markedSheet struct {
	*workbook
	formats *formatting
	name    string
	above   int // the lines of the sheets that precede it, if they are read as one
	marks   map[int]mark
}

// readMarks empties the struck-out cells in a sheet's rows, and reports its other marks.
func (t *Table) readMarks(w *workbook, name string, above int, rows []Row) {
	s := markedSheet{w, w.formattingOf(name), name, above, w.marksByStyle()}
	for i := range rows {
		t.dropStruck(s, &rows[i])
	}
	if header, _ := t.findHeader(rows); t.arranged(rows) == nil { // in a file of blocks, colors only set off the headings
		t.noteColors(s, rows[header+1:])
	}
	t.noteHidden(s, rows)
	t.noteComments(s)
}

func (s markedSheet) markAt(r *Row, column int) mark {
	return s.marks[s.formats.styleAt(r.Line, column)]
}

// dropStruck empties a row's struck-out cells. It empties the whole row if its first value is struck out, or most of them are.
func (t *Table) dropStruck(s markedSheet, r *Row) {
	var texts []string
	kept, leads := 0, false
	for k, c := range r.Cells {
		switch {
		case c.Words() == "":
		case s.markAt(r, k).struck:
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
		t.Doubt(s.above+r.Line, "%.40q is struck out, so the row is skipped; to cancel a wedding, use a Status column", texts[0])
	case len(texts) > 0:
		t.Doubt(s.above+r.Line, "%.80q is struck out, so it is left out", strings.Join(texts, ", "))
	}
}

// noteColors names the rows in which a value has another color than most of its column.
func (t *Table) noteColors(s markedSheet, rows []Row) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r Row) bool { return onlyText(r.Cells) != "" })
	usual := s.usualColors(rows)
	var odd []string
	for _, r := range rows {
		for k, c := range r.Cells {
			if c.Words() != "" && s.markAt(&r, k).color != usual[k] {
				odd = append(odd, Quote(c.Words(), r.Line))
				break
			}
		}
	}
	if len(odd) > 0 {
		t.Note("colors are not read; if one means that a wedding or a supplier is off, leave that line out: %s", List(odd))
	}
}

// usualColors returns the most frequent color of the values in each column. In a tie, it is the default one.
func (s markedSheet) usualColors(rows []Row) map[int]string {
	type columnColor struct {
		column int
		color  string
	}
	count := map[columnColor]int{}
	usual := map[int]string{}
	for _, r := range rows {
		for k, c := range r.Cells {
			if c.Words() == "" {
				continue
			}
			own := columnColor{k, s.markAt(&r, k).color}
			count[own]++
			lead := count[own] - count[columnColor{k, usual[k]}]
			if lead > 0 || lead == 0 && own.color == "" {
				usual[k] = own.color
			}
		}
	}
	return usual
}

func (t *Table) noteHidden(s markedSheet, rows []Row) {
	var hidden []string
	for _, r := range rows {
		if text := firstText(r.Cells); s.formats.hidden[r.Line] && text != "" {
			hidden = append(hidden, Quote(text, s.above+r.Line))
		}
	}
	if len(hidden) > 0 {
		t.Note("hidden rows are read like the others; if one is off, leave that line out: %s", List(hidden))
	}
}

func (t *Table) noteComments(s markedSheet) {
	comments, err := s.GetComments(s.name)
	if err != nil {
		t.Note("the comments on cells cannot be read, and are not imported")
		return
	}
	var quoted []string
	for _, c := range comments {
		var text strings.Builder
		text.WriteString(c.Text)
		for _, run := range c.Paragraph {
			text.WriteString(run.Text)
		}
		_, line, _ := excelize.CellNameToCoordinates(c.Cell)
		quoted = append(quoted, Quote(Cell{Text: text.String()}.Words(), s.above+line))
	}
	if len(quoted) > 0 {
		t.Note("comments on cells are not imported; if one says that a wedding or a supplier is off, leave that line out: %s", List(quoted))
	}
}
