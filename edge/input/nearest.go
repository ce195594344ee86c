package input

import (
	"slices"
	"strings"
)

// Nearest returns the candidate that is most similar to text, or "" if none is close.
func Nearest(text string, candidates []string) string {
	best, least := "", max(2, len(text)/4)+1
	for _, c := range candidates {
		if d := distance(strings.ToLower(text), strings.ToLower(c)); d < least {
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
		if a, b := strings.ToLower(text), strings.ToLower(c); distance(a, b) <= 1 || transposed(a, b) {
			return c
		}
	}
	return ""
}

// transposed reports whether swapping two adjacent bytes of a gives b.
func transposed(a, b string) bool {
	for i := range len(a) - 1 {
		if a[:i]+a[i+1:i+2]+a[i:i+1]+a[i+2:] == b {
			return true
		}
	}
	return false
}

// distance returns the Levenshtein distance between a and b.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		corner := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := corner
			if a[i] != b[j] {
				change++
			}
			corner = row[j+1]
			row[j+1] = min(change, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
