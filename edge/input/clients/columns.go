package clients

import "github.com/wedsync/wedsync/edge/input/internal/table"

var schema = table.Schema{Subject: "clients", Example: "Client ID, Name and E-mail", Titles: titles, ID: "clientId"}

// titles lists each field's common column titles in English, German, French, Spanish, Italian and Dutch,
// normalized by table.Plain. A name can also be built from firstName and lastName, or from partner1 and partner2.
var titles = map[string]string{
	"clientId":  table.IDTitles,
	"name":      table.CoupleTitles,
	"firstName": "firstname vorname prenom nombredepila givenname voornaam",
	"lastName":  "lastname surname nachname familienname nomdefamille apellido apellidos cognome achternaam familyname",
	"partner1":  table.Partner1Titles,
	"partner2":  table.Partner2Titles,
	"email":     "email emails emailaddress mail mailadresse emailadresse courriel adressemail adresseemail correo correoelectronico mailaddress emailadres indirizzoemail",
	"phone": "phone phonenumber telephone tel telefon telefonnummer telefonnr handy handynummer mobil mobile mobilenumber cell cellphone " +
		"portable numerodetelephone telefono movil cellulare telefoon mobiel whatsapp",
	"weddingDate": table.DateTitles,
	"venue":       table.VenueTitles,
	"notes": "notes note comments comment remarks notizen notiz bemerkung bemerkungen anmerkungen kommentar remarques remarque commentaires " +
		"commentaire notas comentarios osservazioni commenti opmerkingen notities",
}
