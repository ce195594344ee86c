package weddings

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/wedsync/wedsync/edge/input/table"
)

// guessDate returns the likeliest field of a free column of dates, or "".
func (l *layout) guessDate(c *column) string {
	switch {
	case l.lacksDates() && l.hasLatestDates(c):
		return "date"
	case l.lacksDates() && c.words.has(weddingWords, eventWords):
	case c.isAside(), c.isStamp(), c.isAboutSupplier(), c.words.has(oldWords, endWords, guestWords, noteWords, venueWords):
	case c.words.has(cancelledWords):
		return cancelledFlag
	case c.words.has(newWords, postponedWords):
		return newDate
	case l.outdates(c):
		return "date"
	}
	return ""
}

// outdates reports whether a column is likelier to have the weddings' dates than one whose title, such as "Date", may be about the row:
// it is always filled, and reaches into a later year.
func (l *layout) outdates(c *column) bool {
	filled := !slices.ContainsFunc(c.cells, func(cell table.Cell) bool { return cell.Words() == "" })
	year := func(c *column) string { return fmt.Sprintf("%.4s", c.latest()) }
	return filled && !slices.ContainsFunc(l.with("date", "start"), func(other *column) bool {
		return other.kind == dates && (other.score > byBareWord || year(other) >= year(c))
	})
}

// lacksDates reports whether the table would create weddings without a date.
func (l *layout) lacksDates() bool {
	isDated := func(c *column) bool {
		if c.Field == "id" {
			return true
		}
		onlyTimes := c.kind == clocks || c.hasClocksInText()
		return c.kind != empty && (c.Field == "date" || !onlyTimes)
	}
	return !slices.ContainsFunc(l.with("id", "date", "start"), isDated)
}

// hasLatestDates reports whether no other column reaches further into the future. Whatever its title, such a column may have the
// weddings' dates, as the due dates of a task board do.
func (l *layout) hasLatestDates(c *column) bool {
	own := c.latest()
	return !c.isStamp() && !slices.ContainsFunc(l.columns, func(other *column) bool {
		return other.kind == dates && !other.isStamp() && other.latest() > own
	})
}

func (c *column) latest() (day string) {
	for _, cell := range c.cells {
		day = max(day, table.DayIn(cell, "dmy"), table.DayIn(cell, "mdy"))
	}
	return day
}

// settleNotation finds out from the whole table how its dates and times are written.
func (l *layout) settleNotation() {
	for _, c := range l.with("start", "end", "date") {
		l.hours24 = l.hours24 || c.share(shows24Hours) > 0
	}
	for _, c := range l.with("date", "start") {
		dayFirst := func(cell table.Cell) bool { return table.DayIn(cell, "dmy") != table.DayIn(cell, "mdy") }
		if c.kind != dates || !slices.ContainsFunc(c.cells, dayFirst) || c.provenOrder() != "" {
			continue
		}
		l.table.UsualOrder = l.usualOrder(c)
		if l.table.UsualOrder != "" {
			first := map[string]string{"dmy": "day", "mdy": "month"}[l.table.UsualOrder]
			l.table.Note("ambiguous dates in the column %.40q are read with the %s first, as the rest of the file suggests", c.Title, first)
		}
	}
}

// usualOrder returns the order of day and month that the titles or the other columns show, or "".
func (l *layout) usualOrder(c *column) string {
	title := table.Plain(c.Title)
	switch {
	case strings.Contains(title, "mmdd"):
		return "mdy"
	case strings.Contains(title, "ddmm"):
		return "dmy"
	}
	proven, language := "", ""
	for _, other := range l.columns {
		if order := other.provenOrder(); order != "" {
			if proven != "" && order != proven {
				return ""
			}
			proven = order
		}
		if other.words.has(dayFirstWords) {
			language = "dmy"
		}
	}
	if language != "" && proven == "mdy" {
		return ""
	}
	return cmp.Or(proven, language)
}

// provenOrder returns dmy or mdy if one of the column's dates can be read in only that order.
func (c *column) provenOrder() string {
	if c.kind != dates {
		return ""
	}
	for _, cell := range c.cells {
		dayFirst, monthFirst := table.DayIn(cell, "dmy"), table.DayIn(cell, "mdy")
		switch {
		case dayFirst != "" && monthFirst == "":
			return "dmy"
		case dayFirst == "" && monthFirst != "":
			return "mdy"
		}
	}
	return ""
}

// mostlySaturdays returns the choice that puts the most weddings on the weekday that their cells name, or else on a Saturday or
// a Friday. day returns the date in a cell for a choice. The result is "" if no choice stands out.
func (l *layout) mostlySaturdays(choices []Choice, day func(c table.Cell, choice string) string) (best string) {
	most := 0
	for _, choice := range choices {
		score := 0
		for _, c := range l.with("date", "start") {
			for _, cell := range c.cells {
				at, _ := time.Parse(time.DateOnly, day(cell, choice.Value)) // the zero time is a Monday
				score += map[time.Weekday]int{time.Saturday: 2, time.Friday: 1}[at.Weekday()]
				if !at.IsZero() && strings.HasPrefix(cell.Text, at.Weekday().String()[:3]) {
					score += 3
				}
			}
		}
		if score > most {
			best, most = choice.Value, score
		} else if score == most {
			best = ""
		}
	}
	return best
}

