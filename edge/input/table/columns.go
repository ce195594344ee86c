package table

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// The titles of common columns in English, German, French, Spanish, Italian and Dutch; see [Schema.Titles].
const (
	IDTitles = "clientid coupleid customerid clientno customerno clientnumber customernumber kundennummer kundennr kundenid paarid " +
		"nclient noclient numeroclient idclient numerocliente idcliente ncliente codicecliente klantnummer klantnr | id | reference ref"
	DateTitles = "weddingdate dateofwedding weddingday hochzeitsdatum hochzeitstag datumderhochzeit datedumariage datedemariage datemariage " +
		"fechadelaboda fechadeboda fechaboda datamatrimonio datadelmatrimonio trouwdatum | hochzeit mariage boda matrimonio | " +
		"eventdate trauung | projectdate | termin | date datum fecha data"
	VenueTitles = "weddingvenue weddinglocation hochzeitsort lieudumariage lugardelaboda trouwlocatie | venue venuename veranstaltungsort | " +
		"location projectlocation salle locatie | place ort lieu lugar luogo"
	EmailTitles = "email emails emailaddress clientemail mail mailadresse emailadresse courriel adressemail adresseemail correo " +
		"correoelectronico mailaddress emailadres indirizzoemail email1 email1value | email2 email2value email2address"
)

// Plain lowercases a title and removes accents, spaces and punctuation: Téléphone becomes telephone.
func Plain(title string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFD.String(title))
}

// Column is a column of a table.
type Column struct {
	Title  string
	Field  string // "" if the column is ignored
	Chosen bool   // [Options.Columns] names the column

	rank int // of its title; the lowest is the most specific
}

// Rank orders the columns of one field by how specific their titles are. The lowest is the most specific.
func (c Column) Rank() int { return c.rank }

// Assign gives a column a field, in place of the one that its title has suggested. "" ignores the column.
func (t *Table) Assign(column int, field string) {
	if c := &t.Columns[column]; c.Field != field {
		c.Field, c.rank = field, explicit+1
	}
}

// explicit is the rank of a column that [Options.Columns] maps.
const explicit = 0

// index returns the field and the rank of each known title.
func index(titles map[string]string) map[string]Column {
	all := map[string]Column{}
	for field, groups := range titles {
		for i, group := range strings.Split(groups, "|") {
			for title := range strings.FieldsSeq(group) {
				all[title] = Column{Field: field, rank: explicit + 1 + i}
			}
		}
	}
	return all
}

func (t *Table) columns(header Row) []Column {
	all := make([]Column, len(header.Cells))
	for i, c := range header.Cells {
		title := strings.TrimSpace(c.Text)
		if field, ok := t.options.Columns[title]; ok {
			all[i] = Column{Field: field, rank: explicit, Chosen: true}
		} else {
			all[i] = t.byTitle[Plain(title)]
		}
		all[i].Title = title
	}
	return all
}

// headerWithin is how many rows are searched for the header, which may follow a caption.
const headerWithin = 20

// findHeader returns the index of the row with the most recognized titles, and their number. The index is -1 if
// no row has at least two.
func (t *Table) findHeader(rows []Row) (at, most int) {
	at, most = -1, 1
	for i, r := range rows[:min(len(rows), headerWithin)] {
		known := map[string]bool{}
		for _, c := range t.columns(r) {
			known[c.Field] = true
		}
		if t.schema.Suggest != nil {
			for _, field := range t.schema.Suggest(r.Cells) {
				known[field] = true
			}
		}
		delete(known, "")
		if len(known) > most {
			at, most = i, len(known)
		}
	}
	return at, most
}

// Has reports whether a column has a field.
func (t *Table) Has(field string) bool {
	return slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Field == field })
}

// chooseColumns sets the order in which the columns are read, and ignores those that lose to a more specific title.
// An empty Wedding Date must not fall back on Date, which is then the date of something else.
func (t *Table) chooseColumns() {
	for i, c := range t.Columns {
		if c.Field != "" {
			t.used = append(t.used, i)
		}
	}
	slices.SortStableFunc(t.used, func(a, b int) int { return cmp.Compare(t.Columns[a].rank, t.Columns[b].rank) })
	t.best = map[string]Column{}
	t.used = slices.DeleteFunc(t.used, func(i int) bool {
		c := &t.Columns[i]
		best := cmp.Or(t.best[c.Field], *c)
		t.best[c.Field] = best
		if c.rank == best.rank || c.Field == t.schema.Name || slices.Contains(t.schema.Several, c.Field) {
			return false
		}
		t.Note("the column %.40q is ignored, because %s is read from %.40q", c.Title, c.Field, best.Title)
		c.Field = ""
		return true
	})
}
