package weddings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// basicStatuses are the whole values that [Options.Basic] knows, normalized by table.Plain.
var basicStatuses = map[string]string{
	planned:   "planned confirmed booked active depositpaid paid paidinfull contractsigned signed completed done geplant bestatigt gebucht prevu confirme planificada confirmada confermato gepland bevestigd",
	postponed: "postponed onhold verschoben reporte reportee aplazada aplazado rinviato rinviata uitgesteld",
	cancelled: "cancelled canceled calledoff abgesagt storniert annule annulee cancelada cancelado annullato annullata geannuleerd afgelast",
}

func readBasicStatus(text string) (string, error) {
	for status, values := range basicStatuses {
		if slices.Contains(strings.Fields(values), table.Plain(text)) {
			return status, nil
		}
	}
	if text == "" {
		return "", nil
	}
	return "", fmt.Errorf("%.40q is not a status; use planned, postponed or cancelled, or skip the column", text)
}

// readStatus returns the status of a row's wedding, or the reason to ask for it.
func (r *record) readStatus(w *wedding) (string, doubtful) {
	for _, c := range slices.Concat(r.statusColumns, r.flagColumns) {
		if cell := r.At(c.index); c.isWeakMark(cell) {
			return "", unknownValue("status", c.Title+": "+cell, answerSkip)
		}
	}
	if off, doubt := r.flaggedOff(); off != "" || doubt.id != "" {
		return off, doubt
	}
	r.heedUnsettled(w)
	text := cmp.Or(r.Text("status"), r.openStatus(r.statusColumns...))
	status := stateOf(text)
	moved := status == postponed || status != cancelled && wordsOf(text).has(newWords)
	switch {
	case moved && r.Text(newDate) != "":
		return planned, doubtful{}
	case status != "":
		return status, doubtful{}
	case text != "":
		d := unknownValue("status", text, guessStatus(text, r.statusColumns...))
		d.indirect = !slices.ContainsFunc(r.statusColumns, func(c *column) bool { return c.Chosen || c.known != "" })
		return "", d
	}
	status, doubt := r.readBookedFlags()
	if status == "" && doubt.id == "" {
		doubt = r.headingDoubt()
	}
	return status, doubt
}

// heedUnsettled leaves out the row's wedding, or its people, if a column whose question is open may call it off or move it.
func (r *record) heedUnsettled(w *wedding) {
	for _, c := range r.suspectedColumns {
		cell := r.At(c.index)
		field := cmp.Or(c.suspected, c.withholds)
		saysYes := cell == "1" || c.kind == dates || guessStatus(cell, c) == planned
		yesMeansOn := field == "status" || field == bookedFlag
		switch {
		case cell == "" && field != bookedFlag, cell != "" && saysYes == yesMeansOn:
		case cell == "", c.suspected == "", w.stored && yesMeansOn && !callsOff(wordsOf(cell)):
			w.withheld = true
		default:
			r.waiting = fmt.Sprintf("the column %.40q may say that it does not take place", c.Title)
		}
	}
}

// openStatus returns a status such as "TBC". In other columns, that only means that the cell is empty.
func (r *record) openStatus(in ...*column) string {
	for _, c := range in {
		if c == nil || c.Field == "" {
			continue
		}
		if !r.export && !wordsOf(r.Written(c.index)).are(noneWords) {
			return r.Written(c.index)
		}
	}
	return ""
}

var noneWords = vocabularyOf("none null na")

// flaggedOff is like readStatus, for the columns that say whether a wedding is cancelled or postponed.
func (r *record) flaggedOff() (status string, _ doubtful) {
	for _, c := range r.flagColumns {
		cell := r.At(c.index)
		yes, isFlag := readFlag(cell)
		switch {
		case c.Field == bookedFlag, cell == "", cell == "0", isFlag && !yes:
		case yes, cell == "1", stateOf(cell) == c.Field, isDate(table.Cell{Text: cell, Raw: cell}), c.kind == dates:
			return c.Field, doubtful{}
		case wordsOf(cell).has(noWords):
			return "", unknownValue("status", c.Title+": "+cell, answerSkip)
		default:
			return "", unknownValue("status", c.Title+": "+cell, c.Field)
		}
	}
	return "", doubtful{}
}

