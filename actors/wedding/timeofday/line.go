package timeofday

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	rangeWords  = 7          // the most words in a range, as in "3:30 p. m. to 4:15 p. m."
	punctuation = " -–—:|,;" // between a time and a title
)

// germanPlaces are the usual words before which "am" means "at the". It is read-only.
var germanPlaces = strings.Fields("See Strand Meer Ufer Steg Hafen Standesamt Rathaus Schloss Bahnhof Parkplatz Eingang Empfang Brunnen Haus Tisch")

// Cut splits a line such as "1:30-2 pm Portraits" into the time or the range with which it begins, and its title. It reports false
// if the line does not begin with one, as in "2 photographers arrive".
func Cut(line string) (start Time, end *Time, title string, ok bool) {
	words := strings.Fields(line)
	for n := min(len(words), rangeWords); n > 0; n-- {
		text := strings.Trim(strings.Join(words[:n], " "), punctuation)
		start, end, ok = ParseRange(text)
		if ok && !isNumber(text) && !endsInTitle(words[:n], words[n:]) {
			return start, end, strings.Trim(strings.Join(words[n:], " "), punctuation), true
		}
	}
	return Time{}, nil, "", false
}

// endsInTitle reports whether the last of some words that read as a time more likely belongs to the title that follows.
func endsInTitle(words, title []string) bool {
	last := words[len(words)-1]
	if last == "am" {
		return len(title) > 0 && slices.Contains(germanPlaces, strings.Trim(title[0], punctuation)) && !beginsInLowerCase(title[1:])
	}
	if !isOrdinaryWord(last) {
		return false
	}
	if len(words) > 1 {
		previous := words[len(words)-2]
		followsTime := len(words) > 2 && !isNumber(words[len(words)-3])
		mayPrecedeTitle := strings.Trim(previous, punctuation) == "" || strings.EqualFold(previous, "a")
		switch {
		case followsTime && mayPrecedeTitle: // "16:00 - 2 Fotografen" and "23:00 A late snack", but not "11pm - late Bar"
			return len(title) == 0 || beginsInLowerCase(title) || !beginsInLowerCase([]string{last})
		case followsTime, previous == "h", previous == "12": // "8pm to midnight", "16 h 15" and "12 noon"
			return false
		}
	}
	return beginsInLowerCase(title) && !beginsInLowerCase(words) // "2-3 guests" and "Midnight snack", but not "at 4 drinks"
}

// isOrdinaryWord reports whether a word has nothing that only a time has, such as 2, 2-3, midnight or late.
func isOrdinaryWord(word string) bool {
	start, end, ok := ParseRange(word)
	if !ok {
		return isOpenEnd(word)
	}
	return start.Bare && (end == nil || end.Bare)
}

func beginsInLowerCase(words []string) bool {
	if len(words) == 0 {
		return false
	}
	first, _ := utf8.DecodeRuneInString(words[0])
	return unicode.IsLower(first)
}
