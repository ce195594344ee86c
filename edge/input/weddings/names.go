package weddings

import (
	"fmt"
	"slices"
	"strings"
)

// isName reports whether a field is the couple's name, or a part of it.
func isName(field string) bool {
	return field == "couple" || strings.HasPrefix(field, "partner") || strings.Contains(field, "tName")
}

// findCouple assigns the columns of the couple's names that no known title has named.
func (l *layout) findCouple() {
	for _, c := range l.columns {
		if !c.isFree() || !c.canHaveNames() || c.isAboutSupplier() {
			continue
		}
		if field := c.partOfName(); field != "" && !slices.ContainsFunc(l.with(field), l.isFilled) {
			for _, blank := range l.with(field) {
				blank.Field = ""
			}
			c.Field = field
		}
	}
	named := l.where(func(c *column) bool { return isName(c.Field) && l.isFilled(c) })
	onlyPartner := len(named) > 0 && !slices.ContainsFunc(named, func(c *column) bool { return !strings.HasPrefix(c.Field, "partner2") })
	if onlyPartner && l.findFirstPartner(named[0]) {
		return
	}
	hasBoth := slices.ContainsFunc(named, func(c *column) bool {
		return strings.HasPrefix(c.Field, "partner2") || c.Chosen || c.share(namesWedding) >= 0.5
	})
	anybodys := !slices.ContainsFunc(named, func(c *column) bool { return !c.words.only(nameWords, firstNameWords, lastNameWords) })
	needed := len(named) == 0 || anybodys && slices.ContainsFunc(l.columns, (*column).hasRoles)
	if project := l.projectColumn(needed); project != nil && !hasBoth {
		for _, c := range l.with("couple") {
			c.Field = personName
		}
		project.Field = "couple"
	}
}

// findFirstPartner takes the names before a column such as "Partner name" for the other half of the couple.
func (l *layout) findFirstPartner(second *column) bool {
	for _, c := range slices.Backward(l.columns[:second.index]) {
		if !c.mayNamePeople() {
			continue
		}
		if c.words.only(contactWords, nameWords, leadWords, ordinals) {
			c.Field = "partner1"
		} else if !l.has("id") {
			l.askAbout(c, "partner1", Choice{"partner1", "The other partner’s name"})
		}
		return c.Field != ""
	}
	return false
}

// isFilled reports whether a column of names counts. A form's export has an empty "Name" if its answers are anonymous.
func (l *layout) isFilled(c *column) bool { return c.kind != empty || c.Chosen || l.export }

// partOfName returns the field for a title such as "What is your partner's first name?", or "".
func (c *column) partOfName() string {
	w := c.words
	if c.kind == emails { // the names are followed by addresses
		w = w.without(emailWords, phoneWords)
	}
	if w.has(companyWords) || !w.only(coupleWords, firstPartnerWords, secondPartnerWords, partnerWords, nameWords, firstNameWords, lastNameWords, contactWords, ordinals) {
		return ""
	}
	whose := ""
	switch {
	case slices.Contains(w, "2") && w.has(firstPartnerWords, secondPartnerWords):
		whose = "partner2"
	case w.has(firstPartnerWords) && w.has(secondPartnerWords) && !slices.Contains(w, "1"), w.has(bothWords):
		return "couple"
	case w.has(firstPartnerWords), slices.Contains(w, "1"), w.has(partnerWords) && w[len(w)-1] == "a":
		whose = "partner1"
	case w.has(secondPartnerWords, partnerWords, secondWords), w.has(coupleWords) && slices.Contains(w, "tu"):
		whose = "partner2"
	case !w.has(coupleWords, nameWords, firstNameWords, lastNameWords):
		return ""
	}
	switch {
	case w.has(firstNameWords) && (w.has(lastNameWords) || slices.Contains(w, "nom")), !w.has(firstNameWords, lastNameWords):
		if whose == "" {
			return "couple"
		}
		return whose
	case whose == "" && w.has(firstNameWords):
		return "firstName"
	case whose == "":
		return "lastName"
	case w.has(firstNameWords):
		return whose + "FirstName"
	}
	return whose + "LastName"
}

