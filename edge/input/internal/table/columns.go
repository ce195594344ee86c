package table

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// The titles of common columns in English, German, French, Spanish, Italian and Dutch; see [Schema.Titles].
const (
	IDTitles = "clientid id coupleid customerid clientno customerno clientnumber customernumber kundennummer kundennr kundenid paarid " +
		"nclient noclient numeroclient idclient numerocliente idcliente ncliente codicecliente klantnummer klantnr reference ref"
	CoupleTitles = "name names couple couplename clientname client customer customername fullname kunde kundenname paar brautpaar namen " +
		"nom noms nomcomplet couples clients nombre nombres pareja cliente nome coppia sposi naam bruidspaar klant"
	Partner1Titles = "partner1 bride braut mariee novia sposa bruid"
	Partner2Titles = "partner2 groom brautigam marie novio sposo bruidegom"
	DateTitles     = "weddingdate date dateofwedding eventdate weddingday hochzeitsdatum hochzeit hochzeitstag datum trauung termin datedumariage " +
		"datemariage mariage fecha fechadelaboda fechaboda boda data datamatrimonio datadelmatrimonio matrimonio trouwdatum"
	VenueTitles = "venue location place weddingvenue ort hochzeitsort veranstaltungsort lieu lieudumariage salle lugar lugardelaboda luogo locatie"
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

func (o reader) columns(header Row) []Column {
	all := make([]Column, len(header.Cells))
	for i, c := range header.Cells {
		title := strings.TrimSpace(c.Text)
		field, explicit := o.Columns[title]
		if !explicit {
			field = o.byTitle[Plain(title)]
		}
		all[i] = Column{title, field}
	}
	return all
}

// headerWithin is how many rows are searched for the header, which may follow a caption.
const headerWithin = 20

// header returns the index of the row with the most recognized titles, and their number. The index is -1 if
// no row has at least two.
func (o reader) header(rows []Row) (at, most int) {
	at, most = -1, 1
	for i, r := range rows[:min(len(rows), headerWithin)] {
		known := map[string]bool{}
		for _, c := range o.columns(r) {
			known[c.Field] = c.Field != ""
		}
		delete(known, "")
		if len(known) > most {
			at, most = i, len(known)
		}
	}
	return at, most
}
