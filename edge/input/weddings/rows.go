package weddings

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/edge/input/table"
)

// record converts one row.
type record struct {
	*table.Record
	*reader
	names        names
	item         map[*column]string // see itemsOf
	zone         *time.Location     // of its times; nil if neither the row nor the options have one
	namedZone    *time.Location     // see cutZone
	dayRange     string             // the date cell, if it had a start and an end
	rangeEnd     when               // the end in a start such as 4-10pm
	fromMidnight bool               // its start at midnight is read as a date
	notes        []string           // see note
	waiting      string             // why the row is left out until a question is answered
}

// add adds a row to its wedding.
func (r *reader) add(row *record) {
	if row.isTotal() {
		r.table.Note("line %d is a row of totals, and is skipped", row.Line)
		r.last = nil
		return
	}
	if heading := row.asHeading(); heading != "" {
		if row.IsBlank() || r.options.Review {
			r.strays = append(r.strays, table.Quote(heading, row.Line))
		} else {
			r.table.Doubt(row.Line, "%.40q has no details, so it is read as a heading and skipped", heading)
		}
		r.heading = heading
		r.statusHeadings = r.statusHeadings || isKnownStatus(heading)
		r.last = nil
		return
	}
	if row.IsBlank() {
		r.addRemarks(row)
		return
	}
	row.names = row.readNames()
	w, first := r.weddingOf(row)
	r.last = w
	if text := row.Heading(); text != "" && !first {
		r.table.Note("line %d has nothing but %.60q, and is read as a part of the wedding in line %d", row.Line, text, w.Line)
	}
	if slices.Contains(r.options.Skip, row.Line) && first {
		w.skipped = "you have left it out"
		w.Facts.Couple = row.names.couple
	}
	if r.waiting != "" {
		w.skipped = r.waiting
		w.Facts.Couple = row.names.couple
	}
	if w.skipped != "" || slices.Contains(r.options.Skip, row.Line) {
		return
	}
	if len(row.Errors) == 0 {
		row.readInto(w, first)
	}
	w.skipped = row.waiting
	w.mistakes = append(w.mistakes, row.Errors...)
}

// addRemarks reads a row that has only remarks, which are about the wedding above it.
func (r *reader) addRemarks(row *record) {
	if w := r.last; w != nil && w.skipped == "" && r.rowParty() == nil {
		w.doubts.add(row.readRemarks(w, w.suppliers)...)
	}
	if text := row.AllText(); table.IsName(text) {
		r.strays = append(r.strays, table.Quote(text, row.Line))
	}
}

// weddingOf returns the wedding that a row belongs to, and reports whether it is its first row.
func (r *reader) weddingOf(row *record) (w *wedding, first bool) {
	day := table.DayIn(row.Cell("date"), "dmy") + table.DayIn(row.Cell("start"), "dmy")
	day = cmp.Or(day, row.Text("date"), table.DayIn(row.Cell("start"), "mdy"))
	id, couple := row.Text("id"), row.names.couple
	idKey := "id\n" + id
	coupleKey := "couple\n" + strings.ToLower(couple) + "\n" + day
	switch {
	case !r.severalRows:
	case id != "":
		w = r.byKey[idKey]
	case couple == "" && day != "": // the rows of its people name the couple
		coupleKey += "\n" + row.Text("place")
		w = r.byKey[coupleKey]
		sameDay := r.last != nil && r.last.day == day
		if w == nil && sameDay && row.Text("place") == "" {
			w = r.last
		}
	case day == "" && r.continuesLast(couple):
		w = r.last
	default:
		w = r.byKey[coupleKey]
	}
	if w != nil {
		return w, false
	}
	w = &wedding{Line: row.Line, day: day, rows: []Row{{Line: row.Line, Facts: Facts{Couple: couple}}}}
	w.stored = row.isStored()
	r.weddings = append(r.weddings, w)
	r.byKey[idKey] = w
	r.byKey[coupleKey] = w
	return w, true
}

// continuesLast reports whether a row may continue the previous wedding: it has the same couple, or none. In a table with
// a column for each wedding, a column without a couple belongs to another table below it.
func (r *reader) continuesLast(couple string) bool {
	if r.table.Turned && couple == "" {
		return false
	}
	return r.last != nil && (couple == "" || couple == r.last.rows[0].Facts.Couple)
}

// totals are the labels of a row of sums, normalized by table.Plain.
var totals = strings.Fields("total totals subtotal grandtotal sum summe gesamt gesamtergebnis totaux totale totaal")

// isTotal reports whether the row sums up the others.
func (r *record) isTotal() bool {
	label := cmp.Or(r.Text("id"), r.Name())
	if r.options.Basic {
		return slices.Contains(totals, table.Plain(label)) && r.Text("date")+r.Text("start") == ""
	}
	if label == "" && !r.export && r.hasOnlySums() {
		return true
	}
	w := wordsOf(cmp.Or(label, r.FirstText()))
	sums := slices.ContainsFunc(w, func(word string) bool { return slices.Contains(totals, word) }) || slices.Contains(totals, table.Plain(label))
	return sums && !isDate(r.Cell("date")) && (label == "" || r.Text("start") == "")
}

// hasOnlySums reports whether all of the row's values are numbers in columns of numbers.
func (r *record) hasOnlySums() bool {
	return r.Text("date")+r.Text("start") == "" && !slices.ContainsFunc(r.columns, func(c *column) bool {
		text := r.Written(c.index)
		return text != "" && (c.kind != numbers || !amount.MatchString(text))
	})
}

// asHeading returns the text of a row that only names a group of the others, such as a month, and "" for other rows.
func (r *record) asHeading() string {
	text := r.Heading()
	dated := r.table.Has("date") || r.table.Has("start")
	switch {
	case r.options.Basic || text == "":
		return ""
	case r.IsBlank():
		if r.Written(0) != text && !r.startsTable(text) { // a remark on the row above
			return ""
		}
		return text
	case r.table.Has("id"):
		if r.Text("id") == text && (strings.Contains(text, " ") || r.Name() == text || isMonthName(text)) {
			return text
		}
		return ""
	case dated && (r.Name() != "" || r.Text("date") != ""):
		return text
	}
	return ""
}

// isMonthName reports whether a text is a month and nothing else. IDs such as "May-1" have more.
func isMonthName(text string) bool { return !hasDigit(text) && table.IsMonth(text) }

// startsTable reports whether a text is in the first column that has a title. A sheet may leave an empty margin before it.
func (r *record) startsTable(text string) bool {
	first := slices.IndexFunc(r.columns, func(c *column) bool { return c.Title != "" })
	return first >= 0 && r.Written(first) == text
}

// forgive runs a check of a cell that its row can do without. If the options allow it, the cell is left out.
func (r *record) forgive(check func()) {
	before := len(r.Errors)
	check()
	if !r.options.Lenient || r.waiting != "" {
		return
	}
	for _, err := range r.Errors[before:] {
		r.table.Doubts = append(r.table.Doubts, err.Error()+"; the cell is left out")
		r.forgiven = append(r.forgiven, err)
	}
	r.Errors = r.Errors[:before]
}

// isStored reports whether the row's wedding exists already, in either order of day and month.
func (r *record) isStored() bool {
	return r.options.Stored != nil && slices.ContainsFunc([]string{"dmy", "mdy"}, func(order string) bool {
		day := cmp.Or(table.DayIn(r.Cell("date"), order), table.DayIn(r.Cell("start"), order))
		return r.options.Stored(r.UncheckedID(), r.names.couple, day)
	})
}
