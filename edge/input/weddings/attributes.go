package weddings

import (
	"slices"
	"strings"
)

// A title such as "Florist email" has a subject, which says whom the column is about, and attributes, which say what it holds.

// attributes are the words that say what a column holds, and not whose it is.
var attributes = []*vocabulary{nameWords, contactWords, emailWords, phoneWords, addressWords, numberWords, statusWords, stageWords, typeWords, plannedWords, cancelledWords}

// subject returns the words that say whom the column is about.
func (c *column) subject() words { return c.words.without(attributes...) }

// isBare reports whether the title leaves open whom the column is about, as "Email" and "Email 2" do.
func (c *column) isBare() bool {
	return !slices.ContainsFunc(c.subject().without(ordinals, leadWords), isWord)
}

// isAboutSupplier reports whether the title names a supplier.
func (c *column) isAboutSupplier() bool { return c.words.has(supplierWords) || tradeOf(c.words) != nil }

// isAside reports whether the title names something that an import has no use for.
func (c *column) isAside() bool { return c.words.has(asideWords, bystanderWords) }

// supplierField returns the field that the column has if it is a supplier's, or "".
func (c *column) supplierField() string {
	w := c.words
	switch {
	case c.Chosen && strings.HasPrefix(c.Field, supplierName):
		return c.Field
	case c.Chosen, !slices.Contains([]string{"", "status", bookedFlag, cancelledFlag}, c.Field):
		return ""
	case c.kind == emails, w.has(emailWords) && c.isTextOrEmpty():
		return supplierEmail
	case c.hasPhones():
		return supplierPhone
	case w.has(asideWords):
		return ""
	case c.Field != "", c.kind != dates && w.has(statusWords), c.kind == flags && w.has(plannedWords, cancelledWords):
		return supplierStatus
	case c.isTextOrEmpty() && c.isTitledAsRole():
		return supplierRole
	case c.kind == texts && c.coupleRoles() > 0 && c.share(isBareRole) >= 0.5:
		return supplierRole
	case c.kind == texts && c.states() > 0.5 && !w.has(noteWords):
		return supplierStatus
	}
	return ""
}

// hasPhones reports whether a column has phone numbers. Its values are not enough, because a reference number looks the same.
func (c *column) hasPhones() bool {
	w := c.words
	if w.has(phoneWords) && c.kind != flags {
		return true
	}
	if c.kind != phones {
		return false
	}
	return w.has(contactWords) || len(c.subject()) == 0 && !w.has(numberWords)
}

// isTitledAsRole reports whether the title says no more than "Role" or "Vendor type".
func (c *column) isTitledAsRole() bool {
	rest := c.words.without(typeWords, supplierWords, contactWords, ordinals)
	return c.words.has(typeWords) && !slices.ContainsFunc(rest, isWord)
}

// namesSupplier reports whether the column has the names of suppliers, and not something else about them.
func (c *column) namesSupplier() bool {
	if c.Chosen || c.Field != "" {
		return c.Field == supplierName
	}
	w := c.words
	t := tradeOf(c.words)
	withAddress := c.kind == emails && !w.has(emailWords, contactWords) // Rosa <rosa@example.com>
	switch {
	case !withAddress && (!c.isTextOrEmpty() || c.supplierField() != ""):
		return false
	case w.has(asideWords, noteWords, addressWords, timeWords, arrivalWords, townWords, typeWords, wishWords):
		return false
	case t == nil:
		isList := slices.ContainsFunc(w, pluralWords.has) && c.share(func(text string) bool { return strings.ContainsAny(text, ",;") }) > 0
		numbered := w.has(companyWords) && hasDigit(c.name) // as in Role 1, Company 1, Email 1
		return w.has(supplierWords) && !w.has(staffWords) && !isList || numbered
	}
	saysMore := slices.ContainsFunc(c.subject(), func(word string) bool { return !isTradeWord(word) && !businessWords.has(word) })
	return w.has(t.people) || !saysMore
}

// doubtsItsSuppliers reports whether a title may mean suppliers who are not booked.
func (c *column) doubtsItsSuppliers() bool { return mayBeSubstitute(c.name) }

// qualifiesTrade reports whether a title says more about a supplier than what she does, and at which part of the day.
// In a whole question, only the words that express a doubt count.
func (c *column) qualifiesTrade() bool {
	if c.doubtsItsSuppliers() {
		return true
	}
	return len(c.words) <= 4 && saysMoreThanTrade(c.subject())
}
