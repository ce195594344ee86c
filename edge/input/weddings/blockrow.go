package weddings

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// blockRow is a row of the table that a file of blocks becomes.
type blockRow struct {
	line                       int
	couple, date, clock, venue string
	role, name, email, phone   string
	status, note               string
	venueGuessed               bool // the venue had no label
}

var (
	blockTitles = blockRow{0, "Couple", "Date", "Ceremony time", "Venue", "Role", "Name", "Email", "Phone", "Supplier status", "Notes", false}
	blockFields = map[string]string{"Role": supplierRole, "Name": personName, "Email": supplierEmail, "Phone": supplierPhone, "Supplier status": supplierStatus}
)

func (b blockRow) row() table.Row {
	row := table.Row{Line: b.line}
	for _, text := range []string{b.couple, b.date, b.clock, b.venue, b.role, b.name, b.email, b.phone, b.status, b.note} {
		row.Cells = append(row.Cells, table.Cell{Text: text, Raw: text})
	}
	return row
}

// factEnd separates the facts in a heading.
var factEnd = regexp.MustCompile(`\s[-–—|@·]\s|\*\*`)

// addFacts puts each part of a row about the wedding in its column. The first cell may be a label for the second.
func (b *blockRow) addFacts(texts []string) {
	label := ""
	if len(texts) > 1 && b.mayBeLabel(texts[0]) {
		label = strings.TrimSuffix(texts[0], ":")
		texts = texts[1:]
	}
	for _, text := range texts {
		for _, part := range factEnd.Split(text, -1) {
			part = strings.TrimSpace(part)
			if part != "" && (!b.addFact(wordsOf(label), part) || !isPlainLabel(label)) {
				b.note = joinRemarks(b.note, strings.TrimSpace(label+" "+part))
			}
		}
		label = ""
	}
}

// isPlainLabel reports whether a label has no word that could qualify its fact, as "Backup venue" has.
func isPlainLabel(label string) bool {
	return wordsOf(label).only(coupleWords, nameWords, weddingWords, dateWords, timeWords, startWords, ceremonyWords, riteWords, receptionWords, venueWords)
}

// mayBeLabel reports whether a cell may be the label of the next, rather than a date, a venue or the couple.
func (b *blockRow) mayBeLabel(text string) bool {
	if hasDigit(text) || namesVenue(text) {
		return false
	}
	return b.couple != "" || !twoNames.MatchString(text)
}

// addFact reports whether a text is the couple, the date, the time or the venue.
func (b *blockRow) addFact(label words, text string) bool {
	about := func(in ...*vocabulary) bool {
		return len(label.without()) == 0 || label.has(in...) && !label.has(asideWords)
	}
	aboutStart := about(ceremonyWords, timeWords, startWords, dateWords) && !label.has(arrivalWords)
	day := findDay(text)
	startsWithDay := day != "" && strings.HasPrefix(text, day) // unlike "updated 12 May"
	hasDate := startsWithDay || isDateText(text)
	switch {
	case b.couple == "":
		b.couple = text
	case b.date == "" && about(dateWords, weddingWords) && hasDate:
		b.addDate(text, day)
	case b.clock == "" && aboutStart && isCeremonyTime(text):
		b.clock = clockIn(text)
	case b.venue == "" && label.are(venueWords), b.venue == "" && about(venueWords, receptionWords) && mayBeVenue(text):
		b.venue = text
		b.venueGuessed = len(label) == 0
	case b.venueGuessed && label.are(venueWords) && isPlainName(text): // the heading had something else
		b.note = joinRemarks(b.note, b.venue)
		b.venue = text
		b.venueGuessed = false
	default:
		return false
	}
	return true
}

// mayBeVenue reports whether a text without a label is written as a name, and is not a heading such as "Suppliers".
func mayBeVenue(text string) bool { return isPlainName(text) && !wordsOf(text).has(supplierWords) }

// addDate takes the date from a text, and also the time. The rest of the text is a remark.
func (b *blockRow) addDate(text, day string) {
	if isDateText(text) {
		b.date = text
		return
	}
	d := parseDateCell(text, day)
	b.date = day
	b.clock = cmp.Or(b.clock, d.clock)
	for _, s := range append(d.segments, d.emails...) {
		b.note = joinRemarks(b.note, s)
	}
}

// isCeremonyTime reports whether a text has a time, and names nothing but the ceremony.
func isCeremonyTime(text string) bool {
	return clockIn(text) != "" && withoutClock(text) == ""
}

// person returns the row about a person of this wedding. The venue's row can complete the wedding's. statusAt is the index of
// the cell with her status, or -1.
func (b *blockRow) person(l line, statusAt int) *blockRow {
	p := &blockRow{line: l.number}
	texts := l.texts
	if at := slices.Index(l.cells, statusAt); at > 0 {
		p.status = texts[at]
		texts = slices.Delete(slices.Clone(texts), at, at+1)
	} else if statusAt < 0 { // an empty cell would read as a missing tick
		p.status = answerYes
	}
	if !emailInText.MatchString(texts[0]) {
		p.role = strings.TrimSuffix(texts[0], ":")
		texts = texts[1:]
	}
	role := wordsOf(p.role)
	for _, text := range texts {
		switch {
		case emailInText.MatchString(text) && wordsOf(withoutAddresses(text)).only():
			p.email = strings.TrimPrefix(p.email+", "+text, ", ")
		case isPhone(text) && p.phone == "":
			p.phone = text
		case p.name == "" && p.email == "":
			p.name = text
		case role.are(venueWords) && wordsOf(text).has(ceremonyWords) && b.addFact(nil, text):
		case !amount.MatchString(text):
			p.note = joinRemarks(p.note, text)
		}
	}
	if role.are(venueWords) {
		b.addFact(nil, parseEntry(p.name).name)
	}
	bystander := role.has(bystanderWords) && !role.has(emailWords) // in "Email / mob", it is not the mother of the bride
	unnamed := p.name == "" && !isRole(p.role) && !bystander
	if isCoupleRole(p.role) || unnamed && sharesName(p.email, b.couple) {
		p.role = "Couple"
	}
	return p
}

func joinRemarks(first, second string) string { return strings.TrimPrefix(first+"; "+second, "; ") }
