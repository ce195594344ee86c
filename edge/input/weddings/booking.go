package weddings

import (
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// These functions interpret what a text says about the booking of a wedding or a supplier. Only stateOf and isRefusal are
// certain. The others raise a question, or supply its guess.

// The statuses of a wedding.
const (
	planned   = "planned"
	postponed = "postponed"
	cancelled = "cancelled"
)

// stateOf returns the status that a text states beyond doubt, or "".
func stateOf(text string) string {
	w := wordsOf(text)
	hedged := w.has(negations) || strings.Contains(text, "?") || isReserve(text)
	yes, _ := readFlag(text)
	switch {
	case yes:
		return planned
	case table.Plain(text) == "calledoff":
		return cancelled
	case hedged:
		return ""
	case w.has(agreedWords) && w.only(agreedWords, offerWords):
		return planned
	case w.has(paymentWords) && w.has(receivedWords) && w.only(paymentWords, receivedWords):
		return planned
	case w.has(openWords):
		return ""
	case startsWithCancellation(w) && !w.has(postponedWords, policyWords):
		return cancelled
	case w.has(postponedWords) && w.only(postponedWords, weddingWords, eventWords):
		return postponed
	case w.has(plannedWords) && !slices.ContainsFunc(w.without(plannedWords, plannedDetails), isWord):
		return planned
	}
	return ""
}

// startsWithCancellation distinguishes "Booking cancelled by client" from "Signed, brunch cancelled".
func startsWithCancellation(w words) bool {
	rest := w.without(weddingWords, eventWords, coupleWords, supplierWords, auxiliaries)
	return len(rest) > 0 && cancelledWords.has(rest[0])
}

var auxiliaries = vocabularyOf("was been hat wurde ha se")

// isReserve reports whether a text has the word "reserve", for a substitute. Without accents, the French for "booked" is the same.
func isReserve(text string) bool {
	return slices.Contains(strings.Fields(strings.ToLower(text)), "reserve")
}

// isWord reports whether a word is more than a number.
func isWord(word string) bool { return strings.Trim(word, "0123456789") != "" }

// isRefusal reports whether a supplier's status says beyond doubt that she does not work on a wedding.
func isRefusal(text string) bool {
	w := wordsOf(text)
	if yes, isFlag := readFlag(text); isFlag {
		return !yes
	}
	if w.has(negations) {
		return len(w) > 1 && w.only(negations, hiredWords)
	}
	return w.has(refusedWords) || stateOf(text) == cancelled
}

// leaning returns the likeliest answer to the question whether a status means booked: a wedding's status or answerSkip. It
// returns "" if no word of the text is known.
func leaning(text string) string {
	w := wordsOf(text)
	yes, isFlag := readFlag(text)
	switch {
	case yes, w.has(notStartedWords):
		return planned
	case w.has(plannedWords) && slices.ContainsFunc(clausesOf(text), isHarmless):
		return planned
	case w.has(calledOffWords), w.has(cancelledWords) && !w.has(negations, policyWords):
		return cancelled
	case w.has(postponedWords):
		return postponed
	case w.has(paymentWords) && !w.has(openWords, refusedWords, offerWords): // whether it is paid or due
		return planned
	case isFlag, strings.Contains(text, "?"), isReserve(text), w.has(negations, openWords, tentativeWords, refusedWords, passedOverWords, cancelledWords):
		return answerSkip
	case len(w) > 1 && noWords.has(w[0]), w.has(offerWords) && w.has(ongoingWords):
		return answerSkip
	case w.has(plannedWords, agreedWords, underWayWords), len(w) > 1 && yesWords.has(w[0]) && w[0] != "s":
		return planned
	case w.has(offerWords), w.has(contractWords) && w.has(sentWords, missingWords):
		return answerSkip
	case w.has(contractWords):
		return planned
	}
	return ""
}

// isState reports whether a text looks like the value of a status, even if its meaning is open.
func isState(text string) bool {
	w := wordsOf(text)
	if len(w) > 4 {
		return false
	}
	if w.has(calledOffWords, passedOverWords, tentativeWords) {
		return true
	}
	telling := []*vocabulary{plannedWords, agreedWords, underWayWords, cancelledWords, postponedWords, refusedWords, openWords, offerWords}
	rest := w.without(telling...).without(plannedDetails, negations, sentWords)
	return w.has(telling...) && len(rest) <= len(w)/3
}

// callsOff reports whether a remark may say that something does not take place as planned.
func callsOff(w words) bool {
	return w.has(calledOffWords, movedWords) || w.has(cancelledWords, postponedWords) && !w.has(policyWords)
}

// lacksCommitment reports whether a remark may say that something is not booked, as "no contract yet" does.
func lacksCommitment(w words) bool {
	return w.has(tentativeWords) || w.has(commitmentWords) && w.has(negations, contractions, openWords, missingWords)
}

// doubtsWedding reports whether a clause of a remark may say that its wedding is not booked. Words such as "tbc" are as often about
// a detail, so they count only if they stand alone.
func doubtsWedding(w words) bool {
	if callsOff(w) || w.has(negations, contractions) && w.has(marryWords) {
		return true
	}
	if w.has(detailWords) {
		return false
	}
	rest := w.without(openWords, offerWords, sentWords, onlyWords, hedgeWords, weddingWords, dateWords)
	bare := w.has(openWords, offerWords) && !slices.ContainsFunc(rest, isWord)
	return bare || lacksCommitment(w)
}

// doubtsSupplier reports whether a clause about a supplier may say that she is not booked.
func doubtsSupplier(w words) bool {
	if callsOff(w) || w.has(refusedWords, passedOverWords) {
		return true
	}
	if w.has(detailWords) {
		return false
	}
	quoted := w.has(offerWords) && (w.has(negations) || !w.has(agreedWords, plannedWords))
	if quoted || w.has(openWords) {
		return true
	}
	saysMore := slices.ContainsFunc(w.without(negations, noWords), func(word string) bool { return !isTradeWord(word) })
	denied := w.has(negations, noWords) && !saysMore
	return denied || lacksCommitment(w)
}

// clauseEnd separates the statements of a remark. A comma or a full stop counts only before a space, so numbers stay whole.
var clauseEnd = regexp.MustCompile(`[;!\n]|[,.] | [-–] `)

func clausesOf(text string) []words {
	return lists.Map(clauseEnd.Split(withoutEmails(text), maxWords), wordsOf)
}

func isKnownStatus(text string) bool { return leaning(text) != "" }

func isOffOrTentative(w words) bool { return callsOff(w) || w.has(tentativeWords) }

// guessHired returns the guess for a question about a booking: planned if it is likely, and otherwise answerSkip.
func guessHired(likely bool) string {
	if likely {
		return planned
	}
	return answerSkip
}
