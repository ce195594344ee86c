package weddings

import (
	"regexp"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/edge/input/table"
)

// meaning returns the wedding's field that the column has, and its score. The field is "" for a column about people,
// which needs the other columns to be understood.
func (c *column) meaning() (field string, score int) {
	if c.known != "" && c.bearsOut(c.known) {
		return c.known, max(c.specificity(), byBareWord)
	}
	readable := c.kind == dates || c.kind == clocks
	if c.words.are(dateWords) && !readable && c.hasMostlyDigits() { // its odd values are reported
		return "date", byValues
	}
	if c.kind == texts && c.words.are(receptionWords) && c.share(namesVenue) >= 0.5 { // "Banquete" is also a caterer's work
		return c.placeMeaning()
	}
	if c.kind == empty || c.isAboutSupplier() && !c.words.has(noteWords, adviceWords) {
		return "", 0
	}
	switch c.kind {
	case dates:
		return c.dateMeaning()
	case clocks:
		return c.clockMeaning()
	case numbers:
		return c.numberMeaning()
	case flags:
		return c.flagMeaning(), byBareWord
	case zones:
		return "timeZone", byValues
	case texts:
		return c.textMeaning()
	default:
		return "", 0
	}
}

// bearsOut reports whether the values allow the field of the title. A few odd values are mistakes in their rows.
func (c *column) bearsOut(field string) bool {
	switch field {
	case "date":
		return c.mayHaveDates()
	case "start":
		return c.mayHaveStarts()
	case "timeZone":
		return c.kind != texts || table.Plain(c.Title) != "zone" // it may be a part of the venue
	case "id", "end", "guestCount", "capacity":
		return true
	case "status":
		return c.kind != dates
	}
	switch {
	case c.kind == emails && field == "place": // its name may be followed by its address
		return c.share(func(text string) bool { return readVenue(text).name != "" }) > 0.5
	case c.kind == emails:
		return isName(field) && c.canHaveNames()
	}
	if c.kind == numbers {
		return field != "place"
	}
	return c.isTextOrEmpty() || field == "room"
}

// mayHaveDates reports whether the values allow a column to be the wedding's date.
func (c *column) mayHaveDates() bool {
	if c.kind == clocks || c.kind == flags || c.hasClocksInText() {
		return false
	}
	if c.hasOnlyWords() {
		return c.words.has(dateWords) && !c.words.only(dayWords)
	}
	return true
}

// mayHaveStarts reports whether the values allow a column to be the start. "Ceremony" may title a venue or a rite instead.
func (c *column) mayHaveStarts() bool {
	switch {
	case c.kind == flags:
		return false
	case c.hasOnlyWords() && c.share(isProperName) == 1:
		return false
	case c.kind == texts && c.words.only(ceremonyWords):
		return c.hasMostlyDigits()
	}
	return true
}

// dayWords can also title the day of the week.
var dayWords = vocabularyOf("day tag")

// specificity returns the score for what the title says the column is about.
func (c *column) specificity() int {
	w := c.words
	switch {
	case w.has(ceremonyWords) && c.kind != dates:
		return byCeremony
	case w.has(weddingWords, ceremonyWords), w.has(bigDayWords) && w.has(dateWords):
		return byWedding
	case w.has(eventWords):
		return byEvent
	case w.has(receptionWords) && c.kind != texts:
		return byValues
	case w.only(dateWords, timeWords, startWords, endWords, venueWords, statusWords, nameWords, receptionWords):
		return byBareWord
	}
	return byValues
}

func (c *column) dateMeaning() (field string, score int) {
	w := c.words
	switch {
	case c.isAside(), w.has(oldWords), w.has(cancelledWords), c.isStamp():
		return "", 0
	case w.has(newWords, postponedWords):
		if (w.has(newWords) || w.has(towardsWords)) && w.only(newWords, postponedWords, towardsWords, dateWords, weddingWords, eventWords) {
			return newDate, byBareWord
		}
		return "", 0
	case w.has(endWords):
		if c.share(func(text string) bool { return strings.Contains(text, ":") }) > 0.5 {
			return "end", c.specificity()
		}
		return "", 0
	case w.has(plannedWords, bookingWords) && !w.has(weddingWords): // the day on which it was booked, or for which
		return "date", byValues
	case len(w) <= 3 && !w.only(dateWords, timeWords, startWords, weddingWords, ceremonyWords, eventWords, bigDayWords):
		return "date", byValues
	}
	return "date", c.specificity()
}

