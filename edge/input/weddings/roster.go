package weddings

import "slices"

// Some tables have a row for each supplier or person, so that a wedding takes several rows. A column then has the role.

// rowParty returns the supplier of a table that has one row for each, or nil.
func (l *layout) rowParty() *party {
	if len(l.parties) == 1 && l.parties[0].role == "" {
		return l.parties[0]
	}
	return nil
}

// findPeopleInRows finds the names in a table that has a row for each person, with a column for the person's role.
func (l *layout) findPeopleInRows() {
	roles := l.where(func(c *column) bool {
		return c.hasRoles() || l.listsTradesByID(c)
	})
	if len(roles) == 0 || slices.ContainsFunc(l.parties, func(p *party) bool { return p.role == "" }) {
		return
	}
	if len(l.parties) > 0 && roles[0].share(isTrade) == 0 { // they say who the wedding's one contact is
		return
	}
	people := l.where(l.namesRowsPerson)
	hasOtherNames := slices.ContainsFunc(l.columns, func(c *column) bool {
		return isName(c.Field) && c.Field != "lastName" && !slices.Contains(people, c)
	})
	listsCouple := roles[0].coupleRoles() > 0
	if len(people) == 0 {
		people = l.where((*column).hasEntries)
	}
	if len(people) == 0 && listsCouple {
		people = l.where((*column).hasUnclaimedNames)
	}
	if len(people) == 0 {
		return
	}
	name := people[0]
	if !hasOtherNames && !listsCouple && !l.variesWithinIDs(name) { // they are the couples
		return
	}
	surnames := l.with("lastName")
	at := slices.IndexFunc(people, func(c *column) bool { return c.Field == "firstName" })
	if at >= 0 { // beside a first name, "Name" is the surname
		name = people[at]
		surnames = append(surnames, slices.DeleteFunc(slices.Clone(people), func(c *column) bool { return c == name || c.known != "couple" })...)
	}
	for _, c := range people {
		c.Field = ""
	}
	p := l.addParty(name)
	p.subject = words{"person"}
	p.role = ""
	p.attach(roles[0], supplierRole)
	kinds := l.where(func(c *column) bool { return c.supplierField() == supplierRole && c.coupleRoles() > 0 })
	if len(kinds) > 0 {
		p.kinds = kinds[0]
		kinds[0].Field = supplierRole
	}
	if at >= 0 && len(surnames) > 0 {
		p.surname = surnames[0]
		surnames[0].Field = supplierName
	}
	for _, c := range l.where((*column).isFree) {
		titledAsCompany := c.words.has(companyWords) && c.words.only(companyWords, nameWords)
		if c.kind == texts && titledAsCompany && p.company == nil {
			p.company = c
			c.Field = supplierName
		}
	}
}

// variesWithinIDs reports whether two rows with one ID differ in a column, as the names do on a sheet of suppliers.
func (l *layout) variesWithinIDs(c *column) bool {
	return slices.ContainsFunc(l.with("id"), func(ids *column) bool {
		return c.variesWithin(func(row int) string { return ids.cells[row].Words() })
	})
}

// listsTradesByID reports whether a free column has several trades for one wedding's ID.
func (l *layout) listsTradesByID(c *column) bool {
	return c.isFreeText() && c.share(isTrade) >= 0.75 && l.variesWithinIDs(c)
}

func (c *column) hasRoles() bool { return c.supplierField() == supplierRole && c.share(isRole) > 0 }

// namesRowsPerson reports whether a column may name the person whom each row is about.
func (l *layout) namesRowsPerson(c *column) bool {
	if c.Chosen {
		return c.Field == personName
	}
	hasNames := c.Field == personName || c.Field == "couple" || c.Field == "firstName"
	if !hasNames && !c.isFreeText() {
		return false
	}
	if c.share(namesWedding) == 1 {
		return false
	}
	if c.Field == "couple" && l.variesWithinIDs(c) {
		return true
	}
	titled := len(c.words) > 0 && c.words.only(nameWords, contactWords, firstNameWords)
	return titled || c.isFree() && l.namesMailboxes(c)
}

// hasEntries reports whether a free column has names that are followed by their addresses.
func (c *column) hasEntries() bool {
	return c.isFree() && c.kind == emails && !c.isProse() && c.share(hasName) >= 0.75
}

// hasUnclaimedNames reports whether a free column has mostly names, no usual value, and no other use for a supplier.
func (c *column) hasUnclaimedNames() bool {
	if !c.mayHaveNames() || c.supplierField() != "" {
		return false
	}
	return c.share(isProperName) >= 0.75 && c.usual == ""
}

// namesMailboxes reports whether a column has the names of those whose addresses are in another column.
func (l *layout) namesMailboxes(c *column) bool {
	return slices.ContainsFunc(l.columns, func(other *column) bool { return other.kind == emails && other.likeness(c) >= 0.5 })
}

// findRolesByValues gives the suppliers of a table with one row for each the column that lists trades, whatever its title.
func (l *layout) findRolesByValues() {
	p := l.rowParty()
	if p == nil || p.roles != nil {
		return
	}
	for _, c := range l.where((*column).isFree) {
		if c.kind == texts && c.share(isRole) >= 0.5 && !c.words.has(noteWords) {
			p.attach(c, supplierRole)
		}
	}
}

// mayBeRowsStatus reports whether a status may be the supplier's in a table with one row for each, although its title does not say so.
// A supplier is booked too, and a wedding's status would be the same in all of its rows.
func (l *layout) mayBeRowsStatus(c *column) bool {
	if l.rowParty() == nil {
		return false
	}
	varies := c.kind == texts && !c.words.has(weddingWords) && l.variesWithinWeddings(c)
	return varies || c.subject().only(bookingWords, offerWords)
}

// dropRowIDs ignores the IDs in a table with a row for each supplier, if they number the rows and not the weddings.
func (l *layout) dropRowIDs() {
	if l.rowParty() == nil || !l.options.WithoutIDs || l.export {
		return
	}
	if !l.has("couple") || !l.has("date") {
		return
	}
	days := l.with("date")[0].cells
	for _, c := range l.with("id") {
		seen := map[string]bool{}
		repeats := c.rowShare(func(row int, _ string) bool {
			wedding := l.coupleIn(row) + days[row].Words()
			repeat := seen[wedding]
			seen[wedding] = true
			return repeat
		})
		if repeats > 0.25 && c.isUnique() && !c.Chosen {
			c.Field = ""
			c.Chosen = true
			l.table.Note("the column %.40q is ignored, because it differs between the rows of one wedding", c.Title)
		}
	}
}
