package weddings

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/edge/input/internal/table"
)

var schema = table.Schema{Subject: "weddings", Example: "ID, Couple and Date", ID: "id", Titles: map[string]string{
	"id":       table.IDTitles + " weddingid weddingno weddingnumber hochzeitsid hochzeitsnummer hochzeitsnr",
	"couple":   table.CoupleTitles + " couplenames",
	"partner1": table.Partner1Titles,
	"partner2": table.Partner2Titles,
	"date":     table.DateTitles + " day tag startdate",
	"start": "start starttime starts startsat time begin ceremony ceremonytime ceremonystart from datetime dateandtime beginn uhrzeit zeit startzeit von " +
		"heure debut heurededebut ceremonie hora inicio horadeinicio ceremonia ora orario inizio cerimonia tijd aanvang begintijd",
	"end":        "end endtime ends endsat until to finish ende endzeit bis fin heuredefin horadefin fine einde eindtijd",
	"timeZone":   "timezone tz zone zeitzone fuseauhoraire zonahoraria fusoorario tijdzone",
	"place":      table.VenueTitles + " venuename",
	"room":       "room hall raum saal sala salon zaal",
	"guestCount": "guestcount guests guest numberofguests noofguests headcount pax gaste gaeste gastezahl anzahlgaste personen invites nombredinvites invitados invitati ospiti gasten aantalgasten",
	"capacity":   "capacity venuecapacity maxguests kapazitat kapazitaet capacite capacidad aforo capienza capaciteit",
	"status":     "status weddingstatus statut estado stato",
}}

// The words for each status, normalized by table.Plain.
var (
	planned   = strings.Fields("planned confirmed booked active geplant bestatigt gebucht prevu confirme planificada confirmada confermato gepland bevestigd")
	cancelled = strings.Fields("cancelled canceled calledoff abgesagt storniert annule annulee cancelada cancelado annullato annullata geannuleerd afgelast")
)

// totals are the labels of a row of sums, normalized by table.Plain.
var totals = strings.Fields("total totals subtotal grandtotal sum summe gesamt gesamtergebnis totaux totale totaal")

// placeholders stand for a value that is not known yet.
var placeholders = []string{"", "-", "–", "—", "?", "n/a", "tba", "tbc", "tbd"}

func readStatus(text string) (string, error) {
	switch word := table.Plain(text); {
	case text == "":
		return "", nil
	case slices.Contains(planned, word):
		return "planned", nil
	case slices.Contains(cancelled, word):
		return "cancelled", nil
	}
	return "", fmt.Errorf("%.40q is not a status; use planned or cancelled, or skip the column", text)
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
