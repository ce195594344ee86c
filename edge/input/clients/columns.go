package clients

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// titles lists each field's common column titles in English, German, French, Spanish, Italian and Dutch,
// normalized by plain. A name can also be built from firstName and lastName, or from partner1 and partner2.
var titles = map[string]string{
	"clientId": "clientid id coupleid customerid clientno customerno clientnumber customernumber kundennummer kundennr kundenid paarid " +
		"nclient noclient numeroclient idclient numerocliente idcliente ncliente codicecliente klantnummer klantnr reference ref",
	"name": "name names couple couplename clientname client customer customername fullname kunde kundenname paar brautpaar namen " +
		"nom noms nomcomplet couples clients nombre nombres pareja cliente nome coppia sposi naam bruidspaar klant",
	"firstName": "firstname vorname prenom nombredepila givenname voornaam",
	"lastName":  "lastname surname nachname familienname nomdefamille apellido apellidos cognome achternaam familyname",
	"partner1":  "partner1 bride braut mariee novia sposa bruid",
	"partner2":  "partner2 groom brautigam marie novio sposo bruidegom",
	"email":     "email emails emailaddress mail mailadresse emailadresse courriel adressemail adresseemail correo correoelectronico mailaddress emailadres indirizzoemail",
	"phone": "phone phonenumber telephone tel telefon telefonnummer telefonnr handy handynummer mobil mobile mobilenumber cell cellphone " +
		"portable numerodetelephone telefono movil cellulare telefoon mobiel whatsapp",
	"weddingDate": "weddingdate date dateofwedding eventdate weddingday hochzeitsdatum hochzeit hochzeitstag datum trauung termin datedumariage " +
		"datemariage mariage fecha fechadelaboda fechaboda boda data datamatrimonio datadelmatrimonio matrimonio trouwdatum",
	"venue": "venue location place weddingvenue ort hochzeitsort veranstaltungsort lieu lieudumariage salle lugar lugardelaboda luogo locatie",
	"notes": "notes note comments comment remarks notizen notiz bemerkung bemerkungen anmerkungen kommentar remarques remarque commentaires " +
		"commentaire notas comentarios osservazioni commenti opmerkingen notities",
}

var byTitle = func() map[string]string {
	all := map[string]string{}
	for field, words := range titles {
		for _, w := range strings.Fields(words) {
			all[w] = field
		}
	}
	return all
}()

func fields() []string { return slices.Sorted(maps.Keys(titles)) }

// plain lowercases a title and removes accents, spaces and punctuation: Téléphone becomes telephone.
func plain(title string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFD.String(title))
}

func (o Options) columns(header row) []Column {
	all := make([]Column, len(header.cells))
	for i, c := range header.cells {
		title := strings.TrimSpace(c.text)
		field, explicit := o.Columns[title]
		if !explicit {
			field = byTitle[plain(title)]
		}
		all[i] = Column{title, field}
	}
	return all
}

// headerWithin is how many rows are searched for the header, which may follow a caption.
const headerWithin = 20

// header returns the index of the row with the most recognized titles, and their number. The index is -1 if
// no row has at least two.
func (o Options) header(rows []row) (at, most int) {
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
