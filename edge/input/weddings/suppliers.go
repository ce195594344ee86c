package weddings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/address"
	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// The fields of a supplier. A table can have each of them several times.
const (
	supplierName   = "supplier"
	supplierRole   = "supplierRole"
	supplierEmail  = "supplierEmail"
	supplierPhone  = "supplierPhone"
	supplierStatus = "supplierStatus"
)

// anySupplier has the titles of a supplier's name that do not say her role.
const anySupplier = "supplier suppliername vendor vendorname dienstleister prestataire proveedor fornitore leverancier"

// roles are the titles that mean a supplier's name, normalized by table.Plain.
const roles = "florist flowers photographer photo photography videographer video dj band music musician caterer catering cake baker officiant celebrant " +
	"hair makeup hairmakeup hairandmakeup transport rentals lighting decor photobooth floristin blumen fotograf fotografin videograf musik torte " +
	"traurednerin trauredner fleuriste photographe videaste traiteur floristeria fotografo fiorista bloemist fotograaf"

// details lists the words for each field that describes a supplier, as in "Florist email".
var details = map[string][]string{
	supplierName:   {"name", "company"},
	supplierEmail:  {"emailaddress", "email", "mail", "courriel", "correo"},
	supplierPhone:  {"phonenumber", "telephone", "telefono", "telefon", "phone", "mobile", "handy", "cell", "tel"},
	supplierStatus: {"status", "statut", "estado", "stato"},
}

// Supplier is someone who works on a row's wedding.
type Supplier struct {
	Name, Role, Email, Phone string
	Cancelled                bool
}

// detailOf splits a title such as "Florist email" into "florist" and its field.
func detailOf(title string) (of, field string) {
	for field, words := range details {
		for _, word := range words {
			if of, ok := strings.CutSuffix(table.Plain(title), word); ok {
				return of, field
			}
		}
	}
	return table.Plain(title), ""
}

// findSuppliers assigns the columns that describe suppliers. A title that names none belongs to the supplier before it.
func findSuppliers(t *table.Table) {
	last := ""
	for i := range t.Columns {
		c := &t.Columns[i]
		of, field := detailOf(c.Title)
		named := slices.IndexFunc(t.Columns, func(other table.Column) bool {
			mayBeName := other.Field == "" && !other.Chosen && field == supplierEmail
			return table.Plain(other.Title) == of && (other.Field == supplierName || mayBeName)
		})
		known := slices.Contains(strings.Fields(roles+" "+anySupplier), of)
		unassigned := of != "" && c.Field == ""
		switch {
		case c.Chosen || field == "":
		case unassigned && (known || named >= 0):
			if c.Field = field; named >= 0 {
				t.Columns[named].Field = supplierName
			}
		case of == "" && last != "" && field != supplierName:
			if c.Field = field; field == supplierStatus {
				t.Doubts = append(t.Doubts, fmt.Sprintf("the column %.40q is read as the supplier's status and not the wedding's, because it follows %.40q", c.Title, last))
			}
		}
		if strings.HasPrefix(c.Field, supplierName) {
			last = c.Title
		} else if c.Field != "" {
			last = ""
		}
	}
}

// readSuppliers returns the suppliers in a row.
func (r *record) readSuppliers() []Supplier {
	var all []*Supplier
	byTitle, group := map[string]*Supplier{}, ""
	for i, c := range r.table.Columns {
		if !strings.HasPrefix(c.Field, supplierName) || c.Field == supplierRole {
			continue
		}
		of, field := detailOf(c.Title)
		if c.Field == supplierName || byTitle[of] != nil || slices.Contains(strings.Fields(roles), of) {
			group = of
		}
		s, text := byTitle[group], r.At(i)
		if s == nil {
			s = &Supplier{Role: r.Text(supplierRole)}
			if byTitle[group], all = s, append(all, s); s.Role == "" && of != "" && !slices.Contains(strings.Fields(anySupplier), of) {
				words := strings.Fields(c.Title)
				s.Role = strings.Join(words[:max(1, len(words)-min(len(field), 1))], " ")
			}
		}
		switch c.Field {
		case supplierName:
			if !slices.Contains([]string{"yes", "no", "y", "n", "x", "ja", "nein", "oui", "non", "si"}, table.Plain(text)) { // a checklist
				s.Name = text
			}
		case supplierEmail:
			parsed, err := address.ParseEmail(text)
			if s.Email = parsed.Value; text != "" {
				r.CheckAt(i, err)
			}
		case supplierPhone:
			if s.Phone = text; text != "" && !address.ResemblesPhone(text) {
				s.Phone = ""
				r.table.Doubt(r.Line, "%.40q is not a phone number, so it is left out", text)
			}
		case supplierStatus:
			s.Cancelled = slices.Contains(cancelled, table.Plain(text))
		}
	}
	var named []Supplier
	for _, s := range all {
		if s.Name = cmp.Or(s.Name, s.Email); s.Name != "" {
			named = append(named, *s)
		}
	}
	return named
}
