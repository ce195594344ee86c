package weddings

import (
	"slices"
	"strings"
)

// A diary or a task board lists other things besides weddings. The import asks about the rows that may be such things.

// mayListOtherThings reports whether the table may be a diary, a run sheet or a list of suppliers.
func (l *layout) mayListOtherThings() bool {
	names := l.coupleColumns()
	if len(names) != 1 || l.has("id") {
		return false
	}
	name := names[0]
	if name.Chosen || name.words.has(coupleWords, weddingWords) {
		return false
	}
	oneDay := slices.ContainsFunc(l.with("date"), func(c *column) bool {
		return len(c.cells) > 1 && c.share(func(text string) bool { return text == c.cells[0].Words() }) == 1
	})
	hasRoles := slices.ContainsFunc(l.columns, func(c *column) bool {
		return c.Field == "" && c.supplierField() == supplierRole && c.share(isRole) > 0.5
	})
	if oneDay || hasRoles {
		return true
	}
	ofPeople := name.known != "" || name.words.has(nameWords, firstNameWords) && !name.words.has(eventWords, leadWords)
	return !ofPeople && !l.has(eventType)
}

// otherThing returns the reason to ask whether the row is a wedding at all.
func (r *record) otherThing(w *wedding, first bool) doubtful {
	name := r.Name()
	kind := r.Text(eventType)
	switch {
	case !first, r.options.Review && w.stored:
	case kind != "" && !isBookedWeddingType(kind):
		return unknownValue(eventType, kind, answerSkip)
	case r.mixed && (!namesWedding(name) || wordsOf(name).has(appointmentWords)):
		return r.doubt("booked", name, answerSkip)
	case name == "":
	case r.saysWedding && !mentionsWedding(name) && !isBareCouple(withoutIcon(name)):
		namesFirst := isBareCouple(strings.TrimSpace(nameEnd.Split(withoutIcon(name), 2)[0]))
		return r.doubt("booked", name, guessHired(namesFirst && !isAppointment(name)))
	case r.table.Has("id"):
	case !namesWedding(name) && r.mayBeAnybody(w), w.day == "" && r.mayBeTemplate(name):
		return r.doubt("booked", name, answerSkip)
	}
	return doubtful{}
}

// isBookedWeddingType reports whether a type of event is a wedding, and neither an appointment for one nor an option.
func isBookedWeddingType(kind string) bool {
	w := wordsOf(kind)
	return w.has(weddingWords, ceremonyWords) && !w.has(appointmentWords, openWords) && !isOffOrTentative(w)
}

// mayBeAnybody reports whether a row that does not name a couple may be a task or a person, or one partner of an earlier row.
func (r *record) mayBeAnybody(w *wedding) bool {
	name := r.names.couple
	if r.listsCouples && (r.options.Review || !isProperName(name) || r.isVacant()) {
		return true
	}
	if isRole(name) && len(wordsOf(name)) == 1 {
		return true
	}
	if w.day == "" {
		return r.severalRows && (r.table.Has("date") || r.table.Has("start"))
	}
	key := "venue\n" + w.day + "\n" + r.Text("place") + "\n" + r.Text("start") + "\n" + r.Text("room")
	taken := r.byKey[key] != nil && r.Text("place") != ""
	r.byKey[key] = w
	return taken
}

// mayBeTemplate reports whether a text in a list of couples contains no name, as in "New wedding template".
func (r *record) mayBeTemplate(name string) bool {
	return r.listsCouples && !joiner.MatchString(name) && !isProperName(name)
}

var vacantWords = vocabularyOf(`available free open closed blocked frei geschlossen libre disponible ferme cerrado libero chiuso vrij gesloten`)

// isVacant reports whether a row has little more than a date, as a free or closed day in a venue's diary does.
func (r *record) isVacant() bool {
	if wordsOf(r.Name()).are(vacantWords) {
		return true
	}
	hasDetails := slices.ContainsFunc(r.columns, func(c *column) bool {
		isDetail := c.Field != "" && !isName(c.Field) && c.Field != "date"
		return isDetail && r.At(c.index) != ""
	})
	oneWord := len(wordsOf(r.Name())) == 1 && !isCaseless(r.Name()) // such a script may put no spaces between names
	return !hasDetails && (len(r.columns) > 2 || oneWord)
}

func isAppointment(text string) bool { return wordsOf(text).has(appointmentWords) }
