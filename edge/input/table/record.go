package table

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input"
)

// Record is a row whose cells are assigned to fields. It collects the row's mistakes.
type Record struct {
	Line   int // the line, or the row in Excel
	Errors []error

	table  *Table
	cells  []Cell
	column map[string]int // by field; only those that have a value
}

// Each calls read for each row below the header, except those in which no field has a value or whose cells are
// misplaced. It returns the mistakes in all rows.
func (t *Table) Each(read func(*Record)) (wrong []error) {
	for r := range t.Records() {
		if len(r.Errors) == 0 {
			read(r)
		}
		wrong = append(wrong, r.Errors...)
	}
	return wrong
}

// Records yields the rows below the header in which a field has a value, and in an untidy table all that have text. A row whose
// cells are misplaced has an error.
func (t *Table) Records() iter.Seq[*Record] {
	padded := !slices.ContainsFunc(t.rows, func(r Row) bool { return len(r.Cells) > 0 && r.width == t.header.width })
	return func(yield func(*Record) bool) {
		for _, row := range t.rows {
			r := t.record(row)
			mayBeRemark := t.schema.Untidy && firstText(row.Cells) != ""
			if len(r.column) == 0 && !mayBeRemark || t.repeatsHeader(row) {
				continue
			}
			if err := t.checkWidth(row, padded); err != nil {
				r.Errors = []error{atLine(row.Line, err)}
			}
			if !yield(r) {
				return
			}
		}
	}
}

func (t *Table) record(row Row) *Record {
	r := &Record{Line: row.Line, table: t, cells: row.Cells, column: map[string]int{}}
	for _, i := range t.used {
		c := t.Columns[i]
		if i >= len(row.Cells) || t.isEmpty(c.Field, row.Cells[i]) {
			continue
		}
		r.CheckAt(i, checkLetters(row.Cells[i].Words()))
		first, taken := r.column[c.Field]
		if !taken {
			r.column[c.Field] = i
			continue
		}
		text := row.Cells[i].Words()
		if c.rank == t.Columns[first].rank && !slices.Contains(t.schema.Several, c.Field) && text != r.Text(c.Field) {
			r.Check(c.Field, fmt.Errorf("%.40q differs from %.40q in the column %.40q, and both are read as %s; skip one of the columns", r.Text(c.Field), text, c.Title, c.Field))
		}
	}
	return r
}

// checkWidth returns an error if the row's values may have shifted to the right. padded means that no row ends where
// the header does, as when a program writes a separator after every value.
func (t *Table) checkWidth(row Row, padded bool) error {
	const quote = "put quotes around a value that contains the separator"
	wider := row.width > t.header.width
	for i := len(t.Columns); i < len(row.Cells) && (wider || i == len(t.Columns)); i++ { // text after a gap is a side note
		if extra := row.Cells[i].Words(); extra != "" {
			return fmt.Errorf("the row has more cells than the header, and %.40q is in a column without a title; add a title, or %s", extra, quote)
		}
	}
	if !wider {
		return nil
	}
	// If the last value is empty, only the extra separator shows the shift, or the space in "Old Mill, Kent".
	spaced := func(c Cell) bool { return strings.HasPrefix(c.Text, " ") && c.Words() != "" }
	shifted := slices.ContainsFunc(row.Cells, spaced) && !slices.ContainsFunc(t.header.Cells, spaced)
	if !padded || shifted {
		return fmt.Errorf("the row has more cells than the header (%d instead of %d); remove the extra separator, or %s", row.width, t.header.width, quote)
	}
	return nil
}

var (
	// blanks stand for no value. Outlook and databases export zeros for a missing date.
	blanks = []string{"", "-", "--", "–", "—", "n/a", "#n/a", "0/0/00", "0000-00-00"}
	// placeholders also include those for a value that is not known yet.
	placeholders = slices.Concat(blanks, []string{"?", "??", "???", "tba", "tbc", "tbd", "t.b.a.", "t.b.c.", "t.b.d."})
	// undecided are further placeholders, normalized by Plain. Some of them can also be a name or an id.
	undecided = strings.Fields("na tba tbc tbd none null unknown undecided notset nodate tobeannounced tobeconfirmed tobedecided tobedetermined " +
		"offen nochoffen unbekannt ka folgt adefinir aconfirmer acaler afixer apreciser inconnu pordefinir porconfirmar dadefinire daconfermare " +
		"onbekend nnb ntb nvt")
)

