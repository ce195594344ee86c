package weddings

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/edge/input/table"
)

// kind is what a cell holds, or most cells of a column.
type kind int

const (
	empty kind = iota
	dates
	clocks
	emails
	phones
	numbers
	flags
	zones
	texts
)

var (
	emailInText = regexp.MustCompile(`[^\s<>()\[\],;:/|"]+@[^\s<>()\[\],;:/|"]*[\pL\d]`)
	phoneInText = regexp.MustCompile(`[+(]?\d[\d ()./-]{6,}\d`)
	amount      = regexp.MustCompile(`(?i)^(?:[-\p{Sc}]|chf|eur|usd|gbp| )*\d[\d.,' ]*(?:[-\p{Sc}%k]|chf|eur|usd|gbp| )*$`)
	countRange  = regexp.MustCompile(`^\d+ ?[-–/] ?\d+$`)
	// joiner is what stands between the names of a couple.
	joiner = regexp.MustCompile(`[\pL\pM]\.?` + conjunction + `\pL`)
)

// conjunction is the pattern for "and". Chinese and Japanese put no space around it, Korean none before it, and Arabic and Hebrew none after it.
const conjunction = `(?: ?[&+/＆和與与と] ?|[와과] | [وו] ?| (?i:and|und|et|y|e|en|x|u\.|weds|и|και|और|และ|და) )`

// minPhoneDigits distinguishes a phone number from a count or an amount.
const minPhoneDigits = 8

func kindOf(c table.Cell) kind {
	text := c.Words()
	_, isFlag := readFlag(text)
	switch {
	case text == "":
		return empty
	case isFlag:
		return flags
	case strings.Contains(text, "@") && emailInText.MatchString(text):
		return emails
	case !strings.ContainsFunc(text, unicode.IsDigit):
		if zoneName.MatchString(text) {
			return zones
		}
		return texts
	case isClock(text):
		return clocks
	case isDate(c), lacksYear(text):
		return dates
	case isPhone(text):
		return phones
	case amount.MatchString(text), estimate.MatchString(text), countRange.MatchString(text):
		return numbers
	}
	return texts
}

var zoneName = regexp.MustCompile(`^(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific)/\S+$`)

func withoutEmails(text string) string {
	if !strings.Contains(text, "@") {
		return text
	}
	return emailInText.ReplaceAllString(text, "")
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

func isPhone(text string) bool {
	digits := len(text) - len(strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}, text))
	return digits >= minPhoneDigits && address.ResemblesPhone(text) && !isDateText(text)
}

func isDateText(text string) bool { return isDate(table.Cell{Text: text, Raw: text}) }

// readFlag reads yes, no, or a tick.
func readFlag(text string) (yes, ok bool) {
	text = strings.TrimSuffix(text, "\ufe0f")
	word := table.Plain(text)
	switch {
	case text == "" || len(text) > len("verdadero."):
		return false, false
	case yesWords.has(word), slices.Contains([]string{"✓", "✔", "✅", "☑"}, text):
		return true, true
	case noWords.has(word), slices.Contains([]string{"✗", "✘", "❌", "☐"}, text):
		return false, true
	}
	return false, false
}

// namesWedding reports whether a text can be the name of a couple or of its wedding.
func namesWedding(text string) bool {
	return joiner.MatchString(text) || mentionsWedding(text)
}

func mentionsWedding(text string) bool { return wordsOf(text).has(weddingWords) }

// twoNames matches a joiner between words that are capitalized, or in a script without capitals.
var twoNames = regexp.MustCompile(`[\p{Lu}\p{Lo}][\pL\pM'’.-]*` + conjunction + `[\p{Lu}\p{Lo}]`)

// hyphenated matches two surnames that begin a text, as in "Berg-Falk".
var hyphenated = regexp.MustCompile(`^\p{Lu}\pL+-\p{Lu}`)

// looksLikeCouple is like namesWedding, but stricter: it finds the couple's column whatever its title.
func looksLikeCouple(text string) bool {
	if twoNames.MatchString(text) {
		return true
	}
	w := wordsOf(text)
	return w.has(weddingWords) && isProperName(text) && !w.only(weddingWords, dateWords)
}
