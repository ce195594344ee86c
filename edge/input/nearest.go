package input

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/spelling"
)

// Nearest returns the candidate that is most similar to text, or "" if none is close.
func Nearest(text string, candidates []string) string {
	best, least := "", max(2, len(text)/4)+1
	for _, c := range candidates {
		if d := spelling.Distance(strings.ToLower(text), strings.ToLower(c)); d < least {
			best, least = c, d
		}
	}
	return best
}

// Misspelled returns the candidate from which text differs only by case and one typo, or "". It returns "" if text is a candidate.
// It is strict enough to refuse a name that users may choose freely, whereas [Nearest] only suggests.
func Misspelled(text string, candidates []string) string {
	if slices.Contains(candidates, text) {
		return ""
	}
	for _, c := range candidates {
		if spelling.WithinTypo(strings.ToLower(text), strings.ToLower(c)) {
			return c
		}
	}
	return ""
}
