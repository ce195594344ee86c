package table

import (
	"fmt"
	"regexp"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

var (
	// lostLetter matches what a program leaves in place of a byte that it could not read.
	lostLetter = regexp.MustCompile(`[\x{80}-\x{9f}\x{fffd}]`)
	// splitLetter matches the bytes of one letter as two characters. Punctuation after an accent, as in JOSÉ’S, is not that.
	splitLetter = regexp.MustCompile(`Ã[[:^ascii:]]|[[:^ascii:]][^[:ascii:]’…–—]`)
)

// checkLetters returns an error for text that was damaged before the file was saved, such as "ZoÃ«" for "Zoë".
func checkLetters(text string) error {
	if utf8.RuneCountInString(text) == len(text) {
		return nil
	}
	original, err := charmap.Windows1252.NewEncoder().String(text)
	wasUTF8 := err == nil && utf8.ValidString(original) && splitLetter.MatchString(text)
	if wasUTF8 || lostLetter.MatchString(text) {
		return fmt.Errorf("%.40q has garbled letters, because a program has read the file in the wrong encoding; retype them, or import the original file", text)
	}
	return nil
}
