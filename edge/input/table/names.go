package table

import (
	"cmp"
	"slices"
	"strings"
)

// The titles of a name and its parts; see [Schema.Titles].
const (
	// bareNames can mean the whole name or one half of it.
	bareNames  = "name names namen kundenname nom noms nombre nombres nome naam"
	wholeNames = "couple brideandgroom bridegroom couplename couplenames couples paar brautpaar pareja coppia sposi bruidspaar | " +
		"clientname customername fullname nomcomplet nombrecompleto nomecompleto | " + bareNames + " | client clients customer kunde cliente klant"
	firstNames = "firstname firstnames forename givenname vorname vornamen prenom prenoms nombredepila voornaam voornamen"
	lastNames  = "lastname surname familyname nachname familienname zuname nomdefamille apellido apellidos primerapellido apellido1 cognome achternaam"
)

// nameTitles returns the titles of the fields that a name is built from.
func nameTitles() map[string]string {
	all := map[string]string{
		"firstName":      firstNames + " clientfirstname",
		"lastName":       lastNames + " clientlastname",
		"lastNamePrefix": "tussenvoegsel tussenvoegsels",
		"secondLastName": "segundoapellido apellido2",
	}
	for field, roles := range map[string]string{
		"partner1": "partner1 bride braut mariee novia sposa bruid",
		"partner2": "partner2 groom brautigam braeutigam marie novio sposo bruidegom",
	} {
		all[field] = roles
		if field == "partner2" {
			roles += " partner" // alone, it may be a business partner
		}
		all[field] += combine(roles, "name fullname nom nombre nome naam")
		all[field+"FirstName"], all[field+"LastName"] = combine(roles, firstNames), combine(roles, lastNames)
	}
	return all
}

// combine returns titles such as Bride's Name, Vorname Braut and Nom du marié.
func combine(roles, parts string) string {
	var b strings.Builder
	for role := range strings.FieldsSeq(roles) {
		for part := range strings.FieldsSeq(parts) {
			b.WriteString(" " + role + part + " " + role + "s" + part)
			for _, of := range []string{"", "of", "der", "du", "dela", "del", "della", "dello"} {
				b.WriteString(" " + part + of + role)
			}
		}
	}
	return b.String()
}

// person holds the fields of one person's name.
type person struct{ whole, first, last string }

func (t *Table) client() person { return person{t.schema.Name, "firstName", "lastName"} }

func partner(field string) person { return person{field, field + "FirstName", field + "LastName"} }

// pairHalves reads a column such as Name as the last name if the table has only a first name, and the reverse.
func (t *Table) pairHalves() {
	for _, p := range []person{t.client(), partner("partner1"), partner("partner2")} {
		if t.Has(p.first) == t.Has(p.last) {
			continue
		}
		missing := p.first
		if t.Has(p.first) {
			missing = p.last
		}
		for i, c := range t.Columns {
			guessedWhole := c.Field == p.whole && c.rank != explicit
			if guessedWhole && (p != t.client() || slices.Contains(strings.Fields(bareNames), Plain(c.Title))) {
				t.Columns[i].Field, t.paired = missing, true
			}
		}
	}
}

// Name returns the name of the couple or the client, from whichever columns the row has.
func (r *Record) Name() string {
	own, first, second := r.nameOf(r.table.client()), r.nameOf(partner("partner1")), r.nameOf(partner("partner2"))
	givenName, _, _ := strings.Cut(second, " ")
	switch {
	case own == "" && first != "" && second != "":
		return first + " & " + second
	case own == "":
		return first + second
	case first != "", second == "", strings.Contains(own, "&"), hasWords(own, givenName):
		return own
	}
	return own + " & " + second
}

func (r *Record) nameOf(p person) string {
	first, last := r.Text(p.first), r.Text(p.last)
	if r.table.paired && !strings.EqualFold(first, last) { // the paired column may have the whole name after all
		if hasWords(last, first) {
			first = ""
		} else if hasWords(first, last) {
			last = ""
		}
	}
	if p == r.table.client() {
		last = r.Text("lastNamePrefix") + " " + last + " " + r.Text("secondLastName")
	}
	return cmp.Or(r.Text(p.whole), strings.Join(strings.Fields(first+" "+last), " "))
}

// hasWords reports whether name contains part as whole words.
func hasWords(name, part string) bool {
	return strings.Contains(" "+strings.ToLower(strings.ReplaceAll(name, ",", ""))+" ", " "+strings.ToLower(part)+" ")
}
