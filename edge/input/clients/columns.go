package clients

import "github.com/wedsync/wedsync/edge/input/table"

var schema = table.Schema{
	Subject: "clients", Example: "Client ID, Name and E-mail",
	ID: "clientId", Name: "name", Notes: "notes", Several: []string{"email", "phone", "notes"},
	Titles: map[string]string{
		"clientId": table.IDTitles,
		"email":    table.EmailTitles,
		"phone": "phone phonenumber clientphone clientphonenumber telephone tel telefon telefonnummer telefonnr handy handynummer mobil mobile " +
			"mobilenumber mobilephone mobiltelefon cell cellphone portable numerodetelephone telefono movil cellulare telefoon mobiel whatsapp " +
			"phone1 phone1value | primaryphone phone2 phone2value | homephone | businessphone workphone",
		"weddingDate": table.DateTitles,
		"venue":       table.VenueTitles,
		"notes": "notes note comments comment remarks notizen notiz bemerkung bemerkungen anmerkungen kommentar remarques remarque commentaires " +
			"commentaire notas comentarios osservazioni commenti opmerkingen notities",
	},
}
