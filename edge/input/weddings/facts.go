package weddings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// readInto adds the row's facts and people to its wedding.
func (r *record) readInto(w *wedding, first bool) {
	row := Row{Line: r.Line, Facts: Facts{Couple: r.names.couple, Place: r.readPlace()}}
	found := r.readPeople()
	if !r.table.Has("place") && !r.export {
		row.Facts.Place = cmp.Or(row.Facts.Place, found.venue())
	}
	if first {
		r.identify(w, len(found.partners) > 0 || r.rowParty() != nil && len(r.nameColumns) == 0)
	}
	r.zone, _ = readZone(cmp.Or(r.Text("timeZone"), r.options.TimeZone)) // readTimes reports a mistake
	if r.options.Basic {
		var err error
		row.Facts.Status, err = readBasicStatus(r.Text("status"))
		r.Check("status", err)
	} else {
		row.Facts.Status = r.readBooking(w, &found, first)
		r.interpret()
	}
	undated := !first && r.Text("date") == "" && !isDate(r.Cell("start"))
	if undated && w.rows[0].Facts.Start != "" {
		r.Replace("date", w.rows[0].Facts.Start[:len("2027-06-12")])
		if r.Text("start")+r.Text("end") != "" {
			r.readTimes(&row.Facts, w.stored)
		}
	} else {
		r.readTimes(&row.Facts, w.stored)
	}
	r.readDeclared(&row)
	unexplained := len(w.doubts) == 0 && len(r.Errors) == 0 && len(found.partners)+len(found.suppliers) == 0
	if first && unexplained && len(row.Changes()) == 0 {
		r.Check("id", fmt.Errorf("%.40q has no facts; enter at least the couple or the date, or delete the row", w.ID))
	}
	if first {
		w.rows = nil
	}
	w.rows = append(w.rows, row)
	w.suppliers = append(w.suppliers, found.suppliers...)
	w.partners = append(w.partners, found.partners...)
	addresses := slices.Concat(found.addresses, r.coupleAddresses(w.rows[0].Facts.Couple))
	w.addresses = append(w.addresses, addresses...)
	w.notes = append(w.notes, r.notes...)
}

// identify gives a wedding the ID in its first row. One that has none needs a couple, unless other rows name it.
func (r *record) identify(w *wedding, namedLater bool) {
	tolerant := r.export || r.options.Lenient
	mayLackID := r.options.WithoutIDs && tolerant && r.Name() != ""
	switch {
	case r.options.IDFrom != "", r.table.Has("id") && (r.Text("id") != "" || !mayLackID):
		w.ID = r.ID()
	case r.Name() == "" && !namedLater:
		r.Check("couple", errNoCouple)
	}
}

var errNoCouple = errors.New("is empty; enter the couple's names, or say which column has them")

// readDeclared reads the facts that declare their own columns, and the advice.
func (r *record) readDeclared(row *Row) {
	values := map[string]any{}
	for _, d := range fact.All() {
		text := r.Text(d.Name)
		switch {
		case d.Columns == "" || text == "":
		case d.Type == fact.Count:
			n, err := readCount(text)
			r.forgive(func() { r.Check(d.Name, err) })
			if err == nil {
				values[d.Name] = n
			}
		default:
			values[d.Name] = text
		}
	}
	var notes []string
	for _, c := range r.adviceColumns {
		if text := r.At(c.index); text != "" && len(r.adviceColumns) > 1 {
			notes = append(notes, c.Title+": "+text)
		} else if text != "" {
			notes = append(notes, text)
		}
	}
	if len(notes) > 0 {
		values[advice] = strings.Join(notes, "; ")
	}
	row.set(values)
}

// set sets some of the row's values, by their names in the API.
func (r *Row) set(values any) {
	text, _ := json.Marshal(values) // text and numbers cannot fail
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if decoder.Decode(&r.Facts) != nil { // it still sets the fields that Facts has
		r.more = string(text)
	}
}
