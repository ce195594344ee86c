package weddings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

func (c *column) placeMeaning() (field string, score int) {
	w := c.words
	where := c.asksWhere()
	aboutWedding := w.has(weddingWords, ceremonyWords, eventWords)
	isAddress := w.has(addressWords) && !w.has(nameWords)
	switch {
	case w.has(contactWords, emailWords, phoneWords, townWords, arrivalWords, coupleWords, staffWords):
		return "", 0
	case isAddress && (where || aboutWedding):
		return "address", c.specificity()
	case w.has(roomWords) && w.only(roomWords, venueWords, nameWords, eventWords, ceremonyWords, receptionWords):
		return "room", c.specificity()
	case where && c.mayHaveVenues():
		return "place", c.specificity()
	case where:
	case w.are(buildingWords):
		return "place", byValues
	case len(w.without()) == 0 || c.share(func(text string) bool { return wordsOf(text).only(riteWords) }) > 0:
	case w.only(ceremonyWords):
		return "place", byValues
	case w.only(receptionWords):
		return "place", byValues - 1
	}
	return "", 0
}

// riteWords name a kind of ceremony or reception.
var riteWords = vocabularyOf(`civil* religi* church symboli* humanist* laique secular legal indoor* outdoor* onsite offsite kirchlich frei freie
	standesamt* buffet plated seated dinner cocktail* style`)

// asksWhere reports whether the title is about a place.
func (c *column) asksWhere() bool {
	w := c.words
	switch {
	case w.has(venueWords), strings.HasPrefix(w.String(), "ou "), slices.Contains(w, "salle"):
		return true
	case slices.Contains(w, "place"): // a longer title may have "take place"
		return len(w) <= 3
	}
	return false
}

// mayHaveVenues reports whether a column about a place has its name. Unless the title is as plain as "Venue name", the values decide.
func (c *column) mayHaveVenues() bool {
	if c.words.are(venueWords, nameWords) && len(c.words) <= 2 {
		return true
	}
	if !c.capitalized { // its names cannot be recognized
		return true
	}
	return c.states() < 0.25 && c.share(isProperName) >= 0.4
}

// bestPlace returns the column that is likeliest to name the venue, or nil.
func (l *layout) bestPlace() *column {
	if !l.has("place") {
		return nil
	}
	return slices.MinFunc(l.with("place"), compareRivals)
}

// askForVenue asks about the column whose values are most like the names of venues, if no title has shown one.
func (l *layout) askForVenue() {
	candidates := l.where(func(c *column) bool { return c.mayHaveNames() && !c.isProse() && c.share(namesVenue) > 0 })
	if len(candidates) > 0 && !l.has("place") {
		c := slices.MaxFunc(candidates, func(a, b *column) int { return cmp.Compare(a.share(namesVenue), b.share(namesVenue)) })
		if c.share(namesVenue) >= 0.25 {
			l.askAbout(c, "place", Choice{"place", "The venue"})
		}
	}
}

// askToNotifyVenue asks whether the addresses in the venue's cells make the venue a supplier.
func (l *layout) askToNotifyVenue() {
	if l.options.Exact || l.export {
		return
	}
	c := l.bestPlace()
	if c == nil || c.share(emailInText.MatchString) == 0 {
		return
	}
	if l.rowParty() != nil || slices.ContainsFunc(l.parties, func(p *party) bool { return p.venue }) {
		return
	}
	subject := fmt.Sprintf("The column %.40q has email addresses", c.Title)
	answer := l.askForGood(Question{
		ID: "notify." + c.id, Text: subject + ". Send the venues the details there?", subject: subject, guess: answerYes,
		Choices: []Choice{{answerYes, "Add each venue as a supplier with its address"}, {answerSkip, "Leave the addresses out"}},
		Later:   fmt.Sprintf("the addresses in the column %.40q are left out", c.Title),
	})
	if answer == answerYes {
		l.parties = append(l.parties, &party{subject: c.subject(), role: "Venue", venue: true, name: c})
	}
}

func namesVenue(text string) bool { return wordsOf(text).has(buildingWords) && !isSentence(text) }

// venue is a cell that names a place.
type venue struct{ name, email, clock string }

// readVenue takes a link, an address and the time of the ceremony out of a venue's cell.
func readVenue(text string) venue {
	v := venue{name: linkAfter.ReplaceAllString(text, "")}
	if at := emailInText.FindStringIndex(v.name); at != nil {
		v.email = v.name[at[0]:at[1]]
		v.name = trimmed(withoutPhones(v.name[:at[0]]))
	}
	timed := ceremonySegment(v.name)
	mayBeHouseNumber := withoutClock(timed) != "" && !strings.ContainsAny(strings.ToLower(clockIn(timed)), ":mu")
	if timed != "" && !mayBeHouseNumber {
		before, after, _ := strings.Cut(v.name, timed)
		v.clock = clockIn(timed)
		v.name = cmp.Or(trimmed(before+withoutClock(timed)), trimmed(after))
	}
	if w := wordsOf(v.name); w.has(venueWords) && w.has(nobodyWords) && w.only(venueWords, nobodyWords) { // "venue tbc"
		v.name = ""
	}
	return v
}

// readPlace returns the venue's name. If its cell has the only time in the row, that becomes the start.
func (r *record) readPlace() string {
	text := r.Text("place")
	if r.options.Basic || r.export {
		return text
	}
	if !r.table.Has("place") {
		text = r.names.venue
	}
	v := readVenue(text)
	if v.clock != "" && r.Text("start") == "" && clockIn(r.Text("date")) == "" {
		r.Replace("start", v.clock)
		r.table.Doubt(r.Line, "%s in %.60q is read as the time of the ceremony", v.clock, text)
	} else if v.clock != "" {
		return text
	}
	return v.name
}
