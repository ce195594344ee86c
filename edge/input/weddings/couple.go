package weddings

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/input/table"
)

// names holds the parts of the couple's cell.
type names struct {
	couple  string
	venue   string // as in "Ida & Bo @ The Barn"
	emails  []string
	remarks []string // what may say whether the wedding is booked
}

var (
	// weddingOf matches the words around the names in "Wedding of Sam and Tia" and "Sam and Tia's Wedding".
	weddingOf = regexp.MustCompile(`(?i)^(?:wedding(?: of)?|hochzeit(?: von)?|mariage(?: de)?|boda(?: de)?|matrimonio(?: di)?|bruiloft(?: van)?)[ :–-]+|(?:['’]s)?[ :–-]+(?:wedding|hochzeit)$`)
	// nameEnd separates the names from a remark before or after them.
	nameEnd = regexp.MustCompile(`\s[-–|]\s|:\s|[()\[\]]|\*\*`)
)

// readNames reads the couple's cells in a row.
func (r *record) readNames() names {
	text := r.Name()
	if r.options.Basic || r.export {
		return names{couple: text}
	}
	first, second := r.Text("partner1"), r.Text("partner2")
	onlySurnames := text != "" && text == r.Text("lastName")
	if onlySurnames && first != "" && second != "" {
		text = first + " & " + second
	}
	n := names{emails: emailInText.FindAllString(text, -1)}
	text = cmp.Or(withoutAddresses(text), text)
	if couple, venue, found := strings.Cut(text, " @ "); found && (r.projectNames || !r.table.Has("id")) {
		text = couple
		n.venue = venue
	}
	n.couple = withoutIcon(text)
	var plain []string
	for _, part := range nameEnd.Split(n.couple, -1) {
		part = strings.TrimSpace(part)
		if part != n.couple && r.isRemarkOnNames(part) {
			n.remarks = append(n.remarks, part)
		} else if part != "" {
			plain = append(plain, part)
		}
	}
	if len(n.remarks) > 0 && len(plain) > 0 {
		n.couple = strings.Join(plain, " - ")
	}
	paired := slices.DeleteFunc(slices.Clone(plain), func(part string) bool { return !joiner.MatchString(part) })
	if r.projectNames && len(paired) == 1 {
		n.couple = weddingOf.ReplaceAllString(paired[0], "")
		if last := plain[len(plain)-1]; last != paired[0] && namesVenue(last) {
			n.venue = last
		}
	}
	return n
}

func withoutIcon(text string) string {
	return cmp.Or(strings.TrimLeftFunc(text, func(c rune) bool { return unicode.In(c, unicode.So, unicode.Mn, unicode.Zs) }), text)
}

// isRemarkOnNames reports whether a part of the couple's cell may say whether the wedding is booked. Unknown words count
// only if they are in lower case, and the table has people to notify.
func (r *record) isRemarkOnNames(part string) bool {
	w := wordsOf(part)
	guess := leaning(part)
	switch {
	case joiner.MatchString(part) && isProperName(part):
		return false
	case r.table.Has("id") && !r.severalRows: // scripts import such tables, which have no people to notify
		return isOffOrTentative(w)
	case guess != "":
		return guess != planned
	}
	return r.severalRows && !isCapitalized(part) && slices.ContainsFunc(w.without(weddingWords), isWord)
}

// isBareCouple reports whether a text has nothing but two names, unlike "Tour Ida & Bo". The first must not have more words than the second.
func isBareCouple(text string) bool {
	halves := joiner.Split(text, 2)
	if len(halves) != 2 || !isProperName(text) || nameEnd.MatchString(text) {
		return false
	}
	return len(strings.Fields(halves[0])) <= len(strings.Fields(halves[1]))
}