func isDate(c table.Cell) bool {
	if from, _, isRange := strings.Cut(c.Text, rangeArrow); isRange {
		c = table.Cell{Text: from, Raw: from}
	}
	c, _ = withoutZone(c, nil)
	return table.DayIn(c, "dmy") != "" || table.DayIn(c, "mdy") != ""
}

// lacksYear reports whether a text is a day with the name of its month, such as "Sat 12 June".
func lacksYear(text string) bool {
	return strings.ContainsFunc(text, unicode.IsLetter) && isDate(inYear(text, "2028"))
}

// inYear returns a cell with a day and a month, followed by a year.
func inYear(text, year string) table.Cell {
	separator := " "
	if at := strings.IndexAny(text, "./"); at >= 0 && !strings.ContainsFunc(text, unicode.IsLetter) {
		separator = text[at : at+1]
		text = strings.TrimSuffix(text, ".")
	}
	return table.Cell{Text: text + separator + year, Raw: text + separator + year}
}

var (
	monthWords = vocabularyOf("month monat mois mes mese maand")
	yearWords  = vocabularyOf("year season jahr saison annee ano anno jaar")
	anyYear    = regexp.MustCompile(`\b20\d\d\b`)
	// onlyDay matches the day of a month, as in "Sat 12th".
	onlyDay = regexp.MustCompile(`^(?:\pL+\.?,? )?(\d\d?)(?:\.|st|nd|rd|th|er)?$`)
)

// withYear completes a date from the row's month and year, or from the heading above it. Otherwise it asks for the year.
func (r *record) withYear(field string, c table.Cell) table.Cell {
	text := c.Words()
	if field != "date" || text == "" || isDate(c) {
		return c
	}
	year := anyYear.FindString(r.heading + " " + r.table.Caption)
	for _, other := range r.columns {
		cell := r.At(other.index)
		if other.words.are(monthWords) { // it may be written only where it changes
			r.month = cmp.Or(cell, r.month)
			cell = r.month
		}
		switch {
		case len(other.words) == 0 || cell == "":
		case other.words.only(monthWords) && onlyDay.MatchString(text):
			if n, err := strconv.Atoi(cell); err == nil {
				cell = time.Month(n).String()
			}
			text = onlyDay.FindStringSubmatch(text)[1] + " " + cell
		case other.words.only(yearWords, weddingWords) && anyYear.FindString(cell) == cell:
			year = cell
		}
	}
	if !isDate(inYear(text, "2028")) || year == "" && r.options.Year == 0 {
		return c
	}
	if year == "" {
		q := Question{ID: yearQuestion, Text: fmt.Sprintf("The date %.40s in line %d has no year. In which year are such dates?", text, r.Line)}
		for i := range 3 {
			q.Choices = append(q.Choices, Choice{strconv.Itoa(r.options.Year + i), strconv.Itoa(r.options.Year + i)})
		}
		if _, asked := r.asked[q.ID]; !asked {
			q.subject = fmt.Sprintf("The year of dates such as %.40s", text)
			q.guess = r.mostlySaturdays(q.Choices, func(c table.Cell, year string) string { return table.DayIn(inYear(c.Words(), year), "dmy") })
		}
		year = r.ask(q)
		if year == "" {
			r.waiting = "its date has no year"
			return c
		}
	}
	return inYear(text, year)
}

// askForOrder returns dmy or mdy. Until the planner has chosen, it returns "" and the row waits.
func (r *record) askForOrder(text string) string {
	q := Question{
		ID: datesQuestion, Text: fmt.Sprintf("The date %.40s in line %d is ambiguous. Which comes first in this file?", text, r.Line),
		Choices: []Choice{{"dmy", "The day: 03/04 is 3 April"}, {"mdy", "The month: 03/04 is March 4"}},
		subject: fmt.Sprintf("What comes first in dates such as %.40s", text),
	}
	if _, asked := r.asked[q.ID]; !asked {
		q.guess = r.mostlySaturdays(q.Choices, func(c table.Cell, order string) string {
			return cmp.Or(table.DayIn(c, order), table.DayIn(inYear(c.Words(), anyYear.FindString(text)), order))
		})
		if strings.Contains(text, ".") { // hardly anyone who writes dots puts the month first
			q.guess = cmp.Or(q.guess, "dmy")
		}
	}
	order := r.ask(q)
	if order == "" {
		r.waiting = "its date is ambiguous"
	}
	return order
}
