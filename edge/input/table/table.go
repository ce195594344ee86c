// Package table reads the CSV and Excel files that people keep. It finds the separator, the sheet and the header row,
// recognizes column titles, and reads ids, names and dates. A [Schema] describes the columns; the caller interprets
// the other cells.
//
// The package starts no goroutine and holds no state.
package table

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Limits on a table.
const (
	MaxBytes    = 32 << 20 // size of an imported file; if exceeded: the file is refused
	MaxUnpacked = 64 << 20 // size of an imported Excel file when it is uncompressed; if exceeded: the file is refused
	MaxRows     = 100_000  // rows of an imported file; if exceeded: the file is refused
	maxErrors   = 20       // errors reported at a time
)

// Schema describes a kind of table. Every table can also have the parts of a name; see [Record.Name].
type Schema struct {
	Subject string // what the rows are, such as "clients"
	Example string // some titles, such as "Client ID, Name and E-mail"

	// Titles lists each field's titles, normalized by Plain and separated by spaces. A "|" precedes less specific titles.
	Titles map[string]string
	// Ignored lists titles that are not recognized after all, in the same form.
	Ignored string

	ID      string   // the field of the id
	Name    string   // the field of the whole name, which needs no Titles
	Notes   string   // the field of free text, in which TBD is not a placeholder; "" if there is none
	Several []string // fields whose columns may differ, such as phone numbers; the first value by rank is used

	// Untidy allows for how people arrange their own sheets: items in columns, struck-out cells, and unknown titles.
	Untidy bool
	NoIDs  bool         // a table may lack ids
	Refine func(*Table) // may change the fields of the columns before they are used; optional
	// Suggest returns the fields that a row's cells may mean as titles, besides those in Titles. It only helps to find
	// the header. It is optional.
	Suggest func([]Cell) []string
	// NamesPerson reports whether a title says who someone is, as "Florist" does and "Name" does not. Suggest requires it.
	NamesPerson func(title string) bool
	// Arrange returns a header and the rows below it for a file that is not a table, and nil for any other. It is optional.
	Arrange func([]Row) []Row
	// Layout receives the sheets and the columns, even if reading then fails. [Options.Review] requires it.
	Layout *FileLayout
}

// Options resolves ambiguities in a file.
type Options struct {
	Dates    string            // "dmy" or "mdy", for dates such as 03/04/2027; "" requires the column to settle the order
	Encoding string            // the encoding of a non-Unicode CSV file, such as windows-1252
	Sheet    string            // the Excel sheet to read; "" finds the sheet that matches the schema
	Columns  map[string]string // maps column titles, or positions such as #C, to fields; an empty field ignores the column
	IDFrom   string            // FromEmail or FromName, to derive ids; "" requires a column of ids
	Review   bool              // a person checks the layout, so the likeliest sheet is read, and no title needs to be known
}

// Cell is a table cell. Text is the displayed value, and Raw is the value that Excel stores.
type Cell struct{ Text, Raw string }

// invisible are the direction marks and zero-width spaces that come with copied text. Joiners are part of some names.
const invisible = "\u200b\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2060\u2066\u2067\u2068\u2069\ufeff"

// Words returns the text without invisible marks, and with single spaces between its words.
func (c Cell) Words() string {
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if r >= '\u200b' && strings.ContainsRune(invisible, r) {
			return -1
		}
		return r
	}, c.Text)), " ")
}

// Row is a row of a table. It may have fewer or more cells than the table has columns.
type Row struct {
	Line  int // the line, or the row in Excel
	Cells []Cell

	width int // the fields of a CSV record, including the empty ones at its end; 0 in Excel
}

// Table is a file that has been read. It is not safe for concurrent use.
type Table struct {
	Columns  []Column
	Notes    []string // the choices that a person should check; reading the records can add more
	Doubts   []string // like Notes, for values that were left out or interpreted
	Arranged bool     // the rows are those that [Schema.Arrange] has returned
	Turned   bool     // the file has its titles in the first column
	Lettered bool     // the file has no titles, so its columns are named by their letters
	Caption  string   // the text above the header
	// UsualOrder is dmy or mdy for the dates whose column does not settle their order. [Schema.Refine] may set it.
	UsualOrder string

	schema    Schema
	options   Options
	nameParts map[string]string // the titles of the parts of a name, by field
	byTitle   map[string]Column
	header    Row
	rows      []Row                // below the header
	merged    []block              // in a workbook
	used      []int                // the columns that are read, by rank
	sources   map[int]int          // see Source
	best      map[string]Column    // the most specific column of each field
	paired    bool                 // a column such as Name is read as half of a name
	orders    map[dateStyle]string // the results of orderOf
	idLines   map[string]int       // the line of each id so far
}

