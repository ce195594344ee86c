package weddings

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event/address"
)

// entry is what someone has typed about one supplier, as in "Rosa Lang (flowers), rosa@example.com - deposit paid". Each word
// of the text is in one of its fields.
type entry struct {
	name, role, email, phone string
	remarks                  []string
}

// punctuation separates the parts of an entry.
const punctuation = " ,;:/|-–<>()"

func parseEntry(text string) (e entry) {
	if isOnlyWords(text) {
		return entry{name: text}
	}
	text = linkAfter.ReplaceAllString(text, "")
	if phone := unbracketed(phoneInText.FindString(emailInText.ReplaceAllString(text, "@"))); isPhone(phone) {
		e.phone = phone
		text = strings.Replace(text, phone, "", 1)
	}
	after := ""
	if at := emailInText.FindStringIndex(text); at != nil {
		parsed, _ := address.ParseEmail(text[at[0]:at[1]]) // it stays empty if it is invalid
		after = trimmed(text[at[1]:])
		text = text[:at[0]]
		e.email = parsed.Value
	}
	e.name = text
	if e.email+e.phone+after != "" {
		e.name = trimmed(text)
	}
	if e.name == "" && isProperName(after) {
		e.name, after = after, ""
	}
	e.add(cutLabel(&e.name))
	e.add(after)
	e.add(cutRemark(&e.name))
	return e
}

func hasName(text string) bool { return parseEntry(text).name != "" }

// add sorts the parts of a remark into the role and the other remarks.
func (e *entry) add(remark string) {
	first, rest, _ := strings.Cut(remark, ", ")
	if isTrade(first) && leaning(first) == "" && !mayBeSubstitute(first) {
		e.role = first
		remark = rest
	}
	if strings.ContainsFunc(remark, func(r rune) bool { return !strings.ContainsRune(punctuation+".", r) }) {
		e.remarks = append(e.remarks, remark)
	}
}

// isSetOff reports whether a text has one address, with punctuation between it and the rest. "rosa lang@example.com" is a typo.
func (e *entry) isSetOff(text string) bool {
	if e.email == "" || strings.Count(text, "@") != 1 {
		return false
	}
	return strings.ContainsAny(text, ",;:(|/") || strings.Contains(text, " - ")
}

// trimmed removes the punctuation around a part of an entry. It keeps a bracket whose partner is within the part.
func trimmed(text string) string {
	text = strings.Trim(text, punctuation)
	if strings.Count(text, "(") > strings.Count(text, ")") {
		return text + ")"
	}
	return strings.Replace(text, ")", "", strings.Count(text, ")")-strings.Count(text, "("))
}

// unbracketed removes a bracket that opens before a phone number, unless it closes within it.
func unbracketed(phone string) string {
	if strings.Contains(phone, ")") {
		return phone
	}
	return strings.TrimPrefix(phone, "(")
}

var (
	// linkAfter matches the link that an export adds to the name of a related record.
	linkAfter = regexp.MustCompile(` \(https?://[^\s()]*\)$`)
	// remarkAfter matches what follows a name in "Rosa (declined)", "Rosa - tbc" and "Rosa?".
	remarkAfter = regexp.MustCompile(`\s*(?:\(([^()]*)\)|\s[-–]\s([^-–]*)|(\?+))$`)
)

// labelOfName matches what precedes a name in "Band: Rosa", "backup DJ - Kit", "Photo=Lumen", "Yes! Rosa", "✓ Rosa" and "1. Rosa".
var labelOfName = regexp.MustCompile(`^(?:\d\d?[.)] |([✓✔✅✗✘❌]) ?|([\pL/ ]{1,30}?)(?: ?[:=!] ?| [-–] )|(?i:(yes|ja|oui|s[iíì]), ))`)

// cutLabel removes and returns the label before a name. It leaves the first of two names, as in "Bloom - Rosa".
func cutLabel(name *string) string {
	m := labelOfName.FindStringSubmatch(*name)
	if len(m) < 4 || m[0] == *name {
		return ""
	}
	label := m[1] + m[2] + m[3]
	w := wordsOf(label)
	isRole := isTrade(label) && (len(w) == 1 || !isProperName(label))
	if isProperName(label) && !isRole && !isKnownStatus(label) && !mayBeSubstitute(label) {
		return ""
	}
	*name = (*name)[len(m[0]):]
	return label
}

// cutRemark removes and returns the remark after a name. It leaves a further name, such as a contact person or a town.
func cutRemark(name *string) string {
	m := remarkAfter.FindStringSubmatch(*name)
	if m == nil {
		return ""
	}
	text := m[1] + m[2] + m[3]
	shouted := isShouted(text) && !isShouted(*name)
	if isPlainName(text) && !shouted && !isRole(text) {
		return ""
	}
	*name = strings.TrimSuffix(*name, m[0])
	return text
}

// isShouted reports whether a text is in capitals, and longer than an abbreviation.
func isShouted(text string) bool {
	return len(text) > len("GmbH") && text == strings.ToUpper(text) && !isCaseless(text)
}

// isCaseless reports whether a text has letters of a script without capitals, such as Chinese, Arabic or Georgian.
func isCaseless(text string) bool { return caselessLetter.MatchString(text) }

// caselessLetter excludes the ordinal indicators of 1º and Mª.
var caselessLetter = regexp.MustCompile(`[^\P{Lo}ªº]|\p{Georgian}`)

// isCapitalized reports whether a text has a capital, or is in a script that has none.
func isCapitalized(text string) bool {
	return strings.ContainsFunc(text, unicode.IsUpper) || isCaseless(text)
}

// smallWords returns the number of words that begin in lower case, other than those within names.
func smallWords(text string) (n int) {
	for word := range strings.FieldsSeq(text) {
		first, _ := utf8.DecodeRuneInString(word)
		lowerCase := unicode.IsLower(first) && !isCapitalized(word)
		if lowerCase && !nameParticles.has(word) && !strings.Contains(word, "@") {
			n++
		}
	}
	return n
}

var nameParticles = vocabularyOf(`and the of by on at und u. von zu am an im van den der ter de du des la le les et y del di da della dei e en x
	weds el al aux au do dos das и και`)

// isProperName reports whether a text is written as names are.
func isProperName(text string) bool {
	return isCapitalized(text) && smallWords(text) == 0 && !strings.ContainsAny(text, ":?!@")
}

// isPlainName reports whether a text is written as a name, and says nothing about a booking.
func isPlainName(text string) bool { return isProperName(text) && !isKnownStatus(text) }

// isSentence reports whether a text reads like an answer to a form's question, and not like a name.
func isSentence(text string) bool {
	n := smallWords(text)
	if n == 2 {
		return text != strings.ToLower(text) || wordsOf(text).has(negations)
	}
	return n > 2
}

// isPlaceholder reports whether a cell says that there is no supplier, or only how the search for one stands.
func isPlaceholder(name string) bool {
	return wordsOf(name).are(nobodyWords, plannedWords, openWords) || amount.MatchString(name)
}

// deniesSupplier reports whether a cell says in a few words that there is no supplier.
func deniesSupplier(text string) bool {
	return smallWords(text) > 0 && slices.ContainsFunc(wordsOf(text), func(word string) bool {
		return isIn(word, []*vocabulary{negations, nobodyWords, contractions})
	})
}

// isOnlyWords reports whether a text has nothing but letters and spaces, so that it cannot be taken apart.
func isOnlyWords(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r != ' ' && !unicode.IsLetter(r) })
}
