package weddings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// askAboutUnused asks about the free columns that may affect who is notified. Addresses come before statuses, because
// they can reveal the suppliers whom a status is about.
func (l *layout) askAboutUnused() {
	l.askForVenue()
	for _, kinds := range [][]kind{{dates, clocks}, {emails}, {phones, numbers, flags, texts}} {
		for _, c := range l.columns {
			if c.isFree() && slices.Contains(kinds, c.kind) && !l.interrupted() {
				l.askAbout(c, l.guessField(c), l.choicesFor(c)...)
			}
		}
	}
}

// askAbout asks what a column holds. A column without a guess is left out unasked, unless it has addresses.
func (l *layout) askAbout(c *column, guess string, choices ...Choice) {
	id := "column." + c.id
	mayBeNotified := c.kind == emails && !c.isAside() && !c.words.has(staffWords, spareWords)
	answered := l.answers[id] == answerSkip || Question{Choices: choices}.accepts(l.answers[id])
	if guess == "" && !mayBeNotified && !answered {
		return
	}
	answer := l.askForGood(Question{
		ID: id, Text: fmt.Sprintf("What is in the column %s?", c.examples()),
		Choices: append(choices, Choice{answerSkip, "Something else; leave the column out"}),
		Later:   fmt.Sprintf("the column %.40q is left out", c.Title),
		subject: "The column " + c.examples(), guess: cmp.Or(guess, answerSkip),
	})
	switch {
	case answer != "":
		l.assignAnswer(c, answer)
	case guess == "status", guess == bookedFlag, guess == cancelledFlag:
		c.suspected = guess
	case guess == newDate, guess == "date" && !l.has("date", "start"):
		c.withholds = guess
	case strings.HasPrefix(guess, supplierStatus) && c.isFlag():
		c.withholds = bookedFlag
	case strings.HasPrefix(guess, supplierStatus):
		c.withholds = "status"
	}
	c.Chosen = true
}

// choicesFor returns the meanings that a column's values allow.
func (l *layout) choicesFor(c *column) []Choice {
	switch {
	case c.kind == dates:
		return []Choice{{"date", "The wedding’s date"}, {newDate, "A new date for the weddings that have moved"}, {cancelledFlag, "The day on which the wedding was cancelled"}}
	case c.kind == clocks:
		return []Choice{{"start", "The time of the ceremony"}}
	case c.kind == emails:
		return append(l.ownersFor(c, supplierEmail), Choice{coupleEmail, "The couple’s email"}, Choice{"venue", "The venue’s email"}, Choice{supplierName, "The email of another booked supplier"})
	case c.hasPhones():
		return l.ownersFor(c, supplierPhone)
	case c.isFlag():
		return append([]Choice{{bookedFlag, "Yes means that the wedding takes place"}, {cancelledFlag, "Yes means that the wedding is cancelled"}}, l.ownersFor(c, supplierStatus)...)
	}
	return append([]Choice{{"status", "The wedding’s status"}, {advice, "“Good to know”, which all suppliers read"}}, l.ownersFor(c, supplierStatus)...)
}

// isFlag reports whether a column says yes or no, in words or with 0 and 1.
func (c *column) isFlag() bool {
	binary := c.kind == numbers && c.share(func(text string) bool { return text == "0" || text == "1" }) == 1
	return c.kind == flags || binary && c.words.has(plannedWords, cancelledWords, openWords)
}

// mayBeStatus reports whether a column looks like a status, by its title or by its values.
func (c *column) mayBeStatus() bool {
	if c.kind != texts {
		return false
	}
	if c.words.has(stageWords) && !c.words.has(townWords) && !c.isProse() {
		return true
	}
	return c.hasStatusPhrases() || c.supplierField() == supplierStatus || c.states() >= 0.25
}

