package weddings

import (
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/edge/input/table"
)

// Dates, times and addresses are found by their form, wherever they stand in a cell.

var (
	// token matches a word or a number, with the punctuation that belongs to a date.
	token = regexp.MustCompile(`[\pL\d](?:[\pL\d./-]*[\pL\d])?\.?`)
	// bracketed matches a remark in brackets.
	bracketed = regexp.MustCompile(`\([^()]*\)`)
	// numericDay matches a date in digits alone. Without a year, only the form 23.04. differs from a time or a fraction.
	numericDay = regexp.MustCompile(`(?:^| )(?:\d+[./-]\d\d?[./-]\d{2,4}\.?|\d\d?\.\d\d?\.)$`)
	// shortDay matches a date such as 6/12, which counts only at the beginning of a cell.
	shortDay = regexp.MustCompile(`^[0-3]?\d/[0-3]?\d$`)
	// endsDay matches the end of a date that names its month. A year needs four digits there, or it could be an hour.
	endsDay = regexp.MustCompile(`\d{4}$|^\D*\d\d?\D*$`)
)

// dayTokens is the length of the longest date, as in "sábado 15 de mayo de 2027".
const dayTokens = 6

// findDay returns the only date that a text has outside of brackets, or "".
func findDay(text string) (found string) {
	if !hasDigit(text) {
		return ""
	}
	text = bracketed.ReplaceAllString(withoutEmails(text), "|")
	tokens := token.FindAllStringIndex(text, maxWords)
	for i := 0; i < len(tokens); i++ {
		for last := min(i+dayTokens, len(tokens)) - 1; last >= i; last-- {
			day := text[tokens[i][0]:tokens[last][1]]
			if !isBareDay(day) && (i > 0 || !shortDay.MatchString(day)) {
				continue
			}
			if found != "" {
				return ""
			}
			found, i = day, last
			break
		}
	}
	return found
}

// isBareDay reports whether a text is a date without a time. It may lack its year.
func isBareDay(text string) bool {
	if !hasDigit(text) || strings.ContainsAny(text, "\n|:") {
		return false
	}
	if !numericDay.MatchString(text) && (!endsDay.MatchString(text) || !slices.ContainsFunc(wordsOf(text), table.IsMonth)) {
		return false
	}
	return isDateText(text) || isDate(inYear(text, "2028"))
}

// clockInText matches what can only be a time of day.
var clockInText = regexp.MustCompile(`(?i)\b(?:\d\d?(?:[:.]\d\d)? ?(?:[ap]m|uhr|uur)|\d\d?:\d\d[ap]|\d\d?[:.h]\d\d(?: ?h|u)?|\d\d? ?h|(?-i:ore|alle|las|um|om|h) \d\d?(?:[:.]\d\d)?(?: uhr| uur)?|noon)\b`)

// clockIn returns the time of day in a text that has exactly one and no other number, and "" otherwise.
func clockIn(text string) string {
	written := clockInText.FindString(text)
	if _, _, ok := timeofday.ParseRange(written); !ok || hasDigit(strings.Replace(text, written, "", 1)) {
		return ""
	}
	return written
}

// segmentEnd separates the things in a cell.
var segmentEnd = regexp.MustCompile(`[\n,;|()@]|\s[-–—/·]+\s|\*\*`)

// segmentsOf returns the parts of a text that have a letter or a digit. Addresses must have been taken out.
func segmentsOf(text string) (all []string) {
	for _, s := range segmentEnd.Split(text, maxWords) {
		if s = strings.Trim(s, punctuation+"\r"); table.IsName(s) {
			all = append(all, s)
		}
	}
	return all
}

// ceremonySegment returns the part of a text that has the time of the ceremony, or "". Of several times, it is the one that says so, or
// else the first.
func ceremonySegment(text string) string {
	timed := slices.DeleteFunc(segmentsOf(text), func(s string) bool {
		return clockIn(s) == "" || wordsOf(s).has(arrivalWords, receptionWords, endWords, guestWords, appointmentWords)
	})
	if len(timed) == 0 {
		return ""
	}
	return timed[max(0, slices.IndexFunc(timed, func(s string) bool { return wordsOf(s).has(ceremonyWords) }))]
}

// withoutClock removes a time from a segment, together with the words that only introduce it.
func withoutClock(segment string) string {
	rest := clockInText.ReplaceAllString(segment, "")
	if wordsOf(rest).only(ceremonyWords, riteWords, startWords, timeWords, connectors) {
		return ""
	}
	return strings.Join(slices.DeleteFunc(strings.Fields(rest), func(part string) bool { return wordsOf(part).are(ceremonyWords) }), " ")
}

// withoutPhones removes the phone numbers from a text that has no address.
func withoutPhones(text string) string {
	return phoneInText.ReplaceAllStringFunc(text, func(number string) string {
		if isPhone(unbracketed(number)) {
			return ""
		}
		return number
	})
}

// withoutAddresses returns a text without its email addresses and phone numbers.
func withoutAddresses(text string) string {
	rest := withoutPhones(withoutEmails(text))
	if rest == text {
		return text
	}
	rest = strings.Join(strings.Fields(trimmed(emptyBrackets.ReplaceAllString(rest, ""))), " ")
	return beforeAmpersand.ReplaceAllString(rest, " &")
}

// These match the punctuation that an address leaves behind.
var (
	emptyBrackets   = regexp.MustCompile(`\([ ,;/]*\)|<>`)
	beforeAmpersand = regexp.MustCompile(`[ ,;/-]+ &`)
)
