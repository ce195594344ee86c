package weddings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// likeness returns the share of a column's addresses that contain a name from one of the other columns.
func (c *column) likeness(names ...*column) float64 {
	return c.rowShare(func(row int, email string) bool {
		return slices.ContainsFunc(names, func(name *column) bool { return name != nil && sharesName(email, name.cells[row].Words()) })
	})
}

// bestOwner returns the supplier whose names the addresses in a column clearly resemble, or nil.
func (l *layout) bestOwner(c *column) (best *party) {
	most := 0.0
	named := l.where(func(other *column) bool { return other.isFree() && other.namesOwnersOf(c) }) // "Lead" beside "Lead email"
	next := max(c.likeness(l.coupleColumns()...), c.likeness(named...))
	for _, p := range l.parties {
		if p.email != nil {
			continue
		}
		if score := c.likeness(p.name, p.surname); score > most {
			next = max(next, most)
			best, most = p, score
		} else {
			next = max(next, score)
		}
	}
	if most < 0.5 || next > most/2 {
		return nil
	}
	return best
}

// strangersBefore returns the column just before another if it names people who are not the couple, such as parents, or nil.
func (l *layout) strangersBefore(c *column) *column {
	if c.index == 0 {
		return nil
	}
	before := l.columns[c.index-1]
	isPartner := func(row int, text string) bool {
		given, _, _ := strings.Cut(text, " ")
		return wordsOf(given).share(wordsOf(l.coupleIn(row)))
	}
	if before.Field != "" || before.kind != texts {
		return nil
	}
	isContact := before.words.has(contactWords) && !before.isAside()
	if isContact || before.rowShare(isPartner) >= 0.5 {
		return nil
	}
	return before
}

// guessOwner returns whose the addresses in a free column are likely to be, or "".
func (l *layout) guessOwner(c *column) string {
	couple := c.likeness(l.coupleColumns()...)
	stranger := l.strangersBefore(c)
	resemblesStranger := stranger != nil && c.likeness(stranger) >= 0.5
	best := l.bestOwner(c)
	switch {
	case c.words.has(staffWords), c.namesRelatives(), c.isProse():
	case resemblesStranger && (stranger.isAside() || stranger.namesRelatives()):
	case resemblesStranger && couple >= 0.5:
	case best != nil && best.name != nil:
		return supplierEmail + "." + best.name.id
	case couple >= 0.5 && !c.isAboutSupplier(), l.mayBePartner(c):
		return coupleEmail
	case c.doubtsItsSuppliers():
	case c.likeness(l.bestPlace()) >= 0.5:
		return "venue"
	case l.likelyOwner(c, supplierEmail) != "":
		return l.likelyOwner(c, supplierEmail)
	case c.isOneFirm():
	case c.isBusiness(l.resembled(c)), l.sharedByCouples(c) && (l.resembled(c) != nil || c.share(hasName) >= 0.5):
		return supplierName
	}
	return ""
}

// mayBePartner reports whether the names that belong to a column's addresses occur in the couples' names.
func (l *layout) mayBePartner(email *column) bool {
	return slices.ContainsFunc(l.columns, func(c *column) bool {
		inCouple := func(row int, text string) bool { return wordsOf(text).share(wordsOf(l.coupleIn(row))) }
		return c.namesOwnersOf(email) && !isName(c.Field) && c.rowShare(inCouple) >= 0.5
	})
}

func (c *column) namesRelatives() bool {
	return c.share(func(text string) bool { return wordsOf(withoutEmails(text)).has(bystanderWords) }) > 0
}

// isOneFirm reports whether a column has several personal addresses at one domain, which suggests the planner's staff.
func (c *column) isOneFirm() bool {
	addresses, domains := map[string]bool{}, map[string]bool{}
	for _, cell := range c.cells {
		if email := emailInText.FindString(cell.Text); email != "" {
			_, domain, _ := strings.Cut(email, "@")
			addresses[email] = true
			domains[domain] = true
		}
	}
	if len(addresses) < 2 || len(domains) != 1 {
		return false
	}
	return c.share(isOfficeAddress) == 0 && c.share(hasName) == 0
}

// likelyOwner returns the choice of the supplier whom a column is likely to be about, or "".
func (l *layout) likelyOwner(c *column, field string) string {
	p := l.rowParty()
	if p != nil && !l.variesWithinWeddings(c) {
		return ""
	}
	if p == nil && c.index > 0 && c.isAboutSupplier() {
		p = l.owner(l.columns[c.index-1])
	}
	if p == nil || p.name == nil || !p.lacks(field) {
		return ""
	}
	return field + "." + p.name.id
}

// ownersFor returns a choice for each supplier who lacks a field.
func (l *layout) ownersFor(c *column, field string) (all []Choice) {
	what := map[string]string{supplierEmail: "email", supplierPhone: "phone", supplierStatus: "status"}[field]
	for _, p := range l.parties {
		if p.lacks(field) && p.name != nil && p.name != c {
			all = append(all, Choice{field + "." + p.name.id, fmt.Sprintf("The %s of the supplier in %.40q", what, p.name.Title)})
		}
	}
	return all
}

// sharesName reports whether an email address, or the text around it, contains one of the words of a name.
func sharesName(email, name string) bool {
	if email == "" {
		return false
	}
	email = umlauts.Replace(strings.ToLower(email))
	plain := table.Plain(email)
	parts := wordsOf(email)
	parts = parts[:max(len(parts)-1, 0)] // without the top-level domain
	for _, word := range wordsOf(umlauts.Replace(withoutEmails(name))).without(weddingWords) {
		if len(word) > 3 && strings.Contains(plain, word) {
			return true
		}
		if len(word) > 1 && slices.ContainsFunc(parts, func(part string) bool { return spellsName(part, word) }) {
			return true
		}
	}
	return false
}

// spellsName reports whether a part of an address is a name, perhaps with an initial before it or anything after it.
func spellsName(part, name string) bool {
	if part == name {
		return true
	}
	return len(name) > 2 && (strings.HasPrefix(part, name) || part[1:] == name)
}

// umlauts makes "mueller" match "Müller".
var umlauts = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u", "ß", "ss")

// officeMailboxes are the typical local parts of a business's address.
var officeMailboxes = vocabularyOf(`info hello hi hallo office contact kontakt contacto booking* event* sales studio team admin enquiries reserva*
	bonjour hola orders gigs devis pedidos`)

func isOfficeAddress(email string) bool {
	mailbox, _, _ := strings.Cut(emailInText.FindString(email), "@")
	return officeMailboxes.has(strings.ToLower(mailbox))
}

// looksLikeBusiness reports whether an address is an office's, or its owner's name is in its domain or has a trade.
func looksLikeBusiness(name, email string) bool {
	_, domain, _ := strings.Cut(email, "@")
	return isOfficeAddress(email) || sharesName(domain, name) || tradeOf(wordsOf(name)) != nil
}

// namesOwnersOf reports whether a column may say who owns the addresses in another, as "Lead" does for "Lead email".
func (c *column) namesOwnersOf(email *column) bool {
	subject := email.subject()
	return c.kind == texts && len(subject) > 0 && slices.Equal(c.subject().without(firstNameWords, lastNameWords), subject)
}