// hasStatusPhrases reports whether most rows have a few words that are not a name, and one of those values is a known status.
func (c *column) hasStatusPhrases() bool {
	isShort := func(text string) bool { return len(wordsOf(text)) <= 5 }
	if !c.filled || c.share(isShort) < 0.75 {
		return false
	}
	return c.share(isProperName) < 1 && c.share(isKnownStatus) > 0
}

// saysNothing reports whether a flag is the same for all weddings, and cannot mean that they are all off.
func (c *column) saysNothing() bool {
	first := c.cells[0].Words()
	yes, _ := readFlag(first)
	if c.words.has(cancelledWords, postponedWords, openWords) {
		return !yes && first != "1" && c.share(func(text string) bool { return text == first }) == 1
	}
	return len(c.cells) > 1 && !slices.ContainsFunc(c.cells, func(cell table.Cell) bool { return cell.Words() != first })
}

// guessField returns the likeliest choice for a free column, or "".
func (l *layout) guessField(c *column) string {
	aboutSuppliersWork := c.isAboutSupplier() && (!c.words.has(plannedWords, statusWords, bookingWords) || len(l.ownersFor(c, supplierStatus)) == 0)
	switch {
	case c.kind == dates:
		return l.guessDate(c)
	case c.isAside():
	case c.kind == emails:
		return l.guessOwner(c)
	case c.words.has(noteWords): // in a table with a row for each supplier, the remarks may be her status
		if c.filled && (c.kind == flags || c.states() >= 0.5) {
			return l.likelyOwner(c, supplierStatus)
		}
	case aboutSuppliersWork, c.words.has(oldWords, endWords, guestWords, wholeDayWords), c.words.has(venueWords) && c.words.has(statusWords, plannedWords):
	case c.isFlag():
		return l.guessFlag(c)
	case c.mayBeStatus():
		return l.guessWhoseStatus(c)
	case c.kind == clocks && !l.has("start") && !c.words.has(arrivalWords, receptionWords):
		return "start"
	}
	return ""
}

var wholeDayWords = vocabularyOf("all_day ganztag* journee_entiere")

func (l *layout) guessFlag(c *column) string {
	switch title := leaning(strings.ReplaceAll(c.Title, "?", "")); {
	case c.saysNothing():
	case title == cancelled:
		return cancelledFlag
	case title == planned || c.words.has(bookingWords, goingAheadWords):
		return cmp.Or(l.likelyOwner(c, supplierStatus), bookedFlag)
	}
	return ""
}

var goingAheadWords = vocabularyOf("going still_on takes_place statt maintenu* lieu sigue door")

func (l *layout) guessWhoseStatus(c *column) string {
	if c.share(func(text string) bool { return stateOf(text) == planned }) == 1 {
		return ""
	}
	saysBooked := c.share(func(text string) bool { return guessStatus(text, c) == planned }) > 0
	saysOtherwise := c.share(func(text string) bool { return isKnownStatus(text) && leaning(text) != planned }) > 0
	fixedValues := c.usual != "" || !c.isProse()
	telling := saysOtherwise && fixedValues || c.states() >= 0.5
	if !saysBooked || !telling {
		return ""
	}
	if owner := l.likelyOwner(c, supplierStatus); owner != "" || l.has("status") {
		return owner
	}
	return "status"
}

// assignAnswer gives a column the meaning that the planner has chosen.
func (l *layout) assignAnswer(c *column, answer string) {
	field, owner, _ := strings.Cut(answer, ".")
	switch {
	case answer == answerSkip:
	case answer == "venue":
		l.addVenue(c)
	case answer == supplierName:
		l.addByAddress(c)
	case owner != "":
		at := slices.IndexFunc(l.parties, func(p *party) bool { return p.name != nil && p.name.id == owner })
		l.parties[at].attach(c, field)
	default:
		if decisive[field] != "" || field == "couple" {
			for _, other := range l.with(field) {
				other.Field = ""
			}
		}
		c.Field = field
	}
}