// readBookedFlags is like readStatus, for the columns that say whether a wedding takes place.
func (r *record) readBookedFlags() (status string, _ doubtful) {
	for _, c := range r.flagColumns {
		cell := r.At(c.index)
		_, isFlag := readFlag(cell)
		aboutWedding := r.Name() != "" || cell != "" && r.Text("id") != ""
		saysNo := isFlag || cell == "" || cell == "0"
		switch {
		case c.Field != bookedFlag:
		case cell == "1", stateOf(cell) == planned:
			status = planned
		case stateOf(cell) != "":
			return stateOf(cell), doubtful{}
		case !aboutWedding:
		case saysNo && c.Chosen, isFlag && c.words.has(hiredWords):
			r.waiting = fmt.Sprintf("the column %.40q does not say that it takes place", c.Title)
			return "", doubtful{}
		default:
			d := unknownValue("status", c.Title+": "+cmp.Or(cell, "empty"), guessStatus(cell))
			d.indirect = !c.Chosen
			return "", d
		}
	}
	return status, doubtful{}
}

// headingDoubt returns the reason to ask about the weddings below a heading such as "Enquiries". Only a period of time or a known
// status is certain. Once a heading has been a status, an unknown one is likely to be another.
func (r *reader) headingDoubt() doubtful {
	guess := leaning(r.heading)
	switch {
	case guess == planned, guess == "" && isPeriod(r.heading):
		return doubtful{}
	case guess != "":
	case r.table.Arranged && (hasDigit(r.heading) || mentionsWedding(r.heading)): // the caption of the file
		return doubtful{}
	case r.statusHeadings:
		guess = answerSkip
	case r.severalRows:
		guess = planned
	default: // the table has no suppliers or addresses
		return doubtful{}
	}
	return unknownValue("status", r.heading, guess)
}

var seasonWords = vocabularyOf(`spring summer autumn fall winter fruhling fruhjahr sommer herbst printemps ete automne hiver primavera verano otono
	invierno estate autunno inverno lente voorjaar zomer herfst najaar q quarter quartal trimestre temporada stagione seizoen`)

// isPeriod reports whether a heading says no more than "June 2027" or "Summer weddings". It is also true for an empty one.
func isPeriod(heading string) bool {
	return !slices.ContainsFunc(wordsOf(heading).without(seasonWords, yearWords, weddingWords, eventWords), func(word string) bool {
		return isWord(word) && !table.IsMonth(word)
	})
}

// guessStatus returns the likeliest answer about a value. Most weddings and suppliers in a planner's list are booked, so the usual value
// of a column means that, whatever its language.
func guessStatus(text string, in ...*column) string {
	if guess := leaning(text); guess != "" {
		return guess
	}
	if slices.ContainsFunc(in, func(c *column) bool { return c != nil && c.usual == text }) {
		return planned
	}
	return answerSkip
}

// strayStatus returns the reason to ask about a wedding if a supplier is cancelled or postponed whom the row does not name. The
// column may be the wedding's.
func (r *record) strayStatus() doubtful {
	for _, p := range r.parties {
		text := r.at(p.status)
		unnamed := r.personIn(p)+r.at(p.company)+r.at(p.email)+r.at(p.roles) == ""
		if state := stateOf(text); unnamed && (state == cancelled || state == postponed) {
			return r.doubt("booked", text, answerSkip)
		}
	}
	return doubtful{}
}

// readBooking returns the wedding's status in this row, and notes the row's doubts about the wedding and its suppliers.
func (r *record) readBooking(w *wedding, found *people, first bool) string {
	status, doubt := r.readStatus(w)
	differs := len(w.doubts) > 0 && doubt.id != "" && !slices.ContainsFunc(w.doubts, func(d doubtful) bool { return d.text == doubt.text })
	if differs && len(found.suppliers) > 0 { // a different status in a later row probably belongs to that row's suppliers
		found.question(doubt)
		doubt = doubtful{}
	}
	w.doubts.add(r.otherThing(w, first), doubt)
	if status != cancelled && status != postponed {
		w.doubts.add(r.nameDoubt(), r.strayStatus())
		w.doubts.add(r.readRemarks(w, found.suppliers)...)
	}
	return status
}
