package weddings

import "slices"

// party holds the columns that describe one supplier in each row. Any of them may be nil.
type party struct {
	subject words // what the titles have in common, such as "hair stylist"
	trade   *trade
	role    string // from the title; "" if it names none
	venue   bool
	doubt   doubtful // its title may mean a supplier who is not booked, as "Backup florist" does

	name, surname, roles, email, phone, status *column
	kinds                                      *column // such as Client or Vendor, for the rows without a role
	company                                    *column // it replaces the person's name
	refusal                                    *column // a flag such as "Declined", beside her status
}

// columns returns the party's columns, some of which may be nil.
func (p *party) columns() []*column {
	return []*column{p.name, p.surname, p.roles, p.kinds, p.company, p.refusal, p.email, p.phone, p.status}
}

// slot returns the party's column for a field.
func (p *party) slot(field string) **column {
	return map[string]**column{supplierRole: &p.roles, supplierEmail: &p.email, supplierPhone: &p.phone, supplierStatus: &p.status}[field]
}

// lacks reports whether the party has no column for a field.
func (p *party) lacks(field string) bool { return *p.slot(field) == nil }

// attach gives the party a column, unless it has one for the field.
func (p *party) attach(c *column, field string) {
	if slot := p.slot(field); *slot == nil {
		*slot = c
		c.Field = field
	}
}

// findParties finds the suppliers' columns, and decides whose each address and each status is.
func (l *layout) findParties() {
	for _, c := range l.where((*column).namesSupplier) {
		if p := l.partyAbout(c.subject()); p == nil || c.repeated || c.Chosen {
			l.addParty(c)
		} else if p.name.words.has(contactWords) { // the business comes before its contact person
			p.name.Field = ""
			p.name = c
			c.Field = supplierName
		}
	}
	l.findListedSuppliers()
	l.findPeopleInRows()
	for _, field := range []string{supplierRole, supplierEmail, supplierPhone, supplierStatus} {
		l.attachAll(field)
	}
	l.findRolesByValues()
	l.dropRowIDs()
}

// findListedSuppliers takes a column such as "Vendors" for lists of names, if another column lists their addresses.
func (l *layout) findListedSuppliers() {
	for _, c := range l.where((*column).isFreeText) {
		hasAddresses := func(other *column) bool { return other.kind == emails && c.namesOwnersOf(other) }
		if c.words.are(pluralWords) && slices.ContainsFunc(l.columns, hasAddresses) {
			l.addParty(c)
		}
	}
}

// attachAll gives the parties the columns that can have one of their fields.
func (l *layout) attachAll(field string) {
	columns := l.where(func(c *column) bool {
		return c.supplierField() == field && c.Field != supplierName && l.owner(c) == nil
	})
	for _, c := range columns { // those that say whose they are come first
		if !c.isBare() {
			l.attachNamed(c, field)
		}
	}
	for _, c := range columns {
		if l.owner(c) != nil {
			continue
		}
		ofRow := field == supplierStatus && l.mayBeRowsStatus(c)
		if c.isBare() || c.Chosen || ofRow {
			l.attachBare(c, field)
		}
	}
}

func (l *layout) partyAbout(subject words) *party {
	if at := slices.IndexFunc(l.parties, func(p *party) bool { return slices.Equal(p.subject, subject) }); at >= 0 {
		return l.parties[at]
	}
	return nil
}

// owner returns the party that has a column, or nil.
func (l *layout) owner(c *column) *party {
	for _, p := range l.parties {
		if slices.Contains(p.columns(), c) {
			return p
		}
	}
	return nil
}

// addParty adds the supplier whose name, or else whose address, is in a column.
func (l *layout) addParty(c *column) *party {
	p := &party{subject: c.subject(), trade: tradeOf(c.words), role: roleIn(c.name), name: c}
	qualified := p.trade != nil && c.qualifiesTrade()
	if !c.Chosen && (c.doubtsItsSuppliers() || qualified) {
		p.doubt = doubtful{id: "supplierColumn." + c.id, text: c.Title, guess: guessHired(!c.doubtsItsSuppliers()), lasting: true, indirect: true}
	}
	c.Field = supplierName
	l.parties = append(l.parties, p)
	return p
}
