package weddings

import "strings"

// A letter can mean yes, but not beside a stronger mark: "x" means no in a column of ticks, and "o" means open in one of crosses.

// strengthOf ranks a value that may mean yes. It returns 0 for any other.
func strengthOf(text string) int {
	yes, _ := readFlag(text)
	switch letter := strings.ToLower(text); {
	case !yes:
		return 0
	case letter == "o":
		return 1
	case letter == "x":
		return 2
	}
	return 3
}

// isWeakMark reports whether a value could mean yes, but its column has another mark for that. c may be nil.
func (c *column) isWeakMark(text string) bool {
	own := strengthOf(text)
	if c == nil || own == 0 || len(text) > 1 {
		return false
	}
	return c.share(func(other string) bool {
		return strengthOf(other) > own && !strings.EqualFold(other[:1], text) // "o" can be short for "oui"
	}) > 0
}
