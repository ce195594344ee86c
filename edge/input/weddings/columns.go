package weddings

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/fact"
	"github.com/wedsync/wedsync/edge/input/internal/table"
)

var schema = table.Schema{
	Subject: "weddings", Example: "ID, Couple and Date", ID: "id", Name: "couple", Untidy: true, Refine: findSuppliers,
	Several: []string{supplierName, supplierEmail, supplierPhone, supplierStatus}, Titles: withDeclared(map[string]string{
		"id":   "weddingid weddingno weddingnumber hochzeitsid hochzeitsnummer hochzeitsnr | " + table.IDTitles,
		"date": "bigday thebigday " + table.DateTitles + " startdate | day tag",
		"start": "start starttime starts startsat begin ceremony ceremonytime ceremonystart datetime dateandtime beginn startzeit debut heurededebut ceremonie " +
			"inicio horadeinicio ceremonia inizio cerimonia aanvang begintijd | time from uhrzeit zeit von heure hora ora orario tijd",
		"end":        "end endtime ends endsat finish ende endzeit fin heuredefin horadefin fine einde eindtijd | until to bis",
		"timeZone":   "timezone tz zeitzone fuseauhoraire zonahoraria fusoorario tijdzone | zone",
		supplierName: anySupplier + " " + roles, supplierEmail: "", supplierPhone: "", supplierStatus: "",
		supplierRole: "role supplierrole vendorrole suppliertype vendortype vendorcategory suppliercategory gewerk",
		"place":      "ceremonyvenue ceremonylocation " + table.VenueTitles + " | receptionvenue receptionlocation",
		"status":     "weddingstatus | status statut estado stato",
	}),
}

// withDeclared adds the titles of the facts that declare their own.
func withDeclared(titles map[string]string) map[string]string {
	for _, d := range fact.All() {
		if d.Columns != "" {
			titles[d.Name] = d.Columns
		}
	}
	return titles
}

// The words for each status, normalized by table.Plain.
var (
	planned   = strings.Fields("planned confirmed booked active depositpaid paid paidinfull contractsigned signed completed done geplant bestatigt gebucht prevu confirme planificada confirmada confermato gepland bevestigd")
	postponed = strings.Fields("postponed onhold verschoben reporte reportee aplazada aplazado rinviato rinviata uitgesteld")
	cancelled = strings.Fields("cancelled canceled calledoff abgesagt storniert annule annulee cancelada cancelado annullato annullata geannuleerd afgelast")
)

// totals are the labels of a row of sums, normalized by table.Plain.
var totals = strings.Fields("total totals subtotal grandtotal sum summe gesamt gesamtergebnis totaux totale totaal")

func readStatus(text string) (string, error) {
	switch word := table.Plain(text); {
	case text == "":
		return "", nil
	case slices.Contains(planned, word):
		return "planned", nil
	case slices.Contains(cancelled, word):
		return "cancelled", nil
	case slices.Contains(postponed, word):
		return "postponed", nil
	}
	return "", fmt.Errorf("%.40q is not a status; use planned, postponed or cancelled, or skip the column", text)
}

// wholeNumber matches 120, 120.00 and 1,200. It does not match 120.000, which could be either of two numbers.
var wholeNumber = regexp.MustCompile(`^(?:(\d{1,6})|([1-9])[.,' ](\d{3}))(?:[.,]00?)?$`)

func readCount(text string) (*int, error) {
	if text == "" {
		return nil, nil
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil && strings.ContainsAny(text, "eE") { // 1.2E+03
		text = strconv.FormatFloat(n, 'f', -1, 64)
	}
	m := wholeNumber.FindStringSubmatch(text)
	if m == nil {
		return nil, fmt.Errorf("%.40q is not a whole number; use digits only, such as 120", text)
	}
	n, err := strconv.Atoi(m[1] + m[2] + m[3])
	return &n, err
}

var (
	// estimate matches ~120, ca. 120 and 150+.
	estimate = regexp.MustCompile(`(?i)^(?:(?:~|ca\.?|circa|about|approx\.?|around|etwa|env\.?) ?(\d+)|(\d+) ?(?:\+|ish|\?|guests|pax))$`)
	// twoNumbers matches 80-100 and "90 day / 130 eve".
	twoNumbers = regexp.MustCompile(`\d.*(?:[-–/]| to | bis ).*\d`)
	// unconfirmed matches the end of "3pm (tbc)".
	unconfirmed = regexp.MustCompile(`(?i)\s*(?:\(?tb[acd]\)?|\(?\?\)?|-?ish)$`)
	// hours matches 4-10pm and 16:00 - 23:00.
	hours = regexp.MustCompile(`(?i)^(\d{1,2}(?::\d\d)?) ?([ap]m)? ?(?:[-–]|to) ?(\d{1,2}(?::\d\d)? ?[ap]m|\d{1,2}:\d\d)$`)
)

// interpret rewrites the cells that have an estimate or a range, and says so.
func (r *record) interpret() {
	for _, field := range []string{"guestCount", "capacity"} {
		text := r.Text(field)
		if m := estimate.FindStringSubmatch(text); m != nil {
			r.Replace(field, m[1]+m[2])
			r.table.Doubt(r.Line, "%.40q is read as %s", text, r.Text(field))
		} else if twoNumbers.MatchString(text) {
			r.Replace(field, "")
			r.table.Doubt(r.Line, "%.40q is not one number, so it is left out", text)
		}
	}
	text := r.Text("start")
	if m := hours.FindStringSubmatch(text); m != nil && r.Text("end") == "" {
		if strings.HasSuffix(strings.ToLower(m[3]), "pm") && m[2] == "" {
			m[2] = "pm" // if the start is then not before the end, the row is refused
		}
		r.Replace("start", m[1]+m[2])
		r.Replace("end", m[3])
		r.table.Doubt(r.Line, "%.40q is read as from %s until %s", text, r.Text("start"), m[3])
	} else if sure := unconfirmed.ReplaceAllString(text, ""); sure != text {
		r.Replace("start", sure)
		r.table.Doubt(r.Line, "%.40q is read as %s, although it is not confirmed", text, sure)
	}
}
