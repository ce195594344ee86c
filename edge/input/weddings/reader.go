package weddings

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
)

// reader reads the rows of a table whose columns are understood.
type reader struct {
	*layout

	nameColumns, addressColumns                  []*column
	adviceColumns, remarkColumns                 []*column
	statusColumns, flagColumns, suspectedColumns []*column
	ownerColumns                                 map[*column][]*column // the names that belong to each of addressColumns

	dueDates      bool // the dates are in a column such as "Due date", which task boards write in UTC
	projectNames  bool // the couple's column has the names of projects
	mixed         bool // the rows may be other things than weddings
	listsCouples  bool // some rows clearly name a couple
	saysWedding   bool // some names say that they are a wedding's, so the others may not be
	couplesRepeat bool // a couple is in several rows
	severalRows   bool // a wedding may have a row for each person

	weddings []*wedding
	byKey    map[string]*wedding
	last     *wedding // the one that a row without a couple continues
	heading  string   // the latest heading, such as "Enquiries"
	month    string   // the latest value in a column of months
	forgiven []error
	strays   []string // the quoted text in rows without a wedding

	statusHeadings bool // a heading so far has been a status
}

func newReader(l *layout, calendar bool) *reader {
	r := &reader{layout: l, byKey: map[string]*wedding{}}
	r.nameColumns = l.coupleColumns()
	r.addressColumns = l.with(coupleEmail)
	r.ownerColumns = map[*column][]*column{}
	for _, email := range r.addressColumns {
		r.ownerColumns[email] = l.where(func(c *column) bool { return c.Field == "" && c.words.has(nameWords) && c.namesOwnersOf(email) })
	}
	r.statusColumns = l.with("status")
	r.flagColumns = l.with(cancelledFlag, postponedFlag, bookedFlag)
	r.suspectedColumns = l.where(func(c *column) bool { return c.suspected+c.withholds != "" })
	r.adviceColumns = l.with(advice)
	r.remarkColumns = l.where(l.mayHaveRemarks)
	r.listsCouples = slices.ContainsFunc(l.with("couple"), func(c *column) bool { return c.share(looksLikeCouple) > 0 })
	r.saysWedding = !l.has("id") && slices.ContainsFunc(l.with("couple"), func(c *column) bool { return c.share(mentionsWedding) > 0 })
	r.dueDates = slices.ContainsFunc(l.with("date"), func(c *column) bool { return c.known == "" && c.isAside() })
	r.projectNames = slices.ContainsFunc(l.with("couple"), func(c *column) bool { return c.known == "" })
	r.severalRows = len(l.parties)+len(r.addressColumns)+len(l.with(personName)) > 0
	r.couplesRepeat = slices.ContainsFunc(r.addressColumns, l.variesWithinWeddings)
	if !l.options.Basic {
		r.mixed = calendar || l.rowParty() == nil && l.mayListOtherThings()
	}
	return r
}

// readInto adds the weddings to a table, and returns the mistakes.
func (r *reader) readInto(t *Table) (wrong []error) {
	for row := range r.table.Records() {
		if r.interrupted() {
			return []error{context.Canceled}
		}
		r.add(&record{Record: row, reader: r})
	}
	for _, w := range r.weddings {
		r.merge(w)
		r.reviewSuppliers(w)
	}
	r.settleWeddings()
	r.settleSuppliers()
	r.noteUnread()
	var faulty []*wedding
	for _, w := range r.weddings {
		switch {
		case w.skipped != "":
			t.Skipped = append(t.Skipped, Skipped{w.Line, cmp.Or(w.Facts.Couple, w.ID), w.skipped})
		case len(w.mistakes) > 0:
			wrong = append(wrong, w.mistakes...)
			faulty = append(faulty, w)
		default:
			r.keep(w, t)
		}
	}
	t.Forgiven = r.forgiven
	if !r.options.Lenient || len(t.Rows) == 0 {
		return wrong
	}
	for _, w := range faulty {
		reason := strings.TrimPrefix(w.mistakes[0].Error(), fmt.Sprintf("line %d: ", w.Line))
		t.Skipped = append(t.Skipped, Skipped{w.Line, cmp.Or(w.Facts.Couple, w.ID), reason})
	}
	slices.SortFunc(t.Skipped, func(a, b Skipped) int { return cmp.Compare(a.Line, b.Line) })
	t.Forgiven = append(t.Forgiven, wrong...)
	return nil
}

func (r *reader) keep(w *wedding, t *Table) {
	t.Rows = append(t.Rows, w.Row)
	r.table.Notes = append(r.table.Notes, w.notes...)
	if w.withheld {
		r.table.Note("line %d: no supplier or address is added until the questions are answered", w.Line)
		return
	}
	for _, s := range w.suppliers {
		if !slices.Contains(t.Suppliers[w.Line], s.Supplier) { // a ledger has a row for each payment
			t.Suppliers[w.Line] = append(t.Suppliers[w.Line], s.Supplier)
		}
	}
	if len(w.addresses) > 0 {
		t.CoupleEmails[w.Line] = slices.Compact(slices.Sorted(slices.Values(w.addresses)))
	}
}
