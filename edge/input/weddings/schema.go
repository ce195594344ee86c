package weddings

import (
	"maps"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/edge/input/table"
)

// The fields that a table can have besides the facts and the parts of a name.
const (
	supplierName   = "supplier"
	supplierRole   = "supplierRole"
	supplierEmail  = "supplierEmail"
	supplierPhone  = "supplierPhone"
	supplierStatus = "supplierStatus"
	coupleEmail    = "coupleEmail"
	personName     = "person"    // whose address the row has, if a wedding has a row for each person
	newDate        = "newDate"   // it replaces the date if it is filled in
	eventType      = "eventType" // such as Wedding or Birthday
	bookedFlag     = "booked"    // yes or no
	cancelledFlag  = "cancelled"
	postponedFlag  = "postponed"
	advice         = "advice"
	details        = "details" // several labeled values in each cell
)

// wholeTitles are the titles that [Options.Basic] knows. They must not change, because scripts rely on them.
var wholeTitles = withDeclared(map[string]string{
	"id":   "weddingid weddingno weddingnumber hochzeitsid hochzeitsnummer hochzeitsnr | " + table.IDTitles,
	"date": "bigday thebigday " + table.DateTitles + " startdate | day tag",
	"start": "start starttime starts startsat begin ceremony ceremonytime ceremonystart datetime dateandtime beginn startzeit debut heurededebut ceremonie " +
		"inicio horadeinicio ceremonia inizio cerimonia aanvang begintijd | time from uhrzeit zeit von heure hora ora orario tijd",
	"end":      "end endtime ends endsat finish ende endzeit fin heuredefin horadefin fine einde eindtijd | until to bis",
	"timeZone": "timezone tz zeitzone fuseauhoraire zonahoraria fusoorario tijdzone | zone",
	"place":    "ceremonyvenue ceremonylocation " + table.VenueTitles + " | receptionvenue receptionlocation",
	"status":   "weddingstatus | status statut estado stato",
})

// laterTitles are the wholeTitles that [Options.Basic] ignores. Add each new title of a declared fact here,
// because a script's file may have a column of that name with other contents.
const laterTitles = "bigday thebigday brideandgroom bridegroom ceremonyvenue ceremonylocation receptionvenue receptionlocation " +
	"estimatedguestcount estimatedguests expectedguests"

// withDeclared adds the titles of the facts that declare their own.
func withDeclared(titles map[string]string) map[string]string {
	for _, d := range fact.All() {
		if d.Columns != "" {
			titles[d.Name] = d.Columns
		}
	}
	return titles
}

// ExportTitles returns the header of an export. A file that has all of these titles is read as an edited export.
func ExportTitles() []string {
	return strings.Split("ID,Couple,Start,End,Time zone,Venue,Room,Guests,Capacity,Status,Role,Supplier,Supplier email,Supplier phone", ",")
}

// schemaFor returns the schema with which a file is read. Unless it is basic, refine assigns the columns.
func schemaFor(o Options, refine func(*table.Table)) table.Schema {
	s := table.Schema{Subject: "weddings", Example: "ID, Couple and Date", ID: "id", Name: "couple", Titles: maps.Clone(wholeTitles)}
	if o.Basic {
		s.Ignored = laterTitles
		return s
	}
	s.Untidy = true
	s.NoIDs = o.WithoutIDs
	s.Refine = refine
	if !o.Exact {
		s.Suggest = suggestFields
		s.NamesPerson = isTrade
	}
	if !o.Exact && o.Answers[blocksQuestion] != answerNo {
		s.Arrange = arrangeBlocks
	}
	s.Several = []string{supplierName, supplierRole, supplierEmail, supplierPhone, supplierStatus, coupleEmail, bookedFlag, cancelledFlag, postponedFlag, advice, details}
	for _, field := range append([]string{personName, newDate, eventType}, s.Several...) {
		s.Titles[field] += "" // registers the field, and keeps any titles that it has
	}
	return s
}

// suggestFields returns the fields that the words in a row suggest, if it can be a header.
func suggestFields(cells []table.Cell) (fields []string) {
	dated := false
	for _, cell := range cells {
		if k := kindOf(cell); k == dates || k == emails || k == clocks {
			return nil
		}
		w := wordsOf(cell.Text)
		switch {
		case w.has(asideWords):
		case w.has(dateWords), w.has(startWords):
			dated = true
			fields = append(fields, "date")
		case w.has(emailWords):
			fields = append(fields, table.FromEmail)
		case w.has(venueWords):
			fields = append(fields, "place")
		case w.has(coupleWords, nameWords, firstPartnerWords):
			fields = append(fields, "couple")
		case w.has(statusWords):
			fields = append(fields, "status")
		case w.has(supplierWords), tradeOf(w) != nil:
			fields = append(fields, supplierName)
		}
	}
	if !dated { // a list of suppliers or payments is not the sheet to read
		return nil
	}
	return fields
}