// Read finds a file's header and assigns its columns to fields.
func (s Schema) Read(raw []byte, o Options) (*Table, error) {
	t := &Table{options: o, nameParts: nameTitles(), orders: map[dateStyle]string{}, idLines: map[string]int{}, sources: map[int]int{}}
	s.Titles = maps.Clone(s.Titles)
	maps.Copy(s.Titles, t.nameParts)
	s.Titles[s.Name] = wholeNames
	if o.IDFrom == FromEmail {
		s.Titles[FromEmail], s.Several = EmailTitles, append(slices.Clip(s.Several), FromEmail)
	}
	if err := s.check(raw, o); err != nil {
		return nil, err
	}
	t.schema, t.byTitle = s, index(s.Titles)
	for title := range strings.FieldsSeq(s.Ignored) {
		delete(t.byTitle, title)
	}
	read := t.readCSV
	if IsExcel(raw) {
		read = t.readExcel
	}
	rows, err := read(raw)
	if err != nil {
		return nil, err
	}
	if err := t.findRows(rows); err != nil {
		return nil, err
	}
	t.Columns = t.columns(t.header)
	if err := t.assignPositions(); err != nil {
		return nil, err
	}
	if s.Refine != nil {
		s.Refine(t)
	}
	t.pairHalves()
	t.chooseColumns()
	if s.Layout != nil {
		t.describeColumns()
	}
	if err := t.checkIDs(); err != nil {
		return nil, atLine(t.header.Line, err)
	}
	if err := t.spreadMerged(); err != nil {
		return nil, err
	}
	return t, nil
}

// findRows sets the header and the rows below it.
func (t *Table) findRows(rows []Row) error {
	if arranged := t.arranged(rows); arranged != nil {
		t.header, t.rows, t.merged, t.Arranged = arranged[0], arranged[1:], nil, true
		return nil
	}
	rows, t.Turned = t.upright(rows)
	if t.Turned {
		t.Note("the titles are in the first column, so each further column is read as a line")
	}
	at, _ := t.findHeader(rows)
	unknown := at < 0
	if unknown && (t.schema.Untidy || t.options.Review) { // the caller can show the titles, and have them assigned
		at = slices.IndexFunc(rows, func(r Row) bool { return len(r.Cells) > 1 })
	}
	if at < 0 {
		return fmt.Errorf("no header row found with titles such as %s; add one, or specify the field for each column", t.schema.Example)
	}
	t.header, t.rows = rows[at], rows[at+1:]
	t.Lettered = t.lacksTitles(rows[at], unknown)
	if t.Lettered {
		t.header, t.rows = letterTitles(rows[at:]), rows[at:]
		t.Note("the file has no titles, so its columns are named by their letters")
	}
	above := rows[:at]
	if t.schema.Suggest != nil {
		above = t.joinGroupTitles(above)
		t.fillDittos()
		t.addUntitled()
	}
	if t.options.Review {
		t.header.Cells = padded(t.header.Cells, t.width())
		t.schema.Layout.Lines = map[int]string{}
		for _, r := range t.rows {
			t.schema.Layout.Lines[r.Line] = Shorten(allText(r.Cells), 300)
		}
	}
	t.readAbove(above)
	return nil
}

func (t *Table) arranged(rows []Row) []Row {
	if t.schema.Arrange == nil {
		return nil
	}
	return t.schema.Arrange(rows)
}

// readAbove finds the caption among the rows above the header. In an untidy table, a note quotes them.
func (t *Table) readAbove(rows []Row) {
	var quoted []string
	for _, r := range rows {
		t.Caption = cmp.Or(t.Caption, onlyText(r.Cells))
		if text := allText(r.Cells); text != "" {
			quoted = append(quoted, Quote(text, r.Line))
		}
	}
	if len(quoted) > 0 && t.schema.Untidy {
		t.Note("the text above the titles is not imported: %s", List(quoted))
	}
}

func (s Schema) check(raw []byte, o Options) error {
	if len(raw) > MaxBytes {
		return fmt.Errorf("the file is %d MiB, but the limit is %d MiB; split it", len(raw)>>20, MaxBytes>>20)
	}
	if len(bytes.TrimSpace(bytes.TrimPrefix(raw, []byte("\ufeff")))) == 0 {
		return errors.New("the file is empty; save or export it again")
	}
	if o.Dates != "" && o.Dates != "dmy" && o.Dates != "mdy" {
		return fmt.Errorf("dates %q: use dmy for 31/12/2027 or mdy for 12/31/2027", o.Dates)
	}
	if o.IDFrom != "" && o.IDFrom != FromEmail && o.IDFrom != FromName {
		return fmt.Errorf("ids cannot be derived from %q; use email or name", o.IDFrom)
	}
	for title, field := range o.Columns {
		if _, ok := s.Titles[field]; !ok && field != "" {
			return fmt.Errorf("column %q: unknown field %s; valid fields are %s", title, field, strings.Join(slices.Sorted(maps.Keys(s.Titles)), ", "))
		}
	}
	return nil
}

// Verdict returns the error for a table with the given mistakes and number of valid rows, or nil.
func (s Schema) Verdict(wrong []error, valid int) error {
	if n := len(wrong); n > maxErrors {
		wrong = append(wrong[:maxErrors:maxErrors], fmt.Errorf("and %d more", n-maxErrors))
	}
	if len(wrong) == 0 && valid == 0 {
		return fmt.Errorf("there are no %s below the header", s.Subject)
	}
	return errors.Join(wrong...)
}
