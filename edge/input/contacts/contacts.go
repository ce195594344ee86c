// Package contacts reads suppliers from the CSV, Excel and vCard files that planners keep. It starts no goroutine and holds
// no state.
package contacts

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/input/table"
)

var schema = table.Schema{
	Subject: "suppliers", Example: "Name, Category and E-mail", ID: "id", NoIDs: true, Name: "name", Several: []string{"company", "email", "mobile"},
	Titles: map[string]string{
		"id":       "supplierid vendorid | " + table.IDTitles,
		"company":  table.CompanyTitles,
		"role":     table.TradeTitles,
		"email":    table.EmailTitles + " | contactemail vendoremail supplieremail businessemail workemail",
		"mobile":   table.MobileTitles + " | contactphone vendorphone supplierphone",
		"language": "language sprache langue idioma lingua taal",
		"prefers":  "prefers",
	},
}

// Row is one supplier. An empty cell leaves its field empty.
type Row struct {
	Line                     int // the line, or the row in Excel
	ID, Name, Role, Language string
	Prefers                  string // a kind of address, such as email
	Addresses                []string
}

// Table is the result of [Inspect].
type Table struct {
	Columns  []table.Column
	Rows     []Row   // those without mistakes
	Mistakes []error // in the other rows
	Partial  []Row   // those of the other rows that name a supplier, without the cells that have a mistake
	Layout   table.FileLayout
	Notes    []string // how the file was interpreted, for a person to check
}

// Inspect parses a file of suppliers, which may lack ids. A mistake in a row is not an error. With an error, the table has
// only its layout.
func Inspect(raw []byte, o table.Options) (t *Table, err error) {
	t = &Table{}
	s := schema
	if o.Review {
		s.Refine = suggestEmail
	}
	s.Layout = &t.Layout
	cards := table.IsVCard(raw) && len(raw) <= table.MaxBytes
	if cards {
		if raw, err = t.cardsAsCSV(raw); err != nil {
			return t, err
		}
	}
	file, err := s.Read(raw, o)
	if err != nil {
		return t, err
	}
	hasIDs := file.Has("id") || o.IDFrom != ""
	if !hasIDs && len(o.Columns) == 0 && file.Outline().ListsWeddings() {
		return t, errors.New("the file is a list of weddings, not of suppliers; " + table.ToWeddings + ", which also adds their suppliers")
	}
	for _, c := range file.Columns {
		if c.Title != "" && !cards {
			t.Columns = append(t.Columns, c)
		}
	}
	wrong := file.Each(func(r *table.Record) {
		if mayBeHeading := !hasIDs && !cards && r.Text("email") == ""; mayBeHeading && r.Heading() != "" {
			file.Note("line %d has nothing but %.40q, so it is read as a heading and skipped", r.Line, r.Heading())
			return
		}
		row := identify(r, hasIDs)
		identified := len(r.Errors) == 0
		row.readDetails(r)
		if err := row.readMobile(r); err != nil {
			file.Note("line %d: the phone number is left out: %v", r.Line, err)
		}
		if len(r.Errors) == 0 {
			t.Rows = append(t.Rows, row)
		} else if identified {
			t.Partial = append(t.Partial, row)
		}
	})
	t.Mistakes, t.Notes = append(t.Mistakes, wrong...), file.Notes
	if len(t.Rows)+len(t.Mistakes) == 0 {
		return t, s.Verdict(nil, 0)
	}
	return t, nil
}

func identify(r *table.Record, hasID bool) Row {
	row := Row{Line: r.Line, Name: cmp.Or(r.Text("company"), r.Name()), Role: r.Text("role"), Language: r.Text("language")}
	if r.Name() == "" && row.Name != "" { // an id is derived from the person's name if there is one
		r.Replace("name", row.Name)
	}
	if hasID {
		row.ID = r.ID()
	} else if row.Name = cmp.Or(row.Name, r.First("email")); row.Name == "" {
		r.Check("name", errors.New("is empty; enter the supplier's name, or say which column has it"))
	}
	return row
}

func (row *Row) readDetails(r *table.Record) {
	row.Prefers = table.Plain(r.Text("prefers"))
	if !slices.Contains([]string{"", "email", "sms", "whatsapp"}, row.Prefers) {
		r.Check("prefers", fmt.Errorf("%.40q is not a contact method; use email, sms or whatsapp", r.Text("prefers")))
		row.Prefers = ""
	}
	if email := r.First("email"); email != "" {
		if _, err := address.ParseEmail(email); r.Check("email", err) {
			row.Addresses = append(row.Addresses, email)
		}
	}
}

func (row *Row) readMobile(r *table.Record) error {
	mobile := address.Tidy(r.First("mobile"))
	if address.ResemblesPhone(mobile) { // only the node knows the country of a national number
		row.Addresses = append(row.Addresses, mobile)
	} else if mobile != "" {
		return fmt.Errorf("%.40q is not a phone number; use a form such as +49 171 5550123", mobile)
	}
	return nil
}

// suggestEmail takes the first column with an address for the email, if no title names one.
func suggestEmail(t *table.Table) {
	isEmail := func(c table.Cell) bool {
		_, err := address.ParseEmail(c.Words())
		return err == nil
	}
	for i, cells := range t.Sample() {
		if c := t.Columns[i]; c.Field == "" && !c.Chosen && !t.Has("email") && slices.ContainsFunc(cells, isEmail) {
			t.Assign(i, "email")
		}
	}
}
