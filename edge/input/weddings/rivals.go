package weddings

import (
	"cmp"
	"slices"
)

// chooseAmongRivals keeps the best column for each field that can have only one.
func (l *layout) chooseAmongRivals() {
	l.doubtWeakColumns()
	if slices.ContainsFunc(l.with("place"), func(c *column) bool { return slices.Contains(c.words, "lieu") }) {
		for _, c := range l.where(func(c *column) bool { return c.words.String() == "location" && !c.Chosen }) { // in French, it means rental
			c.Field = ""
		}
	}
	if l.has(newDate) && !l.has("date") { // the original date counts unless there is a new one
		for _, c := range l.where(func(c *column) bool { return c.isFree() && c.kind == dates && c.words.has(oldWords) }) {
			c.Field = "date"
		}
	}
	for _, field := range []string{"id", "date", newDate, "start", "end", "timeZone", "place", "room", "address", "guestCount", "status", eventType} {
		rivals := l.with(field)
		if len(rivals) < 2 {
			continue
		}
		slices.SortStableFunc(rivals, compareRivals)
		tied := slices.DeleteFunc(slices.Clone(rivals), func(c *column) bool { return compareRivals(c, rivals[0]) != 0 })
		best := rivals[0]
		if label := decisive[field]; label != "" && slices.ContainsFunc(tied, best.contradicts) {
			best = l.askWhich(field, label, tied)
		}
		for _, c := range rivals {
			isTied := slices.Contains(tied, c)
			complements := best != nil && best.isComplementedBy(c, isTied)
			if c == best || complements {
				continue
			}
			mayBeAsked := field == "date" && c.known == "" && !isTied
			c.Field, c.Chosen = "", !mayBeAsked
			if best != nil && c.known != "" {
				l.table.Note("the column %.40q is ignored, because %s is read from %.40q", c.Title, field, best.Title)
			}
		}
	}
}

// isComplementedBy reports whether two columns can be read as one. No row may have different values in them. Their titles must also
// rank alike, unless the other has been taken out of some cells.
func (c *column) isComplementedBy(other *column, tied bool) bool {
	alike := tied && c.Rank() == other.Rank()
	return !c.contradicts(other) && (alike || other.source != nil && other.Field != "status")
}

// decisive names the fields that are worth a question if two columns may have them.
var decisive = map[string]string{"date": "date", "start": "time of the ceremony", "end": "end", "place": "venue", "status": "status"}

func compareRivals(a, b *column) int {
	rank := func(c *column) int {
		if c.Field != c.known {
			return len(wholeTitles) // after every known title
		}
		return c.Rank()
	}
	misfit := func(c *column) int {
		fits := c.kind == dates || c.kind == empty
		if c.Field == "date" && !fits && !c.Chosen {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(misfit(a), misfit(b)), cmp.Compare(b.score, a.score), cmp.Compare(rank(a), rank(b)))
}

func (c *column) contradicts(other *column) bool {
	for row, cell := range c.cells {
		if a, b := cell.Words(), other.cells[row].Words(); a != "" && b != "" && a != b {
			return true
		}
	}
	return false
}

// askWhich returns the column that the planner has chosen for a field, or nil.
func (l *layout) askWhich(field, label string, rivals []*column) *column {
	q := Question{
		ID: "which." + field, Text: "Which column has the wedding’s " + label + "?",
		Later: "the " + label + " is left out, because several columns may have it",
	}
	undated := field == "date" && !l.has("id") // such a wedding would not be recognized once it has its date
	if undated {
		q.Later = "all weddings are left out, because several columns may have their date"
	}
	q.guess = rivals[0].id
	for _, c := range rivals {
		q.Choices = append(q.Choices, Choice{c.id, c.examples()})
		if field == "date" && l.hasLatestDates(c) {
			q.guess = c.id
		}
	}
	answer := l.askForGood(q)
	if at := slices.IndexFunc(rivals, func(c *column) bool { return c.id == answer }); at >= 0 {
		return rivals[at]
	}
	if field == "date" || field == "status" {
		for _, c := range rivals {
			c.withholds = field
		}
	}
	if undated {
		l.waiting = "it is not clear which column has its date"
	}
	return nil
}

// doubtWeakColumns frees the columns of dates and times whose titles do not fit, so that they are asked about. In a table
// without IDs or better dates, such a column may keep the wedding's date.
func (l *layout) doubtWeakColumns() {
	startsHaveDates := slices.ContainsFunc(l.with("start"), func(c *column) bool { return c.kind == dates })
	days := l.with("date")
	titled := slices.ContainsFunc(days, func(c *column) bool { return c.score > byValues && c.kind != empty })
	onlyDates := !titled && !startsHaveDates && !l.has("id")
	for _, c := range l.with("date", "start", "end") {
		switch {
		case c.score > byValues || c.Field == c.known:
		case c.Field != "date" || !onlyDates:
			c.Field = ""
		case len(days) > 1: // they are rivals
		case l.hasLatestDates(c) || c.words.are(dateWords):
			l.table.Note("the column %.40q is read as the wedding's date, because no other can have it", c.Title)
		default:
			c.Field = ""
		}
	}
}
