package weddings

import (
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// A date often shares its cell with the time, the venue, the couple or a remark. Such a column keeps the couple, or else the date. The
// other parts become columns of their own, as details do.

// The labels of the parts of a date's cell.
const (
	dayLabel    = "Wedding date"
	clockLabel  = "Time"
	venueLabel  = "Venue"
	emailLabel  = "Couple email"
	remarkLabel = "Remarks"
)

// dateCell holds the parts of a cell other than its date.
type dateCell struct {
	clock    string
	emails   []string
	segments []string // the others, in their order
}

// parseDateCell takes apart a cell in which a date has been found.
func parseDateCell(text, day string) dateCell {
	d := dateCell{emails: emailInText.FindAllString(text, -1)}
	rest := withoutPhones(strings.Replace(withoutEmails(text), day, "|", 1))
	timed := ceremonySegment(rest)
	d.clock = clockIn(timed)
	for _, s := range segmentsOf(rest) {
		if s == timed {
			s = withoutClock(s)
		}
		if word, after, _ := strings.Cut(s, " "); connectors.has(word) {
			s = after
		}
		if s != "" && !table.IsWeekday(s) {
			d.segments = append(d.segments, s)
		}
	}
	if strings.HasSuffix(text, "?") {
		d.segments = append(d.segments, "date?")
	}
	return d
}

// startsWithName reports whether the first segment is written as a name, and is not a remark in capitals.
func (d dateCell) startsWithName() bool {
	return len(d.segments) > 0 && isPlainName(d.segments[0]) && !isShouted(d.segments[0])
}

// dayAmong returns the date in a text that also has something else, and "" for any other text.
func dayAmong(text string) string {
	if !hasDigit(text) || strings.Contains(text, rangeArrow) || isWholeDate(text) {
		return ""
	}
	if day := findDay(text); day != text {
		return day
	}
	return ""
}

func isWholeDate(text string) bool { return isDateText(text) || lacksYear(text) }

// unpackDates takes apart the cells of the first column that has the weddings' dates among other things.
func (l *layout) unpackDates() {
	for _, c := range l.columns {
		withCouple := l.mixesCoupleAndDate(c)
		if !withCouple && !c.mixesDate() {
			continue
		}
		wantsVenue := len(l.where((*column).asksWhere)) == 0 || c.asksWhere()
		l.table.Unpack(c.index, dateSplitter(withCouple, wantsVenue))
		l.dateCells = c.index
		l.table.Assign(c.index, "date")
		if withCouple {
			l.table.Assign(c.index, "couple")
		}
		l.table.Note("the dates in the column %.40q are separated from the other text in their cells", c.Title)
		return
	}
}

// mixesCoupleAndDate reports whether a column has couples with their dates, and no other column is titled as the date.
func (l *layout) mixesCoupleAndDate(c *column) bool {
	if !c.isTextOrEmails() || c.Chosen || c.isAside() || c.isAboutSupplier() || c.words.has(noteWords) {
		return false
	}
	if len(l.where(func(other *column) bool { return other.kind == dates && other.known != "" })) > 0 {
		return false
	}
	return c.share(func(text string) bool {
		namesTwo := twoNames.MatchString(text) || hyphenated.MatchString(text)
		return namesTwo && !strings.HasPrefix(text, dayAmong(text))
	}) >= 0.5
}

// mixesDate reports whether a column is titled as the wedding's date, and some of its cells have more than that.
func (c *column) mixesDate() bool {
	chosenOtherwise := c.Chosen && c.Field != "date"
	if chosenOtherwise || !c.isTitledAsDate() {
		return false
	}
	odd := c.share(func(text string) bool {
		day := dayAmong(text)
		return day != "" && strings.HasPrefix(text, day)
	})
	if odd == 0 {
		return false
	}
	return c.kind == dates || c.known == "date" || odd+c.share(isWholeDate) >= 0.5
}

// isTitledAsDate reports whether a column's title may mean the wedding's date.
func (c *column) isTitledAsDate() bool {
	if c.isAboutSupplier() {
		return false
	}
	aboutOtherThings := c.isAside() || c.words.has(noteWords, oldWords, newWords)
	return c.known == "date" || c.words.has(dateWords, weddingWords, eventWords) && !aboutOtherThings
}

// dateSplitter returns the function that takes a date's cell apart. The cell keeps the couple if withCouple is set, and otherwise the date.
func dateSplitter(withCouple, wantsVenue bool) func(string) (string, []table.Detail) {
	return func(text string) (kept string, found []table.Detail) {
		day := dayAmong(text)
		if day == "" || !withCouple && !strings.HasPrefix(text, day) { // "held until 31 May" is not the wedding's date
			return text, nil
		}
		d := parseDateCell(text, day)
		add := func(label, value string) {
			if value != "" {
				found = append(found, table.Detail{Label: label, Value: value})
			}
		}
		kept = day
		if withCouple && len(d.segments) > 0 {
			kept, d.segments = d.segments[0], d.segments[1:]
			add(dayLabel, day)
		}
		if wantsVenue && d.startsWithName() {
			add(venueLabel, d.segments[0])
			d.segments = d.segments[1:]
		}
		add(clockLabel, d.clock)
		if withCouple && len(d.segments) == 0 {
			add(emailLabel, strings.Join(d.emails, ", "))
			d.emails = nil
		}
		add(remarkLabel, strings.Join(append(d.segments, d.emails...), ", "))
		return kept, found
	}
}

// qualifiesDate reports whether a column has the remarks from the cells of the date. Whatever their words, they may change its meaning.
func (l *layout) qualifiesDate(c *column) bool {
	return c.source != nil && c.source.index == l.dateCells && c.name == remarkLabel
}