// isStamp reports whether most of the dates are exact to the second, as a program's timestamps are.
func (c *column) isStamp() bool { return c.share(withSeconds.MatchString) > 0.5 }

var withSeconds = regexp.MustCompile(`[ T]\d\d?:\d\d:(?:[1-5]\d|0[1-9])`)

var towardsWords = vocabularyOf("to auf au al naar")

func (c *column) clockMeaning() (field string, score int) {
	w := c.words
	switch {
	case c.isAside():
		return "", 0
	case w.has(endWords) && w.has(startWords):
		return "start", c.specificity()
	case w.has(endWords) && w.has(ceremonyWords):
		return "", 0 // the wedding goes on
	case w.has(endWords) && w.has(receptionWords):
		return "end", byEvent
	case w.has(endWords):
		return "end", c.specificity()
	case w.has(arrivalWords):
		return "start", byValues
	case w.are(serviceWords):
		return "start", byCeremony
	}
	return "start", c.specificity()
}

// serviceWords name the ceremony in the title of a column of times.
var serviceWords = vocabularyOf("service church mass kirche messe eglise iglesia chiesa kerk")

func (c *column) numberMeaning() (field string, score int) {
	isClock := func(text string) bool { _, ok := timeofday.Parse(text); return ok }
	w := c.words
	switch {
	case w.has(guestWords) && !w.without(totalWords).has(partWords, asideWords, arrivalWords) && c.share(isDottedClock) < 0.5:
		return "guestCount", byValues
	case w.has(timeWords, startWords, endWords, ceremonyWords) && c.share(isClock) == 1:
		return c.clockMeaning()
	}
	return "", 0
}

// isDottedClock reports whether a number may be a time such as 14.30.
var isDottedClock = regexp.MustCompile(`^[012]?\d\.[0-5]\d$`).MatchString

func (c *column) flagMeaning() string {
	w := c.words
	switch {
	case c.isAside(), w.has(negations), w.has(venueWords):
		return ""
	case w.has(cancelledWords) && w.only(cancelledWords, weddingWords, eventWords):
		return cancelledFlag
	case w.has(postponedWords) && w.only(postponedWords, weddingWords, eventWords):
		return postponedFlag
	case w.has(plannedWords, bookingWords) && w.only(plannedWords, bookingWords, weddingWords, eventWords, dateWords):
		return bookedFlag
	}
	return ""
}

func (c *column) textMeaning() (field string, score int) {
	w := c.words
	switch {
	case w.has(adviceWords), strings.Contains(w.String(), "good to know"), w.has(noteWords) && w.has(supplierWords) && len(w) > 2:
		return advice, byBareWord
	case w.has(noteWords), c.isAboutSupplier(), w.has(asideWords):
		return "", 0
	case w.has(guestWords) && !w.has(partWords) && c.hasMostlyDigits():
		return "guestCount", byValues
	case w.has(bystanderWords):
		return "", 0
	case c.isTitledAsStatus():
		if w.has(venueWords) {
			return "", 0
		}
		return "status", c.specificity()
	case c.share(func(text string) bool { return wordsOf(text).are(weddingWords) }) >= 0.3 && (c.share(isAppointment) > 0 || w.has(eventWords)):
		return eventType, byValues
	case w.has(typeWords):
		if w.only(typeWords, eventWords) && c.share(mentionsWedding) > 0 && c.share(isRole) == 0 {
			return eventType, c.specificity()
		}
		return "", 0
	case c.hasClocksInText(), w.has(timeWords) && c.hasMostlyDigits() && !w.has(dateWords): // its odd values are reported
		return c.clockMeaning()
	case w.has(dateWords) && w.has(weddingWords, eventWords, ceremonyWords) && !w.has(venueWords): // its odd values are reported
		return "date", byValues
	}
	return c.placeMeaning()
}

// isTitledAsStatus reports whether the title names a status. The vaguer it is, the more values must look like one.
func (c *column) isTitledAsStatus() bool {
	w := c.words
	if w.has(statusWords) {
		return true
	}
	states := c.states()
	if w.has(stageWords) && states >= 0.25 {
		return true
	}
	return len(w) > 0 && w.only(weddingWords, eventWords, plannedWords, openWords) && states > 0.5
}

// hasClocksInText reports whether a column about the ceremony has values such as "church 2pm".
func (c *column) hasClocksInText() bool {
	return c.words.are(ceremonyWords, startWords, timeWords) && c.share(func(text string) bool { return clockIn(text) != "" }) >= 0.5
}

var totalWords = vocabularyOf("total")
