package weddings

import (
	"slices"
	"strings"
)

// isSuppliersName reports whether a supplier's name can be taken as it is. Where names have capitals, "the usual" is none.
func isSuppliersName(s Supplier, p *party) bool {
	w := wordsOf(s.Name)
	hasOwnAddress := p.email != nil && s.Email != ""
	if isSentence(s.Name) && !hasOwnAddress || strings.HasSuffix(s.Name, "*") {
		return false
	}
	if callsOff(w) || w.has(refusedWords, passedOverWords, tentativeWords) {
		return false
	}
	if s.Email != "" || s.Name == "" {
		return hasOwnAddress || !hasPreamble(s)
	}
	if w.has(providerWords) || w.has(bystanderWords) && !isProperName(s.Name) {
		return false
	}
	if isCapitalized(s.Name) { // "asked Rosa" and "Her own"
		return hasDigit(s.Name) || smallWords(s.Name) == 0
	}
	mayBeFullName := len(w) == 2 && len(w.without(remarkWords)) == 2 && tradeOf(w) == nil
	return !p.name.capitalized || mayBeFullName
}

// hasPreamble reports whether a supplier's name has ordinary words before the part that her address has, as in "Hoping for Rosa".
func hasPreamble(s Supplier) bool {
	parts := strings.Fields(s.Name)
	at := slices.IndexFunc(parts, func(part string) bool { return sharesName(s.Email, part) })
	if at < 0 || s.Name == strings.ToLower(s.Name) {
		return false
	}
	return smallWords(strings.Join(parts[:at], " ")) > 0
}

// remarkWords occur in short remarks, such as "still looking", and not in people's names.
var remarkWords = vocabularyOf(`via by through from to still yet own noch uber durch eigen* encore par chez a todavia por sin propi* ancora da
	tramite nog door zelf`)

// providerWords say that the venue or the couple do a supplier's work.
var providerWords = vocabularyOf("venue in_house inhouse included diy family friend")
