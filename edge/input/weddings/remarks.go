package weddings

import (
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/input/table"
)

// Text that is not imported can still say that a wedding or a supplier is off. If its words suggest that, it is a question.

// mayHaveRemarks reports whether a column has text that is not imported, and that the planner has not dismissed.
func (l *layout) mayHaveRemarks(c *column) bool {
	switch c.Field {
	case advice, details, coupleEmail:
		return true
	case supplierStatus:
		return l.rowParty() != nil
	case supplierRole:
		return l.rowParty() != nil && l.rowParty().kinds == c // such as Client or Lead
	}
	return c.Field == "" && !c.dismissed
}

// isProse reports whether a column has remarks, and not names or a few fixed values.
func (c *column) isProse() bool {
	if c.Field == details || c.words.has(noteWords) || c.Title == "" {
		return true
	}
	return !c.isAside() && c.share(func(text string) bool { return isSentence(parseEntry(text).name) }) >= 0.25
}

// hasOwnSubject reports whether a column is about something else, to which a value such as "Not signed" then refers.
func (c *column) hasOwnSubject() bool {
	listsPeople := c.Field == "" && c.kind == emails && !c.prose
	return listsPeople || c.isAside() && !c.words.has(noteWords)
}

// readRemarks adds the doubts in a row's remarks to its suppliers, and returns those about its wedding.
func (r *record) readRemarks(w *wedding, suppliers []candidate) (all doubts) {
	for _, c := range r.remarkColumns {
		text := r.At(c.index)
		if c.prose { // "TBC" can be a whole remark
			text = r.Written(c.index)
		}
		if !strings.ContainsFunc(text, unicode.IsLetter) || !c.prose && !table.IsName(text) {
			continue
		}
		_, isFlag := readFlag(text)
		if isFlag && !c.words.has(noteWords) || estimate.MatchString(text) {
			continue
		}
		guess, doubted := r.weigh(c, text, w.Line == r.Line, suppliers)
		if guess == "" && r.qualifiesDate(c) {
			guess = guessHired(!strings.Contains(text, "?"))
		}
		for s, guess := range doubted {
			d := r.doubt(s.id, text, guess)
			d.indirect = true
			s.doubts.add(d)
		}
		if guess != "" {
			d := r.doubt("booked", text, guess)
			d.indirect = !r.qualifiesDate(c)
			all.add(d)
		}
		understood := guess != "" || len(doubted) > 0 || isFlag
		isRemark := c.prose && (c.Field == "" || c.Field == details)
		if understood || !isRemark {
			continue
		}
		if r.rowParty() != nil && len(suppliers) > 0 && leaning(text) != planned {
			suppliers[0].remark = text
		}
	}
	return all
}

// weigh returns a remark's guesses about its wedding and about the suppliers whom it makes doubtful. wedding is "" if there is no
// doubt. A clause is about the suppliers whom it or an earlier clause names.
func (r *record) weigh(c *column, text string, firstRow bool, suppliers []candidate) (wedding string, doubted map[*candidate]string) {
	if firstRow && c.words.are(eventWords, nameWords, typeWords, titleWords) && wordsOf(text).has(appointmentWords) {
		return answerSkip, nil
	}
	about, _ := mentioned(c.words, suppliers)
	aboutOthers := len(about) > 0
	if r.rowParty() != nil && len(suppliers) > 0 {
		about, aboutOthers = []*candidate{&suppliers[0]}, true
	}
	doubted = map[*candidate]string{}
	// The row may already say what the remark does: the new date, or that the wedding is booked whatever became of an invoice.
	outdated := namesOldDate(text) || c.hasOwnSubject() && stateOf(r.Text("status")) == planned
	for _, w := range clausesOf(text) {
		named, namesOthers := mentioned(w, suppliers)
		namesOnlyKind := len(named) == 0 && r.rowParty() != nil && w.are(supplierWords) // the row's supplier is "the vendor"
		if namesOthers && !namesOnlyKind {
			about, aboutOthers = named, true
		}
		rescheduled := w.has(movedWords, postponedWords) && r.Text(newDate) != ""
		guess := guessHired(isHarmless(w) || outdated || rescheduled)
		inSuppliersColumn := c.isAboutSupplier() && len(about) > 0 || c.Field == supplierStatus
		unaddressed := firstRow && !namesOthers && !inSuppliersColumn
		switch {
		case callsOffWedding(w), unaddressed && isOffOrTentative(w):
			wedding = graver(wedding, guess)
		case c.hasOwnSubject():
		case !aboutOthers && doubtsWedding(w):
			wedding = graver(wedding, guess)
		case c.Field == supplierStatus: // it has been read
		case !aboutOthers:
		case doubtsSupplier(w), namesOthers && replacesByName(w, text, about):
			for _, s := range about {
				doubted[s] = graver(doubted[s], guess)
			}
		}
	}
	return wedding, doubted
}

// namesOldDate reports whether a remark says from which date a wedding has moved.
func namesOldDate(text string) bool {
	w := wordsOf(text)
	return w.has(movedHereWords) && (hasDigit(text) || slices.ContainsFunc(w, table.IsMonth))
}

// graver returns the more cautious of two guesses. The first may be "".
func graver(first, second string) string {
	if first == answerSkip {
		return first
	}
	return second
}

// callsOffWedding reports whether a clause is about the wedding, even in a supplier's row or column.
func callsOffWedding(w words) bool {
	if isOffOrTentative(w) && w.has(weddingWords, coupleWords, dateWords) {
		return true
	}
	return w.has(postponedWords) && !isHarmless(w)
}

// isHarmless reports whether it is something else that a clause calls off, as in "Tasting cancelled".
func isHarmless(w words) bool {
	subject := w.without()
	subject = subject[:min(len(subject), 2)]
	if w.has(weddingWords) || !callsOff(w) {
		return false
	}
	if w.has(onlyWords) { // "cancelled only the tasting"
		return w.has(detailWords, appointmentWords)
	}
	return !callsOff(subject[:min(len(subject), 1)]) && subject.has(detailWords, appointmentWords, bystanderWords)
}

// replacesByName reports whether a clause has a supplier's own name, and either a negation or, in its remark, someone else's address.
func replacesByName(w words, remark string, suppliers []*candidate) bool {
	email := emailInText.FindString(remark)
	return slices.ContainsFunc(suppliers, func(s *candidate) bool {
		otherAddress := email != "" && !address.Same(email, s.Email)
		return s.isNamedIn(w) && (w.has(negations, contractions) || otherAddress)
	})
}

func (s *candidate) isNamedIn(w words) bool {
	name := slices.DeleteFunc(wordsOf(s.Name).without(weddingWords, businessWords, negations), isTradeWord)
	return s.Name != s.Email && w.share(name)
}

// mentioned returns the suppliers whom some words name, by their trade or their name. anybody is also true for a trade that
// none of them has.
func mentioned(w words, suppliers []candidate) (all []*candidate, anybody bool) {
	for i := range suppliers {
		s := &suppliers[i]
		role := wordsOf(s.Role)
		sameTrade := slices.ContainsFunc(trades, func(t trade) bool { return w.has(t.people, t.goods) && role.has(t.people, t.goods) })
		sameVenue := w.has(venueWords) && role.has(venueWords)
		if sameTrade || sameVenue || s.isNamedIn(w) {
			all = append(all, s)
		}
	}
	return all, len(all) > 0 || tradeOf(w) != nil || w.has(supplierWords, venueWords)
}