// projectColumn returns the free column that names each wedding, such as "Project name", or nil. Unless it is
// needed, its title must say so as well as its values.
func (l *layout) projectColumn(needed bool) (best *column) {
	most := 0.0
	for _, c := range l.columns {
		if !c.mayHaveNames() || c.share(isBareRole) >= 0.75 {
			continue
		}
		score := c.share(looksLikeCouple)
		titled := len(c.words) > 0 && c.words.only(weddingWords, eventWords, titleWords, nameWords, leadWords)
		switch {
		case titled && needed && len(c.words.without()) > 0:
			score++
		case score < 0.5, !titled && !needed:
			continue
		}
		if score > most {
			best, most = c, score
		}
	}
	return best
}

// mayHaveNames reports whether nothing rules out that a column has the couple's names.
func (c *column) mayHaveNames() bool {
	titledOtherwise := c.isAboutSupplier() || c.isAside() || c.words.has(noteWords, typeWords, venueWords, addressWords, staffWords)
	return c.isFree() && c.canHaveNames() && !titledOtherwise
}

// canHaveNames reports whether a column has text, or couples' names that are followed by their addresses.
func (c *column) canHaveNames() bool {
	if c.kind != emails {
		return c.kind == texts
	}
	isTitled := c.words.has(coupleWords, firstPartnerWords, secondPartnerWords, partnerWords, nameWords) && !c.words.has(contactWords)
	return c.share(func(text string) bool {
		name := withoutAddresses(text)
		return looksLikeCouple(name) || isTitled && isProperName(name) && len(wordsOf(name)) > 1
	}) > 0.5
}

// mayNamePeople is like mayHaveNames, for a column that has another person in each row.
func (c *column) mayNamePeople() bool {
	isPerson := func(text string) bool {
		if !isProperName(text) || hasDigit(text) {
			return false
		}
		return !namesVenue(text) && !isState(text)
	}
	return c.mayHaveNames() && c.share(isPerson) >= 0.75 && c.usual == ""
}

// askForCouple asks which columns have the couple, if no title or value has shown it. It also asks whether the column beside
// a single name has the partner's.
func (l *layout) askForCouple() {
	if l.has("id") {
		return
	}
	named := l.where(func(c *column) bool { return isName(c.Field) })
	switch {
	case len(named) == 0 && l.rowParty() == nil:
		if people := l.where((*column).mayNamePeople); len(people) > 0 {
			l.askIfCouple(people[0])
		}
	case len(named) == 1 && named[0].share(namesWedding) == 0 && named[0].usual == "":
		l.askIfPartner(named[0])
	}
}

func (l *layout) askIfCouple(c *column) {
	switch l.askForGood(Question{
		ID: "column." + c.id, Text: fmt.Sprintf("Does the column %s name the couple?", c.examples()),
		Choices: []Choice{{"couple", "The couple, or one of them"}, {answerSkip, "Something else; leave the column out"}},
		subject: "The column " + c.examples(), guess: "couple",
	}) {
	case "couple":
		c.Field, c.Chosen = "couple", true
		l.askIfPartner(c)
	case "":
		l.waiting = "it is not clear which column has the couple"
	}
}

func (l *layout) askIfPartner(first *column) {
	if first.index+1 == len(l.columns) || first.Field != "couple" && first.Field != "partner1" {
		return
	}
	if next := l.columns[first.index+1]; next.mayNamePeople() && !next.words.has(contactWords, townWords) {
		l.askAbout(next, "partner2", Choice{"partner2", "The partner’s name"})
	}
}

// findUntitledCouple prefers a column without a title to one such as "Name", if only the former has couples.
func (l *layout) findUntitledCouple() {
	named := l.where(func(c *column) bool { return isName(c.Field) })
	for _, c := range l.where(func(c *column) bool { return c.Title == "" || l.table.Lettered }) {
		share := min(c.share(namesWedding), 2*c.share(looksLikeCouple))
		isRival := func(other *column) bool {
			return other.Chosen || other.Field != "couple" || other.words.has(coupleWords) || 2*other.share(namesWedding) > share
		}
		if c.Chosen && c.Field == "couple" && c.Title == "" {
			l.assignAnswer(c, "couple")
		} else if c.isFreeText() && share >= 0.25 && !l.has("id") && !slices.ContainsFunc(named, isRival) {
			l.askAbout(c, "couple", Choice{"couple", "The couple"})
			return
		}
	}
}
