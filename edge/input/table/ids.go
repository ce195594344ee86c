package table

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// The values of [Options.IDFrom].
const (
	FromEmail = "email"
	FromName  = "name"
)

// checkIDs returns an error unless the table has exactly one source of ids.
func (t *Table) checkIDs() error {
	id, from := t.schema.ID, t.options.IDFrom
	switch {
	case from == "" && !t.Has(id) && !t.schema.NoIDs:
		return fmt.Errorf("no column found for %s, the id in your product; specify which column contains it, "+
			"or derive ids with --id-from email or --id-from name", id)
	case from != "" && t.Has(id):
		return fmt.Errorf("the column %.40q already has ids; use them, or skip the column to derive ids", t.best[id].Title)
	case from == FromEmail && !t.Has(FromEmail):
		return errors.New("no column found for email; specify which column contains it, or derive ids from the name")
	}
	return nil
}

// ID returns the row's id. It notes an error if the id is missing or an earlier row has it. Call it once for each row.
func (r *Record) ID() string {
	t := r.table
	field, text := r.idSource()
	id, derived := r.UncheckedID(), t.options.IDFrom != ""
	switch first := t.idLines[id]; {
	case text == "" && derived:
		r.Check(field, errors.New("is empty, so the row has no id; fill it in, or delete the row"))
	case text == "":
		r.Check(field, errors.New("is empty; enter the id that it has in your product, or delete the row"))
	case first > 0 && derived:
		r.Check(field, fmt.Errorf("%.40q also appears in line %d, so both rows would get the same id; change or delete one of them", text, first))
	case first > 0:
		r.Check(field, fmt.Errorf("%.40q also appears in line %d; keep one row for each id", text, first))
	default:
		t.idLines[id] = r.Line
	}
	return id
}

// deriveID must never change: vendors and weddings store its results.
func deriveID(text string) string {
	sum := sha256.Sum256([]byte(norm.NFC.String(strings.ToLower(text))))
	return "id-" + hex.EncodeToString(sum[:10])
}

// UncheckedID is like ID, but notes nothing.
func (r *Record) UncheckedID() string {
	_, text := r.idSource()
	if r.table.options.IDFrom == "" {
		return text
	}
	return deriveID(text)
}

func (r *Record) idSource() (field, text string) {
	switch r.table.options.IDFrom {
	case FromEmail:
		return FromEmail, r.First(FromEmail)
	case FromName:
		return r.table.schema.Name, r.Name()
	}
	return r.table.schema.ID, r.Text(r.table.schema.ID)
}