func (t *Table) isEmpty(field string, c Cell) bool {
	text := c.Words()
	switch {
	case field == t.schema.Notes:
		return text == ""
	case slices.Contains(placeholders, strings.ToLower(text)):
		return true
	}
	_, partOfName := t.nameParts[field]
	describes := !partOfName && field != t.schema.Name && field != t.schema.ID
	return describes && !strings.Contains(text, "@") && slices.Contains(undecided, Plain(text))
}

// Cell returns the field's cell, or the zero Cell if it has no value.
func (r *Record) Cell(field string) Cell {
	if i, ok := r.column[field]; ok {
		return r.cells[i]
	}
	return Cell{}
}

// Text returns the words of the field's cell.
func (r *Record) Text(field string) string { return r.Cell(field).Words() }

// At returns the words in a column, or "" if they are a placeholder.
func (r *Record) At(column int) string {
	if column >= len(r.cells) || r.table.isEmpty(r.table.Columns[column].Field, r.cells[column]) {
		return ""
	}
	return r.cells[column].Words()
}

// Lines is like At, but keeps the line breaks in the cell.
func (r *Record) Lines(column int) string {
	if r.At(column) == "" {
		return ""
	}
	var lines []string
	for line := range strings.Lines(r.cells[column].Text) {
		lines = append(lines, Cell{Text: line}.Words())
	}
	return strings.Join(lines, "\n")
}

// Written is like At, but also returns a placeholder that says that something is open, such as TBD.
func (r *Record) Written(column int) string {
	if column >= len(r.cells) || slices.Contains(blanks, strings.ToLower(r.cells[column].Words())) {
		return ""
	}
	return r.cells[column].Words()
}

// Heading returns the row's text if it has no other, and "" otherwise.
func (r *Record) Heading() string { return onlyText(r.cells) }

// FirstText returns the words in the row's first cell that has any.
func (r *Record) FirstText() string { return firstText(r.cells) }

func firstText(cells []Cell) string {
	for _, c := range cells {
		if text := c.Words(); text != "" {
			return text
		}
	}
	return ""
}

// AllText returns the words in all of the row's cells.
func (r *Record) AllText() string { return allText(r.cells) }

// allText returns the words in some cells. A merged cell counts once.
func allText(cells []Cell) string { return strings.Join(slices.Compact(Texts(cells)), ", ") }

// Texts returns the words of each cell that has any.
func Texts(cells []Cell) (texts []string) {
	for _, c := range cells {
		if text := c.Words(); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// IsBlank reports whether none of the row's fields has a value.
func (r *Record) IsBlank() bool { return len(r.column) == 0 }

// Replace puts other text in the cell of a field, or gives the field a cell.
func (r *Record) Replace(field, text string) {
	if _, ok := r.column[field]; !ok {
		r.column[field] = max(len(r.cells), len(r.table.Columns)) // a short row's next cell would belong to a column
		r.cells = padded(slices.Clip(r.cells), r.column[field]+1)
	}
	r.cells[r.column[field]] = Cell{text, text}
}

// CheckAt is like Check, for a column.
func (r *Record) CheckAt(column int, err error) {
	if err != nil {
		r.Errors = append(r.Errors, &input.Error{Line: r.Line, Field: r.table.Columns[column].Title, Reason: err.Error()})
	}
}

// First is like Text, but returns only the first value of a list such as Google Contacts exports.
func (r *Record) First(field string) string {
	first, _, _ := strings.Cut(r.Text(field), ":::")
	return strings.TrimSpace(first)
}

// Notes returns the text of each column of notes that has any.
func (r *Record) Notes() (all []string) {
	for i, c := range r.table.Columns[:min(len(r.table.Columns), len(r.cells))] {
		if c.Field != "" && c.Field == r.table.schema.Notes && r.cells[i].Words() != "" {
			all = append(all, strings.TrimSpace(strings.ReplaceAll(r.cells[i].Text, "\r\n", "\n")))
		}
	}
	return all
}

// Check notes an error in a field's cell, and reports whether err is nil.
func (r *Record) Check(field string, err error) bool {
	if err == nil {
		return true
	}
	title := r.table.best[field].Title
	if i, ok := r.column[field]; ok && i < len(r.table.Columns) {
		title = r.table.Columns[i].Title
	}
	r.Errors = append(r.Errors, &input.Error{Line: r.Line, Field: cmp.Or(title, field), Reason: err.Error()})
	return false
}
