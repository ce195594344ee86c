package weddings

import (
	"slices"
	"strings"
)

// tradeOf returns the first trade that the words name, or nil.
func tradeOf(w words) *trade {
	for i := range trades {
		if w.has(trades[i].people, trades[i].goods) {
			return &trades[i]
		}
	}
	return nil
}

func isTradeWord(word string) bool { return tradeOf(words{word}) != nil }

// tradeIn returns the word of a business's name that says what it does, or "".
func tradeIn(name string) string {
	for word := range strings.FieldsSeq(name) {
		if tradeOf(wordsOf(word)) != nil {
			return strings.Trim(word, punctuation)
		}
	}
	return ""
}

// roleIn returns the role that a title names, such as "Florist" in "Florist name" and in "Who is your florist?".
func roleIn(title string) string {
	parts := strings.Fields(strings.NewReplacer("_", " ", "?", "", ":", "", "*", "", "'s ", " ", "’s ", " ").Replace(title))
	says := func(part string) bool { return len(wordsOf(part).without(attributes...).without(supplierWords)) > 0 }
	if w := wordsOf(title); len(parts) > 4 && tradeOf(w) != nil {
		says = func(part string) bool { return tradeOf(wordsOf(part)) != nil }
	}
	for i, part := range slices.Backward(parts) {
		if wordsOf(part).are(supplierWords, groupWords) && isTrade(strings.Join(parts[i+1:], " ")) { // "Vendor team" above "Florist"
			parts = parts[i+1:]
			break
		}
	}
	for len(parts) > 0 && !says(parts[0]) {
		parts = parts[1:]
	}
	for len(parts) > 0 && !says(parts[len(parts)-1]) && parts[len(parts)-1] != "van" { // in English, it is no filler
		parts = parts[:len(parts)-1]
	}
	if role := strings.Join(parts, " "); strings.Trim(role, "#0123456789") != "" && !wordsOf(role).are(teamWords) {
		return role
	}
	return ""
}

var groupWords = vocabularyOf("team")

// isRole reports whether a cell says what someone does at a wedding.
func isRole(text string) bool {
	w := wordsOf(text)
	return isTrade(text) || len(w) <= 4 && w.has(firstPartnerWords, secondPartnerWords)
}

// isTrade is like isRole, for a supplier.
func isTrade(text string) bool {
	w := wordsOf(text)
	return len(w) <= 4 && (tradeOf(w) != nil || w.has(venueWords, roomWords))
}

// isBareRole is like isRole, for a cell that cannot be a name.
func isBareRole(text string) bool {
	w := wordsOf(text)
	if isCoupleRole(text) || w.has(bystanderWords) {
		return true
	}
	return len(w) == 1 && isRole(text)
}

// isCoupleRole reports whether a role, such as "Bride", means the couple or one of them.
func isCoupleRole(text string) bool {
	w := wordsOf(text).without(emailWords, contactWords)
	return len(w) > 0 && w.only(coupleWords, firstPartnerWords, secondPartnerWords, partnerWords, ordinals, futureWords)
}

var futureWords = vocabularyOf("futur")

// saysMoreThanTrade reports whether a title or a role has a word beyond what a supplier does, and at which part of the day.
func saysMoreThanTrade(w words) bool {
	rest := w.without(businessWords, teamWords, ceremonyWords, receptionWords, weddingWords, coupleWords, firstPartnerWords, venueWords, supplierWords)
	return slices.ContainsFunc(rest, func(word string) bool { return isWord(word) && !isTradeWord(word) })
}

// mayBeSubstitute reports whether a title or a role may mean a supplier who is not booked, as "Backup florist" does.
func mayBeSubstitute(text string) bool {
	w := wordsOf(text)
	return isReserve(text) || w.has(candidateWords, refusedWords, passedOverWords) || w.without(teamWords).has(openWords, oldWords, spareWords)
}
