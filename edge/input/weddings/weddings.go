package weddings

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/edge/input/table"
)

// Options resolves ambiguities in a file.
type Options struct {
	Dates    string            // "dmy" or "mdy", for dates such as 03/04/2027; "" requires the column to settle the order
	Encoding string            // the encoding of a non-Unicode CSV file, such as windows-1252
	Sheet    string            // the Excel sheet to read; "" finds the sheet that contains weddings
	Columns  map[string]string // maps column titles, or positions such as #C, to fields; an empty field ignores the column
	TimeZone string            // such as Europe/Berlin, for times that have no UTC offset and no time zone in their row
	IDFrom   string            // "email" or "name" derives each id from that value; "" requires a column of ids

	WithoutIDs bool // the file may lack ids, and its rows then have none
	// Basic reads a table with ids and one wedding in each row. It ignores suppliers, and interprets no layout or estimate.
	Basic bool
	// Exact ignores the columns that only their values or a part of their title identify, except for statuses.
	Exact bool

	// Year is the current year. If it is set, a date without a year is a question instead of a mistake.
	Year int

	Answers map[string]string // the value of a choice, by the ID of its question
	Skip    []int             // the lines to leave out; the first line of a wedding stands for all of its lines
	// Lenient leaves out the cells and the rows that have mistakes, as long as one wedding has none.
	Lenient bool
	// Review means that a person checks [Table.Layout] and each row, so the likeliest sheet is read and the guesses are applied.
	Review bool

	// Stored reports whether a wedding exists already. id is "" in a file without IDs. It is optional.
	Stored func(id, couple, day string) bool
	// Done ends the reading with an error once it is closed. It is optional.
	Done <-chan struct{}
}

// Table is the result of [Inspect].
type Table struct {
	Layout  table.FileLayout
	Columns []table.Column
	Rows    []Row
	Notes   []string // how the file was interpreted, for a person to check
	Doubts  []string // like Notes, for the values that were left out or interpreted

	Suppliers    map[int][]Supplier // by the line of their row
	CoupleEmails map[int][]string   // likewise
	UIDs         map[int]string     // of a calendar's entries, likewise

	Questions []Question
	Settled   map[string]string // the answers that also apply to later files of the layout, by the ID of their question
	Skipped   []Skipped
	Forgiven  []error // the mistakes that [Options.Lenient] has left out
	Export    bool    // the file has the titles of an export
}

// Skipped is a wedding that is left out.
type Skipped struct {
	Line   int
	Couple string
	Reason string
}

// Row is one wedding.
type Row struct {
	Line  int // the line, or the row in Excel
	ID    string
	Facts Facts

	more string // a JSON object, if the row has values for which Facts has no field
}

// Changes returns all of the row's values, as the body of a PATCH.
func (r Row) Changes() (all map[string]json.RawMessage) {
	facts, _ := json.Marshal(r.Facts) // text and numbers cannot fail
	_ = json.Unmarshal(facts, &all)
	_ = json.Unmarshal([]byte(r.more), &all) // it is usually empty
	return all
}

// Facts holds the values of a row, as the API takes them. An empty cell leaves its field at the zero value.
type Facts struct {
	Couple     string `json:"couple,omitempty"`
	Start      string `json:"start,omitempty"` // a time with its UTC offset, or a date
	End        string `json:"end,omitempty"`
	TimeZone   string `json:"timeZone,omitempty"`
	Place      string `json:"place,omitempty"`
	Room       string `json:"room,omitempty"`
	GuestCount *int   `json:"guestCount,omitempty"`
	Capacity   *int   `json:"capacity,omitempty"`
	Status     string `json:"status,omitempty"`
}

// Inspect parses a file of weddings. Its error lists up to 20 mistakes, and comes with what it has understood. An open
// question is not an error.
func Inspect(raw []byte, o Options) (*Table, error) {
	if o.Review {
		return inspect(raw, o, answerYes)
	}
	return confirmGuesses(o.Answers[guessesQuestion], func(guesses string) (*Table, error) { return inspect(raw, o, guesses) })
}

// inspect reads a file once. guesses is the answer to the guessesQuestion.
func inspect(raw []byte, o Options, guesses string) (t *Table, err error) {
	t = &Table{Suppliers: map[int][]Supplier{}, CoupleEmails: map[int][]string{}, Settled: map[string]string{}}
	calendar := table.IsCalendar(raw) && len(raw) <= table.MaxBytes
	_, err = readZone(o.TimeZone)
	if err == nil && calendar {
		raw, err = t.calendarAsCSV(raw, o)
		o.Encoding = ""
	}
	if err != nil {
		return t, err
	}
	l := &layout{asker: &asker{answers: o.Answers, guesses: guesses, asked: map[string]int{}, settled: t.Settled}, options: o}
	if o.Answers[blocksQuestion] == answerNo {
		t.Settled[blocksQuestion] = answerNo
	}
	schema := schemaFor(o, l.recognize)
	schema.Layout = &t.Layout
	file, err := schema.Read(raw, table.Options{Dates: o.dateOrder(), Encoding: o.Encoding, Sheet: o.Sheet, Columns: o.Columns, IDFrom: o.IDFrom, Review: o.Review})
	if several, ok := errors.AsType[*table.SheetsError](err); ok && !o.Basic {
		return inspectOneOf(several, raw, o, guesses)
	}
	if err != nil {
		return t, err
	}
	if err := checkSubject(file, o); err != nil {
		return t, err
	}
	l.table = file
	t.Columns = file.OwnColumns()
	if !slices.ContainsFunc(t.Columns, func(c table.Column) bool { return c.Field != "" }) {
		return t, errors.New("none of the titles is known; say which columns have the couple and the date, or arrange the file with a row for each wedding")
	}
	r := newReader(l, calendar)
	wrong := r.readInto(t)
	t.Notes = file.Notes
	t.Doubts = append(t.Doubts, file.Doubts...)
	t.Questions = l.questions
	t.Export = l.export
	return t, schema.Verdict(wrong, len(t.Rows)+len(t.Skipped))
}

// dateOrder returns the order of day and month that the options or an answer have chosen.
func (o Options) dateOrder() string {
	if answer := o.Answers[datesQuestion]; answer == "dmy" || answer == "mdy" {
		return cmp.Or(o.Dates, answer)
	}
	return o.Dates
}