// nameDoubt returns the reason to ask about a row because of the couple's cell.
func (r *record) nameDoubt() doubtful {
	n := r.names
	name := r.Name()
	w := wordsOf(name)
	hedged := strings.ContainsAny(name, "?*†") && r.severalRows // a footnote can say anything
	switch {
	case r.export:
		return doubtful{}
	case name != "" && !table.IsName(n.couple): // it had only addresses
		return r.doubt("booked", name, answerSkip)
	case !r.table.Has("id") && hasDigit(name) && smallWords(name) > 2: // the cell has the whole wedding
		return r.doubt("booked", name, answerSkip)
	case isOffOrTentative(w), hedged, slices.ContainsFunc(n.remarks, isKnownStatus):
		return r.doubt("booked", name, answerSkip)
	case len(n.remarks) > 0:
		return r.doubt("booked", name, guessHired(namesWedding(name)))
	}
	return doubtful{}
}

// coupleAddresses returns the couple's addresses in a row. In a row about another person, the address is not theirs.
func (r *record) coupleAddresses(couple string) []string {
	if len(r.addressColumns)+len(r.names.emails) == 0 {
		return nil
	}
	var all []string
	if n := r.names; len(n.emails) <= 2 && isProperName(n.couple) {
		all = r.addressesIn(strings.Join(n.emails, " "))
	}
	otherClient := r.hasOtherClient(wordsOf(couple))
	otherContact := r.hasOtherContact()
	for _, c := range r.addressColumns {
		aboutOther := otherClient || otherContact && c.isBare()
		stranger := aboutOther && !c.Chosen || r.hasOtherOwner(c, wordsOf(couple))
		for _, part := range partsOf(r.At(c.index)) {
			if stranger || namesStranger(part, wordsOf(couple)) {
				r.leaveOut(part, "the address may not be the couple's; to take it, enter it on the wedding's page")
				continue
			}
			all = append(all, r.addressesIn(part)...)
		}
	}
	return all
}

// hasOtherContact reports whether the row's contact person is described as a relative or as staff.
func (r *record) hasOtherContact() bool {
	return slices.ContainsFunc(r.remarkColumns, func(c *column) bool {
		describesContact := c.Field == "" && c.words.has(contactWords, typeWords) && !c.isAside()
		return describesContact && wordsOf(withoutEmails(r.At(c.index))).has(bystanderWords, staffWords)
	})
}

// hasOtherOwner reports whether the names that belong to a column of addresses, such as "Alt contact name", are not the couple's.
func (r *record) hasOtherOwner(email *column, couple words) bool {
	var owner words
	for _, c := range r.ownerColumns[email] {
		owner = append(owner, wordsOf(r.At(c.index))...)
	}
	return owner.has(bystanderWords) || len(owner) > 0 && !owner.share(couple)
}

// hasOtherClient reports whether the row's client is not one of the couple.
func (r *record) hasOtherClient(couple words) bool {
	person := wordsOf(r.Text(personName) + " " + r.Text("firstName") + " " + r.Text("lastName"))
	if len(person) == 0 || slices.Contains(couple, person[0]) {
		return false
	}
	return r.couplesRepeat || !person.share(couple) // among several people, a surname may be a relative's
}

// namesStranger reports whether the text around an address names someone other than the couple.
func namesStranger(text string, couple words) bool {
	if !emailInText.MatchString(text) {
		return false
	}
	e := parseEntry(text)
	w := wordsOf(e.name + " " + e.role + " " + strings.Join(e.remarks, " "))
	if w.has(bystanderWords, staffWords, venueWords) {
		return true
	}
	isCouple := w.share(couple) || w.has(coupleWords, firstPartnerWords, secondPartnerWords) || sharesName(e.email, couple.String())
	return !isCouple && (tradeOf(w) != nil || e.name != strings.ToLower(e.name))
}

// addressesIn returns the email addresses in a cell of the couple's. Text that has none is left out.
func (r *record) addressesIn(text string) (all []string) {
	for _, found := range emailInText.FindAllString(text, -1) {
		if parsed, err := address.ParseEmail(found); err == nil {
			all = append(all, parsed.Value)
		}
	}
	if text != "" && len(all) == 0 {
		r.leaveOut(text, "it is not an email address")
	}
	return all
}
