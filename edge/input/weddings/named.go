package weddings

import (
	"cmp"
	"slices"
)

// A title such as "Florist email" names its owner. The column joins that supplier's party, or starts a new one.

// attachNamed assigns a column whose title says whom it is about, such as "Florist email".
func (l *layout) attachNamed(c *column, field string) {
	subject := c.subject()
	t := tradeOf(c.words)
	var related, same []*party
	for _, p := range l.parties {
		if !p.lacks(field) {
			continue
		}
		if p.worksAs(t, subject) {
			related = append(related, p)
		}
		if slices.Equal(p.subject, subject) {
			same = append(same, p)
		}
	}
	onlyParty := l.rowParty()
	fitsOnlyParty := onlyParty != nil && onlyParty.lacks(field)
	namesOther := t != nil || c.words.has(venueWords)
	onlyTrade := len(subject.without(teamWords)) == 1 && !subject.has(secondWords)
	switch {
	case len(same) > 0:
		same[0].attach(c, field)
	case c.Chosen && !namesOther && fitsOnlyParty:
		onlyParty.attach(c, field)
	case c.isAside() && !c.words.has(venueWords) && !c.Chosen, l.partyAbout(subject) != nil:
	case t != nil && field == supplierEmail && c.qualifiesTrade():
		l.addByAddress(c)
	case len(related) == 1 && (onlyTrade || field != supplierEmail): // "Photographer email" beside "Lead photographer"
		related[0].attach(c, field)
	case field != supplierEmail:
	case len(related) > 0:
		if p := l.bestOwner(c); p != nil {
			p.attach(c, supplierEmail)
		}
	case c.words.has(venueWords):
		l.addVenue(c)
	case subject.only(coupleWords, firstPartnerWords, secondPartnerWords, partnerWords, ordinals, weddingWords) && !c.Chosen:
		c.Field = coupleEmail
	case c.isAboutSupplier() || c.Chosen || l.hasNamedBusinesses(c):
		l.addByAddress(c)
	}
}

// worksAs reports whether a title with a trade and a subject may be about the party. t is nil for a title such as "Vendor email".
func (p *party) worksAs(t *trade, subject words) bool {
	if t == nil {
		return p.role == "" && subject.only(supplierWords)
	}
	return p.subject.has(t.people, t.goods) && p.doubt.guess != answerSkip
}

// hasNamedBusinesses reports whether the addresses under an unknown title belong to suppliers whom a related column names.
func (l *layout) hasNamedBusinesses(c *column) bool {
	names := l.namesFor(c)
	if names == nil || !c.isBusiness(names) {
		return false
	}
	return l.has("place") || names.share(namesVenue) < 0.5
}

// addVenue makes the venue a supplier, with the address in a column.
func (l *layout) addVenue(c *column) {
	places := l.with("place")
	slices.SortStableFunc(places, compareRivals)
	p := &party{subject: c.subject(), role: cmp.Or(roleIn(c.name), "Venue"), venue: true}
	if len(c.subject()) > 1 {
		p.role = "Venue"
	}
	if at := slices.IndexFunc(places, func(place *column) bool { return slices.Equal(place.subject(), p.subject) }); at >= 0 {
		p.name = places[at]
	} else if len(places) > 0 && !c.words.has(receptionWords) {
		p.name = places[0]
	}
	p.attach(c, supplierEmail)
	l.parties = append(l.parties, p)
}

// namesFor returns the free column whose title has the same subject as an address, or nil.
func (l *layout) namesFor(email *column) *column {
	subject := email.subject()
	if len(subject) == 0 {
		return nil
	}
	for _, c := range l.where((*column).isFree) {
		if c == email || c.supplierField() != "" {
			continue
		}
		if c.isTextOrEmpty() && slices.Equal(c.subject(), subject) {
			return c
		}
	}
	return nil
}

// addByAddress adds the supplier whose address is in a column. Her name is in a related column, or else in the same cell.
func (l *layout) addByAddress(c *column) {
	name := cmp.Or(l.namesFor(c), l.resembled(c))
	switch {
	case name != nil:
		p := l.addParty(name)
		p.attach(c, supplierEmail)
		if l.variesWithinWeddings(c) { // the table has a row for each supplier
			p.role = ""
			l.findRolesByValues()
			l.attachAll(supplierStatus)
		}
	case c.share(hasName) >= 0.5:
		l.addParty(c)
	default:
		p := l.addParty(c)
		p.name = nil
		p.attach(c, supplierEmail)
	}
}

// resembled returns the nearest free column before a column of addresses that has the names of their owners, or nil.
func (l *layout) resembled(email *column) *column {
	for _, c := range slices.Backward(l.columns[:email.index]) {
		if !c.isFreeText() || c.isAside() || c.isProse() {
			continue
		}
		if email.likeness(c) >= 0.5 {
			return c
		}
	}
	return nil
}

// isBusiness reports whether at least half of a column's addresses belong to businesses. names has their owners, and may be nil.
func (c *column) isBusiness(names *column) bool {
	return !c.words.has(staffWords) && c.rowShare(func(row int, text string) bool {
		e := parseEntry(text)
		if names != nil {
			e.name = names.cells[row].Words()
		}
		return looksLikeBusiness(e.name, e.email)
	}) >= 0.5
}
