// Package contacts reads suppliers from the CSV and Excel files that planners keep. It starts no goroutine and holds
// no state.
package contacts

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/address"
	"github.com/wedsync/wedsync/edge/input/internal/table"
)

var schema = table.Schema{
	Subject: "suppliers", Example: "ID, Name and E-mail", ID: "id", Name: "name", Several: []string{"email", "mobile"},
	Titles: map[string]string{
		"id":    "supplierid vendorid | " + table.IDTitles,
		"role":  "role trade service category rolle gewerk metier categorie oficio categoria ruolo",
		"email": table.EmailTitles,
		"mobile": "mobile mobilenumber mobilephone cell cellphone handy handynummer mobil portable movil cellulare mobiel | " +
			"phone phonenumber telephone tel telefon telefono telefoon",
		"language": "language sprache langue idioma lingua taal",
		"prefers":  "prefers",
	},
}

// Options resolves ambiguities in a file.
type Options = table.Options

// Row is one supplier. An empty cell leaves its field empty.
type Row struct {
	Line                     int // the line, or the row in Excel
	ID, Name, Role, Language string
	Prefers                  string // a kind of address, such as email
	Addresses                []string
}

// Read parses a CSV or Excel table of suppliers. Its error lists up to 20 mistakes.
func Read(raw []byte, o Options) (rows []Row, err error) {
	file, err := schema.Read(raw, o)
	if err != nil {
		return nil, err
	}
	wrong := file.Each(func(r *table.Record) { rows = append(rows, read(r)) })
	return rows, schema.Verdict(wrong, len(rows))
}

func read(r *table.Record) Row {
	row := Row{Line: r.Line, ID: r.ID(), Name: r.Name(), Role: r.Text("role"), Language: r.Text("language")}
	row.Prefers = table.Plain(r.Text("prefers"))
	if !slices.Contains([]string{"", "email", "sms", "whatsapp"}, row.Prefers) {
		r.Check("prefers", fmt.Errorf("%.40q is not a contact method; use email, sms or whatsapp", r.Text("prefers")))
	}
	if email := r.First("email"); email != "" {
		_, err := address.ParseEmail(email)
		r.Check("email", err)
		row.Addresses = append(row.Addresses, email)
	}
	if mobile := address.Tidy(r.First("mobile")); mobile != "" {
		if !address.ResemblesPhone(mobile) { // only the node knows the country of a national number
			r.Check("mobile", fmt.Errorf("%.40q is not a phone number; use a form such as +49 171 5550123", mobile))
		}
		row.Addresses = append(row.Addresses, mobile)
	}
	return row
}
